import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../pve/clusterRecords.ts';
import { RenewedLease } from '../../../store/renewedLease.ts';
import type { JobRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { LeaseRepository } from '../../../store/repositories/leaseRepository.ts';
import { hasExpectedSettings, pruningSettingsOf } from '../../checks/guards/backups/jobEdit.ts';
import { sendJobChange } from '../../execution/irreversible/sendJobChange.ts';
import type { TaskJob } from '../../execution/tasks/taskJob.ts';
import { taskRunnerMessages } from '../../execution/tasks/taskRunnerMessages.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { ActionResult } from './actions/guardedAction.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import type { RequestTaskOptions } from './claimedRequest.ts';
import { ClaimedRequest } from './claimedRequest.ts';
import { jobRequestMessages as messages } from './jobs/jobRequestMessages.ts';
import type { JobPlan } from './jobs/jobRequests.ts';
import type { SubjectExecution } from './subjectExecution.ts';

/** Returns the execution of a request to change a backup job, which is one call. */
export function jobExecution(
  record: JobRequestRecord,
  cluster: IntentCluster,
  options: RequestTaskOptions & { readonly leases: LeaseRepository },
): SubjectExecution {
  const check = async (): Promise<JobPlan> => {
    // Restoring the store from a backup removes the approved state.
    if (record.approved_material === null)
      throw new ChangeRejectedError(409, 'not_authorized', approvalRequestMessages.notApproved());
    return options.requests.jobs.requireUnchanged(record, cluster);
  };
  return {
    check,
    async prepare(markSent) {
      // Jobs have no digest, so all operations on them hold this lease.
      const lease = await RenewedLease.tryAcquire(`backupJobs:${cluster.key}`, options.leases, options.clock);
      const busy = new ChangeRejectedError(409, 'job_busy', messages.busy());
      if (lease === null) throw busy;
      try {
        const plan = await check();
        if (!(await lease.confirm()) || !(await isAsPlanned(cluster, plan))) throw busy;
        const sent = await markSent(record, {});
        return async () => ({
          record: sent,
          finished: new JobUpdate(sent, cluster, options).run(plan).finally(() => lease.release()),
        });
      } catch (error) {
        await lease.release();
        throw error;
      }
    },
    recover: () => new JobUpdate(record, cluster, options).recover(),
  };
}

/** A preview can take minutes, in which an administrator may have saved the job. */
async function isAsPlanned(cluster: IntentCluster, { before, after }: JobPlan): Promise<boolean> {
  const job = await orNull(readJob(cluster, after.id));
  return (job && pruningSettingsOf(job)) === (before && pruningSettingsOf(before));
}

async function readJob({ api }: IntentCluster, id: string): Promise<BackupJobRecord | undefined> {
  return (await pveApi.backupJobs.readAll(api)).find((each) => each.id === id);
}

class JobUpdate extends ClaimedRequest<JobRequestRecord> {
  readonly #taskRunner: RequestTaskOptions['taskRunner'];

  constructor(record: JobRequestRecord, cluster: IntentCluster, options: RequestTaskOptions) {
    super(record, cluster, options);
    this.#taskRunner = options.taskRunner;
  }

  run({ before, params }: JobPlan): Promise<void> {
    const send = () => sendJobChange(this.context.cluster.api, before?.id, params);
    return this.conclude(() => this.#taskRunner.run(this.#taskJob(), send, this.context));
  }

  recover(): Promise<void> {
    const sent = { sentMs: this.record.destroy_sent_at_ms ?? 0, earlierTasks: null };
    const dispatch = { state: 'lost', reason: taskRunnerMessages.aggregatorStopped(), sent } as const;
    return this.conclude(() => this.#taskRunner.finish(this.#taskJob(), dispatch, this.context));
  }

  #taskJob(): TaskJob<ActionResult> {
    const isApplied = async (): Promise<boolean> => {
      const job = await readJob(this.context.cluster, this.record.name);
      return job !== undefined && hasExpectedSettings(job, this.record.job?.expected ?? '');
    };
    return {
      task: null,
      timeoutMs: 60_000,
      isEffectVisible: isApplied,
      async verify(call, { hasTimedOut }) {
        if (await isApplied()) return { outcome: 'done', message: null };
        if (call.state === 'refused')
          return { outcome: 'refused', message: messages.refused({ error: call.message }) };
        return hasTimedOut ? { outcome: 'unknown', message: messages.notApplied() } : 'pending';
      },
      unverifiedResult: (_call, message) => ({ outcome: 'unknown', message }),
    };
  }
}
