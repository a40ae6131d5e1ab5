import type { OperationCommandId, SharedCommandId } from '../../contract/commandIds.ts';
import { operations } from '../../contract/operate/operations.ts';
import { editMessages } from '../drafts/editMessages.ts';
import { showAccess } from './access/manageAccess.ts';
import { acknowledgeAlarm, acknowledgeImmediately } from './alarms/acknowledge.ts';
import { manageSuppressions, unmarkIntentionallyOff } from './alarms/manageSuppressions.ts';
import { markIntentionallyOff } from './alarms/markIntentionallyOff.ts';
import { silence } from './alarms/silence.ts';
import { deleteGuests } from './approvals/deleteGuests.ts';
import { rejectRequest } from './approvals/rejectRequest.ts';
import { requestRollback } from './approvals/requestRollback.ts';
import { approveRequest, compareRequest, executeRequest, openRequest } from './approvals/reviewRequest.ts';
import { onGuest, onGuests } from './chooseGuests.ts';
import { onGuestWithSnapshots } from './chooseGuestWithSnapshots.ts';
import { argumentText } from './commandArguments.ts';
import { withCurrentRecord } from './commandContext.ts';
import { pickerMessages } from './commandMessages.ts';
import { chooseConsole } from './consoles/openConsole.ts';
import { createGuest } from './drafts/createGuest.ts';
import { editNotes } from './drafts/editNotes.ts';
import { editSetting } from './drafts/editSetting.ts';
import { editTags } from './drafts/editTags.ts';
import type { Flow } from './flowContext.ts';
import { applyPlan, cancelRemainingSteps } from './intent/applyPlan.ts';
import { changeApprovalRules } from './intent/changeApprovalRules.ts';
import { exportCluster, exportDocument } from './intent/exportDocument.ts';
import { changeGuest, newDocument } from './intent/newDocument.ts';
import { planDocument, showPlan } from './intent/planDocument.ts';
import { controlRun, openRun, openTaskLog } from './intent/runCommands.ts';
import { chooseProtection } from './intent/setProtection.ts';
import { turnOffWrites, turnOnWrites } from './intent/toggleWrites.ts';
import { exportJournal, openJournal, verifyJournal } from './journalCommands.ts';
import { adoptInNetBox, cleanUpNetBox, compareNetBox, updateNetBox } from './netbox/updateNetBox.ts';
import { explainUnavailable } from './operations/explainUnavailable.ts';
import { drainNode, setNodeMaintenance } from './operations/nodeOperations.ts';
import { runOperationCommand } from './operations/operationCommand.ts';
import { recoverResources } from './operations/recoverResource.ts';
import { returnGuests } from './operations/returnGuests.ts';
import { unlockGuest } from './operations/unlockGuest.ts';
import { recoverGuests } from './recovery/openRecovery.ts';
import { openRollingUpdate, startRollingUpdate } from './rolling/openRollingUpdate.ts';
import { chooseStorageToFree } from './row/chooseStorageToFree.ts';
import { compareSnapshots } from './row/compareSnapshots.ts';
import { type CopyFormat, copyClusterSummary, copyRows } from './row/copyRow.ts';
import { showMoreActions } from './row/moreActions.ts';
import { manageInProxmox, openInNetBox, openInProxmox } from './row/openExternally.ts';
import { changeSshDestination, copySshCommand, openRemoteWindow, openSshSession } from './ssh/sshCommands.ts';
import { uploadImage } from './uploads/uploadImage.ts';
import { showBackups, whatIfLost } from './view/backupCommands.ts';
import { exportGuests, showGuests } from './view/guestTableCommands.ts';
import { exportHistory, openHistory, showFailedTasks } from './view/historyCommands.ts';
import {
  openCluster,
  openGuest,
  openHaStatus,
  openNode,
  searchEverything,
  showAlarms,
  showCapacity,
  showGuest,
  showNetBox,
  showUpdates,
} from './view/openPages.ts';
import { openTourStep } from './view/openTourStep.ts';
import { checkMaintenance, openWhatIf } from './view/predictionCommands.ts';
import { refreshAll } from './view/refreshAll.ts';

const copy =
  (format: CopyFormat): Flow =>
  (context, argument, selection) =>
    copyRows(context, format, argument, selection);

