import type { Banner } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import { clusterDisplayName, everyCluster, shownClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmAnnouncement } from '../banners/alarmBanners.ts';
import { pageBanners, silentBanners } from '../banners/pageBanners.ts';
import { type CardGroup, cardGroup, cardRow, worstFreshness } from './haCards.ts';

export interface HaStatusHeader {
  readonly tab: string;
  readonly title: string;
  readonly freshness: StateView;
  readonly banners: readonly Banner[];
  readonly cardGroups: readonly CardGroup[];
  /** Summary for those who do not see the page; empty when nothing is wrong. */
  readonly announcement: string;
}

/** Everything of the page but its tables. */
export function haStatusHeader(model: FleetModel, selected: string, nowMs: number): HaStatusHeader {
  const clusters = shownClusters(model, selected);
  const [first] = clusters;
  const name =
    selected === everyCluster || first === undefined ? undefined : clusterDisplayName(model, first);
  const contexts = clusters.flatMap((entry) => {
    const context = model.context(entry.id, nowMs);
    return context === undefined ? [] : [{ entry, context }];
  });
  const title =
    selected === everyCluster
      ? 'HA status of all clusters'
      : `HA status of ${name ?? 'a cluster not known (yet)'}`;
  const groups = contexts.map(({ entry, context }) => cardGroup(model, entry, context, nowMs));
  return {
    tab: name === undefined ? 'HA status' : `HA status: ${name}`,
    title,
    freshness: worstFreshness(
      contexts.map(({ entry, context: { freshness } }) =>
        // The alarm of a cluster that does not answer has the stopwatch.
        model.alarms.of(entry.id).some(({ kind }) => kind === 'unreachable')
          ? { ...freshness, sinceMs: null }
          : freshness,
      ),
    ),
    banners: bannersOf(model, selected, clusters, nowMs),
    cardGroups: groups.length > 1 ? groups.map(cardRow) : groups.map((group) => withoutRepeats(model, group)),
    announcement: alarmAnnouncement(model, clusters),
  };
}

/** What is wrong, or that nothing is, stands on top of the page of one cluster already; what is not known does not. */
function withoutRepeats(model: FleetModel, group: CardGroup): CardGroup {
  const isReported = model.alarms.of(group.clusterId).length > 0;
  return {
    ...group,
    cards: group.cards.filter(
      ({ id, state }) => id !== 'attention' || (state.tone === 'unknown' && !isReported),
    ),
  };
}

function bannersOf(
  model: FleetModel,
  selected: string,
  clusters: readonly ClusterEntry[],
  nowMs: number,
): readonly Banner[] {
  if (selected !== everyCluster) return pageBanners(model, clusters, nowMs);
  // Servers that have reported no cluster would otherwise be missing from the page that shows everything.
  return [...pageBanners(model, clusters, nowMs, null, true), ...silentBanners(model)];
}
