import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import { operationLabels } from '../../domain/text/verbWords.ts';
import { type GuestGrouping, parseGuestGrouping } from '../../ui/tree/guestGrouping.ts';
import { emptyFilter } from '../../ui/tree/treeFilter.ts';
import type { WriteFeature } from '../deletion/writeFeature.ts';
import type { IntentFeature } from '../intent/intentFeature.ts';
import type { NetBoxFeature } from '../inventory/netboxFeature.ts';
import type { Services } from '../services.ts';
import type { FleetTreeView } from '../trees/fleetTreeView.ts';
import type { ConsolePages } from '../webviews/consolePages.ts';
import { chooseGuests, guestIdFor, pickGuest } from './chooseGuests.ts';
import { type CommandId, OperatorError, registerCommand, rowIdOf } from './commandRegistry.ts';
import { editorCommandMessages } from './editorCommandMessages.ts';
import { knownRecordId } from './knownRecord.ts';
import { groupGuests, pickGuestGrouping } from './view/groupGuests.ts';
import { setFilter } from './view/setFilter.ts';

/** Maps every command in package.json to its handler. */

export interface CommandTargets {
  readonly pages: ConsolePages;
  readonly treeView: FleetTreeView;
  readonly intent: IntentFeature;
  readonly write: WriteFeature;
  readonly netbox: NetBoxFeature;
}

