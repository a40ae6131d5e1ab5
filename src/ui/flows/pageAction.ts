import type { CommandId } from '../../contract/commandIds.ts';
import { maxJournalTimeMs } from '../../contract/model/nodeJournal.ts';
import { operations } from '../../contract/operate/operations.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import type { PageAction } from '../../contract/pages/pageElements.ts';
import { toTaskReference } from '../../domain/model/taskReference.ts';
import { guestEdits } from '../drafts/editActions.ts';
import { guestsViewOf } from '../guestTable/guestsPage.ts';
import { allStorages } from '../recovery/recoveryFields.ts';
import { requestAccess } from './access/obtainAccess.ts';
import { copyReport } from './alarms/copyReport.ts';
import { ignoreMount, ignoreWarnings } from './alarms/ignoreProblem.ts';
import { markIntended } from './alarms/markIntended.ts';
import { showAlarmDelivery } from './alarms/showAlarmDelivery.ts';
import { confirmGuest } from './approvals/confirmGuest.ts';
import { deleteBackup } from './approvals/deleteBackups.ts';
import { freeSpace } from './approvals/freeSpace.ts';
import { undoSetting } from './drafts/undoSetting.ts';
import type { FlowContext } from './flowContext.ts';
import { showNodeCommand } from './operations/showNodeCommand.ts';
import { showReplicationLog } from './operations/showReplicationLog.ts';
import { showRootCommand } from './operations/showRootCommand.ts';
import { dismissLostGuests } from './recovery/dismissLostGuests.ts';
import { offerReconnect } from './recovery/offerReconnect.ts';
import { recoveryPageKey } from './recovery/openRecovery.ts';
import { retireOriginals } from './recovery/retireOriginals.ts';
import { previewReboot } from './rolling/openRollingUpdate.ts';

/**
 * Runs an action that a page requested. Apart from their own inputs, pages can trigger only these actions. None of
 * them changes Proxmox without confirmation.
 */
export async function runPageAction(
  context: FlowContext,
  action: Exclude<PageAction, PageInput>,
): Promise<void> {
  const run = context.host.runCommand;
  switch (action.kind) {
    case 'open':
      if (action.id.startsWith('guest:')) await run('proxbox.guest.open', action.id, action.tab);
      else if (action.id.startsWith('node:')) await run('proxbox.openNode', action.id, action.tab);
      else if (action.id.startsWith('storage:')) await run('proxbox.cluster.capacity', action.id);
      else await run('proxbox.cluster.open', action.id, action.tab);
      return;
    case 'timeline':
      await run('proxbox.cluster.timeline', action.vmids === undefined ? action.id : action);
      return;
    case 'guests':
      await run('proxbox.showGuests', guestsViewOf(action));
      return;
    case 'taskLog':
      await openTaskLog(context, action);
      return;
    case 'nodeLog':
      await openNodeLog(context, action);
      return;
    case 'replicationLog':
      await showReplicationLog(context, action);
      return;
    case 'request':
      await openRequestOf(context, action.id);
      return;
    case 'operate': {
      const { operation, ids, options, followUp } = action;
      const { command } = operations[operation];
      const argument = (options ?? followUp) === undefined ? ids[0] : { id: ids[0], options, followUp };
      if (command !== null) await run(command, argument, ids);
      return;
    }
    case 'editGuest':
      await run(
        guestEdits[action.setting].command,
        { id: action.ids[0], disk: action.disk, value: action.value },
        action.ids,
      );
      return;
    case 'undoSetting':
      await undoSetting(context, action);
      return;
    case 'copyReport':
      await copyReport(context, action);
      return;
    case 'openInProxmox':
      await run('proxbox.row.openInProxmox', { id: action.id, page: action.page });
      return;
    case 'recover':
      await run('proxbox.ha.recover', action.ids[0], action.ids);
      return;
    case 'deleteGuests':
      await run('proxbox.guest.delete', action.ids[0], action.ids);
      return;
    case 'rootCommand':
      await showRootCommand(context, action);
      return;
    case 'nodeCommand':
      await showNodeCommand(context, action);
      return;
    case 'rollingReboot':
      await previewReboot(context, action.id, action.nodes);
      return;
    case 'recovery': {
      const connectionId = context.model.entryOf(action.id)?.connection.id ?? '';
      await context.host.openPage('proxbox.plan', recoveryPageKey(connectionId, action.runUuid));
      return;
    }
    case 'reconnect':
      await offerReconnect(context, action.id);
      return;
    case 'recoverFromBackups':
      await context.host.form({
        kind: 'recovery',
        subject: action.id,
        presets: { from_storage: allStorages },
      });
      return;
    case 'dismissLostGuests':
      await dismissLostGuests(context, action.id);
      return;
    case 'retireOriginals':
      await retireOriginals(context, action.id);
      return;
    case 'markIntended':
      await markIntended(context, action);
      return;
    case 'ignoreWarnings':
      await ignoreWarnings(context, action.id, action.texts);
      return;
    case 'ignoreMount':
      await ignoreMount(context, action.id, action.mountPoint);
      return;
    case 'alarmDelivery':
      await showAlarmDelivery(context, action.id);
      return;
    case 'setRetention':
      await context.host.form({ kind: 'retention', subject: `${action.id}/${action.job}` });
      return;
    case 'confirmGuest':
      await confirmGuest(context, action.id);
      return;
    case 'deleteBackup':
      await deleteBackup(context, action.id, action.volume);
      return;
    case 'freeSpace':
      await freeSpace(context, action.id);
      return;
    case 'getAccess':
      await requestAccess(context, action.id, action.need);
      return;
    case 'copy':
      await context.host.copy(action.text);
      return;
    case 'connection':
      await context.host.changeConnection?.(action);
      return;
    default:
      await run(commands[action.kind], 'id' in action ? action.id : undefined);
  }
}

