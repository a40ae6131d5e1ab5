import { severityOf } from '../../domain/alarms/alarm.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmSummary } from '../../domain/notifications/alarmSummary.ts';
import { headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { categoryNames } from './treeCategories.ts';
import { filterMessage } from './treeFilter.ts';
import type { TreeMatches } from './treeMatches.ts';
import type { TreeMembers } from './treeMembers.ts';
import { treeMessages } from './treeMessages.ts';

/**
 * Returns the message above the tree, the only text in the side bar that wraps. It covers stale clusters, the active
 * filter and the most severe alarm.
 */
export function treeMessage(model: FleetModel, matches: TreeMatches, members: TreeMembers): string {
  const clusters = model.clusters();
  const live = clusters.filter(({ id }) => {
    const reason = model.lastKnown(id);
    return reason !== 'stale' && reason !== 'neverRead';
  }).length;
  const parts: string[] = [];
  if (clusters.length > 0 && model.connections.every(({ kind }) => kind === 'demo'))
    parts.push(treeMessages.demo());
  // A single cluster shows this in its own row.
  if (clusters.length > 1 && live < clusters.length)
    parts.push(treeMessages.liveClusters({ live, total: clusters.length }));
  if (matches.isFiltering) {
    const total = clusters.reduce(
      (sum, { id }) =>
        sum + categoryNames.reduce((inner, name) => inner + members.allRows(id, name).length, 0),
      0,
    );
    parts.push(filterMessage(matches.filter, matches.count, total));
  }
  return [...parts, alarmSummary(model)].join(' ').trim();
}

const maxNamedAlarms = 4;

/** Returns the view's badge: the number of critical alarms, with the most severe ones in the tooltip. */
export function treeBadge(model: FleetModel): { readonly count: number; readonly tooltip: string } {
  const critical = model.alarms.prominent().filter((alarm) => severityOf(alarm) === 'critical');
  const named = critical
    .slice(0, maxNamedAlarms)
    .map((alarm) => headlineWithCluster(model, alarm, staticHeadline(alarm)));
  const more = critical.length - named.length;
  const list = named.join('; ');
  return {
    count: critical.length,
    tooltip: more > 0 ? `${list}; ${commonMessages.andMore({ count: more })}` : list,
  };
}
