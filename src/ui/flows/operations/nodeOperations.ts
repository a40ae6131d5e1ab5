import { formatNameList } from '../../../base/format.ts';
import { plainText } from '../../../base/text.ts';
import { guestTitle } from '../../../contract/guestName.ts';
import { reasonCodes } from '../../../contract/intent/reasonCodes.ts';
import type { DrainPlan, DrainStep } from '../../../contract/operate/drain.ts';
import {
  type MaintenanceAction,
  maintenanceArgs,
  maintenanceOperations,
} from '../../../contract/operate/maintenanceMode.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { type OperationOn, operations } from '../../../contract/operate/operations.ts';
import type { OptionValues } from '../../../contract/operate/optionDeclarations.ts';
import { accepting, risksIn } from '../../../contract/operate/risks.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { withPreview } from '../../changes/applyConfirmation.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { isDemoConnection } from '../../demo/demoTour.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import {
  cutOffUsers,
  drainLines,
  drainPreview,
  drainRisks,
  drainSteps,
  drainSummary,
  isShutDown,
  maxConcurrentMigrations,
  remainingGuestLines,
  undecidedSteps,
} from '../../operations/drainText.ts';
import { nodeShutdownEffects, powerOffPreview } from '../../operations/nodeShutdownText.ts';
import { nodeAction, nodeConfirmation } from '../../operations/operationConfirmation.ts';
import { predictionPageKey } from '../../prediction/scenarioKeys.ts';
import { confirmButton } from '../../preview/review.ts';
import { askWithPreview } from '../askWithPreview.ts';
import { knownRecordId, presetOptionsOf, rowIdsOf } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';
import { type ClusterAccess, checkClusterAccess, confirmOnCluster, readAccessTo } from './clusterAccess.ts';
import { confirmHaMoves } from './confirmHaMoves.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { promptForOptions } from './optionPrompts.ts';
import { preflightSteps } from './preflight.ts';
import { openSshTerminal } from './sshTerminal.ts';
import { startAndTrackRun } from './trackRun.ts';

/** Commands that reboot, shut down, wake and drain nodes, and that toggle their maintenance mode. */

type ChosenNode = ClusterAccess & { readonly node: string; readonly clusterId: string };

const maxConcurrentWakeUps = 10;
/** VS Code truncates a notification after this many characters. */
const maxNotificationLength = 1_000;

/** The refusals that do not apply to `root` in a shell. */
const needsShellReasons: ReadonlySet<string | null> = new Set([
  reasonCodes.unsupported,
  'token_lacks_privilege',
  'permission_missing',
  'writes_disabled',
  'endpoint_writes_disabled',
  'cluster_unreachable',
]);

/** Returns the node that a command was invoked on, or prompts for one, and checks access to its cluster. */
export async function chooseNode(
  context: FlowContext,
  argument: unknown,
  placeholder: string,
  title: string,
  operation: OperationOn<'node'> | 'drain' = 'drain',
) {
  const { model } = context;
  const commandTarget = knownRecordId(model, argument) ?? '';
  const id =
    model.node(commandTarget) === undefined
      ? (await pickBySearch(context, 'is:node', placeholder, operation))?.id
      : commandTarget;
  const node = id === undefined ? undefined : model.node(id);
  const clusterId = id === undefined ? undefined : model.clusterIdOf(id);
  if (node === undefined || clusterId === undefined) return undefined;
  const access = await checkClusterAccess(
    context,
    clusterId,
    title,
    operation === 'drain' ? 'operate_guests' : operation,
  );
  return access === null ? undefined : { ...access, node: node.name, clusterId };
}

