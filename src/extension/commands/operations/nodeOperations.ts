import * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import type { DrainPlan, DrainStep } from '../../../contract/operate/drain.ts';
import type { NodeOperation } from '../../../contract/operate/nodeOperations.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { formatIntentError } from '../../../ui/changes/intentErrors.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import {
  drainLines,
  drainSteps,
  drainSummary,
  remainingGuestLines,
  undecidedSteps,
} from '../../../ui/operations/drainText.ts';
import { nodeShutdownLines } from '../../../ui/operations/nodeShutdownText.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { showModal, showWarning } from '../../dialogs.ts';
import { requestConfirmation } from '../../intent/typedConfirmation.ts';
import { showMultiQuickPick } from '../../quickPick.ts';
import { rowIdsOf, UserFacingError } from '../commandRegistry.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickBySearch } from '../searchPick.ts';
import { type ClusterAccess, checkClusterAccess } from './clusterAccess.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { preflightSteps } from './preflight.ts';
import { openSshTerminal } from './sshTerminal.ts';
import { startAndTrackRun } from './trackRun.ts';

/** Commands that reboot, shut down, wake and drain nodes, and that toggle their maintenance mode. */

/** More parallel migrations would only compete for the same network. */
export const maxConcurrentMigrations = 2;
const maxConcurrentWakeUps = 10;
/** VS Code truncates a notification after this many characters. */
const maxNotificationLength = 1_000;

/** Returns the node that a command was invoked on, or prompts for one, and checks access to its cluster. */
export async function chooseNode(
  views: ChangeViews,
  argument: unknown,
  placeholder: string,
  title: string,
  operation: NodeOperation | 'drain' = 'drain',
) {
  const { model } = views.services;
  const commandTarget = knownRecordId(model, argument) ?? '';
  const id =
    model.node(commandTarget) === undefined
      ? (await pickBySearch(model, 'is:node', placeholder, operation))?.id
      : commandTarget;
  const node = id === undefined ? undefined : model.node(id);
  const clusterId = id === undefined ? undefined : model.clusterIdOf(id);
  if (node === undefined || clusterId === undefined) return undefined;
  const permission = operation === 'drain' ? 'operate_guests' : 'operate_nodes';
  const access = await checkClusterAccess(views, clusterId, title, permission);
  return access === null ? undefined : { ...access, node: node.name, clusterId };
}

/**
 * Reboots, shuts down or wakes a node. Operations that stop guests require the node's name as confirmation. Only
 * waking accepts several nodes.
 */
export async function runNodeOperation(
  views: ChangeViews,
  operation: NodeOperation,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const { title, progressTitle, warning } = operationLabels[operation];
  const { model } = views.services;
  const rows = rowIdsOf(argument, selection).flatMap((row) => knownRecordId(model, row) ?? []);
  const selected = rows.filter((id) => model.node(id) !== undefined);
  if (warning !== null && selected.length > 1)
    throw new UserFacingError(operationCommandMessages.oneNodeAtATime({ operation: title }));
  const chosen = await chooseNode(
    views,
    argument,
    operationCommandMessages.selectNode({ operation: title }),
    title,
    operation,
  );
  if (chosen === undefined) return;
  const { node, connection, cluster, clusterId } = chosen;
  const others = selected.flatMap((id) =>
    model.clusterIdOf(id) === clusterId ? (model.node(id)?.name ?? []) : [],
  );
  const nodes = [...new Set([node, ...others])];
  const options = warning === null ? {} : await confirmPowerOff(model, chosen, operation);
  if (options === undefined) return;
  await startAndTrackRun(views, {
    connection,
    cluster,
    steps: nodes.map((name) => ({ operation, node: name, options })),
    concurrency: Math.min(nodes.length, maxConcurrentWakeUps),
    progressTitle,
    targetLabel:
      nodes.length === 1
        ? operationCommandMessages.nodeLabel({ node })
        : operationCommandMessages.nodeCount({ count: nodes.length }),
    isCancellable: nodes.length > 1,
  });
}

