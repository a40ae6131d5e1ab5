import type { DisposableStore } from '../../base/lifecycle.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import { operationLabels } from '../../domain/text/operationLabels.ts';
import { type GuestGrouping, parseGuestGrouping } from '../../ui/tree/guestGrouping.ts';
import { emptyFilter } from '../../ui/tree/treeFilter.ts';
import type { ChangesFeature } from '../changes/changesFeature.ts';
import { hideToasts } from '../dialogs.ts';
import type { IntentFeature } from '../intent/intentFeature.ts';
import type { NetBoxFeature } from '../netbox/netboxFeature.ts';
import type { Services } from '../services.ts';
import type { FleetTreeView } from '../trees/fleetTreeView.ts';
import type { PageManager } from '../webviews/pageManager.ts';
import { chooseGuests, guestIdFor, pickGuest } from './chooseGuests.ts';
import { type CommandHandler, type CommandId, rowIdOf, UserFacingError } from './commandRegistry.ts';
import { draftCommands } from './drafts/draftCommands.ts';
import { knownRecordId } from './knownRecord.ts';
import { pickerMessages } from './pickerMessages.ts';
import { groupGuests, pickGuestGrouping } from './view/groupGuests.ts';
import { setFilter } from './view/setFilter.ts';
import { sortClusters } from './view/sortClusters.ts';

/** Maps every command in package.json to its handler. */

export interface CommandTargets {
  readonly pages: PageManager;
  readonly treeView: FleetTreeView;
  readonly intent: IntentFeature;
  readonly changes: ChangesFeature;
  readonly netbox: NetBoxFeature;
}

