import { formatNameList } from '../../../../../base/format.ts';
import { shellLine } from '../../../../../base/shellLine.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import * as declarations from '../../../../../contract/operate/guest/replication.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import {
  checkJob,
  findJob,
  listJobTargets,
  readJobSettings,
  requireJob,
  targetBlocker,
} from '../../../checks/replication/guestJobs.ts';
import { replicationStepMessages as messages } from '../../../checks/replication/replicationStepMessages.ts';
import { listLeftovers, planReplica } from '../../../checks/replication/replicaVolumes.ts';
import { type ChangeResult, changeResult } from '../../../execution/changeResult.ts';
import { parseSentRecord } from '../../../execution/runs/sentRecord.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { failure, findRunFailure, waitsForScheduler } from '../../replication/followSync.ts';
import { runFurtherCall } from '../furtherCall.ts';
import { guestOperation } from '../guestOperation.ts';
import { type GuestSubject, readGuestSubject } from '../guestSubject.ts';
import type { FollowUpContext, SentOperation, StepBlocker } from '../operation.ts';
import { unknownResult } from '../operationResults.ts';
import { pveshLine } from '../rootCommand/pveshLine.ts';
import { replicate } from './replicate.ts';

/** The operations that delete a replica. If it may be the only or the newest copy, an approval request does that instead. */

interface Options {
  readonly target: string;
}

async function removalBlocker(
  guest: GuestSubject,
  { target }: Options,
  api: ClusterApi,
): Promise<StepBlocker | null> {
  const checked = await checkJob(api, guest, target);
  return 'code' in checked ? checked : targetBlocker(new ClusterProbe(api), target);
}

/** @param describe says what will change */
function findingsFrom(
  describe: (params: { guest: string; job: string; target: string }) => ExplainedFinding,
) {
  return async (
    guest: GuestSubject,
    api: ClusterApi,
    options: Options | undefined,
  ): Promise<ExplainedFinding[]> => {
    const job = options && (await findJob(api, guest, options.target));
    return job === undefined ? [] : [describe({ guest: guestLabel(guest), job: job.id, target: job.target })];
  };
}

const removalHooks = {
  ...waitsForScheduler,
  choices: { target: listJobTargets },
  // The call only marks the job. Its node removes it at the next full minute.
  async findFailure(guest: GuestSubject, { target }: Options, api: ClusterApi, sent: SentOperation) {
    const job = await findJob(api, guest, target);
    if (job === undefined) return null;
    return job.remove_job === null
      ? failure(messages.notMarked({ job: job.id }))
      : findRunFailure(api, guest, job, sent, messages.removalFailed);
  },
  recoveryHint: (_guest: GuestSubject, _options: Options, { isConfirmed }: SentOperation) =>
    isConfirmed ? messages.removalPending() : null,
};

export const removeReplication = guestOperation(declarations.removeReplication, {
  ...removalHooks,
  findings: findingsFrom(messages.willRemove.finding),
  blocker: removalBlocker,
  isInDesiredState: async (guest, { target }, api) => (await findJob(api, guest, target)) === undefined,
  pathValues: async (guest, { target }, { api }) => ({ job: (await requireJob(api, guest, target)).id }),
  rootCommands: async (own) => [own],

  async followUp(result, { target }, { cluster: { api }, item }) {
    if (result.status !== 'succeeded') return result;
    const guest = await orNull(readGuestSubject(api, item.vmid ?? 0));
    const volumes = guest && (await orNull(listLeftovers(new ClusterProbe(api), guest, target)));
    if (volumes === null) return changeResult('all', 'warnings', messages.removedUnchecked({ target }));
    return volumes.length === 0
      ? result
      : changeResult(
          'partial',
          'error',
          joinSentences(messages.jobRemoved(), describeLeftovers(target, volumes)),
        );
  },
});

function describeLeftovers(target: string, volumes: readonly string[]): string {
  return messages.volumesKept({ target, volumes: formatNameList(volumes, 3) });
}