/** Asks the user to accept any risks and to type the node's name. Returns the step's options, or `undefined` on cancel. */
async function confirmPowerOff(
  model: FleetModel,
  chosen: ClusterAccess & { readonly node: string; readonly clusterId: string },
  operation: NodeOperation,
): Promise<{ readonly accept_risks?: readonly string[] } | undefined> {
  const { node, clusterId } = chosen;
  const { title } = operationLabels[operation];
  const [check] = await preflightSteps(chosen, title, [{ operation, node, options: {} }]);
  const risks = check?.risks ?? [];
  const areRisksAccepted =
    risks.length === 0 ||
    (await requestConfirmation({
      kind: 'modal',
      title: operationCommandMessages.powerOffUnsafe({ node }),
      detail: risks.map(({ text }) => plainText(text, 400)).join('\n'),
      button: operationCommandMessages.acceptRisks({ count: risks.length }),
    }));
  if (!areRisksAccepted) return undefined;
  const effects = [
    ...nodeShutdownLines(model, clusterId, node, operation, check?.risks),
    ...(check?.notes ?? []).map((note) => plainText(note, 600)),
  ];
  const isConfirmed = await requestConfirmation({
    kind: 'typed',
    title: `${title} ${node}`,
    prompt: `${effects.join(' ')} ${operationCommandMessages.typeNodeName({ node })}`,
    expected: node,
    mismatchMessage: operationCommandMessages.nodeNameMismatch(),
  });
  if (!isConfirmed) return undefined;
  // An aggregator before 0.4.0 reports no risks, and rejects the option.
  const isOlderAggregator = check?.verdict === 'ready' && check.risks === undefined;
  return isOlderAggregator ? {} : { accept_risks: [...new Set(risks.map(({ kind }) => kind))] };
}

/** Shows the drain plan for a node. After confirmation, migrates the guests that can move and shuts down the rest. */
export async function drainNode(views: ChangeViews, argument: unknown): Promise<void> {
  const chosen = await chooseNode(
    views,
    argument,
    operationCommandMessages.selectNodeToDrain(),
    operationCommandMessages.drainOperation(),
  );
  if (chosen === undefined) return;
  const { node, connection, cluster, clusterId, active } = chosen;
  const plan = await active.intent.drainPlan(cluster, node).catch((error: unknown) => {
    throw new UserFacingError(formatIntentError(error, connection.name));
  });
  if (plan.steps.length === 0) throw new UserFacingError(operationCommandMessages.nothingToDrain({ node }));
  await preflightSteps(chosen, operationCommandMessages.drainOperation(), drainSteps(plan));
  const undecided = undecidedSteps(plan);
  const [drain, terminal] = [
    operationCommandMessages.drainButton(),
    operationCommandMessages.openMaintenanceTerminal(),
  ];
  const choice = await showModal(
    operationCommandMessages.drainQuestion({ node }),
    drainLines(plan).join('\n'),
    ...(drainSteps(plan).length + undecided.length === 0 ? [] : [drain]),
    ...(plan.steps.some(({ action }) => action === 'maintenance') ? [terminal] : []),
  );
  if (choice === terminal) openMaintenanceTerminal(views.services.model, chosen.clusterId, node, true);
  if (choice !== drain) return;
  const movable = undecided.filter((step) => step.possible_target !== undefined);
  const vmidsToMigrate = await pickGuests(node, movable, operationCommandMessages.selectGuestsToMigrate());
  if (vmidsToMigrate === undefined) return;
  const remaining = undecided.filter(({ vmid }) => !vmidsToMigrate.includes(vmid));
  const vmidsToShutDown = await pickGuests(
    node,
    remaining,
    operationCommandMessages.selectGuestsToShutDown(),
  );
  if (vmidsToShutDown === undefined) return;
  const steps = drainSteps(plan, vmidsToShutDown, vmidsToMigrate);
  if (steps.length === 0) return;
  const isConfirmed = await requestConfirmation({
    kind: 'typed',
    title: operationCommandMessages.drainTitle({ node }),
    prompt: operationCommandMessages.typeNodeName({ node }),
    expected: node,
    mismatchMessage: operationCommandMessages.nodeNameMismatch(),
  });
  if (!isConfirmed) return;
  await startAndTrackRun(views, {
    connection,
    cluster,
    steps,
    concurrency: maxConcurrentMigrations,
    progressTitle: operationCommandMessages.draining(),
    targetLabel: operationCommandMessages.nodeLabel({ node }),
    isCancellable: true,
    drainNode: plan.node,
    async report(run) {
      const lines = remainingGuestLines(plan, run);
      if (lines.length === 0) return false;
      const nodeId = views.services.model.nodeId(clusterId, node);
      await promptToRetryDrain(views, nodeId, plan, drainSummary(node, plan, run), lines);
      return true;
    },
  });
}

