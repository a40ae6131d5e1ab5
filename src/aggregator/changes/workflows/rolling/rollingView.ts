import type { Cluster } from '../../../../contract/model/cluster.ts';
import type { RollingNode, RollingState, RollingUpdate } from '../../../../contract/rolling/rollingUpdate.ts';
import { seconds } from '../../../store/database/rowMapping.ts';
import type { RollingRecord } from '../../../store/repositories/rollingRepository.ts';
import {
  currentStep,
  isSkippable,
  type NodeState,
  parseRunState,
  type RollingRunState,
} from './rollingState.ts';

/** Converts stored rolling updates to API replies and to the cluster record. */

/** A run that has waited for this long raises an alarm. It keeps waiting. */
const longWaitMs = 30 * 60_000;

export function toWireRollingUpdate(record: RollingRecord): RollingUpdate {
  const state = parseRunState(record);
  const status = statusOf(state);
  const current = state.result === null ? currentStep(state) : null;
  const manual = status === 'waiting_for_user' ? (state.wait?.manual ?? null) : null;
  const isStopped = state.result !== null || state.isCancelRequested;
  return {
    run_uuid: record.run_uuid,
    cluster: record.cluster,
    actor: state.actor,
    mode: state.mode,
    always_reboot: state.alwaysReboot,
    state: status,
    reason: isStopped || status === 'running' ? null : (state.pause?.reason ?? state.wait?.reason ?? null),
    current: current && {
      node: current.node.name,
      step: current.step.kind,
      can_skip: !isStopped && isSkippable(current.step),
    },
    manual_step: current &&
      manual && {
        node: current.node.name,
        step: current.step.kind,
        ...manual,
        needs_confirmation: current.step.kind === 'update',
      },
    nodes: state.nodes.map((node) => toWireNode(node, state.result !== null)),
    warnings: state.warnings,
    leftovers: state.result !== null || state.pause !== null ? state.leftovers : [],
    created_at: seconds(record.created_at_ms),
    ended_at: seconds(record.ended_at_ms),
  };
}

/** Returns the summary of a run that is paused or has been waiting for a long time, and otherwise `undefined`. */
export function toBlockedRollingUpdate(
  record: RollingRecord,
  nowMs: number,
): Cluster['blockedRollingUpdate'] {
  const state = parseRunState(record);
  const { pause, wait } = state;
  const current = currentStep(state);
  if (state.isCancelRequested || current === null) return undefined;
  const run = { runUuid: record.run_uuid, node: current.node.name };
  if (pause !== null) return { ...run, isPaused: true, reason: pause.reason.text, sinceMs: pause.sinceMs };
  if (wait === null || nowMs - wait.sinceMs < longWaitMs) return undefined;
  return { ...run, isPaused: false, reason: current.step.message?.text ?? '', sinceMs: wait.sinceMs };
}

function statusOf({ result, isCancelRequested, pause, wait, request }: RollingRunState): RollingState {
  if (result !== null) return result;
  if (isCancelRequested) return 'cancelling';
  if (pause !== null) return 'paused';
  if (wait === null || request !== null) return 'running';
  return wait.manual === null ? 'waiting' : 'waiting_for_user';
}

function toWireNode({ name, steps, guests }: NodeState, hasEnded: boolean): RollingNode {
  const isFinished = (state: string): boolean => state === 'done' || state === 'skipped';
  const isStarted = steps.some(({ state }) => state !== 'pending');
  const unfinished = hasEnded ? 'cancelled' : isStarted ? 'active' : 'pending';
  return {
    node: name,
    state: steps.every(({ state }) => isFinished(state)) ? 'done' : unfinished,
    steps: steps.map(({ kind, isManual, state, message, startedMs, endedMs }) => ({
      kind,
      is_manual: isManual,
      state: hasEnded && !isFinished(state) ? 'cancelled' : state,
      message: hasEnded && !isFinished(state) ? null : message,
      started_at: seconds(startedMs),
      ended_at: seconds(endedMs),
    })),
    guests,
  };
}
