import { countedAlarms } from '../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { filterSummary } from './treeFilter.ts';
import type { TreeMatches } from './treeMatches.ts';
import { treeMessages } from './treeMessages.ts';

/** Builds the description and the badge of the Clusters view. */

/** Returns the text next to the view's title: the active filter, or a note that all clusters are simulated. */
export function treeDescription(model: FleetModel, matches: TreeMatches): string {
  if (matches.isFiltering) return filterSummary(matches.filter, matches.count);
  const { connections } = model;
  return connections.length > 0 && connections.every(({ kind }) => kind === 'demo')
    ? treeMessages.demo()
    : '';
}

const maxNamedAlarms = 4;

/** Returns the view's badge: the number of alarms, with the most severe ones in the tooltip. */
export function treeBadge(model: FleetModel): { readonly count: number; readonly tooltip: string } {
  const alarms = countedAlarms(model.alarms.prominentAlarms());
  const headlines = alarms
    .slice(0, maxNamedAlarms)
    .map((alarm) => headlineWithCluster(model, alarm, staticHeadline(alarm)));
  const omittedCount = alarms.length - headlines.length;
  const list = headlines.join('; ');
  return {
    count: alarms.length,
    tooltip: omittedCount > 0 ? `${list}; ${commonMessages.andMore({ count: omittedCount })}` : list,
  };
}