/** Returns the handlers in the order of package.json. Each handler's module is loaded on first use. */
export function commandHandlers(
  services: Services,
  targets: CommandTargets,
  disposables: DisposableStore,
): ReadonlyMap<string, CommandHandler> {
  const { model } = services;
  const { pages, treeView, intent, changes, netbox } = targets;
  const handlers = new Map<CommandId, CommandHandler>();
  const register = (id: CommandId, handler: CommandHandler): void => void handlers.set(id, handler);
  register('proxbox.showOverview', async () => void (await pages.open('proxbox.overview', '')));
  register('proxbox.showAlarms', async (argument) => {
    await pages.open('proxbox.alarms', knownRecordId(model, argument) ?? allClusters);
    // The toasts would cover the table that lists the same alarms.
    await hideToasts();
  });
  register('proxbox.connection.add', async () =>
    (await import('./connection/addConnection.ts')).addConnection(services),
  );
  register('proxbox.connection.edit', async (argument) =>
    (await import('./connection/editConnection.ts')).editConnection(services, argument),
  );
  register('proxbox.connection.remove', async (argument) =>
    (await import('./connection/removeConnection.ts')).removeConnection(services, argument),
  );
  register('proxbox.connection.test', async (argument) =>
    (await import('./connection/testConnection.ts')).testConnection(services, argument),
  );
  register('proxbox.connection.updateKey', async (argument) =>
    (await import('./connection/updateKey.ts')).updateKey(services, argument),
  );
  register('proxbox.connection.reviewCertificate', async (argument) =>
    (await import('./connection/reviewCertificate.ts')).reviewCertificate(services, argument),
  );
  register('proxbox.connection.select', async () =>
    (await import('./connection/selectConnections.ts')).selectConnections(services),
  );
  register('proxbox.view.search', async () =>
    (await import('./view/searchEverything.ts')).searchEverything(services),
  );
  register('proxbox.view.refresh', async () => (await import('./view/refreshAll.ts')).refreshAll(services));
  register('proxbox.view.filter', async () => (await import('./view/editFilter.ts')).editFilter(services));
  register('proxbox.view.editFilter', async () =>
    (await import('./view/editFilter.ts')).editFilter(services),
  );
  register('proxbox.view.clearFilter', () => setFilter(services, emptyFilter));
  register('proxbox.view.showProblemsOnly', () =>
    setFilter(services, { ...emptyFilter, problemsOnly: true }),
  );
  register('proxbox.view.groupBy', () => pickGuestGrouping(services));
  for (const [grouping, ids] of Object.entries(groupingCommands))
    for (const id of ids) register(id, () => groupGuests(services, parseGuestGrouping(grouping)));
  register('proxbox.view.sortByName', () => sortClusters(services, 'name'));
  register('proxbox.view.sortBySeverity', () => sortClusters(services, 'severity'));
  register('proxbox.view.openLog', () => services.channel.show(true));
  register('proxbox.cluster.open', async (argument, tab) =>
    (await import('./view/openCluster.ts')).openCluster(model, pages, argument, tab),
  );
  register('proxbox.cluster.openHaStatus', async (argument) =>
    (await import('./view/openCluster.ts')).openHaStatus(model, pages, argument),
  );
  register('proxbox.cluster.copySummary', async (argument) =>
    (await import('./row/copyRow.ts')).copyClusterSummary(services, argument),
  );
  register('proxbox.cluster.whatIf', async (argument, selection) =>
    (await import('./prediction/openWhatIf.ts')).openWhatIf(services, pages, argument, selection),
  );
  register('proxbox.openNode', async (argument, mode) =>
    (await import('./row/openNode.ts')).openNode(services, pages, argument, mode),
  );
  register('proxbox.node.maintenanceReadiness', async (argument) =>
    (await import('./prediction/checkMaintenance.ts')).checkMaintenance(services, pages, argument),
  );
  register('proxbox.cluster.timeline', async (argument) =>
    (await import('./timeline/openTimeline.ts')).openTimeline(services, pages, argument),
  );
  register('proxbox.showUpdates', async (argument) => {
    await pages.open(
      'proxbox.updates',
      model.clusterIdOf(knownRecordId(model, argument) ?? '') ?? allClusters,
    );
  });
  register('proxbox.rollingUpdate.start', async (argument) =>
    (await import('./operations/rollingUpdate.ts')).startRollingUpdate(await changes.load(), pages, argument),
  );
  register('proxbox.rollingUpdate.open', async (argument) =>
    (await import('./operations/rollingUpdate.ts')).openRollingUpdate(await changes.load(), pages, argument),
  );
  register('proxbox.cluster.capacity', async (argument) => {
    const id = knownRecordId(model, argument);
    const scopeId = id === null || model.storage(id) !== undefined ? id : model.clusterIdOf(id);
    await pages.open('proxbox.capacity', scopeId ?? allClusters);
  });
  register('proxbox.cluster.failedTasks', async (argument) => {
    const id = knownRecordId(model, argument);
    const scopeId = id === null || model.node(id) !== undefined ? id : model.clusterIdOf(id);
    const { failedTasksPageKey } = await import('../../ui/tasks/failedTasksPage.ts');
    await pages.open('proxbox.tasks', failedTasksPageKey(scopeId ?? null));
  });
  register('proxbox.cluster.exportTimeline', async (argument) =>
    (await import('./timeline/exportTimeline.ts')).exportTimeline(services, argument),
  );
  // The second argument is `preview`, or the tab to select.
  register('proxbox.guest.open', async (argument, option) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', pickerMessages.selectGuestToOpen()));
    if (id === undefined) return;
    const page = await pages.open('proxbox.guest', id, { isPreview: option === 'preview' });
    if (typeof option === 'string') await page.handle({ kind: 'input', name: 'tab', value: option });
  });
  register('proxbox.showGuests', async (argument) =>
    (await import('./guests/showGuests.ts')).showGuests(services, pages, argument),
  );
  register('proxbox.guests.export', async (argument) =>
    (await import('./guests/exportGuests.ts')).exportGuests(argument),
  );
  register('proxbox.guest.explainPlacement', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest is:ha', pickerMessages.selectGuestToExplain()));
    if (id !== undefined)
      await (await pages.open('proxbox.guest', id)).handle({
        kind: 'input',
        name: 'tab',
        value: 'ha',
      });
  });
  register('proxbox.row.openConsole', async (argument) => {
    const { requestedDisplay, openConsole, pickConsole } = await import('../consoles/openConsole.ts');
    const id = knownRecordId(model, argument) ?? (await pickConsole(services));
    if (id !== undefined) await openConsole(await changes.load(), id, requestedDisplay(argument));
  });
  register('proxbox.row.openInProxmox', async (argument) =>
    (await import('./row/openInProxmox.ts')).openInProxmox(services, argument),
  );
  register('proxbox.row.openInNetBox', async (argument) =>
    (await import('./row/openInNetBox.ts')).openInNetBox(await netbox.load(), argument),
  );
  register('proxbox.row.revealNode', async (argument) => {
    const id = knownRecordId(model, argument);
    const node = id === null ? null : (model.guest(id)?.node ?? model.resource(id)?.node ?? null);
    const clusterId = id === null ? undefined : model.clusterIdOf(id);
    if (clusterId === undefined) return;
    if (node === null) throw new UserFacingError(pickerMessages.nodeUnknown());
    await treeView.reveal(model.nodeId(clusterId, node));
  });
  register('proxbox.row.revealInTree', async (argument) => {
    const id = rowIdOf(argument);
    if (id !== null) await treeView.reveal(id);
  });
  register('proxbox.row.copyId', async (argument, selection) =>
    (await import('./row/copyRow.ts')).copyRows(services, 'id', argument, selection),
  );
  register('proxbox.row.copyName', async (argument, selection) =>
    (await import('./row/copyRow.ts')).copyRows(services, 'name', argument, selection),
  );
  register('proxbox.row.copyMarkdown', async (argument, selection) =>
    (await import('./row/copyRow.ts')).copyRows(services, 'markdown', argument, selection),
  );
  register('proxbox.row.copyJson', async (argument, selection) =>
    (await import('./row/copyRow.ts')).copyRows(services, 'json', argument, selection),
  );
  register('proxbox.quorum.acknowledge', async (argument) =>
    (await import('./alarms/acknowledge.ts')).acknowledgeImmediately(services, changes, argument),
  );
  register('proxbox.alarm.acknowledge', async (argument) =>
    (await import('./alarms/acknowledge.ts')).acknowledgeAlarm(services, changes, argument),
  );
  register('proxbox.alarm.silence', async (argument) =>
    (await import('./alarms/silenceAlarms.ts')).silenceAlarms(services, argument),
  );
  register('proxbox.alarm.manageSilences', async (argument) =>
    (await import('./alarms/manageSuppressions.ts')).manageSuppressions(services, argument),
  );
  register('proxbox.alarm.markIntentionallyOff', async (argument) =>
    (await import('./alarms/markIntentionallyOff.ts')).markIntentionallyOff(services, argument),
  );
  register('proxbox.alarm.unmarkIntentionallyOff', async (argument) =>
    (await import('./alarms/manageSuppressions.ts')).unmarkIntentionallyOff(services, argument),
  );
  register('proxbox.intent.newDocument', async () =>
    (await import('./intent/newDocument.ts')).newDocument(services, await intent.load()),
  );
  register('proxbox.intent.plan', async (argument) =>
    (await import('./intent/planDocument.ts')).planDocument(await intent.load(), argument),
  );
  register('proxbox.intent.planAgain', async (argument) =>
    (await import('./intent/planDocument.ts')).planDocument(await intent.load(), argument),
  );
  register('proxbox.intent.showPlan', async (argument) =>
    (await import('./intent/planDocument.ts')).showPlan(await intent.load(), argument),
  );
  register('proxbox.intent.apply', async (argument) =>
    (await import('./intent/applyPlan.ts')).applyPlan(await intent.load(), argument),
  );
  register('proxbox.intent.openRun', async (argument) =>
    (await import('./intent/openRun.ts')).openRun(intent, changes, argument),
  );
  register('proxbox.intent.cancelRest', async (argument) =>
    (await import('./intent/applyPlan.ts')).cancelRemainingSteps(await intent.load(), argument),
  );
  for (const change of ['pause', 'resume', 'cancel'] as const)
    register(`proxbox.run.${change}`, async (argument) =>
      (await import('./intent/controlRun.ts')).controlRun(await changes.load(), change, argument),
    );
  register('proxbox.intent.openTaskLog', async (argument) =>
    (await import('./intent/openTaskLog.ts')).openTaskLog(changes, argument),
  );
  register('proxbox.intent.turnOnWrites', async (argument) =>
    (await import('./intent/toggleWrites.ts')).turnOnWrites(services, intent, argument),
  );
  register('proxbox.intent.turnOffWrites', async (argument) =>
    (await import('./intent/toggleWrites.ts')).turnOffWrites(services, intent, argument),
  );
  register('proxbox.intent.changeRules', async () =>
    (await import('./intent/changeApprovalRules.ts')).changeApprovalRules(await changes.load()),
  );
  register('proxbox.cluster.setProtection', async (argument) =>
    (await import('./intent/setProtection.ts')).chooseProtection(services, argument),
  );
  register('proxbox.deletion.open', async (argument) =>
    (await import('./approvals/reviewRequest.ts')).openRequest(await changes.load(), pages, argument),
  );
  register('proxbox.deletion.compare', async (argument) =>
    (await import('./approvals/reviewRequest.ts')).compareRequest(await changes.load(), argument),
  );
  register('proxbox.deletion.approve', async (argument, selection) =>
    (await import('./approvals/reviewRequest.ts')).approveRequest(await changes.load(), argument, selection),
  );
  register('proxbox.deletion.reject', async (argument, selection) =>
    (await import('./approvals/rejectRequest.ts')).rejectRequest(await changes.load(), argument, selection),
  );
  register('proxbox.deletion.execute', async (argument, selection) =>
    (await import('./approvals/reviewRequest.ts')).executeRequest(await changes.load(), argument, selection),
  );
  register('proxbox.guest.rollBack', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', pickerMessages.selectGuestToRollBack()));
    if (id !== undefined)
      await (await import('./approvals/requestRollback.ts')).requestRollback(await changes.load(), pages, id);
  });
  register('proxbox.guest.compareSnapshots', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', pickerMessages.selectGuestToCompare()));
    const { compareSnapshots, requestedSnapshot } = await import('./row/compareSnapshots.ts');
    if (id !== undefined) await compareSnapshots(services, changes, id, requestedSnapshot(argument));
  });
  for (const [operation, { command }] of Object.entries(operationLabels))
    register(command, async (argument, selection) =>
      (await import('./operations/operationCommand.ts')).runOperationCommand(
        await changes.load(),
        operation,
        argument,
        selection,
      ),
    );
  register('proxbox.ha.recover', async (argument, selection) => {
    const ids = await chooseGuests(
      services,
      [argument, selection],
      'is:guest is:ha',
      pickerMessages.selectGuestToRecover(),
      'recover',
    );
    if (ids.length > 0)
      await (await import('./operations/recoverResource.ts')).recoverResources(await changes.load(), ids);
  });
  for (const reason of ['noQuorum', 'nodeLost', 'notPermitted'] as const)
    register(`proxbox.off.${reason}`, async (argument) =>
      (await import('./operations/explainUnavailable.ts')).explainUnavailable(services, argument),
    );
  for (const [id, handler] of draftCommands(services, targets, disposables)) register(id, handler);
  register('proxbox.guest.change', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', pickerMessages.selectGuestToChange()));
    if (id !== undefined)
      await (await import('./intent/newDocument.ts')).changeGuest(services, await intent.load(), id);
  });
  register('proxbox.guest.unlock', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', pickerMessages.selectGuestToUnlock()));
    if (id !== undefined) await (await import('./operations/unlockGuest.ts')).unlockGuest(services, id);
  });
  register('proxbox.node.drain', async (argument) =>
    (await import('./operations/nodeOperations.ts')).drainNode(await changes.load(), argument),
  );
  register('proxbox.node.enterMaintenance', async (argument) =>
    (await import('./operations/nodeOperations.ts')).setNodeMaintenance(await changes.load(), true, argument),
  );
  register('proxbox.node.leaveMaintenance', async (argument) =>
    (await import('./operations/nodeOperations.ts')).setNodeMaintenance(
      await changes.load(),
      false,
      argument,
    ),
  );
  register('proxbox.node.returnGuests', async (argument) =>
    (await import('./operations/returnGuests.ts')).returnGuests(await changes.load(), argument),
  );
  register('proxbox.deletion.refresh', async () => (await changes.load()).poller.refresh());
  register('proxbox.netbox.connect', async () =>
    (await import('./netbox/connectNetBox.ts')).connectNetBox(services),
  );
  register('proxbox.netbox.disconnect', async () =>
    (await import('./netbox/connectNetBox.ts')).disconnectNetBox(services),
  );
  register('proxbox.netbox.open', async (argument) => {
    const { chooseTarget } = await import('./netbox/netboxTarget.ts');
    const target = await chooseTarget(await netbox.load(), argument);
    if (target !== undefined) await pages.open('proxbox.difference', target.connectionId);
  });
  register('proxbox.netbox.compare', async (argument) =>
    (await import('./netbox/updateNetBox.ts')).compareNetBox(await netbox.load(), argument),
  );
  register('proxbox.netbox.update', async (argument, selection) =>
    (await import('./netbox/updateNetBox.ts')).updateNetBox(await netbox.load(), argument, selection),
  );
  register('proxbox.netbox.adopt', async (argument, selection) =>
    (await import('./netbox/updateNetBox.ts')).adoptInNetBox(await netbox.load(), argument, selection),
  );
  register('proxbox.netbox.sweep', async (argument) =>
    (await import('./netbox/updateNetBox.ts')).cleanUpNetBox(await netbox.load(), argument),
  );
  register('proxbox.audit.open', async () => (await import('./audit/openJournal.ts')).openJournal(changes));
  register('proxbox.audit.verify', async () =>
    (await import('./audit/verifyJournal.ts')).verifyJournal(await changes.load()),
  );
  register('proxbox.audit.export', async () =>
    (await import('./audit/exportJournal.ts')).exportJournal(await changes.load()),
  );
  register('proxbox.demo.start', async () => (await import('./demo/startDemo.ts')).startDemo(services));
  register('proxbox.demo.remove', async () =>
    (await import('./demo/removeDemo.ts')).confirmAndRemoveDemo(services),
  );
  register('proxbox.demo.stageFailure', async () =>
    (await import('./demo/runScenario.ts')).simulateFailure(services),
  );
  register('proxbox.demo.pullPlug', async (argument) =>
    (await import('./demo/setNodePower.ts')).setNodePower(services, argument, false),
  );
  register('proxbox.demo.restorePower', async (argument) =>
    (await import('./demo/setNodePower.ts')).setNodePower(services, argument, true),
  );
  register('proxbox.demo.changeNode', async (argument) =>
    (await import('./demo/changeNode.ts')).changeNode(services, argument),
  );
  register('proxbox.demo.changeCluster', async () =>
    (await import('./demo/changeCluster.ts')).changeCluster(services),
  );
  register('proxbox.demo.runScenario', async () =>
    (await import('./demo/runScenario.ts')).runScenario(services),
  );
  register('proxbox.demo.switchIdentity', async () =>
    (await import('./demo/switchIdentity.ts')).switchIdentity(services, await changes.load()),
  );
  return handlers;
}

/** Each grouping has two menu commands: a plain one, and one with a check mark that is shown while it is selected. */
const groupingCommands: Readonly<Record<GuestGrouping, readonly CommandId[]>> = {
  automatic: ['proxbox.view.groupByAutomatic', 'proxbox.view.groupByAutomaticTicked'],
  node: ['proxbox.view.groupByNode', 'proxbox.view.groupByNodeTicked'],
  state: ['proxbox.view.groupByState', 'proxbox.view.groupByStateTicked'],
  pool: ['proxbox.view.groupByPool', 'proxbox.view.groupByPoolTicked'],
  none: ['proxbox.view.groupByNone', 'proxbox.view.groupByNoneTicked'],
};
