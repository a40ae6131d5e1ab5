import { toneRank } from '../../contract/stateView.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterIndex, IndexedFields } from '../../domain/model/clusterIndex.ts';
import { type MemberKind, Tally } from '../../domain/model/health.ts';
import { missingPrivilegeFor } from '../../ha/checks/missingPrivileges.ts';
import { minorityNodes } from '../quorum/minorityNodes.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { rollUpIcon } from '../text/rowFormatting.ts';
import { guestGroupLabel } from './guestGrouping.ts';
import { primaryRecord } from './guestPairs.ts';
import { categoryRow } from './placeholderAndCategoryRows.ts';
import { type CategoryName, categories, missingPrivilegeIn } from './treeCategories.ts';
import type { Branch } from './treeIds.ts';
import type { ListedRow, TreeMembers } from './treeMembers.ts';
import { treeMessages } from './treeMessages.ts';
import type { TreeRow } from './treeRow.ts';

/** Renders a category or a group of guests with a summary of its contents. Returns `undefined` if it no longer exists. */
export function branchRow(
  model: FleetModel,
  members: TreeMembers,
  id: string,
  { clusterId, name, group }: Branch,
): TreeRow | undefined {
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined) return undefined;
  const minority = name === 'nodes' ? minorityNodes(model, clusterId) : null;
  const isStale = model.lastKnown(clusterId) !== null && minority === null;
  const clusterName = clusterDisplayName(model, entry);
  const { kind } = categories[name];
  if (kind === null) {
    const count = String(members.attentionIds(clusterId).length);
    return categoryRow(id, categories[name].label, [count], 'calm', null, 'expanded', isStale, clusterName);
  }
  if (group !== null) {
    const count = members.groups.guests(clusterId, group.kind, group.key).length;
    if (count === 0) return undefined;
    const label = guestGroupLabel(group.kind, group.key, missingPrivilegeFor(entry.record, 'pools') !== null);
    return categoryRow(
      id,
      label,
      [commonMessages.guestCount({ count })],
      'calm',
      null,
      'collapsed',
      isStale,
      clusterName,
    );
  }
  const rows = members.allRows(clusterId, name);
  const index = model.index(clusterId);
  const tally =
    kind === 'guest' || kind === 'ha'
      ? tallyOfRows(model, clusterId, rows)
      : (minority ?? index.tallies[kind]);
  const { label, extra } = titleOf(index, categories[name].label, kind, rows);
  // Templates never run, so they are not counted as guests without HA.
  const templates = kind === 'guest' ? rows.filter(({ rowId }) => index.fields(rowId)?.template).length : 0;
  const { facts, tone, icon } = rollUp(entry, name, tally, templates, isStale);
  const templateCount = templates === 0 ? null : treeMessages.templateCount({ count: templates });
  const collapsible = name === 'nodes' ? 'expanded' : 'collapsed';
  return categoryRow(
    id,
    label,
    [...facts, ...extra, templateCount],
    tone,
    icon,
    collapsible,
    isStale,
    clusterName,
  );
}

/** Counts rows by the state that they display. */
function tallyOfRows(model: FleetModel, clusterId: string, rows: readonly ListedRow[]): Tally {
  const index = model.index(clusterId);
  const tally = new Tally();
  for (const { rowId, guestId = rowId } of rows) {
    // Fast path for long lists: most guests add nothing to the state of their HA resource.
    const isPlain = guestId === rowId || toneRank[index.health(guestId)?.state.tone ?? 'calm'] === 0;
    const health = index.health(isPlain ? rowId : primaryRecord(model, rowId));
    if (health !== undefined) tally.add(health);
  }
  return tally;
}

/**
 * Returns a category's title, qualified if it lists only some records of its kind. "Without HA" is only used if that
 * is known for every guest.
 */
function titleOf(
  index: ClusterIndex,
  label: string,
  kind: MemberKind,
  rows: readonly ListedRow[],
): { readonly label: string; readonly extra: readonly (string | null)[] } {
  const isPartial = rows.length > 0 && rows.length < index.ids[kind].size;
  if (kind !== 'guest')
    return { label: isPartial && kind === 'ha' ? treeMessages.otherHaResources() : label, extra: [] };
  const isWithoutHa = (fields: IndexedFields | undefined) =>
    fields?.template === true || fields?.haManaged === 'notManaged';
  if (isPartial && rows.every(({ rowId }) => isWithoutHa(index.fields(rowId))))
    return { label: treeMessages.guestsWithoutHa(), extra: [] };
  const { notManaged, unknown } = index.guestCounts;
  return {
    label: isPartial ? treeMessages.otherGuests() : label,
    extra: [
      notManaged > 0 ? treeMessages.unmanagedCount({ count: notManaged }) : null,
      unknown > 0 ? treeMessages.haUnknownCount({ count: unknown }) : null,
    ],
  };
}

function rollUp(
  { record }: ClusterEntry,
  name: CategoryName,
  tally: Tally,
  templates: number,
  isStale: boolean,
): Pick<TreeRow, 'tone' | 'icon'> & { readonly facts: readonly string[] } {
  const { state, droppedRows } = record.sections[categories[name].section];
  const isOutdated = isStale || state === 'failed';
  const hidden = missingPrivilegeIn(record, name);
  const isComplete = state === 'read' && droppedRows === 0 && hidden === null;
  const total = tally.total === 0 && !isComplete ? [] : [String(tally.total - templates)];
  const hiddenFacts =
    hidden === null
      ? []
      : [tally.total === 0 ? commonMessages.notReported() : treeMessages.othersNotReported()];
  const unsupportedFacts = state === 'notOffered' && tally.total === 0 ? [treeMessages.notSupported()] : [];
  const staleFacts = unsupportedFacts.length === 0 ? [treeMessages.lastKnown()] : [];
  const stateCounts = isOutdated
    ? staleFacts
    : tally.categories
        .filter(({ tone }) => toneRank[tone] >= 2)
        .map(({ category, count }) => `${count} ${category}`);
  const worstTone = isOutdated && tally.total > 0 ? 'unknown' : tally.worst;
  const tone =
    (droppedRows > 0 || hidden !== null) && toneRank[worstTone] < toneRank.unknown ? 'unknown' : worstTone;
  return {
    facts: [...total, ...hiddenFacts, ...unsupportedFacts, ...stateCounts],
    tone,
    icon: isOutdated && tally.total > 0 ? 'history' : rollUpIcon(tone),
  };
}
