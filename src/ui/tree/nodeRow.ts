import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isNodeOffline, nodeRowLabel } from '../../domain/states/nodeStates.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { disabledTags } from '../operations/disabledOperations.ts';
import { hiddenTreeTags } from '../operations/hiddenOperations.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { badgeLetter } from '../text/rowFormatting.ts';
import { alarmOfRow, alarmRowFact } from './alarmIcons.ts';
import { countGuestProblems } from './guestProblems.ts';
import { commonRowParts, intentionallyOffTag, type MemberRowContext } from './memberRows.ts';
import { categoryFact, stateFact } from './shortLabels.ts';
import { treeMessages } from './treeMessages.ts';
import { type RenderedRow, toRow } from './treeRowParts.ts';

/**
 * Renders the tree row of a node. The row shows neither load nor elapsed time, because the editor discards a row's
 * children whenever it redraws the row.
 *
 * @param children the guests that are listed under the node.
 */
export function nodeRow(
  model: FleetModel,
  id: string,
  rowContext: MemberRowContext,
  children: readonly string[],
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
  const count = index.guestCountOn(node.name);
  const baseTone = index.health(id)?.state.tone ?? 'unknown';
  const name = nameText(node.name);
  const alarm = isStale || state.tone === baseTone ? undefined : alarmOfRow(model, rowContext.clusterId, id);
  const nodeFact =
    alarm?.tone === state.tone ? alarmRowFact(alarm, name) : stateFact(state, nodeRowLabel(node, state));
  // Do not count guest problems on a failed node, because they follow from the node's failure.
  const problems =
    isStale || isProblemTone(baseTone) ? null : countGuestProblems(model, rowContext.clusterId, node.name);
  const [worst] = problems?.categories ?? [];
  const maintenanceTag = isInMaintenance(node) === true ? '+maintenance' : '';
  const row = toRow({
    ...base.parts,
    label: name,
    facts: [
      isNormal && count > 0 ? { text: '', accessibleText: state.label } : nodeFact,
      // A narrow view cuts off the end, so the problem comes first.
      worst === undefined ? null : categoryFact(worst),
      count === 0 ? null : commonMessages.guestCount({ count }),
      isMaster && worst === undefined ? treeMessages.master() : null,
    ],
    contextValue: `node${isOffline ? '+lost' : ''}${maintenanceTag}${intentionallyOffTag(entry, 'node', node.name)}${base.demoTag}${hiddenTreeTags(disabledTags(model, id))}`,
    collapsible: children.length === 0 ? 'none' : 'collapsed',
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
