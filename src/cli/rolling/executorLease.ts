import { randomUUID } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { Poller } from '../../base/poller.ts';
import { toFleetError } from '../../client/clientError.ts';
import {
  executorLeaseMs,
  type RollingStepRequest,
  rollingRoutes,
} from '../../contract/rolling/rollingRoutes.ts';
import { printNotes } from '../commandLine.ts';
import type { ServerConnection } from '../serverConnection.ts';
import { rollingCliMessages as messages } from './rollingCliMessages.ts';

/** Resolves if this process may run the command of a step, and otherwise rejects with the server's reason. */
export type ClaimStep = (step: RollingStepRequest) => Promise<unknown>;

const renewIntervalMs = executorLeaseMs / 6;

/** Runs `work` as the only process that performs the manual steps of a run. Rejects if another one already does. */
export async function withExecutorLease<T>(
  { call, retry }: Pick<ServerConnection, 'call' | 'retry'>,
  runUuid: string,
  clock: Clock,
  work: (claimStep: ClaimStep) => Promise<T>,
): Promise<T> {
  const params = { run_uuid: runUuid };
  const body = { executor_id: randomUUID() };
  const claim = (step?: RollingStepRequest) =>
    call(rollingRoutes.claim, { params, body: { ...body, manual_step: step } });
  try {
    await retry(claim);
  } catch (error) {
    if (toFleetError(error).code !== 'unsupported') throw error;
    printNotes(messages.execUnguarded());
    return work(async () => undefined);
  }
  const renewal = new Poller(clock, async () => {
    // Interrupting an upgrade would do harm. If the lease is lost, the claim of the next step fails instead.
    await claim().catch(() => undefined);
    return renewIntervalMs;
  });
  renewal.start(renewIntervalMs);
  try {
    return await work((step) => retry(() => claim(step)));
  } finally {
    renewal.dispose();
    await renewal.inFlight;
    // If this fails, the lease expires by itself.
    await call(rollingRoutes.release, { params, body }).catch(() => undefined);
  }
}
