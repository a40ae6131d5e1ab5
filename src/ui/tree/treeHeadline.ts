import { plural } from '../../base/format.ts';
import { steadyNews } from '../../domain/alarms/alarmText.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { alarmBrief } from '../../domain/notifications/alarmBrief.ts';
import { placedNews } from '../../domain/notifications/placedNews.ts';
import { categoryNames } from './treeCategories.ts';
import { filterMessage } from './treeFilter.ts';
import type { TreeMatches } from './treeMatches.ts';
import type { TreeMembers } from './treeMembers.ts';

/** Text above the tree, the only one of the side bar that wraps: what is not live, what the filter leaves, what the alarm means. */
export function treeMessage(model: FleetModel, matches: TreeMatches, members: TreeMembers): string {
  const clusters = model.clusters();
  const live = clusters.filter(({ id }) => {
    const reason = model.lastKnown(id);
    return reason !== 'stale' && reason !== 'neverRead';
  }).length;
  const parts: string[] = [];
  if (clusters.length > 0 && model.connections.every(({ kind }) => kind === 'demo'))
    parts.push('Demo: these clusters are simulated.');
  // Of one cluster its row says that.
  if (clusters.length > 1 && live < clusters.length)
    parts.push(`${live} of ${plural(clusters.length, 'cluster')} live.`);
  if (matches.isFiltering) {
    const total = clusters.reduce(
      (sum, { id }) =>
        sum + categoryNames.reduce((inner, name) => inner + members.listed(id, name).length, 0),
      0,
    );
    parts.push(filterMessage(matches.filter, matches.count, total));
  }
  return [...parts, alarmBrief(model)].join(' ').trim();
}

const namedAtMost = 4;

/**
 * How many alarms tell of something that fails now and nobody has acknowledged, with the loudest in the tooltip.
 */
export function treeBadge(model: FleetModel): { readonly count: number; readonly tooltip: string } {
  const loud = model.alarms
    .leading()
    .filter(({ tone, acknowledged }) => tone === 'fail' && acknowledged === null);
  const named = loud.slice(0, namedAtMost).map((alarm) => placedNews(model, alarm, steadyNews(alarm)));
  const more = loud.length - named.length;
  return { count: loud.length, tooltip: `${named.join('; ')}${more > 0 ? `; and ${more} more` : ''}` };
}
