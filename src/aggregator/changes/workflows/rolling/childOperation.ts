import type { Message } from '../../../../base/messageCatalog.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { accepting, riskNotAccepted } from '../../../../contract/operate/risks.ts';
import type { RunStore } from '../../../store/repositories/runRepository.ts';
import { rollingMessages } from './rollingMessages.ts';
import { guestParams, type RollingRunState, rebootingNode } from './rollingState.ts';
import { authorize, type StepContext, type StepResult } from './stepContext.ts';

/**
 * Executes each operation of a rolling update as an ordinary single-step run, which checks,
 * logs, sends and verifies its call. Crash recovery only looks up the result, so no call bypasses the safety checks.
 *
 * After a crash, the parent rechecks its gates before it retries. A reboot that Proxmox may have received is never
 * repeated.
 */

/** Transient reasons why a step was not sent. The step is retried. */
const temporaryReasons: ReadonlySet<string | null> = new Set([
  ...['interrupted', 'not_sent', 'cluster_unreachable', 'no_quorum', 'node_offline', 'journal_unavailable'],
  ...['guest_locked', 'guest_stopping', 'ha_busy', riskNotAccepted],
]);
const maxRetries = 3;

function operationUuid({ operationPrefix, operationCount }: RollingRunState): string {
  return `${operationPrefix}-${operationCount}`;
}

/**
 * Records the pending operation in the store, then starts the operation.
 *
 * @param updateState changes the state that is stored before anything is sent.
 */
export async function startOperation(
  context: StepContext,
  operation: OperationStep,
  message: Message,
  updateState: (runUuid: string) => void,
): Promise<StepResult> {
  const { state, cluster, intent, node, step } = context;
  const actor = await authorize(context);
  if ('kind' in actor) return actor;
  const runUuid = operationUuid(state);
  updateState(runUuid);
  state.operation = { node: node.name, vmid: operation.vmid ?? null };
  state.wait = null;
  step.message = message;
  await context.save();
  // A guest that the run has stopped already had its address before.
  const restart = operation.operation === 'start' ? (['address_conflict'] as const) : [];
  await intent.operate.start(cluster, actor, {
    runUuid,
    steps: [accepting(accepting(operation, restart), state.acceptedRisks)],
    concurrency: 1,
  });
  return { kind: 'working', message };
}

/** Stops tracking the current operation. Its ID is never used again. */
export function releaseOperation(state: RollingRunState): void {
  if (state.operation !== null) state.operationCount += 1;
  state.operation = null;
}

/** Releases the current operation if it has ended. Returns the reason to pause the run, if there is one. */
export async function settleOperation(
  state: RollingRunState,
  runs: Pick<RunStore, 'find'>,
): Promise<Message | null> {
  const { operation } = state;
  if (operation === null) return null;
  const node = state.nodes.find(({ name }) => name === operation.node);
  const reboot = rebootingNode(state)?.reboot;
  const found = await runs.find(operationUuid(state));
  const [item] = found?.items ?? [];
  if (item === undefined) {
    // The process stopped before it created the run. The ID is kept, so that two processes cannot both send the call.
    state.operation = null;
    if (reboot != null) reboot.status = 'notSent';
    return null;
  }
  if (item.ended_at_ms === null) return null;
  releaseOperation(state);
  const isDone = item.status === 'succeeded' || item.status === 'skipped';
  // Only the node's uptime decides whether a reboot has happened.
  if (isDone || (reboot != null && item.status === 'outcome_unknown')) {
    state.retries = 0;
    return null;
  }
  if (reboot != null) reboot.status = 'notSent';
  state.retries += 1;
  if (temporaryReasons.has(item.reason) && state.retries <= maxRetries) return null;
  const guest = [...(node?.guests ?? []), ...(node?.users ?? [])].find(({ vmid }) => vmid === operation.vmid);
  const subject = guest === undefined ? operation.node : guestParams(guest).guest;
  return rollingMessages.operationFailed.message({ subject, error: item.message ?? '' });
}
