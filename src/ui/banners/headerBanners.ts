import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import { allClusters, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmBanners } from './alarmBanners.ts';
import { emptyConnectionBanners } from './pageBanners.ts';

/**
 * Returns the alarm banner for a page with a cluster selector, such as Capacity or Timeline. It omits the
 * next step and explains only an outage, because alarms are not the subject of these pages.
 *
 * @param selected the id of the cluster, or {@link allClusters}.
 * @param vmid the guest that the page is limited to; alarms of other guests are then omitted.
 */
export function headerBanners(model: FleetModel, selected: string, vmid: number | null = null): Banner[] {
  const clusters = selectedClusters(model, selected);
  const alarms =
    vmid === null
      ? alarmBanners(model, clusters, null, selected === allClusters)
      : clusters.flatMap((entry) => alarmBanners(model, [entry], model.guestId(entry.id, vmid)));
  const lines = alarms.map((banner) => ({
    ...banner,
    reason: banner.isReasonRequired ? banner.reason : null,
    nextStep: null,
  }));
  return selected === allClusters ? [...lines, ...emptyConnectionBanners(model)] : lines;
}

/** Calls back when the banners change. Used by pages that are too expensive to rebuild on every model change. */
export function watchBanners(model: FleetModel, banners: () => Banner[], onChange: () => void): Disposable {
  let current = banners();
  return model.onDidChange(() => {
    const before = current;
    current = banners();
    if (!deepEqual(before, current)) onChange();
  });
}
