import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { defaultReplicationSchedule } from '../../../../../contract/model/storage/replicationSchedule.ts';
import { type ExplainedFinding, explain } from '../../../../../contract/operate/findingCatalog.ts';
import * as declarations from '../../../../../contract/operate/guest/replication.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { ReplicationState } from '../../../../../pve/clusterRecords.ts';
import { findReplicaRisk } from '../../../checks/guards/replicas/replicaRisk.ts';
import {
  checkJob,
  findJob,
  listJobTargets,
  requireJob,
  targetBlocker,
} from '../../../checks/replication/guestJobs.ts';
import { replicationStepMessages as messages } from '../../../checks/replication/replicationStepMessages.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { findSyncFailure, hasSyncedSince, waitsForScheduler } from '../../replication/followSync.ts';
import { guestOperation } from '../guestOperation.ts';
import type { GuestSubject } from '../guestSubject.ts';
import { findScheduleBlocker } from '../jobSchedule.ts';
import type { CallContext, StepBlocker } from '../operation.ts';

/** The operations that run, reschedule, enable and disable a replication job. */

interface Options {
  readonly target: string;
  readonly newer_data?: 'overwrite' | undefined;
}

/**
 * Returns the hooks that these operations share.
 *
 * @param describe says what will change
 * @param startsSync whether the change can make the job run sooner
 */
function jobHooks<Own extends Options>(
  describe: (params: Own & { guest: string; job: string; before: string }) => ExplainedFinding,
  startsSync: (job: ReplicationState) => boolean,
  findBlocker: (
    job: ReplicationState,
    api: ClusterApi,
    options: Own,
  ) => Promise<StepBlocker | null> | null = () => null,
) {
  return {
    isIdempotent: true,
    choices: { target: listJobTargets },
    pathValues: async (guest: GuestSubject, { target }: Own, { api }: CallContext) => ({
      job: (await requireJob(api, guest, target)).id,
    }),
    async blocker(guest: GuestSubject, options: Own, api: ClusterApi) {
      const checked = await checkJob(api, guest, options.target);
      return 'code' in checked ? checked : findBlocker(checked.job, api, options);
    },
    async findings(guest: GuestSubject, api: ClusterApi, options: Own | undefined) {
      const job = options && (await findJob(api, guest, options.target));
      if (options === undefined || job === undefined) return [];
      const risk = startsSync(job) ? await findReplicaRisk(new ClusterProbe(api), guest, job) : null;
      return [
        describe({
          ...options,
          guest: guestLabel(guest),
          job: job.id,
          before: job.schedule ?? defaultReplicationSchedule,
        }),
        ...(risk === null
          ? []
          : [explain(messages.willOverwrite.finding(), joinSentences(risk.text, messages.willOverwrite()))]),
      ];
    },
  };
}

/** The digest covers all jobs, so it is read last. It makes Proxmox refuse the call if the job has been replaced since. */
async function withDigest(guest: GuestSubject, { target }: Options, { api }: CallContext) {
  const { id } = await requireJob(api, guest, target);
  const { digest } = await pveApi.replicationJob.read(api, { id });
  return digest === null ? {} : { digest };
}

export const syncReplication = guestOperation(declarations.syncReplication, {
  ...waitsForScheduler,
  // Proxmox accepts the call for a disabled job, and blocks it while the job is running.
  ...jobHooks<Options>(
    messages.willSync.finding,
    () => true,
    async ({ id: job, target, disable, pid }, api) => {
      if (disable) return { code: 'job_disabled', message: messages.jobDisabled({ job }) };
      if (pid !== null) return { code: 'job_running', message: messages.syncRunning({ job }) };
      return targetBlocker(new ClusterProbe(api), target);
    },
  ),
  isInDesiredState: async (guest, { target }, api, sent) =>
    sent !== null && hasSyncedSince(api, guest, target, sent),
  findFailure: findSyncFailure,
});

export const scheduleReplication = guestOperation(declarations.scheduleReplication, {
  ...jobHooks<Options & { readonly schedule: string }>(
    messages.willReschedule.finding,
    ({ disable }) => !disable,
    (_job, api, { schedule }) => findScheduleBlocker(api, schedule),
  ),
  extraParams: withDigest,
  async isInDesiredState(guest, { target, schedule }, api) {
    const job = await findJob(api, guest, target);
    return job !== undefined && (job.schedule ?? defaultReplicationSchedule) === schedule;
  },
});

export const enableReplication = guestOperation(declarations.enableReplication, {
  ...jobHooks<Options>(messages.willEnable.finding, () => true),
  extraParams: withDigest,
  async isInDesiredState(guest, { target }, api) {
    const job = await findJob(api, guest, target);
    return job !== undefined && !job.disable && job.remove_job === null;
  },
});

export const disableReplication = guestOperation(declarations.disableReplication, {
  ...jobHooks<Options>(messages.willDisable.finding, () => false),
  extraParams: withDigest,
  async isInDesiredState(guest, { target }, api) {
    const job = await findJob(api, guest, target);
    return job?.disable === true && job.remove_job === null;
  },
});