export const repairReplication = guestOperation(declarations.repairReplication, {
  ...removalHooks,
  findings: findingsFrom(messages.willRepair.finding),

  async blocker(guest, options, api) {
    const plan =
      (await removalBlocker(guest, options, api)) ??
      (await planReplica(new ClusterProbe(api), guest, options.target));
    return 'code' in plan ? plan : null;
  },

  // Without a reply, a job that is not being removed is the old one or the new one. The follow-up reports its state.
  async isInDesiredState(guest, { target }, api, sent) {
    if (sent === null) return false;
    const job = await findJob(api, guest, target);
    return job === undefined || (!sent.isConfirmed && job.remove_job === null);
  },

  async pathValues(guest, { target }, { api, saveChoice }) {
    const { id } = await requireJob(api, guest, target);
    await saveChoice({ replicationJob: await readJobSettings(api, id) });
    return { job: id };
  },

  // Proxmox refuses the new job until the old one is gone.
  async rootCommands(own, guest, { target }, api) {
    const settings = await readJobSettings(api, (await requireJob(api, guest, target)).id);
    return [
      own,
      shellLine`while pvesh get /cluster/replication/${settings.id} >/dev/null 2>&1; do sleep 5; done`,
      pveshLine({ path: '/cluster/replication', params: { ...settings, type: 'local', target } }),
    ];
  },

  async followUp(result, { target }, context) {
    if (result.status !== 'succeeded') return result;
    try {
      return await createAgain(result, target, context);
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      return unknownResult(messages.repairUnreadable({ target, error: error.message }));
    }
  },
});

async function createAgain(
  success: ChangeResult,
  target: string,
  context: FollowUpContext,
): Promise<ChangeResult> {
  const { cluster, clock, item, live } = context;
  const notCreated = (reason: string): ChangeResult =>
    changeResult('partial', 'error', messages.notRecreated({ reason, target }));
  const guest = await readGuestSubject(cluster.api, item.vmid ?? 0);
  const job = guest && (await findJob(cluster.api, guest, target));
  const { replicationJob: settings, recreatedAtMs } = parseSentRecord(item.sent_json) ?? {};
  if (guest !== null && job != null && recreatedAtMs !== undefined) {
    const synced = await runFurtherCall(context, guest, replicate, { target }, recreatedAtMs);
    return synced.status === 'succeeded' ? success : synced;
  }
  if (job != null)
    return job.last_sync && !job.fail_count
      ? changeResult('all', 'noReply', messages.repairInterruptedSynced({ target }))
      : unknownResult(messages.repairUnfinished({ target }));
  // Much later, as from a restored store, the job may be absent on purpose.
  const isOutdated = live === null && clock.now() - (item.started_at_ms ?? 0) > waitsForScheduler.timeoutMs;
  if (isOutdated || guest === null) return notCreated(messages.repairInterrupted());
  const operation: typeof replicate = {
    ...replicate,
    async call(...args) {
      const call = await replicate.call(...args);
      return 'params' in call ? { ...call, params: { ...call.params, ...settings } } : call;
    },
  };
  const refusal = await context.findRefusal('replicate', { target });
  // Without the job, its settings and its alarm would be lost while the leftovers remain.
  // After a restart, such volumes may have been put there since the check.
  const hasLeftovers = live !== null && refusal?.code === 'replica_exists';
  if (refusal !== null && !hasLeftovers) return notCreated(refusal.message);
  const leftovers = hasLeftovers ? await listLeftovers(new ClusterProbe(cluster.api), guest, target) : null;
  await live?.report(messages.fullSyncRunning({ target }));
  await live?.record({ recreatedAtMs: clock.now() });
  const created = await runFurtherCall(context, guest, operation, { target });
  if (created.status === 'succeeded') return success;
  if (leftovers !== null && (await findJob(cluster.api, guest, target)) !== undefined)
    return changeResult(
      'partial',
      'error',
      joinSentences(messages.recreatedButFailing(), describeLeftovers(target, leftovers)),
    );
  return created.outcome === 'refused' ? notCreated(created.message ?? '') : created;
}
