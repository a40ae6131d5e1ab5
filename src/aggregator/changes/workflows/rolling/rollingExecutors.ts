import { executorLeaseMs, type RollingClaimRequest } from '../../../../contract/rolling/rollingRoutes.ts';
import type { LeaseRepository } from '../../../store/repositories/leaseRepository.ts';
import type { RollingRecord } from '../../../store/repositories/rollingRepository.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { requirePermission } from '../approvals/requestGuards.ts';
import { previewMessages as messages } from './rollingMessages.ts';
import type { RollingService } from './rollingService.ts';
import { rollingPermissions } from './stepContext.ts';

/**
 * Lets one client process at a time perform the manual steps of a run. A lease excludes a second process while the first
 * is alive. A command can outlive its process and the lease, so each step is also claimed in the run's document.
 */
export class RollingExecutors {
  readonly #rolling: Pick<RollingService, 'control'>;
  readonly #leases: LeaseRepository;

  constructor(rolling: Pick<RollingService, 'control'>, leases: LeaseRepository) {
    this.#rolling = rolling;
    this.#leases = leases;
  }

  /** Takes or renews the lease, and claims the step if one is given. Rejects with {@link ChangeRejectedError}. */
  async claim(
    record: RollingRecord,
    actor: IntentActor,
    { executor_id: executorId, manual_step: step }: RollingClaimRequest,
  ): Promise<RollingRecord> {
    for (const permission of rollingPermissions) requirePermission(actor, permission);
    if (!(await this.#leases.claim(leaseName(record), executorId, executorLeaseMs)))
      throw new ChangeRejectedError(
        409,
        'executor_active',
        messages.executorActive({ seconds: executorLeaseMs / 1_000 }),
      );
    return step === undefined
      ? record
      : this.#rolling.control(record, actor, { action: 'claim', executorId, ...step });
  }

  /** Releases the lease if this executor holds it. Its step stays claimed. */
  async release(record: RollingRecord, actor: IntentActor, executorId: string): Promise<void> {
    for (const permission of rollingPermissions) requirePermission(actor, permission);
    await this.#leases.release(leaseName(record), executorId);
  }
}

/** Whether a client process is alive that runs the commands of this run's manual steps. */
export function hasExecutor(
  leases: Pick<LeaseRepository, 'isHeld'>,
  record: RollingRecord,
): Promise<boolean> {
  return leases.isHeld(leaseName(record));
}

function leaseName({ run_uuid: uuid }: RollingRecord): string {
  return `rolling-executor/${uuid}`;
}
