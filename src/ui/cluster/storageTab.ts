import { selectedClusters } from '../../domain/fleet/clusterNames.ts';
import { storageTable } from '../capacity/capacityTables.ts';
import { diskTable } from '../capacity/diskTable.ts';
import { ForecastReads } from '../capacity/forecastReads.ts';
import { sectionsNotice } from '../haStatus/haTableNotices.ts';
import { liveTable } from '../pages/blocks.ts';
import type { PageServices } from '../pages/pageController.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { cephBlocks } from './cephBlocks.ts';
import type { ClusterTabView } from './clusterTabView.ts';
import { replicationSection } from './replicationSection.ts';

/** Creates the Storage tab: Ceph, storages, replication, and each node's ZFS pools and disks. */
export function storageTab(services: PageServices, clusterId: string, onChange: () => void): ClusterTabView {
  const { model } = services;
  const forecasts = new ForecastReads(services, onChange);
  const entries = () => selectedClusters(model, clusterId);
  const storages = new DiffedTable(() => {
    const table = storageTable(model, entries(), false, (entry) => forecasts.forCluster(entry));
    const notices = [...entries().map((entry) => sectionsNotice(model, entry, ['resources'])), table.notice];
    return { ...table, notice: notices.filter((notice) => notice !== null).join(' ') || null };
  });
  const disks = new DiffedTable(() => diskTable(model, entries(), false));
  return {
    setVisible: (isVisible) => forecasts.setVisible(isVisible),
    dispose: () => forecasts.dispose(),
    blocks: (view) => [
      ...cephBlocks(model, view.entry),
      liveTable('storages', clusterId, storages),
      replicationSection(model, view),
      liveTable('disks', clusterId, disks),
    ],
  };
}
