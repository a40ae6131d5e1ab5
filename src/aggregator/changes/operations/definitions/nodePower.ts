import type { PveParams } from '../../../../pve/pveClient.ts';
import { type NodeSubject, nodes } from '../nodeSubject.ts';
import type { Operation, StepBlocker } from '../operation.ts';
import { operationStepMessages } from '../operationStepMessages.ts';
import type { OperationCall } from '../sendOperationCall.ts';

/** The operations that reboot, shut down and wake a node. */

type NodePowerOperation = Operation<NodeSubject, Readonly<Record<string, never>>>;

/** The timeout is long because a node first shuts down its guests, and may test its memory when it boots. */
const timeoutMs = 15 * 60_000;

function call({ node }: NodeSubject, path: string, params: PveParams = {}): OperationCall {
  return { path: `/nodes/${encodeURIComponent(node)}/${path}`, params };
}

function offlineBlocker({ node, isOnline }: NodeSubject): StepBlocker | null {
  return isOnline === true
    ? null
    : { code: 'node_offline', message: operationStepMessages.nodeNotOnline({ node }) };
}

export const rebootNode: NodePowerOperation = {
  subjectKind: nodes,
  successMessage: () => operationStepMessages.nodeRebooted(),
  taskTypes: [],
  timeoutMs,
  isInDesiredState: ({ isOnline, uptimeSeconds }, _options, _api, sent) =>
    sent !== null && isOnline === true && uptimeSeconds !== null && uptimeSeconds <= sent.elapsedSeconds,
  blocker: offlineBlocker,
  call: (node) => call(node, 'status', { command: 'reboot' }),
};

export const shutDownNode: NodePowerOperation = {
  subjectKind: nodes,
  successMessage: () => operationStepMessages.nodeShutDown(),
  taskTypes: [],
  timeoutMs,
  isInDesiredState: ({ isOnline }) => isOnline === false,
  blocker: offlineBlocker,
  call: (node) => call(node, 'status', { command: 'shutdown' }),
};

export const wakeNode: NodePowerOperation = {
  subjectKind: nodes,
  successMessage: () => operationStepMessages.nodePoweredOn(),
  taskTypes: [],
  timeoutMs,
  isInDesiredState: ({ isOnline }) => isOnline === true,
  blocker: () => null,
  call: (node) => call(node, 'wakeonlan'),
};
