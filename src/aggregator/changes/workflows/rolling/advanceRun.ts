import type { Message } from '../../../../base/messageCatalog.ts';
import { redactText } from '../../../../base/redact.ts';
import type { RollingStepKind } from '../../../../contract/rolling/rollingPreview.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { gateMessages, rollingMessages } from './rollingMessages.ts';
import { currentStep, type RollingRunState } from './rollingState.ts';
import type { RunContext, Step, StepContext, StepResult } from './stepContext.ts';
import { clearNoout, setNoout } from './steps/flagSteps.ts';
import { check, drain, returnGuests, stopGuests } from './steps/guestSteps.ts';
import { enterMaintenance, leaveMaintenance, reboot, recover, update } from './steps/nodeSteps.ts';
import { pauseIfPersistent } from './waitReason.ts';

/** Evaluates the current step of a rolling update, and applies its result to the state. */

const steps: Readonly<Record<RollingStepKind, Step>> = {
  check,
  drain,
  enter_maintenance: enterMaintenance,
  set_noout: setNoout,
  update,
  stop_guests: stopGuests,
  reboot,
  recover,
  clear_noout: clearNoout,
  leave_maintenance: leaveMaintenance,
  return_guests: returnGuests,
};

/** How long a problem reported with `pauseIfPersistent` may last before it pauses the run. No step starts meanwhile. */
const pauseGracePeriodMs = 20_000;
/**
 * The longer grace period that applies while a node is updated and after it has booted, because its daemons restart.
 */
const restartGracePeriodMs = 120_000;

/** Pauses a run until a user resumes it. An earlier reason is kept. */
export function pauseRun(
  state: RollingRunState,
  reason: Message,
  nowMs: number,
  accepts: readonly string[] = [],
): void {
  state.pause ??= { reason, accepts, sinceMs: nowMs };
  state.wait = null;
}

/** Advances a run by at most one step. Returns whether it can advance again immediately. */
export async function advanceRun(context: RunContext): Promise<boolean> {
  const { state, cluster } = context;
  const current = currentStep(state);
  if (current === null) return false;
  const { node, step } = current;
  // The reboot step does not wait for its operation. It tracks the node's uptime, which is more up to date.
  if (state.operation !== null && step.kind !== 'reboot') return false;
  step.state = 'active';
  step.startedMs ??= cluster.clock.now();
  const stepContext = { ...context, node, step };
  const result = await evaluate(stepContext);
  state.request = null;
  applyResult(stepContext, result);
  return result.kind === 'done' || result.kind === 'skipped';
}

async function evaluate(context: StepContext): Promise<StepResult> {
  const { state, node, step } = context;
  if (step.kind === 'return_guests' && state.request?.action === 'skip') {
    for (const guest of node.guests) if (guest.state !== 'returned') guest.state = 'not_returned';
    return {
      kind: 'skipped',
      message: rollingMessages.skippedByUser.message({ actor: state.request.actor }),
    };
  }
  try {
    return await steps[step.kind](context);
  } catch (error) {
    if (error instanceof HttpFailure)
      return pauseIfPersistent(gateMessages.clusterUnreadable.message({ error: redactText(error.message) }));
    if (error instanceof ChangeRejectedError)
      return pauseIfPersistent(
        rollingMessages.operationFailed.message({ subject: node.name, error: error.detail }),
      );
    throw error;
  }
}

function applyResult({ state, node, step, cluster }: StepContext, result: StepResult): void {
  const nowMs = cluster.clock.now();
  const { wait } = state;
  state.wait = null;
  step.message = 'message' in result ? (result.message ?? null) : null;
  switch (result.kind) {
    case 'done':
    case 'skipped':
      step.state = result.kind;
      step.endedMs = nowMs;
      return;
    case 'working':
    case 'replanned':
      return;
    case 'pause':
      pauseRun(state, result.message, nowMs);
      return;
    case 'manual':
      step.message ??= result.manual.instruction;
      state.wait = {
        reason: result.message ?? null,
        manual: result.manual,
        sinceMs: wait?.sinceMs ?? nowMs,
        graceStartedMs: null,
      };
      return;
    default: {
      const graceStartedMs = result.kind === 'pauseIfPersistent' ? (wait?.graceStartedMs ?? nowMs) : null;
      const graceMs =
        node.reboot?.status === 'done' || step.kind === 'update' ? restartGracePeriodMs : pauseGracePeriodMs;
      if (nowMs - (graceStartedMs ?? nowMs) >= graceMs)
        pauseRun(state, result.message, nowMs, result.accepts);
      else
        state.wait = {
          reason: result.message,
          manual: null,
          sinceMs: wait?.sinceMs ?? nowMs,
          graceStartedMs,
        };
    }
  }
}
