import type { Alarm } from '../../domain/alarms/alarm.ts';
import { displayedHealth } from '../../domain/effective/displayedState.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { Tally } from '../../domain/model/health.ts';
import { isNodeOffline, nodeRowLabel } from '../../domain/states/nodeStates.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { disabledTags } from '../operations/disabledOperations.ts';
import { hiddenTreeTags, standaloneTags } from '../operations/hiddenOperations.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { badgeLetter } from '../text/rowFormatting.ts';
import { alarmOfRow, alarmRowFact } from './alarmIcons.ts';
import { guestInRow, primaryRecord, rowOf } from './guestPairs.ts';
import { commonRowParts, type MemberRowContext } from './memberRows.ts';
import { categoryFact, stateFact } from './shortLabels.ts';
import { treeMessages } from './treeMessages.ts';
import { type RenderedRow, toRow } from './treeRowParts.ts';

/**
 * Renders the tree row of a node. The row shows neither load nor elapsed time, because the editor discards a row's
 * children whenever it redraws the row.
 *
 * @param children the guests that are listed under the node, or `null` if the root row stands for the node.
 */
export function nodeRow(
  model: FleetModel,
  id: string,
  rowContext: MemberRowContext,
  children: readonly string[] | null,
): RenderedRow | undefined {
  const node = model.node(id);
  const base = commonRowParts(model, id, id, rowContext);
  if (node === undefined || base === undefined) return undefined;
  const { state, entry } = base;
  const index = model.index(rowContext.clusterId);
  const isOffline = isNodeOffline(node) === true;
  const isStale = model.isStale(id);
  const { master } = entry.record;
  const isMaster = master.node === node.name && master.state === 'active' && !isOffline && !isStale;
  const isNormal = state.tone === 'neutral' && state.icon === 'server';
  const count = children === null ? 0 : index.guestCountOn(node.name);
  const baseTone = index.health(id)?.state.tone ?? 'unknown';
  const name = nameText(node.name);
  const alarm = isStale || state.tone === baseTone ? undefined : alarmOfRow(model, rowContext.clusterId, id);
  const nodeFact =
    alarm?.tone === state.tone ? alarmRowFact(alarm, name) : stateFact(state, nodeRowLabel(node, state));
  // Do not count guest problems on a failed node, because they follow from the node's failure.
  const problems =
    children === null || isStale || isProblemTone(baseTone)
      ? null
      : countGuestProblems(model, rowContext.clusterId, node.name);
  const [worst] = problems?.categories ?? [];
  const maintenanceTag = isInMaintenance(node) === true ? '+maintenance' : '';
  const row = toRow({
    ...base.parts,
    label: children === null && node.name === entry.record.name ? treeMessages.nodeDetails() : name,
    facts: [
      isNormal && count > 0 ? { text: '', accessibleText: state.label } : nodeFact,
      // A narrow view cuts off the end, so the problem comes first.
      worst === undefined ? null : categoryFact(worst),
      count === 0 ? null : commonMessages.guestCount({ count }),
      isMaster && worst === undefined ? treeMessages.master() : null,
    ],
    contextValue: `node${isOffline ? '+lost' : ''}${maintenanceTag}${base.demoTag}${hiddenTreeTags([...standaloneTags(entry), ...disabledTags(model, id)])}`,
    collapsible: children?.length ? 'collapsed' : 'none',
    kindLabel: commonMessages.node(),
    open: { kind: 'command', command: 'proxbox.openNode', argument: id },
  });
  // The badge reveals a problem among the guests while the row is collapsed.
  const guestTone = problems?.worst ?? 'neutral';
  const guestBadge = badgeLetter(guestTone, false);
  return {
    isTimeDependent: false,
    row: { ...row, badgeLetter: guestTone === 'fail' ? guestBadge : (row.badgeLetter ?? guestBadge) },
  };
}

/**
 * Cached because every node's row needs the result. The key is the cluster's alarm list, which is replaced when any of
 * the cluster's records changes.
 */
const talliesByAlarms = new WeakMap<readonly Alarm[], ReadonlyMap<string, Tally>>();

/** Counts a node's guests that have a problem, or whose HA resource has one. Returns `undefined` if there are none. */
function countGuestProblems(model: FleetModel, clusterId: string, node: string): Tally | undefined {
  const alarms = model.alarms.forCluster(clusterId);
  const byNode = talliesByAlarms.get(alarms) ?? countByNode(model, clusterId);
  talliesByAlarms.set(alarms, byNode);
  return byNode.get(node);
}

function countByNode(model: FleetModel, clusterId: string): Map<string, Tally> {
  const index = model.index(clusterId);
  const byNode = new Map<string, Tally>();
  const counted = new Set<string>();
  for (const id of index.problems) {
    const guestId = guestInRow(model, id);
    if (guestId === undefined || counted.has(guestId)) continue;
    counted.add(guestId);
    const health = displayedHealth(model, primaryRecord(model, rowOf(model, id), guestId));
    if (health === undefined) continue;
    const node = index.fields(guestId)?.node ?? '';
    const tally = byNode.get(node) ?? new Tally();
    tally.add(health);
    byNode.set(node, tally);
  }
  return byNode;
}
