import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Banner } from '../../contract/panels.ts';
import { allClusters, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmBanners } from './alarmBanners.ts';
import { silentBanners } from './pageBanners.ts';

/**
 * Returns the alarm banners for the header of a page other than HA status, such as Capacity or Timeline.
 *
 * @param selected the id of the cluster, or {@link allClusters}.
 * @param vmid the guest that the page is limited to; alarms of other guests are then omitted.
 */
export function leadingBanners(model: FleetModel, chosen: string, vmid: number | null = null): Banner[] {
  const clusters = selectedClusters(model, chosen);
  const alarms =
    vmid === null
      ? alarmBanners(model, clusters, null, chosen === allClusters)
      : clusters.flatMap((entry) => alarmBanners(model, [entry], model.guestId(entry.id, vmid)));
  return chosen === allClusters ? [...alarms, ...silentBanners(model)] : alarms;
}

/** Calls back when the banners change. Used by pages that are too expensive to rebuild on every model change. */
export function watchBanners(model: FleetModel, banners: () => Banner[], changed: () => void): Disposable {
  let shown = banners();
  return model.onDidChange(() => {
    const before = shown;
    shown = banners();
    if (!deepEqual(before, shown)) changed();
  });
}
