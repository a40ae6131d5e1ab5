import type { Clock } from '../../base/clock.ts';
import { joinSentences } from '../../base/text.ts';
import { ServerRejectionError } from '../../client/apiCaller.ts';
import type { RollingClient } from '../../client/rollingClient.ts';
import { targetNode } from '../../contract/operate/guest/migrate.ts';
import type { ManualStep, RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import type { ServerConnection } from '../serverConnection.ts';
import type { ClaimStep } from './executorLease.ts';
import { rollingCliMessages as messages } from './rollingCliMessages.ts';

/** How long the aggregator may take to detect the effect of a command, such as HA's maintenance mode. */
const verificationTimeoutMs = 5 * 60_000;

export interface StepAutomationOptions extends Pick<ServerConnection, 'retry'> {
  readonly rolling: Pick<RollingClient, 'completeStep' | 'control'>;
  readonly claimStep: ClaimStep;
  /** Resolves to why the command failed, or to `null`. */
  readonly runCommand: (variables: Readonly<Record<string, string>>) => Promise<string | null>;
  readonly report: (text: string) => void;
  readonly clock: Clock;
}

/**
 * Returns a function to call with each state of a run. It runs the command once per manual step, and pauses the run if
 * that fails. The shell command that the server suggests is withheld, so that the server cannot choose what runs as root.
 */
export function createStepAutomation({
  rolling,
  retry,
  claimStep,
  runCommand,
  report,
  clock,
}: StepAutomationOptions): (run: RollingUpdate) => Promise<void> {
  let done: { readonly node: string; readonly step: string; readonly atMs: number } | null = null;

  /** A conflict means that another user has moved the run on, which the next poll shows. */
  const send = (request: () => Promise<unknown>) =>
    retry(request).catch((error: unknown) => {
      if (!isConflict(error)) throw error;
    });

  const perform = async (
    run: RollingUpdate,
    { node, step, needs_confirmation }: ManualStep,
  ): Promise<string | null> => {
    if (step === 'unknown' || targetNode.validate(node) !== null) return messages.execUnsupported();
    const rejection = needs_confirmation ? run.reason : null;
    if (done === null) {
      try {
        await claimStep({ node, step });
      } catch (error) {
        if (!isConflict(error) || error.reason === 'executor_active') throw error;
        return error.reason === 'step_claimed' ? error.message : null;
      }
      report(messages.execRunning({ step, node }));
      const failure = await runCommand({
        PROXBOX_CLUSTER: run.cluster,
        PROXBOX_NODE: node,
        PROXBOX_STEP: step,
        PROXBOX_RUN: run.run_uuid,
      });
      done = { node, step, atMs: clock.monotonicMs() };
      if (failure !== null) return failure;
    } else if (rejection !== null || clock.monotonicMs() - done.atMs > verificationTimeoutMs)
      return joinSentences(messages.execUnverified(), rejection?.text);
    // The run drops a confirmation if it cannot read the node, so it may have to be repeated.
    if (needs_confirmation) await send(() => rolling.completeStep(run.run_uuid, 'confirm', { node, step }));
    return null;
  };

  return async (run) => {
    const { current, manual_step: manual } = run;
    if (current?.node !== done?.node || current?.step !== done?.step) done = null;
    if (run.state !== 'waiting_for_user' || manual === null) return;
    const reason = await perform(run, manual);
    if (reason === null) return;
    done = null;
    report(messages.execPausing({ reason, step: manual.step, node: manual.node }));
    await send(() => rolling.control(run.run_uuid, 'pause'));
  };
}

function isConflict(error: unknown): error is ServerRejectionError {
  return error instanceof ServerRejectionError && error.status === 409;
}