/** Registers all commands, in the order of package.json. Each handler's module is loaded on first use. */
export function registerCommands(services: Services, targets: CommandTargets): Disposable {
  const { model } = services;
  const { pages, treeView, intent, write, netbox } = targets;
  const owned = new DisposableStore();
  const on = (id: CommandId, handler: (argument: unknown, all: unknown) => Promise<void> | void): void => {
    owned.add(
      registerCommand(id, services.logger, async (argument, all) => {
        await services.registry.ready;
        await handler(argument, all);
      }),
    );
  };
  on('proxbox.connection.add', async () =>
    (await import('./connection/addConnection.ts')).addConnection(services),
  );
  on('proxbox.connection.edit', async (argument) =>
    (await import('./connection/editConnection.ts')).editConnection(services, argument),
  );
  on('proxbox.connection.remove', async (argument) =>
    (await import('./connection/removeConnection.ts')).removeConnection(services, argument),
  );
  on('proxbox.connection.test', async (argument) =>
    (await import('./connection/testConnection.ts')).testConnection(services, argument),
  );
  on('proxbox.connection.updateKey', async (argument) =>
    (await import('./connection/updateKey.ts')).updateKey(services, argument),
  );
  on('proxbox.connection.reviewCertificate', async (argument) =>
    (await import('./connection/reviewCertificate.ts')).reviewCertificate(services, argument),
  );
  on('proxbox.connection.select', async () =>
    (await import('./connection/selectConnections.ts')).selectConnections(services),
  );
  on('proxbox.view.search', async () =>
    (await import('./view/searchEverything.ts')).searchEverything(services),
  );
  on('proxbox.view.refresh', async () => (await import('./view/refreshAll.ts')).refreshAll(services));
  on('proxbox.view.filter', async () => (await import('./view/editFilter.ts')).editFilter(services));
  on('proxbox.view.editFilter', async () => (await import('./view/editFilter.ts')).editFilter(services));
  on('proxbox.view.clearFilter', () => setFilter(services, emptyFilter));
  on('proxbox.view.showProblemsOnly', () => setFilter(services, { ...emptyFilter, problemsOnly: true }));
  on('proxbox.view.groupBy', () => pickGuestGrouping(services));
  for (const [grouping, ids] of Object.entries(groupingCommands))
    for (const id of ids) on(id, () => groupGuests(services, parseGuestGrouping(grouping)));
  on('proxbox.view.openLog', () => services.channel.show(true));
  on('proxbox.cluster.openHaStatus', async (argument) => {
    const id = knownRecordId(model, argument);
    await pages.open('proxbox.haStatus', (id === null ? undefined : model.clusterIdOf(id)) ?? allClusters);
  });
  on('proxbox.cluster.copySummary', async (argument) =>
    (await import('./row/copyRow.ts')).copyClusterSummary(services, argument),
  );
  on('proxbox.cluster.whatIf', async (argument, all) =>
    (await import('./foresight/askWhatIf.ts')).openWhatIf(services, pages, argument, all),
  );
  on('proxbox.node.maintenanceReadiness', async (argument) =>
    (await import('./foresight/checkMaintenance.ts')).checkMaintenance(services, pages, argument),
  );
  on('proxbox.cluster.timeline', async (argument) =>
    (await import('./timeline/openTimeline.ts')).openTimeline(services, pages, argument),
  );
  on('proxbox.cluster.capacity', async (argument) => {
    const id = knownRecordId(model, argument);
    const place = id === null || model.storage(id) !== undefined ? id : model.clusterIdOf(id);
    await pages.open('proxbox.capacity', place ?? allClusters);
  });
  on('proxbox.cluster.failedTasks', async (argument) => {
    const id = knownRecordId(model, argument);
    const place = id === null || model.node(id) !== undefined ? id : model.clusterIdOf(id);
    const { aboutFailedTasks } = await import('../../ui/tasks/tasksPage.ts');
    await pages.open('proxbox.tasks', aboutFailedTasks(place ?? null));
  });
  on('proxbox.cluster.exportTimeline', async (argument) =>
    (await import('./timeline/exportTimeline.ts')).exportTimeline(services, argument),
  );
  on('proxbox.guest.open', async (argument, how) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', editorCommandMessages.selectGuestToOpen()));
    if (id !== undefined) await pages.open('proxbox.guest', id, { isPreview: how === 'preview' });
  });
  on('proxbox.guest.explainPlacement', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest is:ha', editorCommandMessages.selectGuestToExplain()));
    if (id !== undefined)
      await (await pages.open('proxbox.guest', id)).handle({
        kind: 'input',
        name: 'placement',
        value: 'unfold',
      });
  });
  on('proxbox.row.openConsole', async (argument) => {
    const { displayIn, openConsole, pickConsole } = await import('../consoles/openConsole.ts');
    const id = knownRecordId(model, argument) ?? (await pickConsole(services));
    if (id !== undefined) await openConsole(await write.load(), id, displayIn(argument));
  });
  on('proxbox.row.openInProxmox', async (argument) =>
    (await import('./row/openInProxmox.ts')).openInProxmox(services, argument),
  );
  on('proxbox.row.openInNetBox', async (argument) =>
    (await import('./row/openInNetBox.ts')).openInNetBox(await netbox.load(), argument),
  );
  on('proxbox.row.revealNode', async (argument) => {
    const id = knownRecordId(model, argument);
    const node = id === null ? null : (model.guest(id)?.node ?? model.resource(id)?.node ?? null);
    const clusterId = id === null ? undefined : model.clusterIdOf(id);
    if (clusterId === undefined) return;
    if (node === null) throw new OperatorError(editorCommandMessages.nodeUnknown());
    await treeView.reveal(model.nodeId(clusterId, node));
  });
  on('proxbox.row.revealInTree', async (argument) => {
    const id = rowIdOf(argument);
    if (id !== null) await treeView.reveal(id);
  });
  on('proxbox.row.copyId', async (argument, all) =>
    (await import('./row/copyRow.ts')).copyRows(services, 'id', argument, all),
  );
  on('proxbox.row.copyName', async (argument, all) =>
    (await import('./row/copyRow.ts')).copyRows(services, 'name', argument, all),
  );
  on('proxbox.row.copyMarkdown', async (argument, all) =>
    (await import('./row/copyRow.ts')).copyRows(services, 'markdown', argument, all),
  );
  on('proxbox.row.copyJson', async (argument, all) =>
    (await import('./row/copyRow.ts')).copyRows(services, 'json', argument, all),
  );
  on('proxbox.quorum.acknowledge', async (argument) =>
    (await import('./view/acknowledge.ts')).acknowledgeAlarm(services, write, argument),
  );
  on('proxbox.intent.newDocument', async () =>
    (await import('./intent/newDocument.ts')).newDocument(services, await intent.load()),
  );
  on('proxbox.intent.plan', async (argument) =>
    (await import('./intent/planDocument.ts')).planDocument(await intent.load(), argument),
  );
  on('proxbox.intent.planAgain', async (argument) =>
    (await import('./intent/planDocument.ts')).planDocument(await intent.load(), argument),
  );
  on('proxbox.intent.showPlan', async (argument) =>
    (await import('./intent/planDocument.ts')).showPlan(await intent.load(), argument),
  );
  on('proxbox.intent.apply', async (argument) =>
    (await import('./intent/applyPlan.ts')).applyPlan(await intent.load(), argument),
  );
  on('proxbox.intent.openRun', async (argument) =>
    (await import('./intent/openRun.ts')).openRun(intent, write, argument),
  );
  on('proxbox.intent.cancelRest', async (argument) =>
    (await import('./intent/applyPlan.ts')).cancelRest(await intent.load(), argument),
  );
  for (const change of ['pause', 'resume', 'cancel'] as const)
    on(`proxbox.run.${change}`, async (argument) =>
      (await import('./intent/changeRun.ts')).changeRun(await write.load(), change, argument),
    );
  on('proxbox.intent.openTaskLog', async (argument) =>
    (await import('./intent/openTaskLog.ts')).openTaskLog(write, argument),
  );
  on('proxbox.intent.turnOnWrites', async (argument) =>
    (await import('./intent/switchWrites.ts')).turnOnWrites(services, intent, argument),
  );
  on('proxbox.intent.turnOffWrites', async (argument) =>
    (await import('./intent/switchWrites.ts')).turnOffWrites(services, intent, argument),
  );
  on('proxbox.intent.changeRules', async () =>
    (await import('./intent/changeRules.ts')).changeRules(await write.load()),
  );
  on('proxbox.cluster.setProtection', async (argument) =>
    (await import('./intent/setProtection.ts')).chooseProtection(services, argument),
  );
  on('proxbox.deletion.open', async (argument) =>
    (await import('./deletion/decide.ts')).openDeletion(await write.load(), pages, argument),
  );
  on('proxbox.deletion.compare', async (argument) =>
    (await import('./deletion/decide.ts')).compareDeletion(await write.load(), argument),
  );
  on('proxbox.deletion.approve', async (argument, all) =>
    (await import('./deletion/decide.ts')).approveDeletion(await write.load(), argument, all),
  );
  on('proxbox.deletion.reject', async (argument, all) =>
    (await import('./deletion/reject.ts')).rejectDeletion(await write.load(), argument, all),
  );
  on('proxbox.deletion.execute', async (argument, all) =>
    (await import('./deletion/decide.ts')).executeDeletion(await write.load(), argument, all),
  );
  on('proxbox.guest.rollBack', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', editorCommandMessages.selectGuestToRollBack()));
    if (id !== undefined)
      await (await import('./deletion/askForRollback.ts')).requestRollback(await write.load(), pages, id);
  });
  on('proxbox.guest.compareSnapshots', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', editorCommandMessages.selectGuestToCompare()));
    const { compareSnapshots, snapshotOf } = await import('./row/compareSnapshots.ts');
    if (id !== undefined) await compareSnapshots(services, write, id, snapshotOf(argument));
  });
  for (const [operation, { command }] of Object.entries(operationLabels))
    on(command, async (argument, all) =>
      (await import('./operate/operateVerb.ts')).runOperationCommand(await write.load(), operation, argument, all),
    );
  on('proxbox.ha.recover', async (argument, all) => {
    const ids = await chooseGuests(
      services,
      [argument, all],
      'is:guest is:ha',
      editorCommandMessages.selectGuestToRecover(),
      'recover',
    );
    if (ids.length > 0)
      await (await import('./operate/recoverResource.ts')).recoverResources(await write.load(), ids);
  });
  for (const reason of ['noQuorum', 'nodeLost', 'notPermitted'] as const)
    on(`proxbox.off.${reason}`, async (argument) =>
      (await import('./operate/explainOff.ts')).explainOff(services, argument),
    );
  on('proxbox.guest.change', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', editorCommandMessages.selectGuestToChange()));
    if (id !== undefined)
      await (await import('./intent/newDocument.ts')).changeGuest(services, await intent.load(), id);
  });
  on('proxbox.guest.unlock', async (argument) => {
    const id =
      guestIdFor(services, argument) ??
      (await pickGuest(services, 'is:guest', editorCommandMessages.selectGuestToUnlock()));
    if (id !== undefined) await (await import('./operate/unlockGuest.ts')).unlockGuest(services, id);
  });
  on('proxbox.node.drain', async (argument) =>
    (await import('./operate/operateNode.ts')).drainNode(await write.load(), argument),
  );
  on('proxbox.node.enterMaintenance', async (argument) =>
    (await import('./operate/operateNode.ts')).maintainNode(await write.load(), true, argument),
  );
  on('proxbox.node.leaveMaintenance', async (argument) =>
    (await import('./operate/operateNode.ts')).maintainNode(await write.load(), false, argument),
  );
  on('proxbox.node.returnGuests', async (argument) =>
    (await import('./operate/returnGuests.ts')).returnGuests(await write.load(), argument),
  );
  on('proxbox.deletion.refresh', async () => (await write.load()).poller.refresh());
  on('proxbox.netbox.connect', async () =>
    (await import('./inventory/connectNetBox.ts')).connectNetBox(services),
  );
  on('proxbox.netbox.disconnect', async () =>
    (await import('./inventory/connectNetBox.ts')).disconnectNetBox(services),
  );
  on('proxbox.netbox.open', async (argument) => {
    const { chooseTarget } = await import('./inventory/netboxTarget.ts');
    const target = await chooseTarget(await netbox.load(), argument);
    if (target !== undefined) await pages.open('proxbox.difference', target.connectionId);
  });
  on('proxbox.netbox.compare', async (argument) =>
    (await import('./inventory/updateNetBox.ts')).compareNetBox(await netbox.load(), argument),
  );
  on('proxbox.netbox.update', async (argument, all) =>
    (await import('./inventory/updateNetBox.ts')).updateNetBox(await netbox.load(), argument, all),
  );
  on('proxbox.netbox.adopt', async (argument, all) =>
    (await import('./inventory/updateNetBox.ts')).adoptInNetBox(await netbox.load(), argument, all),
  );
  on('proxbox.netbox.sweep', async (argument) =>
    (await import('./inventory/updateNetBox.ts')).sweepNetBox(await netbox.load(), argument),
  );
  on('proxbox.audit.open', async () => (await import('./audit/openJournal.ts')).openJournal(write));
  on('proxbox.audit.verify', async () =>
    (await import('./audit/verifyJournal.ts')).verifyJournal(await write.load()),
  );
  on('proxbox.audit.export', async () =>
    (await import('./audit/exportJournal.ts')).exportJournal(await write.load()),
  );
  on('proxbox.demo.start', async () => (await import('./demo/startDemo.ts')).startDemo(services));
  on('proxbox.demo.remove', async () => (await import('./demo/removeDemo.ts')).removeDemo(services));
  on('proxbox.demo.pullPlug', async (argument) =>
    (await import('./demo/powerNode.ts')).powerNode(services, argument, false),
  );
  on('proxbox.demo.restorePower', async (argument) =>
    (await import('./demo/powerNode.ts')).powerNode(services, argument, true),
  );
  on('proxbox.demo.changeNode', async (argument) =>
    (await import('./demo/changeNode.ts')).changeNode(services, argument),
  );
  on('proxbox.demo.changeCluster', async () =>
    (await import('./demo/changeCluster.ts')).changeCluster(services),
  );
  on('proxbox.demo.runScenario', async () => (await import('./demo/runScenario.ts')).runScenario(services));
  on('proxbox.demo.switchIdentity', async () =>
    (await import('./demo/switchIdentity.ts')).switchIdentity(services, await write.load()),
  );
  return owned;
}

/** Each grouping has two menu commands: a plain one, and one with a check mark that is shown while it is selected. */
const groupingCommands: Readonly<Record<GuestGrouping, readonly CommandId[]>> = {
  automatic: ['proxbox.view.groupByAutomatic', 'proxbox.view.groupByAutomaticTicked'],
  node: ['proxbox.view.groupByNode', 'proxbox.view.groupByNodeTicked'],
  state: ['proxbox.view.groupByState', 'proxbox.view.groupByStateTicked'],
  pool: ['proxbox.view.groupByPool', 'proxbox.view.groupByPoolTicked'],
  none: ['proxbox.view.groupByNone', 'proxbox.view.groupByNoneTicked'],
};
