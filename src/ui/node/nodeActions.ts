import type { CommandId } from '../../contract/commandIds.ts';
import { nodePowerOperationNames } from '../../contract/operate/operations.ts';
import type { PageHead } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { isMaintenanceRequested } from '../../domain/states/nodeStates.ts';
import { drainButton } from '../../domain/text/operationButtons.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import { consoleRejection, consoleTarget } from '../consoles/consoleTarget.ts';
import { checkAvailability } from '../operations/availability.ts';
import { hiddenNodeOperations } from '../operations/hiddenOperations.ts';
import { checkedButton } from '../operations/operationButtons.ts';
import { assumeWriteAccess } from '../operations/operationChecks.ts';
import { pageButton } from '../pages/blocks.ts';
import type { NodeContext } from './nodeContext.ts';
import { nodePageMessages as messages } from './nodePageMessages.ts';

/** Builds the buttons in the header of the node page. */

/** Maps the input name of each header button to the command that it runs with the node's ID. */
export const nodeCommands: ReadonlyMap<string, CommandId> = new Map<string, CommandId>([
  ['overview', 'proxbox.showOverview'],
  ['shell', 'proxbox.row.openConsole'],
  ['checkMaintenance', 'proxbox.node.maintenanceReadiness'],
  ['enterMaintenance', 'proxbox.node.enterMaintenance'],
  ['leaveMaintenance', 'proxbox.node.leaveMaintenance'],
  ['returnGuests', 'proxbox.node.returnGuests'],
  ['silence', 'proxbox.alarm.silence'],
]);

/** Returns the header's buttons and menus. The tooltip of a disabled action explains why it is disabled. */
export function nodeActions(
  { model, entry, id, node, isOffline }: NodeContext,
  snapshot: ChangesSnapshot | undefined,
): Pick<PageHead, 'buttons' | 'menus'> {
  const { record } = entry;
  const target = consoleTarget(model, id);
  const shellRejection = target && consoleRejection(model, target, assumeWriteAccess(snapshot, record.key));
  const shell = pageButton(
    'shell',
    messages.shell(),
    isOffline ? messages.nodeOffline() : shellRejection?.text,
  );
  const drain = { ...drainButton(id), disabledReason: checkAvailability(model, 'drain', [id])?.text ?? null };
  const isCluster = record.mode !== 'standalone';
  const hiddenOperations = hiddenNodeOperations(node);
  const power = nodePowerOperationNames
    .filter((operation) => !hiddenOperations.includes(operation))
    .map((operation) => checkedButton(model, operation, id));
  const maintenance: ActionButton[] = [
    pageButton('checkMaintenance', messages.checkMaintenance()),
    isMaintenanceRequested(node)
      ? pageButton('leaveMaintenance', messages.leaveMaintenance())
      : pageButton('enterMaintenance', messages.enterMaintenance()),
    pageButton('returnGuests', messages.returnGuests(), drain.disabledReason),
  ];
  const otherGroups: ActionButton[][] = [
    [
      pageButton('silence', messages.silence()),
      { label: messages.timeline(), action: { kind: 'timeline', id } },
    ],
    [
      { label: messages.openInProxmox(), action: { kind: 'openInProxmox', id } },
      { label: messages.reveal(), action: { kind: 'reveal', id } },
    ],
  ];
  return {
    buttons: [{ ...shell, isPrimary: !isOffline }, ...(isCluster ? [drain] : [])].map((button) => ({
      ...button,
      isReasonShownElsewhere: true,
    })),
    menus: [
      { label: messages.power(), isPrimary: isOffline, groups: [power] },
      { label: messages.more(), groups: isCluster ? [maintenance, ...otherGroups] : otherGroups },
    ],
  };
}
