import type { Clock } from '../../../../base/clock.ts';
import type { Disposable } from '../../../../base/lifecycle.ts';
import type { Logger } from '../../../../base/logger.ts';
import { Poller } from '../../../../base/poller.ts';
import type { OwnedRun, RunStore } from '../../../store/repositories/runRepository.ts';
import { runEngineMessages } from './runEngineMessages.ts';

/** Renews the lease by which a process owns a run. */

/** Duration of a lease. After three missed renewals, another process may take over. */
export const leaseMs = 30_000;
const renewIntervalMs = 10_000;

/** A run that is interrupted for longer than this is paused, because its plan may be stale and its user may have left. */
export const maxInterruptionMs = 5 * 60_000;

export interface LeaseOptions {
  readonly runs: Pick<RunStore, 'change' | 'pauseIfInactive'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Extends the lease of a run, and pauses the run if it was interrupted for too long. Returns `false` when another process owns it. */
export async function renewLease(
  run: OwnedRun,
  { runs, clock }: Omit<LeaseOptions, 'logger'>,
): Promise<boolean> {
  const nowMs = clock.now();
  await runs.pauseIfInactive(
    run.run_uuid,
    nowMs - maxInterruptionMs,
    runEngineMessages.interruptedTooLong({ minutes: maxInterruptionMs / 60_000 }),
  );
  return runs.change(run, { lease_expires_at_ms: nowMs + leaseMs, active_at_ms: nowMs });
}

/** Renews the lease of a run periodically until disposed. */
export function keepLeaseAlive(run: OwnedRun, { runs, clock, logger }: LeaseOptions): Disposable {
  const poller = new Poller(clock, async () => {
    await renewLease(run, { runs, clock }).catch((error: unknown) => {
      logger.warn('could not renew the lease of a run', { run: run.run_uuid, error });
    });
    return renewIntervalMs;
  });
  poller.start(renewIntervalMs);
  return poller;
}
