import type { PveParams } from '../../../../pve/pveClient.ts';
import { nodes, type OperatedNode } from '../operatedNode.ts';
import type { VerbCall } from '../sendVerb.ts';
import type { Verb, VerbObstacle } from '../verb.ts';

type Plain = Verb<OperatedNode, Readonly<Record<string, never>>>;

/** A node shuts its guests down first, and checks its memory when it starts. */
const timeoutMs = 15 * 60_000;

function call({ node }: OperatedNode, path: string, params: PveParams = {}): VerbCall {
  return { path: `/nodes/${encodeURIComponent(node)}/${path}`, params };
}

function offline({ node, isOnline }: OperatedNode): VerbObstacle | null {
  return isOnline === true
    ? null
    : { code: 'node_offline', message: `Node ${node} is not online and cannot be asked.` };
}

export const rebootNode: Plain = {
  on: nodes,
  done: () => 'Rebooted.',
  taskTypes: [],
  timeoutMs,
  isSo: ({ isOnline, uptimeS }, _options, _api, sent) =>
    sent !== null && isOnline === true && uptimeS !== null && uptimeS <= sent.sinceS,
  obstacle: offline,
  call: (node) => call(node, 'status', { command: 'reboot' }),
};

export const shutDownNode: Plain = {
  on: nodes,
  done: () => 'Shut down.',
  taskTypes: [],
  timeoutMs,
  isSo: ({ isOnline }) => isOnline === false,
  obstacle: offline,
  call: (node) => call(node, 'status', { command: 'shutdown' }),
};

export const wakeNode: Plain = {
  on: nodes,
  done: () => 'Awake.',
  taskTypes: [],
  timeoutMs,
  isSo: ({ isOnline }) => isOnline === true,
  obstacle: () => null,
  call: (node) => call(node, 'wakeonlan'),
};
