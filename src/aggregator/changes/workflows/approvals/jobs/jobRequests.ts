import { groupBy } from '../../../../../base/groupBy.ts';
import type { RequestComparison } from '../../../../../contract/intent/approvalRequest.ts';
import type {
  JobChange,
  JobRequestInput,
  RetentionPreview,
} from '../../../../../contract/intent/jobChange.ts';
import { retentionSummarySchema } from '../../../../../contract/intent/jobChange.ts';
import type { RequestedJobChange } from '../../../../store/records/requestedJobChange.ts';
import type {
  AnyRequestRecord,
  JobRequestRecord,
} from '../../../../store/repositories/approvalRequestRepository.ts';
import { backupNeededCode } from '../../../checks/guards/backups/findNeededBackup.ts';
import type { JobEdit, RetentionCall } from '../../../checks/guards/backups/jobEdit.ts';
import { expectedSettingsOf } from '../../../checks/guards/backups/jobEdit.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import type { IntentActor } from '../../../facts/intentActor.ts';
import { compareByCheck } from '../compareByCheck.ts';
import type { NewRequestOptions } from '../newRequest.ts';
import { notCreated, pendingFields, requireRequester, storeNamedRequest } from '../newRequest.ts';
import { jobRequestMessages as messages } from './jobRequestMessages.ts';

/** A checked change of a backup job. */
export interface JobPlan extends JobEdit, RetentionCall {
  /** With the proposed retention, if it named none. */
  readonly change: JobChange;
  readonly preview: RetentionPreview;
}

/** Checks a change against the live cluster. Rejects with `ChangeRejectedError`. */
export type JobPlanner = (cluster: IntentCluster, change: JobChange, nowMs: number) => Promise<JobPlan>;

type Options = NewRequestOptions & { readonly planJobChange: JobPlanner };
type GuestPreview = RetentionPreview['guests'][number];

const placeOf = ({ kind, vmid, node }: GuestPreview): string => `${kind}/${vmid}@${node ?? ''}`;
const prunableOf = ({ backups }: GuestPreview) =>
  backups.filter(({ mark }) => mark !== 'protected' && mark !== 'renamed');

/** Creates and checks the requests that let a job remove existing backups. Refusals are `ChangeRejectedError`s. */
export class JobRequests {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Plans a change, and stores nothing. */
  plan(cluster: IntentCluster, change: JobChange): Promise<JobPlan> {
    return this.#options.planJobChange(cluster, change, this.#options.clock.now());
  }

  /** Creates a request that records today's preview. */
  async create(
    cluster: IntentCluster,
    actor: IntentActor,
    input: JobRequestInput,
  ): Promise<AnyRequestRecord> {
    const settings = await requireRequester(this.#options, cluster, actor, 'manage_jobs');
    const { change, preview, after, overriddenNodes } = await this.plan(cluster, input.change);
    if (preview.blocker !== null) throw notCreated(preview.blocker.code, preview.blocker.message);
    const job: RequestedJobChange = {
      change,
      summary: retentionSummarySchema.parse(preview),
      expected: expectedSettingsOf(after, overriddenNodes.length > 0),
      removals: Object.fromEntries(
        [...groupBy(preview.guests, placeOf)].map(([place, guests]) => [
          place,
          Object.fromEntries(
            guests.flatMap(prunableOf).map((backup) => [backup.created_at, backup.removed_at]),
          ),
        ]),
      ),
    };
    const request = {
      ...pendingFields(cluster, actor, settings, this.#options.clock.now()),
      action: 'set_retention',
      kind: 'job',
      name: after.id,
      node: '',
      vmid: 0,
      snapshot: null,
      target: null,
      job,
      reason: input.reason ?? null,
    } as const;
    return storeNamedRequest(
      this.#options,
      actor,
      request,
      { change },
      messages.alreadyRequested({ job: after.id }),
    );
  }

  /** Plans a request again. Throws a 409 unless it still does what it shows. */
  async requireUnchanged(
    { job, created_at_ms: createdAtMs }: JobRequestRecord,
    cluster: IntentCluster,
  ): Promise<JobPlan> {
    if (job === null) throw new ChangeRejectedError(409, 'job_changed', messages.jobChanged());
    const plan = await this.plan(cluster, job.change);
    const { blocker, fingerprint, guests } = plan.preview;
    if (blocker !== null) throw new ChangeRejectedError(409, blocker.code, blocker.message);
    if (fingerprint !== job.summary.fingerprint)
      throw new ChangeRejectedError(409, 'job_changed', messages.jobChanged());
    for (const guest of guests) {
      const shown = job.removals[placeOf(guest)];
      const surprise = prunableOf(guest).find(
        ({ created_at: time, removed_at: removedAt, removed_by_run: run }) => {
          const shownAt = shown?.[time];
          // The job keeps running while the request waits, and the retention is meant for those backups too.
          if (shownAt === undefined) return time * 1000 < createdAtMs;
          return run === 1 && (shownAt === null || (removedAt ?? 0) < shownAt);
        },
      );
      if (surprise !== undefined)
        throw new ChangeRejectedError(
          409,
          'backups_changed',
          messages.removesMore({ volume: surprise.volume }),
        );
    }
    return plan;
  }

  /** Reports whether an open request could be executed now. */
  compare(record: JobRequestRecord, cluster: IntentCluster): Promise<RequestComparison> {
    return compareByCheck(record, () => this.requireUnchanged(record, cluster), {
      unchanged: messages.unchanged(),
      changeCodes: ['job_changed', 'job_unknown', 'backups_changed', backupNeededCode],
    });
  }
}
