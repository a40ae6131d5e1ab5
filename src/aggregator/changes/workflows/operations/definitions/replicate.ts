import { formatBytes } from '../../../../../base/format.ts';
import { compareNatural } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { defaultReplicationSchedule } from '../../../../../contract/model/storage/replicationSchedule.ts';
import { explanationsOf } from '../../../../../contract/operate/findingCatalog.ts';
import { replicate as declaration } from '../../../../../contract/operate/guest/replication.ts';
import type { OptionChoice } from '../../../../../contract/operate/optionChoices.ts';
import { guardNewReplica } from '../../../checks/guards/replicas/replicaRules.ts';
import { findJob, privilegeBlocker, readJobs, targetBlocker } from '../../../checks/replication/guestJobs.ts';
import { replicationStepMessages as messages } from '../../../checks/replication/replicationStepMessages.ts';
import {
  describeSkippedDisks,
  planReplica,
  type ReplicaPlan,
  readLocalDisks,
} from '../../../checks/replication/replicaVolumes.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { findSyncFailure, hasSyncedSince, waitsForScheduler } from '../../replication/followSync.ts';
import { guestOperation } from '../guestOperation.ts';
import type { GuestSubject } from '../guestSubject.ts';
import { findScheduleBlocker } from '../jobSchedule.ts';
import type { StepBlocker } from '../operation.ts';

async function checkTarget(
  probe: ClusterProbe,
  guest: GuestSubject,
  target: string,
): Promise<ReplicaPlan | StepBlocker> {
  const label = guestLabel(guest);
  if (target === guest.node)
    return { code: 'target_is_source', message: messages.ownNode({ guest: label, target }) };
  const job = await findJob(probe.api, guest, target);
  if (job?.remove_job != null)
    return { code: 'job_being_removed', message: messages.beingRemoved({ job: job.id }) };
  if (job !== undefined)
    return { code: 'job_exists', message: messages.jobExists({ guest: label, job: job.id, target }) };
  return (await targetBlocker(probe, target)) ?? planReplica(probe, guest, target);
}

/** The operation that creates a replication job. It succeeds only once the first sync has finished. */
export const replicate = guestOperation(declaration, {
  ...waitsForScheduler,

  async isInDesiredState(guest, { target, schedule }, api, sent) {
    if (sent !== null) return hasSyncedSince(api, guest, target, sent);
    const job = await findJob(api, guest, target);
    if (!job?.last_sync || job.fail_count || job.disable || job.remove_job !== null) return false;
    return schedule === undefined || schedule === (job.schedule ?? defaultReplicationSchedule);
  },

  async blocker(guest, { target, schedule }, api) {
    const probe = new ClusterProbe(api);
    const plan = (await privilegeBlocker(probe, guest)) ?? (await checkTarget(probe, guest, target));
    if ('code' in plan) return plan;
    return schedule === undefined ? null : findScheduleBlocker(api, schedule);
  },

  async findings(guest, _api, options, probe) {
    const plan = options && (await checkTarget(probe, guest, options.target));
    if (options === undefined || plan === undefined || 'code' in plan) return [];
    const { target, schedule = defaultReplicationSchedule } = options;
    return [
      messages.willReplicate.finding({
        guest: guestLabel(guest),
        target,
        schedule,
        size: formatBytes(plan.bytes),
      }),
      ...plan.warnings,
    ];
  },

  async extraParams(guest, { target }, { api, saveChoice }) {
    const skipped = describeSkippedDisks(await readLocalDisks(new ClusterProbe(api), guest), guest, target);
    if (skipped.length > 0) await saveChoice({ remark: explanationsOf(skipped).join(' ') });
    const used = new Set((await readJobs(api, guest)).map(({ id }) => id));
    let number = 0;
    while (used.has(`${guest.vmid}-${number}`)) number += 1;
    return { id: `${guest.vmid}-${number}` };
  },

  findFailure: findSyncFailure,
  recoveryHint: (_guest, _options, { isConfirmed }) => (isConfirmed ? messages.jobRemains() : null),

  choices: {
    async target(guest, { api }) {
      const probe = new ClusterProbe(api);
      const others = (await probe.facts()).nodes
        .map(({ name }) => name)
        .filter((name) => name !== guest.node);
      const choices: OptionChoice[] = [];
      for (const value of others.sort(compareNatural)) {
        const checked = await checkTarget(probe, guest, value);
        const plan = 'code' in checked ? checked : ((await guardNewReplica(probe, guest, value)) ?? checked);
        if ('code' in plan)
          choices.push({ value, detail: null, hasWarning: false, unavailableReason: plan.message });
        else {
          const free =
            plan.freeBytes === null ? null : messages.targetChoice({ free: formatBytes(plan.freeBytes) });
          choices.push({
            value,
            detail: plan.warnings[0]?.explanation ?? free,
            hasWarning: plan.warnings.length > 0,
            unavailableReason: null,
          });
        }
      }
      return {
        unavailableReason: others.length === 0 ? messages.noOtherNode() : null,
        choices: choices.sort(
          (a, b) => Number(a.unavailableReason !== null) - Number(b.unavailableReason !== null),
        ),
      };
    },
  },
});
