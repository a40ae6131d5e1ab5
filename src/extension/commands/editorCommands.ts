import * as vscode from 'vscode';
import type { HostCommandId } from '../../contract/commandIds.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { knownRecordId, rowIdOf } from '../../ui/flows/commandArguments.ts';
import { pickerMessages } from '../../ui/flows/commandMessages.ts';
import { commandTable } from '../../ui/flows/commandTable.ts';
import type { FlowContext } from '../../ui/flows/flowContext.ts';
import { showAlarms } from '../../ui/flows/view/openPages.ts';
import { refreshAll } from '../../ui/flows/view/refreshAll.ts';
import { UserFacingError } from '../../ui/host/userFacingError.ts';
import type { GuestGrouping } from '../../ui/tree/guestGrouping.ts';
import { parseGuestGrouping } from '../../ui/tree/guestGrouping.ts';
import { emptyFilter } from '../../ui/tree/treeFilter.ts';
import { hideToasts } from '../dialogs.ts';
import { notesScheme } from '../documentSchemes.ts';
import type { NotesEditor } from '../host/notesEditor.ts';
import type { Services } from '../services.ts';
import type { FleetTreeView } from '../trees/fleetTreeView.ts';
import { treeClick } from '../trees/treeClick.ts';
import type { CommandHandler } from './commandRegistry.ts';
import { addConnection } from './connection/addConnection.ts';
import { editBackupServers } from './connection/editBackupServers.ts';
import { editChannels } from './connection/editChannels.ts';
import { editConnection, removeConnection, selectConnections } from './connection/manageConnections.ts';
import { reviewCertificate } from './connection/reviewCertificate.ts';
import { reviewSettings } from './connection/reviewSettings.ts';
import { signIn, signOut } from './connection/signIn.ts';
import { testConnection } from './connection/testConnection.ts';
import { updateKey } from './connection/updateKey.ts';
import { changeCluster } from './demo/changeCluster.ts';
import { changeNode, setNodePower } from './demo/changeNode.ts';
import { confirmAndRemoveDemo, startDemo } from './demo/demoLifecycle.ts';
import { runScenario, simulateFailure } from './demo/runScenario.ts';
import { switchIdentity } from './demo/switchIdentity.ts';
import { connectNetBox, disconnectNetBox } from './netbox/connectNetBox.ts';
import { openManual } from './openManual.ts';
import { editFilter } from './view/editFilter.ts';
import { groupGuests, pickGuestGrouping } from './view/groupGuests.ts';
import { setFilter } from './view/setFilter.ts';
import { sortClusters } from './view/sortClusters.ts';

/** The editor itself implements the `workbench` command. */
type OwnCommandId = Exclude<HostCommandId, 'workbench.trust.manage'>;

/** Each grouping has two menu commands: a plain one, and one with a check mark that is shown while it is selected. */
const groupingCommands: Readonly<Record<GuestGrouping, readonly string[]>> = {
  automatic: ['proxbox.view.groupByAutomatic', 'proxbox.view.groupByAutomaticTicked'],
  node: ['proxbox.view.groupByNode', 'proxbox.view.groupByNodeTicked'],
  state: ['proxbox.view.groupByState', 'proxbox.view.groupByStateTicked'],
  pool: ['proxbox.view.groupByPool', 'proxbox.view.groupByPoolTicked'],
  none: ['proxbox.view.groupByNone', 'proxbox.view.groupByNoneTicked'],
};

