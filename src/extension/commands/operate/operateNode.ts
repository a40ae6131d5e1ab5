import * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import type { DrainPlan, DrainStep } from '../../../contract/operate/drain.ts';
import type { NodeVerb } from '../../../contract/operate/nodeVerbs.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { verbWords } from '../../../domain/text/verbWords.ts';
import { intentSentence } from '../../../ui/changes/intentErrors.ts';
import { changeLabel } from '../../../ui/changes/planWords.ts';
import { drainLines, drainSteps, leftoverLines, undecidedSteps } from '../../../ui/operations/drainWords.ts';
import { nodeOffLines } from '../../../ui/operations/nodeOffWords.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { confirmed } from '../../intent/typedConfirmation.ts';
import { askModal, showWarning } from '../../messages.ts';
import { chooseSome } from '../../pick.ts';
import { OperatorError, rowIdsOf } from '../commandRegistry.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickBySearch } from '../searchPick.ts';
import { accessCluster } from './clusterAccess.ts';
import { followOperation } from './followOperation.ts';
import { requirePossible } from './requirePossible.ts';
import { openSshTerminal } from './sshTerminal.ts';

/** Guests that are moved at a time: more would share the same network. */
export const movesAtOnce = 2;
const wakesAtOnce = 10;
/** The editor truncates a notification after this many characters. */
const noticeLength = 1_000;

/** The node that a command was called on, or one that is picked, with its cluster and connection. */
export async function chooseNode(
  views: WriteViews,
  argument: unknown,
  question: string,
  title: string,
  order: NodeVerb | 'drain' = 'drain',
) {
  const { model } = views.services;
  const called = knownRecordId(model, argument) ?? '';
  const id =
    model.node(called) === undefined ? (await pickBySearch(model, 'is:node', question, order))?.id : called;
  const node = id === undefined ? undefined : model.node(id);
  const clusterId = id === undefined ? undefined : model.clusterIdOf(id);
  if (node === undefined || clusterId === undefined) return undefined;
  const permission = order === 'drain' ? 'operate_guests' : 'operate_nodes';
  const access = await accessCluster(views, clusterId, title, permission);
  return access === null ? undefined : { ...access, node: node.name, clusterId };
}

/** Reboots a node, switches it off or wakes it; what stops guests asks for its name. Several can only be woken at once. */
export async function operateNode(
  views: WriteViews,
  verb: NodeVerb,
  argument: unknown,
  all: unknown,
): Promise<void> {
  const { title, doing, stops } = verbWords[verb];
  const { model } = views.services;
  const rows = rowIdsOf(argument, all).flatMap((row) => knownRecordId(model, row) ?? []);
  const selected = rows.filter((id) => model.node(id) !== undefined);
  if (stops !== null && selected.length > 1)
    throw new OperatorError(`${title}: one at a time. Check the cluster before the next one.`);
  const chosen = await chooseNode(views, argument, `${title}: which one?`, title, verb);
  if (chosen === undefined) return;
  const { node, connection, cluster, clusterId } = chosen;
  const others = selected.flatMap((id) =>
    model.clusterIdOf(id) === clusterId ? (model.node(id)?.name ?? []) : [],
  );
  const nodes = [...new Set([node, ...others])];
  if (stops !== null) {
    await requirePossible(chosen, title, [{ verb, node, options: {} }]);
    const meaning = nodeOffLines(views.services.model, clusterId, node, verb);
    const isConfirmed = await confirmed({
      kind: 'typed',
      title: `${title} ${node}`,
      prompt: `${meaning.join(' ')} Type ${node} to go on.`,
      expected: node,
      mistake: 'That is not the name of this node.',
    });
    if (!isConfirmed) return;
  }
  await followOperation(views, {
    connection,
    cluster,
    steps: nodes.map((name) => ({ verb, node: name })),
    atOnce: Math.min(nodes.length, wakesAtOnce),
    doing,
    whom: nodes.length === 1 ? `node ${node}` : `${nodes.length} nodes`,
    isCancellable: nodes.length > 1,
  });
}