const edit = (setting: Parameters<typeof editSetting>[1]): Flow =>
  onGuest(editMessages.selectGuest(), (context, id, argument) =>
    editSetting(context, setting, id, argumentText(argument, 'disk'), argumentText(argument, 'value')),
  );

const operationCommands = Object.fromEntries(
  Object.entries(operations).flatMap(([operation, { command }]): [SharedCommandId, Flow][] =>
    command === null
      ? []
      : [
          [
            command,
            (context, argument, selection) => runOperationCommand(context, operation, argument, selection),
          ],
        ],
  ),
) as Record<OperationCommandId, Flow>;

/**
 * The commands that every host has, by ID. The `deletion` commands apply to all approval requests, and the `off`
 * commands explain why an action is unavailable.
 */
export const commandTable: Readonly<Record<SharedCommandId, Flow>> = withCurrentRecord<SharedCommandId>({
  'proxbox.demo.openTourStep': openTourStep,
  'proxbox.showOverview': ({ host }) => host.openPage('proxbox.overview', ''),
  'proxbox.showAlarms': showAlarms,
  'proxbox.showGuests': showGuests,
  'proxbox.showBackups': showBackups,
  'proxbox.showUpdates': showUpdates,
  'proxbox.openNode': openNode,
  'proxbox.view.search': searchEverything,
  'proxbox.view.refresh': refreshAll,
  'proxbox.guests.export': exportGuests,

  'proxbox.cluster.open': openCluster,
  'proxbox.cluster.openHaStatus': openHaStatus,
  'proxbox.cluster.copySummary': copyClusterSummary,
  'proxbox.cluster.whatIf': openWhatIf,
  'proxbox.cluster.whatIfLost': whatIfLost,
  'proxbox.cluster.recoverGuests': recoverGuests,
  'proxbox.cluster.timeline': openHistory,
  'proxbox.cluster.exportTimeline': exportHistory,
  'proxbox.cluster.capacity': showCapacity,
  'proxbox.storage.freeSpace': chooseStorageToFree,
  'proxbox.cluster.failedTasks': showFailedTasks,
  'proxbox.cluster.setProtection': chooseProtection,

  'proxbox.storage.upload': uploadImage,
  'proxbox.row.openConsole': chooseConsole,
  'proxbox.row.openSsh': openSshSession,
  'proxbox.row.openRemoteWindow': openRemoteWindow,
  'proxbox.row.copySshCommand': copySshCommand,
  'proxbox.row.changeSshDestination': changeSshDestination,
  'proxbox.row.openInProxmox': openInProxmox,
  'proxbox.row.manageInProxmox': manageInProxmox,
  'proxbox.row.openInNetBox': openInNetBox,
  'proxbox.row.copyId': copy('id'),
  'proxbox.row.copyName': copy('name'),
  'proxbox.row.copyMarkdown': copy('markdown'),
  'proxbox.row.copyJson': copy('json'),

  'proxbox.quorum.acknowledge': acknowledgeImmediately,
  'proxbox.alarm.acknowledge': acknowledgeAlarm,
  'proxbox.alarm.silence': silence,
  'proxbox.alarm.manageSilences': manageSuppressions,
  'proxbox.alarm.markIntentionallyOff': markIntentionallyOff,
  'proxbox.alarm.unmarkIntentionallyOff': unmarkIntentionallyOff,

  ...operationCommands,
  'proxbox.ha.recover': onGuests(
    pickerMessages.selectGuestToRecover(),
    recoverResources,
    'is:guest is:ha',
    'recover',
  ),
  'proxbox.off.noQuorum': explainUnavailable,
  'proxbox.off.nodeLost': explainUnavailable,
  'proxbox.off.notPermitted': explainUnavailable,

  'proxbox.guest.open': openGuest,
  'proxbox.guest.moreActions': showMoreActions,
  'proxbox.guest.explainPlacement': onGuest(
    pickerMessages.selectGuestToExplain(),
    (context, id) => showGuest(context, id, 'ha'),
    'is:guest is:ha',
  ),
  'proxbox.guest.rollBack': onGuestWithSnapshots(pickerMessages.selectGuestToRollBack(), requestRollback),
  'proxbox.guest.compareSnapshots': onGuestWithSnapshots(
    pickerMessages.selectGuestToCompare(),
    (context, id, argument) => compareSnapshots(context, id, argumentText(argument, 'snapshot')),
  ),
  'proxbox.guest.delete': onGuests(pickerMessages.selectGuestToDelete(), deleteGuests),
  'proxbox.guest.unlock': onGuest(pickerMessages.selectGuestToUnlock(), unlockGuest),
  'proxbox.guest.change': onGuest(pickerMessages.selectGuestToChange(), changeGuest),

  'proxbox.guest.createVm': (context, argument) => createGuest(context, 'qemu', argument),
  'proxbox.guest.createContainer': (context, argument) => createGuest(context, 'lxc', argument),
  'proxbox.guest.editTags': onGuests(editMessages.selectGuest(), editTags),
  'proxbox.guest.editNotes': onGuest(editMessages.selectGuest(), editNotes),
  'proxbox.guest.rename': edit('name'),
  'proxbox.guest.editStartAtBoot': edit('onboot'),
  'proxbox.guest.editHardware': edit('cpu'),
  'proxbox.guest.editCpu': edit('cpu'),
  'proxbox.guest.editMemory': edit('memory'),
  'proxbox.guest.resizeDisk': edit('disk'),
  'proxbox.guest.changeIso': edit('iso'),
  'proxbox.guest.editNetworkDevice': edit('network'),
  'proxbox.guest.editBootOrder': edit('bootOrder'),
  'proxbox.guest.addDisk': edit('newDisk'),
  'proxbox.guest.addNetworkDevice': edit('newNetwork'),
  'proxbox.guest.editCloudInit': edit('cloudInit'),
  'proxbox.guest.editDevices': edit('devices'),

  'proxbox.node.maintenanceReadiness': checkMaintenance,
  'proxbox.node.drain': drainNode,
  'proxbox.node.returnGuests': returnGuests,
  'proxbox.node.enterMaintenance': (context, argument) => setNodeMaintenance(context, true, argument),
  'proxbox.node.leaveMaintenance': (context, argument) => setNodeMaintenance(context, false, argument),
  'proxbox.rollingUpdate.start': startRollingUpdate,
  'proxbox.rollingUpdate.open': openRollingUpdate,

  'proxbox.intent.newDocument': newDocument,
  'proxbox.cluster.export': exportCluster,
  'proxbox.guest.export': exportDocument,
  'proxbox.intent.plan': planDocument,
  'proxbox.intent.planAgain': planDocument,
  'proxbox.intent.showPlan': showPlan,
  'proxbox.intent.apply': applyPlan,
  'proxbox.intent.cancelRest': cancelRemainingSteps,
  'proxbox.intent.openRun': openRun,
  'proxbox.intent.openTaskLog': openTaskLog,
  'proxbox.intent.turnOnWrites': (context, argument) => turnOnWrites(context, argument),
  'proxbox.intent.turnOffWrites': turnOffWrites,
  'proxbox.intent.changeRules': changeApprovalRules,
  'proxbox.run.pause': (context, argument) => controlRun(context, 'pause', argument),
  'proxbox.run.resume': (context, argument) => controlRun(context, 'resume', argument),
  'proxbox.run.cancel': (context, argument) => controlRun(context, 'cancel', argument),

  'proxbox.deletion.open': openRequest,
  'proxbox.deletion.compare': compareRequest,
  'proxbox.deletion.approve': approveRequest,
  'proxbox.deletion.reject': rejectRequest,
  'proxbox.deletion.execute': executeRequest,
  'proxbox.deletion.refresh': ({ poller }) => poller.refresh(),
  'proxbox.showAccess': showAccess,
  'proxbox.audit.open': openJournal,
  'proxbox.audit.verify': verifyJournal,
  'proxbox.audit.export': exportJournal,

  'proxbox.netbox.open': showNetBox,
  'proxbox.netbox.compare': compareNetBox,
  'proxbox.netbox.update': updateNetBox,
  'proxbox.netbox.adopt': adoptInNetBox,
  'proxbox.netbox.sweep': cleanUpNetBox,
});