/** Runs an operation on a node. Only one that needs no confirmation accepts several nodes. */
export async function runNodeOperation(
  context: FlowContext,
  operation: OperationOn<'node'>,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const { title, progressTitle, isImmediate } = operations[operation];
  const { model } = context;
  const rows = rowIdsOf(argument, selection).flatMap((row) => knownRecordId(model, row) ?? []);
  const selected = rows.filter((id) => model.node(id) !== undefined);
  if (!isImmediate && selected.length > 1)
    throw new UserFacingError(operationCommandMessages.oneNodeAtATime({ operation: title }));
  const chosen = await chooseNode(
    context,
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
  const options = isImmediate ? {} : await confirmOperation(context, chosen, operation, argument);
  if (options === undefined) return;
  await startAndTrackRun(context, {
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

/** Asks for the options and the confirmation. Returns the step's options, or `undefined` on cancel. */
async function confirmOperation(
  context: FlowContext,
  chosen: ChosenNode,
  operation: OperationOn<'node'>,
  argument: unknown,
): Promise<OptionValues | undefined> {
  const { title, nodePower } = operations[operation];
  if (nodePower === 'off') return confirmPowerOff(context, chosen, operation);
  const { node, clusterId } = chosen;
  const options = await promptForOptions(context, operation, { title, presets: presetOptionsOf(argument) });
  if (options === undefined) return undefined;
  const [check] = await preflightSteps(chosen, title, [{ operation, node, options }]);
  const dialog = {
    title: nodeAction(operation, nameText(node), options),
    lines: (check?.notes ?? []).map((note) => plainText(note, 600)),
  };
  const isConfirmed = await confirmOnCluster(context, clusterId, dialog, { start: title });
  return isConfirmed && accepting({ options }, risksIn(check?.ranked_findings)).options;
}

/** Shows the preview with any risks, and asks for the node's name. Returns the step's options, or `undefined` on cancel. */
async function confirmPowerOff(
  context: FlowContext,
  chosen: ChosenNode,
  operation: OperationOn<'node'>,
): Promise<OptionValues | undefined> {
  const { model } = context;
  const { node, clusterId } = chosen;
  const { title } = operations[operation];
  // The check can take seconds while a node does not respond.
  const [check] = await context.host.progress(
    operationCommandMessages.checkingNode({ node: nameText(node) }),
    () => preflightSteps(chosen, title, [{ operation, node, options: {} }]),
  );
  const risks = risksIn(check?.ranked_findings);
  const effects = nodeShutdownEffects(model, clusterId, node, operation, check?.risks);
  const confirmation = withPreview(nodeConfirmation(`${title} ${node}`, node), {
    preview: powerOffPreview(check, effects),
    ...(risks.length > 0 && { subtitle: operationCommandMessages.powerOffUnsafe({ node }) }),
    button: confirmButton(title, check?.ranked_findings),
    isOnPage: true,
  });
  if (!(await context.host.confirm(confirmation))) return undefined;
  return { accept_risks: risks };
}

/** Shows the drain plan for a node. After confirmation, migrates the guests that can move and shuts down the rest. */
export async function drainNode(context: FlowContext, argument: unknown): Promise<void> {
  const chosen = await chooseNode(
    context,
    argument,
    operationCommandMessages.selectNodeToDrain(),
    operationCommandMessages.drainOperation(),
  );
  if (chosen === undefined) return;
  const { node, connection, cluster, clusterId, active } = chosen;
  const plan = await context.host
    .progress(operationCommandMessages.planningDrain({ node: nameText(node) }), () =>
      active.intent.drainPlan(cluster, node),
    )
    .catch((error: unknown) => {
      throw new UserFacingError(formatIntentError(error, connection.name));
    });
  if (plan.steps.length === 0) throw new UserFacingError(operationCommandMessages.nothingToDrain({ node }));
  await preflightSteps(chosen, operationCommandMessages.drainOperation(), drainSteps(plan));
  const nodeId = context.model.nodeId(clusterId, node);
  await context.drains.follow(nodeId, plan, () => confirmAndDrain(context, chosen, plan));
}

async function confirmAndDrain(
  context: FlowContext,
  { node, connection, cluster, clusterId }: ChosenNode,
  plan: DrainPlan,
): Promise<void> {
  const undecided = undecidedSteps(plan);
  // The page draws the plan on the map, and then the progress.
  await context.host.openPage(
    'proxbox.whatIf',
    predictionPageKey({ clusterId, nodes: [node], mode: 'maintenance' }),
  );
  const choice = await askToDrain(context, node, plan);
  if (choice === 'terminal') await openMaintenanceTerminal(context, clusterId, node, 'enable');
  if (choice !== 'drain') return;
  const movable = undecided.filter((step) => step.possible_target !== undefined);
  const vmidsToMigrate = await pickGuests(
    context,
    node,
    movable,
    operationCommandMessages.selectGuestsToMigrate(),
  );
  if (vmidsToMigrate === undefined) return;
  const remaining = undecided.filter(({ vmid }) => !vmidsToMigrate.includes(vmid));
  const vmidsToShutDown = await pickGuests(
    context,
    node,
    remaining,
    operationCommandMessages.selectGuestsToShutDown(),
  );
  if (vmidsToShutDown === undefined) return;
  const stopsUsers = await askToStopUsers(context, plan, drainSteps(plan, vmidsToShutDown, vmidsToMigrate));
  if (stopsUsers === undefined) return;
  const chosen = drainSteps(plan, vmidsToShutDown, vmidsToMigrate, stopsUsers);
  const shownRisks = risksIn(drainRisks(plan, chosen));
  const steps = chosen.map((step) => accepting(step, shownRisks));
  if (steps.length === 0) return;
  const confirmation = nodeConfirmation(operationCommandMessages.drainTitle({ node }), node);
  if (!(await context.host.confirm(confirmation))) return;
  await startAndTrackRun(context, {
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
      const nodeId = context.model.nodeId(clusterId, node);
      await promptToRetryDrain(context, nodeId, plan, drainSummary(node, plan, run), lines);
      return true;
    },
  });
}

/** Asks whether to shut down the guests that would otherwise freeze. Returns `undefined` on cancel. */
async function askToStopUsers(
  { host }: FlowContext,
  plan: DrainPlan,
  chosen: readonly OperationStep[],
): Promise<boolean | undefined> {
  const users = cutOffUsers(plan.steps, chosen).filter(({ vmid }) => !isShutDown(chosen, vmid));
  if (users.length === 0) return false;
  const count = users.length;
  const choice = await host.ask(
    operationCommandMessages.stopUsersQuestion({ count }),
    operationCommandMessages.stopUsersDetail({ guests: formatNameList(users.map(guestTitle), 20) }),
    {
      stop: operationCommandMessages.stopUsers(),
      freeze: operationCommandMessages.letUsersFreeze({ count }),
    },
  );
  return choice && choice === 'stop';
}

/** Shows the preview of a drain in a dialog, and its details on request. */
function askToDrain(
  { host }: FlowContext,
  node: string,
  plan: DrainPlan,
): Promise<'drain' | 'terminal' | undefined> {
  const hasWork = drainSteps(plan).length + undecidedSteps(plan).length > 0;
  const preview = hasWork ? drainPreview(plan) : null;
  return askWithPreview(
    host,
    {
      title: operationCommandMessages.drainQuestion({ node }),
      ...(preview === null ? { remarks: drainLines(plan) } : { preview }),
    },
    {
      drain: hasWork ? operationCommandMessages.drainButton() : null,
      terminal: plan.can_enter_maintenance ? null : maintenanceButton(plan),
    },
    ['terminal'],
  );
}

/** Lists the guests that are still on the node after a drain, and offers ways to finish it. */
async function promptToRetryDrain(
  context: FlowContext,
  nodeId: string,
  plan: DrainPlan,
  summary: string,
  lines: readonly string[],
): Promise<void> {
  const text = `${summary} ${lines.join(' ')}`;
  const choice = await context.host.notify('warning', text, {
    retry: operationCommandMessages.retryDrain(),
    maintenance: maintenanceButton(plan),
    showAll: text.length > maxNotificationLength ? operationCommandMessages.showAll() : null,
  });
  if (choice === 'retry') await drainNode(context, nodeId);
  if (choice === 'maintenance') await setNodeMaintenance(context, true, nodeId);
  if (choice === 'showAll') {
    const content = [summary, '', ...lines, ''].join('\n');
    await context.host.showText({ kind: 'text', name: operationCommandMessages.drainOperation(), content });
  }
}

/** Prompts for a subset of the guests that the drain plan leaves to the user. Returns `undefined` on cancel. */
async function pickGuests(
  context: FlowContext,
  node: string,
  undecided: readonly DrainStep[],
  placeHolder: string,
): Promise<number[] | undefined> {
  if (undecided.length === 0) return [];
  const chosen = await context.host.pickMany(
    undecided.map((step) => ({
      label: guestTitle(step),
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

/** Enables or disables HA maintenance mode for a node. If the aggregator cannot, it opens a terminal with the command. */
export async function setNodeMaintenance(
  context: FlowContext,
  enable: boolean,
  argument: unknown,
): Promise<void> {
  const { model } = context;
  const commandTarget = knownRecordId(model, argument) ?? '';
  const id =
    model.node(commandTarget) === undefined
      ? (await pickBySearch(context, 'is:node', operationCommandMessages.selectMaintenanceNode()))?.id
      : commandTarget;
  if (id === undefined) return;
  const node = model.node(id);
  const entry = model.clusterEntry(model.clusterIdOf(id) ?? '');
  if (node === undefined || entry === undefined) return;
  const action = enable ? 'enable' : 'disable';
  const operation = maintenanceOperations[action];
  const { active, cluster } = readAccessTo(context, entry);
  const [check] = await context.host.progress(
    operationCommandMessages.checkingNode({ node: nameText(node.name) }),
    () => active.intent.checkSteps(cluster, [{ operation, node: node.name, options: {} }]).catch(() => []),
  );
  const isDemo = isDemoConnection(model, entry.connection);
  if (isDemo && check?.reason === reasonCodes.unsupported)
    void context.host.notify('info', operationCommandMessages.noShellInDemo({ node: nameText(node.name) }));
  else if (!isDemo && (check === undefined || needsShellReasons.has(check.reason)))
    await openMaintenanceTerminal(context, entry.id, node.name, action);
  else await runNodeOperation(context, operation, id, undefined);
}

/** Opens a terminal with the `ha-manager` command that toggles maintenance mode. */
async function openMaintenanceTerminal(
  context: FlowContext,
  clusterId: string,
  node: string,
  action: MaintenanceAction,
): Promise<void> {
  if (!(await confirmHaMoves(context, clusterId, node, action))) return;
  openSshTerminal(context, {
    clusterId,
    node,
    terminalName: operationCommandMessages.maintenanceTerminalName({ node }),
    args: maintenanceArgs(action, node),
  });
}

function maintenanceButton({ steps, can_enter_maintenance: canEnter }: DrainPlan): string | null {
  if (!steps.some(({ action }) => action === 'maintenance')) return null;
  return operationCommandMessages[canEnter ? 'enterMaintenanceButton' : 'openMaintenanceTerminal']();
}