/** Lists the guests that are still on the node after a drain, and offers ways to finish it. */
async function promptToRetryDrain(
  views: ChangeViews,
  nodeId: string,
  plan: DrainPlan,
  summary: string,
  lines: readonly string[],
): Promise<void> {
  const [retry, terminal, showAll] = [
    operationCommandMessages.retryDrain(),
    operationCommandMessages.openMaintenanceTerminal(),
    operationCommandMessages.showAll(),
  ];
  const text = `${summary} ${lines.join(' ')}`;
  const choice = await showWarning(
    text,
    retry,
    ...(plan.steps.some(({ action }) => action === 'maintenance') ? [terminal] : []),
    ...(text.length > maxNotificationLength ? [showAll] : []),
  );
  if (choice === retry) await drainNode(views, nodeId);
  if (choice === terminal) await setNodeMaintenance(views, true, nodeId);
  if (choice === showAll) {
    const content = [summary, '', ...lines, ''].join('\n');
    await vscode.window.showTextDocument(await vscode.workspace.openTextDocument({ content }));
  }
}

/** Prompts for a subset of the guests that the drain plan leaves to the user. Returns `undefined` on cancel. */
async function pickGuests(
  node: string,
  undecided: readonly DrainStep[],
  placeHolder: string,
): Promise<number[] | undefined> {
  if (undecided.length === 0) return [];
  const chosen = await showMultiQuickPick(
    undecided.map((step) => ({
      label: formatGuestLabel(step),
      description: plainText(step.reason ?? '', 200),
      vmid: step.vmid,
    })),
    {
      title: operationCommandMessages.drainTitle({ node }),
      placeHolder,
    },
  );
  return chosen?.map(({ vmid }) => vmid);
}

/** Enables or disables HA maintenance mode for a node. Proxmox supports this only in the node's shell. */
export async function setNodeMaintenance(
  { services }: ChangeViews,
  enable: boolean,
  argument: unknown,
): Promise<void> {
  const { model } = services;
  const commandTarget = knownRecordId(model, argument) ?? '';
  const id =
    model.node(commandTarget) === undefined
      ? (await pickBySearch(model, 'is:node', operationCommandMessages.selectMaintenanceNode()))?.id
      : commandTarget;
  if (id === undefined) return;
  const node = model.node(id);
  if (node !== undefined) openMaintenanceTerminal(model, model.clusterIdOf(id), node.name, enable);
}

/** Opens a terminal with the `ha-manager` command that toggles maintenance mode. */
function openMaintenanceTerminal(
  model: FleetModel,
  clusterId: string | undefined,
  node: string,
  enable: boolean,
): void {
  const args = ['ha-manager', 'crm-command', 'node-maintenance', enable ? 'enable' : 'disable', node];
  openSshTerminal(model, {
    clusterId,
    node,
    terminalName: operationCommandMessages.maintenanceTerminalName({ node }),
    args,
  });
}
