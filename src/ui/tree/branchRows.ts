import { toneRank } from '../../contract/stateView.ts';
import { displayedHealth, displayedTally, displayedTallyOf } from '../../domain/effective/displayedState.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { Tally } from '../../domain/model/health.ts';
import { rollUpIcon } from '../../domain/states/states.ts';
import { missingPrivilegeFor } from '../../ha/checks/missingPrivileges.ts';
import { isTourCluster } from '../demo/demoSetup.ts';
import { countNodesWithoutQuorum } from '../quorum/nodesWithoutQuorum.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { guestGroupIcons, guestGroupLabel } from './guestGrouping.ts';
import { primaryRecord, rowOf } from './guestPairs.ts';
import { categoryRow } from './placeholderAndCategoryRows.ts';
import type { RowFact } from './rowDescription.ts';
import { categoryFact } from './shortLabels.ts';
import { type CategoryName, categories, missingPrivilegeIn } from './treeCategories.ts';
import type { Branch } from './treeIds.ts';
import type { ListedRow, TreeMembers } from './treeMembers.ts';
import { treeMessages } from './treeMessages.ts';
import type { TreeRow } from './treeRow.ts';

/** Renders the category and guest group rows of the Clusters tree. */

/** Renders a category or a group of guests with a summary of its contents. Returns `undefined` if it no longer exists. */
export function branchRow(
  model: FleetModel,
  members: TreeMembers,
  id: string,
  { clusterId, name, group }: Branch,
): TreeRow | undefined {
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined) return undefined;
  const tallyWithoutQuorum = name === 'nodes' ? countNodesWithoutQuorum(model, clusterId) : null;
  const isStale = model.staleReason(clusterId) !== null && tallyWithoutQuorum === null;
  const clusterName = clusterDisplayName(model, entry);
  const { kind } = categories[name];
  if (group !== null) {
    const count = members.groups.guests(clusterId, group.kind, group.key).length;
    if (count === 0) return undefined;
    const label = guestGroupLabel(group.kind, group.key, missingPrivilegeFor(entry.record, 'pools') !== null);
    return categoryRow(
      id,
      label,
      [commonMessages.guestCount({ count })],
      'neutral',
      guestGroupIcons[group.kind],
      entry.record.onlyMyGuests ? 'expanded' : 'collapsed',
      isStale,
      clusterName,
    );
  }
  const index = model.index(clusterId);
  const isUnlisted = ({ rowId }: ListedRow): boolean =>
    model.node(model.nodeId(clusterId, index.fields(rowId)?.node ?? '')) === undefined;
  const all = members.allRows(clusterId, name);
  const rows = kind === 'guest' && !members.hasCombinedGuestList ? all.filter(isUnlisted) : all;
  const tally =
    kind !== 'guest' && kind !== 'ha'
      ? (tallyWithoutQuorum ?? displayedTally(model, clusterId, kind))
      : kind === 'ha' && !members.hasCombinedGuestList
        ? tallyOfResources(model, clusterId)
        : tallyOfRows(model, clusterId, rows);
  const isPartial = rows.length > 0 && rows.length < index.ids[kind].size;
  const partialLabel = kind === 'guest' ? treeMessages.otherGuests() : treeMessages.otherHaResources();
  // Templates never run, so they are counted separately.
  const templates = kind === 'guest' ? rows.filter(({ rowId }) => index.fields(rowId)?.template).length : 0;
  const { facts, tone, icon } = rollUp(entry, name, tally, {
    templates,
    isStale,
    isEmpty: index.ids[kind].size === 0,
  });
  return categoryRow(
    id,
    isPartial ? partialLabel : categories[name].label,
    [...facts, templates === 0 ? null : treeMessages.templateCount({ count: templates })],
    icon === null ? 'neutral' : tone,
    icon ?? categories[name].icon,
    name === 'nodes' ||
      entry.record.onlyMyGuests ||
      (isTourCluster(entry) && (kind === 'group' || kind === 'ha'))
      ? 'expanded'
      : 'collapsed',
    isStale,
    clusterName,
  );
}

/** Counts rows by the state that they display. */
function tallyOfRows(model: FleetModel, clusterId: string, rows: readonly ListedRow[]): Tally {
  const { abnormalGuests } = model.index(clusterId);
  const primaryIds = rows.map(({ rowId, guestId }) =>
    // Fast path for long lists: a healthy guest never overrides the state of its HA resource.
    guestId !== undefined && abnormalGuests.has(guestId)
      ? primaryRecord(model, rowOf(model, rowId), guestId)
      : rowOf(model, rowId),
  );
  return displayedTallyOf(model, clusterId, primaryIds);
}

/** Counts the rows of all HA resources. It corrects the model's counts, so the cost grows only with the problems. */
function tallyOfResources(model: FleetModel, clusterId: string): Tally {
  const tally = displayedTally(model, clusterId, 'ha').clone();
  for (const guestId of model.index(clusterId).abnormalGuests) {
    const rowId = rowOf(model, guestId);
    if (primaryRecord(model, rowId, guestId) === rowId) continue;
    const resourceHealth = displayedHealth(model, rowId);
    const guestHealth = displayedHealth(model, guestId);
    if (resourceHealth === undefined || guestHealth === undefined) continue;
    tally.remove(resourceHealth);
    tally.add(guestHealth);
  }
  return tally;
}

function rollUp(
  { record }: ClusterEntry,
  name: CategoryName,
  tally: Tally,
  {
    templates,
    isStale,
    isEmpty,
  }: { readonly templates: number; readonly isStale: boolean; readonly isEmpty: boolean },
): Pick<TreeRow, 'tone' | 'icon'> & { readonly facts: readonly RowFact[] } {
  const { state, droppedRows } = record.sections[categories[name].section];
  const isOutdated = isStale || state === 'failed';
  const missingPrivilege = missingPrivilegeIn(record, name);
  const isComplete = state === 'read' && droppedRows === 0 && missingPrivilege === null;
  const total = tally.total === 0 && !isComplete ? [] : [String(tally.total - templates)];
  const partialFact = { text: treeMessages.othersNotReported(), shorterTexts: [treeMessages.incomplete()] };
  const hiddenFacts = missingPrivilege === null ? [] : [isEmpty ? commonMessages.unknown() : partialFact];
  const unsupportedFacts = state === 'unsupported' && tally.total === 0 ? [treeMessages.notSupported()] : [];
  const staleFacts = unsupportedFacts.length === 0 ? [treeMessages.lastKnown()] : [];
  const stateCounts = isOutdated
    ? staleFacts
    : tally.categories.filter(({ tone }) => toneRank[tone] >= 2).map(categoryFact);
  const notes = [...stateCounts, ...hiddenFacts, ...unsupportedFacts];
  const worstTone = isOutdated && tally.total > 0 ? 'unknown' : tally.worst;
  const tone =
    (droppedRows > 0 || missingPrivilege !== null) && toneRank[worstTone] < toneRank.unknown
      ? 'unknown'
      : worstTone;
  return {
    facts: [...total.map((text) => ({ text, isOptional: notes.length > 0 })), ...notes],
    tone,
    icon: isOutdated && tally.total > 0 ? 'history' : rollUpIcon(tone),
  };
}