/** Moves everything off a node that can go elsewhere, and shuts down the rest, after showing what becomes of each. */
export async function drainNode(views: WriteViews, argument: unknown): Promise<void> {
  const chosen = await chooseNode(views, argument, 'Drain which node?', 'Drain Node');
  if (chosen === undefined) return;
  const { node, connection, cluster, clusterId, active } = chosen;
  const plan = await active.intent.drainPlan(cluster, node).catch((error: unknown) => {
    throw new OperatorError(intentSentence(error, connection.name));
  });
  if (plan.steps.length === 0) throw new OperatorError(`Nothing runs on ${node}: there is nothing to drain.`);
  await requirePossible(chosen, 'Drain Node', drainSteps(plan));
  const undecided = undecidedSteps(plan);
  const [drain, terminal] = ['Drain…', 'Maintenance Terminal'];
  const choice = await askModal(
    `Drain ${node}?`,
    drainLines(plan).join('\n'),
    ...(drainSteps(plan).length + undecided.length === 0 ? [] : [drain]),
    ...(plan.steps.some(({ verb }) => verb === 'maintenance') ? [terminal] : []),
  );
  if (choice === terminal) openMaintenanceTerminal(views.services.model, chosen.clusterId, node, true);
  if (choice !== drain) return;
  const down = undecided.length === 0 ? [] : await chooseDown(node, undecided);
  if (down === undefined) return;
  const steps = drainSteps(plan, down);
  if (steps.length === 0) return;
  const isConfirmed = await confirmed({
    kind: 'typed',
    title: `Drain ${node}`,
    prompt: `Type ${node} to go on.`,
    expected: node,
    mistake: 'That is not the name of this node.',
  });
  if (!isConfirmed) return;
  await followOperation(views, {
    connection,
    cluster,
    steps,
    atOnce: movesAtOnce,
    doing: 'Draining',
    whom: `node ${node}`,
    isCancellable: true,
    drainNode: plan.node,
    async report(run, summary) {
      const lines = leftoverLines(plan, run);
      if (lines.length === 0) return false;
      const nodeId = views.services.model.nodeId(clusterId, node);
      await offerRetry(views, nodeId, plan, `${summary} The drain of ${node} is incomplete.`, lines);
      return true;
    },
  });
}

/** Shows the guests that a drain left behind, and offers the ways to finish it. */
async function offerRetry(
  views: WriteViews,
  nodeId: string,
  plan: DrainPlan,
  summary: string,
  lines: readonly string[],
): Promise<void> {
  const [retry, terminal, all] = ['Retry Drain…', 'Maintenance Terminal', 'Show All'];
  const text = `${summary} Still on the node: ${lines.join(' ')}`;
  const choice = await showWarning(
    text,
    retry,
    ...(plan.steps.some(({ verb }) => verb === 'maintenance') ? [terminal] : []),
    ...(text.length > noticeLength ? [all] : []),
  );
  if (choice === retry) await drainNode(views, nodeId);
  if (choice === terminal) await maintainNode(views, true, nodeId);
  if (choice === all) {
    const content = [summary, '', ...lines, ''].join('\n');
    await vscode.window.showTextDocument(await vscode.workspace.openTextDocument({ content }));
  }
}

/** Guests to shut down, of those that may or may not be able to go elsewhere; `undefined` when the list was closed. */
async function chooseDown(node: string, undecided: readonly DrainStep[]): Promise<number[] | undefined> {
  const chosen = await chooseSome(
    undecided.map((step) => ({
      label: changeLabel(step),
      description: plainText(step.reason ?? '', 200),
      vmid: step.vmid,
    })),
    {
      title: `Drain ${node}`,
      placeHolder:
        'No target node is known for these. Which should be shut down? The others keep running here.',
    },
  );
  return chosen?.map(({ vmid }) => vmid);
}

/** Puts a node into HA maintenance or takes it out, which Proxmox offers in the node's shell only. */
export async function maintainNode(
  { services }: WriteViews,
  isOn: boolean,
  argument: unknown,
): Promise<void> {
  const { model } = services;
  const called = knownRecordId(model, argument) ?? '';
  const id =
    model.node(called) === undefined ? (await pickBySearch(model, 'is:node', 'Which node?'))?.id : called;
  if (id === undefined) return;
  const node = model.node(id);
  if (node !== undefined) openMaintenanceTerminal(model, model.clusterIdOf(id), node.name, isOn);
}

/** Opens a terminal with the command that puts a node into HA maintenance or takes it out. */
function openMaintenanceTerminal(
  model: FleetModel,
  clusterId: string | undefined,
  node: string,
  isOn: boolean,
): void {
  const words = ['ha-manager', 'crm-command', 'node-maintenance', isOn ? 'enable' : 'disable', node];
  openSshTerminal(model, { clusterId, node, purpose: 'maintenance', words });
}
