import type { TokenPermission } from '../../../src/simulator/auth.ts';
import { Site } from '../alarmLifecycle/site.ts';
import { settle } from '../fakeClock.ts';

const maxTurns = 50;

/** A site on which time passes only if a request needs it, so that neither polls nor ending tasks affect the attempts. */
export class RefusalSite extends Site {
  /** The privileges of the aggregator's token. `null` grants all. */
  permissions: readonly TokenPermission[] | null = null;

  override setPermissions(permissions: readonly TokenPermission[] | null): void {
    this.permissions = permissions;
    super.setPermissions(permissions);
  }

  /** Starts a new record of the reads. The simulator's cache is cleared too, because steps edit its state directly. */
  forgetResponses(): void {
    this.degrader.forgetResponses();
    this.actualState.revision += 1;
  }

  override async waitFor<T>(work: Promise<T>): Promise<T> {
    const outcome = Promise.allSettled([work]);
    for (let turn = 0; turn < maxTurns; turn += 1) if (await Promise.race([outcome, settle()])) return work;
    return super.waitFor(work);
  }
}
