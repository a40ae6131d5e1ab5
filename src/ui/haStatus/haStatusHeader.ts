import type { Banner } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import { needsAttention } from '../../domain/alarms/alarmProminence.ts';
import { allClusters, clusterDisplayName, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmAnnouncement } from '../banners/alarmBanners.ts';
import { emptyConnectionBanners, pageBanners } from '../banners/pageBanners.ts';
import { type CardGroup, cardGroup, compactCardGroup, worstFreshness } from './haCards.ts';
import { haStatusMessages } from './haStatusMessages.ts';

/** The content of the HA status page above its tables. */
export interface HaStatusHeader {
  readonly tab: string;
  readonly title: string;
  readonly freshness: StateView;
  readonly banners: readonly Banner[];
  readonly cardGroups: readonly CardGroup[];
  /** A summary for screen readers; empty if there are no alarms. */
  readonly announcement: string;
}

/** Builds the title, banners and cards of the HA status page. */
export function haStatusHeader(model: FleetModel, selected: string, nowMs: number): HaStatusHeader {
  const clusters = selectedClusters(model, selected);
  const [first] = clusters;
  const name = selected === allClusters || first === undefined ? undefined : clusterDisplayName(model, first);
  const contexts = clusters.flatMap((entry) => {
    const context = model.context(entry.id, nowMs);
    return context === undefined ? [] : [{ entry, context }];
  });
  const title =
    selected === allClusters
      ? haStatusMessages.titleAllClusters()
      : name === undefined
        ? haStatusMessages.titleUnknownCluster()
        : haStatusMessages.title({ cluster: name });
  const groups = contexts.map(({ entry, context }) => cardGroup(model, entry, context, nowMs));
  return {
    tab: name === undefined ? haStatusMessages.tab() : haStatusMessages.clusterTab({ cluster: name }),
    title,
    freshness: worstFreshness(
      contexts.map(({ entry, context: { freshness } }) =>
        // The alarm of an unreachable cluster already shows the elapsed time.
        model.alarms.forCluster(entry.id).some(({ kind }) => kind === 'unreachable')
          ? { ...freshness, sinceMs: null }
          : freshness,
      ),
    ),
    banners: bannersOf(model, selected, clusters, nowMs),
    cardGroups:
      groups.length > 1
        ? groups.map(compactCardGroup)
        : groups.map((group) => withoutRedundantCards(model, group)),
    announcement: alarmAnnouncement(model, clusters),
  };
}

/**
 * Removes the alarms card from a single-cluster page, whose banners already show the alarms or the all-clear. The
 * card stays if the state is unknown.
 */
function withoutRedundantCards(model: FleetModel, group: CardGroup): CardGroup {
  const hasAlarms = model.alarms.forCluster(group.clusterId).some(needsAttention);
  return {
    ...group,
    cards: group.cards.filter(
      ({ id, state }) => id !== 'attention' || (state.tone === 'unknown' && !hasAlarms),
    ),
  };
}

function bannersOf(
  model: FleetModel,
  selected: string,
  clusters: readonly ClusterEntry[],
  nowMs: number,
): readonly Banner[] {
  if (selected !== allClusters) return pageBanners(model, clusters, nowMs);
  // Include servers that have not reported any cluster, which would otherwise not appear on this page.
  return [...pageBanners(model, clusters, nowMs, null, true), ...emptyConnectionBanners(model)];
}
