import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import type { ApplyJob } from './branchChanges.ts';

/** Creates approval requests for the VMs that a merged NetBox branch deleted. */

/** A deletion that was planned for a branch. */
export interface PlannedDeletion {
  /** Name of the VM, under which the plugin's apply job lists its result. */
  readonly name: string;
  /** Creates the approval request. */
  readonly createRequest: (job: ApplyJob) => Promise<void>;
}

export interface MergeWatcherOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly readJobs: (branchId: number) => Promise<readonly ApplyJob[]>;
}

interface BranchWatch {
  readonly deletions: readonly PlannedDeletion[];
  /** Jobs up to this ID belong to earlier merges of the branch. */
  readonly afterJobId: number;
  readonly sinceMs: number;
  timer?: Disposable;
}

const pollMs = 3_000;
/** How long after a plan the apply job may appear. The validator plans once more when the merge starts. */
const mergeWaitMs = 10 * 60_000;
/** Maximum wait for an apply job. The plugin ends the job after one hour. */
const jobWaitMs = 90 * 60_000;

/** The result of a deletion that passed the plugin's own checks (branch intent, user's permission) and then hit its bug. */
const failedDeletionSchema = z.object({
  op: z.literal('delete'),
  status: z.literal('failed'),
  message: z.string().startsWith('Deleted VM ChangeDiff does not contain'),
});

/**
 * Creates approval requests for VMs that a merged branch deleted. netbox-proxbox 0.0.29 cannot do this itself: it
 * looks for the VMID in a field that NetBox does not have, and fails without calling its backend. So after a plan with
 * deletions, this waits for the branch's apply job and takes over the deletions that failed in exactly that way.
 */
export class MergeWatcher implements Disposable {
  readonly #options: MergeWatcherOptions;
  readonly #watches = new Map<number, BranchWatch>();

  constructor(options: MergeWatcherOptions) {
    this.#options = options;
  }

  /**
   * Watches a branch, replacing the deletions of any earlier plan.
   *
   * @param earlierJobs the branch's apply jobs at the time of the plan
   */
  watch(branchId: number, deletions: readonly PlannedDeletion[], earlierJobs: readonly ApplyJob[]): void {
    this.#watches.get(branchId)?.timer?.dispose();
    const afterJobId = Math.max(0, ...earlierJobs.map(({ id }) => id));
    const watch = { deletions, afterJobId, sinceMs: this.#options.clock.monotonicMs() };
    this.#watches.set(branchId, watch);
    this.#schedule(branchId, watch);
  }

  dispose(): void {
    for (const { timer } of this.#watches.values()) timer?.dispose();
    this.#watches.clear();
  }

  #schedule(branchId: number, watch: BranchWatch): void {
    watch.timer = this.#options.clock.setTimeout(() => void this.#poll(branchId, watch), pollMs);
  }

  async #poll(branchId: number, watch: BranchWatch): Promise<void> {
    const { clock, logger, readJobs } = this.#options;
    const jobs = await readJobs(branchId).catch(() => null);
    if (this.#watches.get(branchId) !== watch) return;
    const job = jobs?.find(({ id }) => id > watch.afterJobId);
    if (job === undefined || job.state === 'queued' || job.state === 'running') {
      const mayBeMerged = jobs === null || job !== undefined;
      if (clock.monotonicMs() - watch.sinceMs < (mayBeMerged ? jobWaitMs : mergeWaitMs))
        return this.#schedule(branchId, watch);
      this.#watches.delete(branchId);
      if (mayBeMerged)
        logger.warn(
          'no deletion requests were created for a NetBox branch because the end of its apply job was not detected',
          {
            branchId,
          },
        );
      return;
    }
    this.#watches.delete(branchId);
    for (const { name, createRequest } of watch.deletions)
      if (failedDeletionSchema.safeParse(job.per_vm_results[name]).success)
        await createRequest(job).catch((error: unknown) =>
          logger.warn('could not create a deletion request for a NetBox branch', { branchId, name, error }),
        );
  }
}
