import { plural } from '../../base/format.ts';
import { toneRank } from '../../contract/stateView.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterIndex, IndexLink } from '../../domain/model/clusterIndex.ts';
import { type MemberKind, Tally } from '../../domain/model/judgement.ts';
import { missingRightFor } from '../../ha/checks/hiddenParts.ts';
import { minorityNodes } from '../quorum/minorityNodes.ts';
import { rollUpIcon } from '../text/rowWords.ts';
import { guestGroupLabel } from './guestGrouping.ts';
import { leadingRecord } from './guestPairs.ts';
import { categoryRow } from './plainRows.ts';
import { type CategoryName, categories, hiddenIn } from './treeCategories.ts';
import type { Branch } from './treeIds.ts';
import type { Listed, TreeMembers } from './treeMembers.ts';
import type { TreeRow } from './treeRow.ts';

/** The row of a category or a group of guests, with what it holds rolled up; `undefined` when it is gone. */
export function branchRow(
  model: FleetModel,
  members: TreeMembers,
  id: string,
  { clusterId, name, group }: Branch,
): TreeRow | undefined {
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined) return undefined;
  const minority = name === 'nodes' ? minorityNodes(model, clusterId) : null;
  const isMemory = model.lastKnown(clusterId) !== null && minority === null;
  const clusterName = clusterDisplayName(model, entry);
  const { kind } = categories[name];
  if (kind === null) {
    const count = String(members.attention(clusterId).length);
    return categoryRow(id, categories[name].label, [count], 'calm', null, 'expanded', isMemory, clusterName);
  }
  if (group !== null) {
    const count = members.groups.guests(clusterId, group.kind, group.key).length;
    if (count === 0) return undefined;
    const label = guestGroupLabel(group.kind, group.key, missingRightFor(entry.record, 'pools') !== null);
    return categoryRow(id, label, [plural(count, 'guest')], 'calm', null, 'collapsed', isMemory, clusterName);
  }
  const rows = members.listed(clusterId, name);
  const index = model.index(clusterId);
  const tally =
    kind === 'guest' || kind === 'ha'
      ? tallyOfRows(model, clusterId, rows)
      : (minority ?? index.tallies[kind]);
  const { label, extra } = titleOf(index, categories[name].label, kind, rows);
  // Templates never run, so they are not among the guests that HA leaves alone.
  const templates = kind === 'guest' ? rows.filter(({ rowId }) => index.link(rowId)?.template).length : 0;
  const { facts, tone, icon } = rollUp(entry, name, tally, templates, isMemory);
  const apart = templates === 0 ? null : plural(templates, 'template');
  const collapsible = name === 'nodes' ? 'expanded' : 'collapsed';
  return categoryRow(id, label, [...facts, ...extra, apart], tone, icon, collapsible, isMemory, clusterName);
}

/** Counts each row as it reads. */
function tallyOfRows(model: FleetModel, clusterId: string, rows: readonly Listed[]): Tally {
  const index = model.index(clusterId);
  const tally = new Tally();
  for (const { rowId, guestId = rowId } of rows) {
    // Few guests have anything to add to their resource, and the lists are long.
    const isPlain = guestId === rowId || toneRank[index.judgement(guestId)?.state.tone ?? 'calm'] === 0;
    const judgement = index.judgement(isPlain ? rowId : leadingRecord(model, rowId));
    if (judgement !== undefined) tally.add(judgement);
  }
  return tally;
}

/** A list that holds only a part of its kind says which. "Without HA" is said only where that is known of each guest. */
function titleOf(
  index: ClusterIndex,
  label: string,
  kind: MemberKind,
  rows: readonly Listed[],
): { readonly label: string; readonly extra: readonly (string | null)[] } {
  const isPart = rows.length > 0 && rows.length < index.ids[kind].size;
  if (kind !== 'guest') return { label: isPart ? `Other ${label}` : label, extra: [] };
  const isWithoutHa = (link: IndexLink | undefined) =>
    link?.template === true || link?.haManaged === 'notManaged';
  if (isPart && rows.every(({ rowId }) => isWithoutHa(index.link(rowId))))
    return { label: 'Guests without HA', extra: [] };
  const { notManaged, unknown } = index.guestCounts;
  return {
    label: isPart ? 'Other Guests' : label,
    extra: [
      notManaged > 0 ? `${notManaged} not in HA` : null,
      unknown > 0 ? `${unknown} HA not reported` : null,
    ],
  };
}

function rollUp(
  { record }: ClusterEntry,
  name: CategoryName,
  tally: Tally,
  templates: number,
  isMemory: boolean,
): Pick<TreeRow, 'tone' | 'icon'> & { readonly facts: readonly string[] } {
  const { state, droppedRows } = record.sections[categories[name].section];
  const isOld = isMemory || state === 'failed';
  const hidden = hiddenIn(record, name);
  const isWhole = state === 'read' && droppedRows === 0 && hidden === null;
  const total = tally.total === 0 && !isWhole ? [] : [String(tally.total - templates)];
  const withheld = hidden === null ? [] : [tally.total === 0 ? 'not reported' : 'others not reported'];
  const offered = state === 'notOffered' && tally.total === 0 ? ['not offered'] : [];
  const memory = offered.length === 0 ? ['last known'] : [];
  const mentioned = isOld
    ? memory
    : tally.buckets.filter(({ tone }) => toneRank[tone] >= 2).map(({ word, count }) => `${count} ${word}`);
  const own = isOld && tally.total > 0 ? 'unknown' : tally.worst;
  const tone = (droppedRows > 0 || hidden !== null) && toneRank[own] < toneRank.unknown ? 'unknown' : own;
  return {
    facts: [...total, ...withheld, ...offered, ...mentioned],
    tone,
    icon: isOld && tally.total > 0 ? 'history' : rollUpIcon(tone),
  };
}
