import { selectedClusters } from '../../domain/fleet/clusterNames.ts';
import { storageTable } from '../capacity/capacityTables.ts';
import { diskTable } from '../capacity/diskTable.ts';
import { sectionsNotice } from '../haStatus/haTableNotices.ts';
import { liveTable } from '../pages/blocks.ts';
import type { PageServices } from '../pages/pageController.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { cephBlocks } from './cephBlocks.ts';
import type { ClusterTabView } from './clusterTabView.ts';
import { replicationSection } from './replicationSection.ts';

/** Creates the Storage tab: Ceph, storages, replication, and each node's ZFS pools and disks. */
export function storageTab({ model }: PageServices, clusterId: string): ClusterTabView {
  const entries = () => selectedClusters(model, clusterId);
  const storages = new DiffedTable(() => {
    const table = storageTable(model, entries(), false);
    const notices = [...entries().map((entry) => sectionsNotice(model, entry, ['resources'])), table.notice];
    return { ...table, notice: notices.filter((notice) => notice !== null).join(' ') || null };
  });
  const disks = new DiffedTable(() => diskTable(model, entries(), false));
  return {
    blocks: (view) => [
      ...cephBlocks(model, view.entry),
      liveTable('storages', clusterId, storages),
      replicationSection(model, view),
      liveTable('disks', clusterId, disks),
    ],
  };
}
