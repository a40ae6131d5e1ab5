import { deepEqual } from '../../../../../base/deepEqual.ts';
import { formatNameList } from '../../../../../base/format.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { RequestReplica } from '../../../../../contract/intent/approvalRequest.ts';
import { type ExplainedFinding, explain } from '../../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { lossMessages } from '../../../checks/findings/findingMessages.ts';
import { findReplicaRisk } from '../../../checks/guards/replicas/replicaRisk.ts';
import { replicaRemovalRules } from '../../../checks/guards/replicas/replicaRules.ts';
import { firstRefusal } from '../../../checks/guards/rules.ts';
import { checkJob, findJob, type Guest, readJobSettings } from '../../../checks/replication/guestJobs.ts';
import { replicationStepMessages as messages } from '../../../checks/replication/replicationStepMessages.ts';
import { listLeftovers, planReplica } from '../../../checks/replication/replicaVolumes.ts';
import { deriveOutcome } from '../../../execution/changeResult.ts';
import {
  recreateReplicationJob,
  removeReplicationJob,
} from '../../../execution/irreversible/removeReplicationJob.ts';
import type { TaskJob } from '../../../execution/tasks/taskJob.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import {
  findRunFailure,
  findSyncFailure,
  hasSyncedSince,
  waitsForScheduler,
} from '../../replication/followSync.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import {
  type ActionResult,
  type ActionSubject,
  type ApprovalBlocker,
  type GuardedAction,
  unknownResult,
} from './guardedAction.ts';
import { findNewRisk, toReplicaTarget } from './namedReplicas.ts';

/** The guarded actions that remove or repair a job whose replica may be the only or the newest copy. */

function replicaOf({ target }: ActionSubject): RequestReplica {
  const replica = target?.replicas?.[0];
  if (replica === undefined) throw new Error('A request about a replication job must name its replica');
  return replica;
}

async function readReplica(
  api: ClusterApi,
  { vmid, kind, node }: Guest,
  target: string,
): Promise<RequestReplica | ApprovalBlocker> {
  const guest = { vmid, kind, node };
  const probe = new ClusterProbe(api);
  const checked =
    (await firstRefusal(replicaRemovalRules, { probe, guest, target })) ??
    (await checkJob(api, guest, target));
  if ('code' in checked) return checked;
  return {
    job: checked.job.id,
    target,
    volumes: ((await listLeftovers(probe, guest, target)) ?? []).sort(),
    risk: (await findReplicaRisk(probe, guest, checked.job))?.text ?? null,
    settings: await readJobSettings(api, checked.job.id),
  };
}

function effectsWith(format: typeof messages.willRemove): Pick<GuardedAction, 'mainEffects' | 'predict'> {
  const lossOf = (subject: ActionSubject): ExplainedFinding => {
    const { job, target } = replicaOf(subject);
    return format.finding({ job, target, guest: guestLabel(subject) });
  };
  return {
    mainEffects(subject) {
      const { risk } = replicaOf(subject);
      return [lossOf(subject), ...(risk === null ? [] : [explain(lossMessages.onlyCopy.finding(), risk)])];
    },
    predict: async (subject) => ({
      effects: [{ subject: 'replication', id: replicaOf(subject).job, message: lossOf(subject).explanation }],
      proposal: { guests: [], steps: [] },
    }),
  };
}

const partial = (message: string): ActionResult => ({ outcome: deriveOutcome('partial', 'error'), message });

/** Removes a job with its replica. */
export const removeReplica: GuardedAction = {
  name: 'remove_replication',
  label: approvedActionMessages.replicaDeletion(),
  notPerformedText: approvedActionMessages.replicaNotDeleted(),
  permission: () => 'manage_jobs',
  privileges: [],
  taskTypes: null,
  shouldTagGuest: false,

  async findTarget({ api }, request) {
    const replica = await readReplica(api, request, request.target ?? '');
    if ('code' in replica) throw new ChangeRejectedError(409, replica.code, replica.message);
    return toReplicaTarget([replica]);
  },

  // The guest's own volumes stay.
  affectedVolumes: () => () => false,
  requestBlocker: () => Promise.resolve(null),

  async blocker(subject, _live, { api }) {
    const requested = replicaOf(subject);
    const current = await readReplica(api, subject, requested.target);
    if ('code' in current) return current;
    return deepEqual({ ...current, risk: null }, { ...requested, risk: null })
      ? findNewRisk(new ClusterProbe(api), subject)
      : { code: 'replica_changed', message: approvedActionMessages.jobChanged({ job: requested.job }) };
  },

  ...effectsWith(messages.willRemove),
  send: (record, _live, cluster) => removeReplicationJob(cluster, replicaOf(record).job),

  async successResult(record, sent, { api }) {
    const { target } = replicaOf(record);
    const job = await findJob(api, record, target);
    if (job?.remove_job === null)
      return unknownResult(record, removeReplica, approvedActionMessages.jobNotMarked({ job: job.id }));
    if (job !== undefined) {
      const failure = await findRunFailure(api, record, job, sent, messages.removalFailed);
      return failure && partial(joinSentences(failure.message, messages.removalPending()));
    }
    const volumes = await orNull(listLeftovers(new ClusterProbe(api), record, target));
    if (volumes?.length === 0) return { outcome: deriveOutcome('all', 'success'), message: null };
    return {
      outcome: deriveOutcome('all', 'warnings'),
      message:
        volumes === null
          ? messages.removedUnchecked({ target })
          : messages.volumesKept({ target, volumes: formatNameList(volumes, 3) }),
    };
  },

  failureResult: (record, _live, { message }) => unknownResult(record, removeReplica, message),
};

/** Removes a job with its replica, creates it again, and waits for its full sync. */
export const repairReplica: GuardedAction = {
  ...removeReplica,
  name: 'repair_replication',
  ...effectsWith(messages.willRepair),

  async requestBlocker(subject, _live, { api }) {
    const plan = await planReplica(new ClusterProbe(api), subject, replicaOf(subject).target);
    return 'code' in plan ? plan : null;
  },

  blocker: async (...args) => (await removeReplica.blocker(...args)) ?? repairReplica.requestBlocker(...args),

  // Much later, the job may be absent on purpose. A new job would delete volumes that were put on the target since.
  async canResume(record, { api }, nowMs) {
    if (nowMs - (record.destroy_sent_at_ms ?? 0) > waitsForScheduler.timeoutMs) return false;
    const volumes = await orNull(listLeftovers(new ClusterProbe(api), record, replicaOf(record).target));
    return volumes?.length === 0;
  },

  async followUp(record, result, { cluster: { api }, clock, run }) {
    const replica = replicaOf(record);
    const { target } = replica;
    const sentMs = clock.now();
    const sent = {
      get elapsedSeconds() {
        return (clock.now() - sentMs) / 1000;
      },
    };
    const job: TaskJob<ActionResult> = {
      ...waitsForScheduler,
      task: null,
      async verify(call) {
        if (call.state === 'refused') return partial(messages.notRecreated({ reason: call.message, target }));
        if (await hasSyncedSince(api, record, target, sent)) return result;
        const failure = await findSyncFailure(record, { target }, api, sent);
        return failure === null ? 'pending' : partial(joinSentences(failure.message, result.message));
      },
      unverifiedResult: (_call, error) => partial(messages.repairUnreadable({ target, error })),
    };
    try {
      return await run(job, () => recreateReplicationJob(api, replica));
    } catch (error) {
      if (!(error instanceof ChangeRejectedError)) throw error;
      return partial(messages.notRecreated({ reason: error.detail, target }));
    }
  },
};
