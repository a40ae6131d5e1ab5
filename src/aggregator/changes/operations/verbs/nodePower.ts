import type { PveParams } from '../../../../pve/pveClient.ts';
import { nodes, type OperatedNode } from '../operatedNode.ts';
import { operationStepMessages } from '../operationStepMessages.ts';
import type { OperationCall } from '../sendVerb.ts';
import type { Operation, StepBlocker } from '../verb.ts';

/** The operations that reboot, shut down and wake a node. */

type Plain = Operation<OperatedNode, Readonly<Record<string, never>>>;

/** Generous, because a node shuts its guests down first and may test its memory when it boots. */
const timeoutMs = 15 * 60_000;

function call({ node }: OperatedNode, path: string, params: PveParams = {}): OperationCall {
  return { path: `/nodes/${encodeURIComponent(node)}/${path}`, params };
}

function offline({ node, isOnline }: OperatedNode): StepBlocker | null {
  return isOnline === true
    ? null
    : { code: 'node_offline', message: operationStepMessages.nodeNotOnline({ node }) };
}

export const rebootNode: Plain = {
  on: nodes,
  done: () => operationStepMessages.nodeRebooted(),
  taskTypes: [],
  timeoutMs,
  isSo: ({ isOnline, uptimeS }, _options, _api, sent) =>
    sent !== null && isOnline === true && uptimeS !== null && uptimeS <= sent.sinceS,
  blocker: offline,
  call: (node) => call(node, 'status', { command: 'reboot' }),
};

export const shutDownNode: Plain = {
  on: nodes,
  done: () => operationStepMessages.nodeShutDown(),
  taskTypes: [],
  timeoutMs,
  isSo: ({ isOnline }) => isOnline === false,
  blocker: offline,
  call: (node) => call(node, 'status', { command: 'shutdown' }),
};

export const wakeNode: Plain = {
  on: nodes,
  done: () => operationStepMessages.nodeWoken(),
  taskTypes: [],
  timeoutMs,
  isSo: ({ isOnline }) => isOnline === true,
  blocker: () => null,
  call: (node) => call(node, 'wakeonlan'),
};
