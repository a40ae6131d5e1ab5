import { guestLabel, type NamedGuest } from '../../../../contract/guestName.ts';
import type { OptionChoices } from '../../../../contract/operate/optionChoices.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ReplicationState } from '../../../../pve/clusterRecords.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { preflightMessages } from '../feasibility/preflightMessages.ts';
import { lacksPrivilege } from '../feasibility/privilegeFindings.ts';
import { replicationStepMessages as messages } from './replicationStepMessages.ts';

/** Reads a guest's replication jobs from its node. Functions reject with `HttpFailure`. */

export type Guest = GuestAddress & NamedGuest;

/** Why a job cannot be changed, as a code and a sentence. */
export interface JobBlocker {
  readonly code: string;
  readonly message: string;
}

/** Returns the jobs of a guest. Only its node reports them with their current direction after a failover. */
export function readJobs(
  api: ClusterApi,
  { node, vmid }: Pick<GuestAddress, 'node' | 'vmid'>,
): Promise<readonly ReplicationState[]> {
  return pveApi.replicationStates.readAll(api, { node, guest: vmid });
}

/** Returns a guest's job to a node. */
export async function findJob(
  api: ClusterApi,
  guest: Pick<GuestAddress, 'node' | 'vmid'>,
  target: string,
): Promise<ReplicationState | undefined> {
  return (await readJobs(api, guest)).find((job) => job.guest === guest.vmid && job.target === target);
}

/** Like {@link findJob}, for a job that the checks have just seen. */
export async function requireJob(api: ClusterApi, guest: Guest, target: string): Promise<ReplicationState> {
  const job = await findJob(api, guest, target);
  if (job !== undefined) return job;
  throw new HttpFailure('unexpectedShape', guest.node, messages.noJob({ guest: guestLabel(guest), target }));
}

/** Reads the parameters that create a job again. */
export async function readJobSettings(api: ClusterApi, id: string) {
  const {
    schedule,
    rate,
    comment,
    'skip-freeze-fs': skipsFreeze,
  } = await pveApi.replicationJob.read(api, { id });
  return {
    id,
    ...(schedule && { schedule }),
    ...(rate && { rate }),
    ...(comment && { comment }),
    ...(skipsFreeze && { 'skip-freeze-fs': 1 }),
  };
}

/** Returns the job if it can be changed, or else why not. */
export async function checkJob(
  api: ClusterApi,
  guest: Guest,
  target: string,
): Promise<{ readonly job: ReplicationState } | JobBlocker> {
  const job = await findJob(api, guest, target);
  if (job === undefined)
    return { code: 'job_unknown', message: messages.noJob({ guest: guestLabel(guest), target }) };
  if (job.remove_job !== null)
    return { code: 'job_being_removed', message: messages.beingRemoved({ job: job.id }) };
  return (await privilegeBlocker(new ClusterProbe(api), guest)) ?? { job };
}

/** Checks the one privilege that this version of Proxmox needs for editing the guest's jobs. */
export async function privilegeBlocker(
  probe: ClusterProbe,
  { vmid }: Pick<GuestAddress, 'vmid'>,
): Promise<JobBlocker | null> {
  const major = await probe.majorVersion();
  if (major === null || probe.api.forRoot) return null;
  const [path, privilege] =
    major >= 9 ? [`/vms/${vmid}`, 'VM.Replicate'] : ['/storage', 'Datastore.Allocate'];
  return (await lacksPrivilege(probe, path, [privilege]))
    ? {
        code: 'token_lacks_privilege',
        message: preflightMessages.privilegeMissing({
          privileges: privilege,
          path,
          purposes: preflightMessages.forOperation(),
        }),
      }
    : null;
}

/** Blocks work on a target that is not known to be online. Proxmox would accept it, and keep retrying. */
export async function targetBlocker(probe: ClusterProbe, target: string): Promise<JobBlocker | null> {
  const node = (await probe.facts()).nodes.find(({ name }) => name === target);
  if (node === undefined) return { code: 'target_unknown', message: messages.targetUnknown({ target }) };
  return node.online === true
    ? null
    : { code: 'target_offline', message: messages.targetOffline({ target }) };
}

/** Lists the targets of a guest's jobs. */
export async function listJobTargets(
  guest: Guest,
  { api }: { readonly api: ClusterApi },
): Promise<OptionChoices> {
  const jobs = await readJobs(api, guest);
  return {
    unavailableReason: jobs.length === 0 ? messages.noJobs({ guest: guestLabel(guest) }) : null,
    choices: jobs.map(({ id, target }) => ({
      value: target,
      detail: messages.jobChoice({ job: id }),
      hasWarning: false,
      unavailableReason: null,
    })),
  };
}
