import { formatNameList } from '../../../../../base/format.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ReplicationState } from '../../../../../pve/clusterRecords.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { checkMessages } from '../../findings/findingMessages.ts';
import type { Guest } from '../../replication/guestJobs.ts';
import { replicationStepMessages as messages } from '../../replication/replicationStepMessages.ts';
import {
  areVolumesLeftToRoot,
  generatedVolume,
  isZfs,
  listZfsVolumes,
  readLocalDisks,
  storagesOf,
} from '../../replication/replicaVolumes.ts';
import { guardMessages } from '../guardMessages.ts';
import type { HiddenFact } from '../notChecked.ts';
import { firstRefusal, type Rules } from '../rules.ts';

/** Decides whether a replica holds data that its guest does not have. Functions reject with `HttpFailure`. */

interface ReplicaFacts {
  readonly guest: Guest;
  readonly job: ReplicationState;
  readonly isListed: boolean;
  /** The replicas of disks that were deleted or replaced since the last sync. */
  readonly deleted: readonly string[];
  /** The disks that the guest's node does not list, or has on a failed pool. */
  readonly unreadable: readonly string[];
}

/** `deletedCount`: how many of the replica's volumes the guest's node is known to lack. */
export interface ReplicaRisk {
  readonly text: string;
  readonly deletedCount?: number;
  /** Whether the replica's volumes are unknown, so that it may have such volumes too. */
  readonly isUnlisted?: boolean;
}

const mayBeOnly = ({ guest: { node }, job: { target }, deleted, unreadable }: ReplicaFacts): string =>
  messages.mayBeOnly({ node, target, volumes: formatNameList([...deleted, ...unreadable], 3) });

/** Why a replica may be the only or the newest copy. */
export const replicaRisks = {
  diskDeleted: (facts) =>
    facts.deleted.length > 0 && { text: mayBeOnly(facts), deletedCount: facts.deleted.length },
  originalUnreadable: (facts) => facts.unreadable.length > 0 && { text: mayBeOnly(facts) },
  // A failover and a restore both reset the job's state.
  notSynced: ({ guest, job: { id, target, last_sync: lastSync } }) =>
    !lastSync && { text: messages.mayBeNewer({ job: id, guest: guestLabel(guest), target }) },
  replicaUnlisted: ({ isListed, job }) =>
    !isListed && { text: messages.replicaUnlisted({ target: job.target }) },
} satisfies Rules<ReplicaFacts, ReplicaRisk>;

/** Returns `null` only if the guest's own node is known to have all data of a job's replica. */
export async function findReplicaRisk(
  probe: ClusterProbe,
  guest: Guest,
  job: ReplicationState,
): Promise<ReplicaRisk | null> {
  const { node, vmid } = guest;
  const disks = (await readLocalDisks(probe, guest)).filter(
    ({ isReplicated, isHostPath }) => isReplicated && !isHostPath,
  );
  const { nodes, storages } = await probe.facts();
  const isOnline = nodes.some(({ name, online }) => name === job.target && online === true);
  const replicas = isOnline ? await listZfsVolumes(probe, job.target, vmid, storagesOf(disks)) : null;
  if (replicas?.length === 0) return null;
  const originals = (await listZfsVolumes(probe, node, vmid, storagesOf(disks))) ?? [];
  const caveat = messages.replicaUnchecked({ guest: guestLabel(guest), target: job.target });
  const isHidden = replicas === null && (await areVolumesLeftToRoot(probe, guest, caveat));
  const unreadable: string[] = [];
  for (const { storage, volume } of disks) {
    const row = storages.find((candidate) => candidate.node === node && candidate.storage === storage);
    if (row?.type != null && !isZfs(row)) continue;
    if (!(isHidden || originals.includes(volume)) || !row?.available || !(await probe.isZfsPoolWorking(row)))
      unreadable.push(volume);
  }
  const isKept = (volume: string): boolean =>
    originals.includes(volume) ||
    generatedVolume.test(volume) ||
    disks.some((disk) => disk.volume === volume);
  const deleted = (replicas ?? []).filter((volume) => !isKept(volume)).sort();
  const isListed = replicas !== null || (isHidden && isOnline);
  const risk = await firstRefusal<ReplicaFacts, ReplicaRisk>(replicaRisks, {
    guest,
    job,
    isListed,
    deleted,
    unreadable,
  });
  return risk && { ...risk, isUnlisted: !isListed };
}

/** Returns what the token lacks for {@link findReplicaRisk}; `null` unless it is known to lack a privilege. */
export async function findHiddenReplica(
  probe: ClusterProbe,
  guest: Guest,
  target: string,
): Promise<HiddenFact | null> {
  if ((await probe.privileges()) === null) return null;
  const needs: Record<string, string> = {};
  const check = async (path: string, privilege: string): Promise<void> => {
    if (!(await probe.holdsPrivilege(path, privilege))) needs[privilege] = path;
  };
  await check('/', 'Sys.Audit');
  for (const storage of storagesOf(await readLocalDisks(probe, guest))) {
    await check(`/storage/${storage}`, 'Datastore.Audit');
    if (!(await probe.holdsPrivilege(`/storage/${storage}`, 'Datastore.Allocate')))
      await check(`/vms/${guest.vmid}`, 'VM.Config.Disk');
  }
  const text = guardMessages.replicaHidden({ guest: guestLabel(guest), target });
  return Object.keys(needs).length === 0
    ? null
    : { code: 'volumes_unknown', finding: checkMessages.replicaUnchecked.finding(), text, needs };
}