/** The command for each remaining kind of action. It receives the action's `id`, if there is one. */
const commands = {
  console: 'proxbox.row.openConsole',
  upload: 'proxbox.storage.upload',
  reveal: 'proxbox.row.revealInTree',
  alarms: 'proxbox.showAlarms',
  capacity: 'proxbox.cluster.capacity',
  updates: 'proxbox.showUpdates',
  whatIf: 'proxbox.cluster.whatIf',
  dataLoss: 'proxbox.cluster.whatIfLost',
  recoverGuests: 'proxbox.cluster.recoverGuests',
  rollingUpdate: 'proxbox.rollingUpdate.open',
  openInNetBox: 'proxbox.row.openInNetBox',
  drain: 'proxbox.node.drain',
  refresh: 'proxbox.view.refresh',
  manual: 'proxbox.view.openManual',
  openLog: 'proxbox.view.openLog',
  demoTour: 'proxbox.demo.openTourStep',
  removeDemo: 'proxbox.demo.remove',
  acknowledge: 'proxbox.alarm.acknowledge',
  turnOnWrites: 'proxbox.intent.turnOnWrites',
  manageTrust: 'workbench.trust.manage',
} as const satisfies Partial<Record<PageAction['kind'], CommandId>>;

async function openTaskLog(
  context: FlowContext,
  { id, upid }: Extract<PageAction, { kind: 'taskLog' }>,
): Promise<void> {
  const taskReference = toTaskReference(id, upid);
  if (taskReference !== null) await context.host.runCommand('proxbox.intent.openTaskLog', taskReference);
}

async function openNodeLog(
  { model, host }: FlowContext,
  { id, atMs }: Extract<PageAction, { kind: 'nodeLog' }>,
): Promise<void> {
  const entry = model.entryOf(id);
  if (entry === undefined) return;
  await host.showText({
    kind: 'nodeLog',
    connectionId: entry.connection.id,
    cluster: entry.record.key,
    node: id.slice(id.lastIndexOf('/') + 1),
    atMs: atMs === undefined ? null : Math.min(Math.max(1, Math.floor(atMs)), maxJournalTimeMs),
  });
}

async function openRequestOf({ model, poller, host }: FlowContext, guestId: string): Promise<void> {
  const entry = model.entryOf(guestId);
  const connectionId = entry?.connection.id ?? '';
  await poller.refresh();
  const request = poller
    .snapshot(connectionId)
    ?.requests.find(
      ({ cluster, vmid, volumes, state }) =>
        cluster === entry?.record.key &&
        (volumes?.filter(({ category }) => category === 'test_copy') ?? [{ vmid }]).some(
          (row) => row.vmid === model.guest(guestId)?.vmid,
        ) &&
        ['pending', 'approved'].includes(state),
    );
  if (request === undefined) await host.runCommand('proxbox.guest.open', guestId);
  else await host.runCommand('proxbox.deletion.open', { connectionId, requestId: request.id });
}
