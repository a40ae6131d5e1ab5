import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Banner } from '../../contract/panels.ts';
import { everyCluster, shownClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmBanners } from './alarmBanners.ts';
import { silentBanners } from './pageBanners.ts';

/**
 * What is wrong, for a page that is about something else of a cluster.
 *
 * @param chosen console id of the cluster, or {@link everyCluster}
 * @param vmid the guest that the page is narrowed to: other guests' trouble is not shown then
 */
export function leadingBanners(model: FleetModel, chosen: string, vmid: number | null = null): Banner[] {
  const clusters = shownClusters(model, chosen);
  const alarms =
    vmid === null
      ? alarmBanners(model, clusters, null, chosen === everyCluster)
      : clusters.flatMap((entry) => alarmBanners(model, [entry], model.guestId(entry.id, vmid)));
  return chosen === everyCluster ? [...alarms, ...silentBanners(model)] : alarms;
}

/** Calls back when banners read differently, for a page that costs too much to be built with every change. */
export function watchBanners(model: FleetModel, banners: () => Banner[], changed: () => void): Disposable {
  let shown = banners();
  return model.onDidChange(() => {
    const before = shown;
    shown = banners();
    if (!deepEqual(before, shown)) changed();
  });
}