/** Returns the handlers of all commands in package.json: the command table, and those that only the editor has. */
export function editorCommands(
  services: Services,
  context: FlowContext,
  treeView: FleetTreeView,
  notes: NotesEditor,
): ReadonlyMap<string, CommandHandler> {
  const fromTree: FlowContext = {
    ...context,
    host: {
      ...context.host,
      openPage: (type, pageKey, options) =>
        context.host.openPage(type, pageKey, { ...options, preserveFocus: true }),
    },
  };
  const shared = Object.entries(commandTable).map(([id, flow]): [string, CommandHandler] => [
    id,
    (argument, selection) =>
      selection === treeClick ? flow(fromTree, argument, undefined) : flow(context, argument, selection),
  ]);
  const groupings = Object.entries(groupingCommands).flatMap(([grouping, ids]) =>
    ids.map((id): [string, CommandHandler] => [
      id,
      () => groupGuests(services, parseGuestGrouping(grouping)),
    ]),
  );
  const extended: Record<string, CommandHandler> = {
    // The toasts would cover the table that lists the same alarms.
    'proxbox.showAlarms': (argument) => showAlarms(context, argument).then(hideToasts),
    'proxbox.view.refresh': () =>
      vscode.window.withProgress({ location: { viewId: 'proxbox.clusters' } }, () => refreshAll(context)),
    'proxbox.demo.openTourStep': async (step) => {
      await commandTable['proxbox.demo.openTourStep'](context, step, undefined);
      // Marks the step as done in the walkthrough.
      await vscode.commands.executeCommand('setContext', 'proxbox.tourStep', step);
    },
    // The notes editor runs this command with its document URI to apply the changes.
    'proxbox.guest.editNotes': (argument, selection) =>
      argument instanceof vscode.Uri && argument.scheme === notesScheme
        ? notes.apply(argument)
        : commandTable['proxbox.guest.editNotes'](context, argument, selection),
  };
  const own: Record<OwnCommandId, CommandHandler> & Record<string, CommandHandler> = {
    'proxbox.connection.add': () => addConnection(services),
    'proxbox.connection.edit': (argument) => editConnection(services, argument),
    'proxbox.connection.remove': (argument) => removeConnection(services, argument),
    'proxbox.connection.test': (argument) => testConnection(services, argument),
    'proxbox.connection.signIn': (argument) => signIn(services, argument),
    'proxbox.connection.signOut': (argument) => signOut(services, argument),
    'proxbox.connection.updateKey': (argument) => updateKey(services, argument),
    'proxbox.connection.reviewCertificate': (argument) => reviewCertificate(services, argument),
    'proxbox.connection.reviewSettings': (argument) => reviewSettings(services, argument),
    'proxbox.connection.select': () => selectConnections(services),
    'proxbox.cluster.record': async () =>
      (await import('./recording/recordCluster.ts')).recordCluster(services),
    'proxbox.backupServer.add': (argument) => editBackupServers(services, context.host, argument),
    'proxbox.notifications.setUp': (argument) => editChannels(services, context.host, argument),
    'proxbox.netbox.connect': () => connectNetBox(services),
    'proxbox.netbox.disconnect': () => disconnectNetBox(services),

    'proxbox.view.filter': () => editFilter(services),
    'proxbox.view.editFilter': () => editFilter(services),
    'proxbox.view.clearFilter': () => setFilter(services, emptyFilter),
    'proxbox.view.showProblemsOnly': () => setFilter(services, { ...emptyFilter, problemsOnly: true }),
    'proxbox.view.groupBy': () => pickGuestGrouping(services),
    'proxbox.view.sortByName': () => sortClusters(services, 'name'),
    'proxbox.view.sortBySeverity': () => sortClusters(services, 'severity'),
    'proxbox.view.openManual': (argument) => openManual(services.extensionUri, argument),
    'proxbox.view.openLog': () => services.channel.show(true),
    'proxbox.row.revealNode': (argument) => reveal(treeView, hostingNodeId(services.model, argument)),
    'proxbox.row.revealInTree': (argument) => reveal(treeView, rowIdOf(argument)),

    'proxbox.demo.start': () => startDemo(services),
    'proxbox.demo.openTutorial': () =>
      vscode.commands.executeCommand(
        'workbench.action.openWalkthrough',
        `${services.extensionId}#proxbox.firstSteps`,
      ),
    'proxbox.demo.remove': () => confirmAndRemoveDemo(services),
    'proxbox.demo.stageFailure': () => simulateFailure(services),
    'proxbox.demo.pullPlug': (argument) => setNodePower(services, argument, false),
    'proxbox.demo.restorePower': (argument) => setNodePower(services, argument, true),
    'proxbox.demo.changeNode': (argument) => changeNode(services, argument),
    'proxbox.demo.changeCluster': () => changeCluster(services),
    'proxbox.demo.runScenario': () => runScenario(services),
    'proxbox.demo.switchIdentity': (argument) => switchIdentity(services, context, argument),
  };
  return new Map([...shared, ...groupings, ...Object.entries({ ...extended, ...own })]);
}

async function reveal(treeView: FleetTreeView, id: string | null): Promise<void> {
  if (id !== null) await treeView.reveal(id);
}

function hostingNodeId(model: FleetModel, argument: unknown): string | null {
  const id = knownRecordId(model, argument) ?? '';
  const clusterId = model.clusterIdOf(id);
  if (clusterId === undefined) return null;
  const node = model.guest(id)?.node ?? model.resource(id)?.node ?? null;
  if (node === null) throw new UserFacingError(pickerMessages.nodeUnknown());
  return model.nodeId(clusterId, node);
}
