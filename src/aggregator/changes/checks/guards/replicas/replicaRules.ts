import { formatNameList } from '../../../../../base/format.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { volumeInUse } from '../../../../../contract/intent/approvalRequest.ts';
import { approvalRequired } from '../../../../../contract/intent/replicaActions.ts';
import type { Effect } from '../../../../../contract/operate/effects.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { refersTo, volumeLocations } from '../../../../../pve/volumeLocations.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { listsAllGuests, readGuests } from '../../../facts/cluster/volumeUse.ts';
import { volumeUseMessages } from '../../feasibility/volumeUseMessages.ts';
import { findJob, type Guest, requireJob, targetBlocker } from '../../replication/guestJobs.ts';
import { replicationStepMessages as messages } from '../../replication/replicationStepMessages.ts';
import { areVolumesLeftToRoot, listLeftovers, readLocalDisks } from '../../replication/replicaVolumes.ts';
import { hiddenVolumeUsers, unreadableGuestsBlocker } from '../guestData/volumeFindings.ts';
import { reportUnchecked } from '../notChecked.ts';
import { firstRefusal, type Refusal, type Rules, refuse } from '../rules.ts';
import { findHiddenReplica, findReplicaRisk } from './replicaRisk.ts';

/** The rules for creating, overwriting and removing a replica. Functions reject with `HttpFailure`. */

interface Replica {
  readonly probe: ClusterProbe;
  readonly guest: Guest;
  readonly target: string;
}

/** The first sync of a job fails on the guest's volumes on its target, or deletes them. */
export const newReplicaRules = {
  volumesUnlisted: ({ volumes, guest, target: node }) =>
    volumes === null && {
      code: 'volumes_unknown',
      message: messages.volumesHidden({ guest: guestLabel(guest), node }),
    },
  volumesExist: ({ volumes, target }) =>
    volumes !== null &&
    volumes.length > 0 && {
      code: 'replica_exists',
      message: messages.leftoverVolumes({ target, volumes: formatNameList(volumes, 3) }),
    },
} satisfies Rules<Omit<Replica, 'probe'> & { readonly volumes: readonly string[] | null }>;

/** These apply even with an approval. */
export const replicaRemovalRules = {
  targetOffline: ({ probe, target }) => targetBlocker(probe, target),
  attached: findReplicaUser,
} satisfies Rules<Replica>;

/** Returns why a guest must not get a job to a node. */
export async function guardNewReplica(
  probe: ClusterProbe,
  guest: Guest,
  target: string,
): Promise<Refusal | null> {
  const volumes = await listLeftovers(probe, guest, target);
  const caveat = messages.leftoversUnchecked({ guest: guestLabel(guest), target });
  const isHidden = volumes === null && (await areVolumesLeftToRoot(probe, guest, caveat));
  return firstRefusal(newReplicaRules, { guest, target, volumes: isHidden ? [] : volumes });
}

/** Returns why a replica must not be removed without an approval. */
export async function guardReplicaRemoval(
  probe: ClusterProbe,
  guest: Guest,
  target: string,
): Promise<Refusal | null> {
  const refusal = await firstRefusal(replicaRemovalRules, { probe, guest, target });
  if (refusal !== null) return refusal;
  const risk = await findReplicaRisk(probe, guest, await requireJob(probe.api, guest, target));
  const text = risk?.text ?? ((await listsAllGuests(probe)) ? null : volumeUseMessages.guestsHidden());
  return text === null ? null : refuse(approvalRequired, text, messages.approvalRequired());
}

/** Returns why a job must not run. A sync also deletes the replicas of disks that the guest no longer has. */
export async function guardReplicaOverwrite(
  probe: ClusterProbe,
  guest: Guest,
  { target, ifJobIs, isMigration, acceptsNewerData }: Extract<Effect, { kind: 'overwriteReplica' }>,
): Promise<Refusal | null> {
  // Most migrations have no job, and must not depend on a further read from the node.
  const own = (await orNull(probe.replicationJobs()))?.filter((row) => row.guest === guest.vmid);
  if (isMigration && own?.length === 0) return null;
  const job = await findJob(probe.api, guest, target);
  if (job === undefined || (ifJobIs === 'enabled' && job.disable)) return null;
  const isOffline = (await probe.facts()).nodes.some(
    ({ name, online }) => name === target && online === false,
  );
  // Nothing can sync now, and an enabled job continues by itself when its target returns.
  if (isOffline && !job.disable && (job.last_sync || isMigration)) return null;
  const user = job.disable && !isOffline && (await findReplicaUser({ probe, guest, target }));
  if (user) return user;
  const risk = await findReplicaRisk(probe, guest, job);
  if (risk === null) return null;
  const isRoutineMove = isMigration && !job.disable;
  if (risk.deletedCount) {
    // A moved disk leaves its old replica too. That is no proof, so it counts only for a job that will run anyway.
    const moves = job.disable || !job.last_sync ? 0 : await countDiskMoves(probe, guest, job.last_sync);
    const advice = isRoutineMove ? messages.awaitSync() : messages.requestRepair();
    return moves < risk.deletedCount ? refuse(approvalRequired, risk.text, advice) : null;
  }
  if (acceptsNewerData && !risk.isUnlisted) return null;
  const hidden = isOffline ? null : await findHiddenReplica(probe, guest, target);
  if (hidden !== null && (acceptsNewerData || (isRoutineMove && (job.last_sync || risk.isUnlisted))))
    return isMigration && (await isOnlyPredicted(probe))
      ? null
      : reportUnchecked(probe.api, { ...hidden, deletesNothing: !acceptsNewerData });
  const code = 'replica_may_be_newer';
  // Giving up newer data does not cover the only copy of a disk, which that list would show.
  if (risk.isUnlisted && hidden === null) return refuse(code, risk.text, messages.retryListing({ target }));
  if (isRoutineMove) return refuse(code, risk.text, messages.awaitSync());
  return refuse(code, risk.text, isMigration ? messages.enableFirst() : messages.confirmOverwrite());
}

/** A token that only watches cannot list volumes, but cannot cause the moves that it predicts either. */
async function isOnlyPredicted(probe: ClusterProbe): Promise<boolean> {
  const privileges = [...((await probe.privileges())?.values() ?? [])].flatMap((granted) => [
    ...granted.keys(),
  ]);
  return (
    !probe.api.forRoot &&
    !privileges.some((name) => /^(?:VM\.(?:Migrate|PowerMgmt)|Sys\.(?:Console|PowerMgmt))$/.test(name))
  );
}

async function countDiskMoves({ api }: ClusterProbe, { node, vmid }: Guest, since: number): Promise<number> {
  const { rows } = await pveApi.nodeTasks.read(api, { node, vmid, since });
  return rows.filter(({ type, status }) => (type === 'qmmove' || type === 'move_volume') && status === 'OK')
    .length;
}

/** Finds a guest on the target that has the replica attached, such as one that rescues its data. */
async function findReplicaUser({ probe, guest, target }: Replica): Promise<Refusal | null> {
  const [facts, configs] = await Promise.all([probe.facts(), probe.storageConfigs()]);
  const locate = (volume: string) => volumeLocations(volume, configs ?? []);
  const volumes =
    (await listLeftovers(probe, guest, target)) ??
    (await readLocalDisks(probe, guest)).flatMap(({ volume, owner }) =>
      (owner ?? guest.vmid) === guest.vmid ? volume : [],
    );
  const locations = volumes.flatMap(locate);
  const others = [...facts.guests.values()].filter(
    ({ node, vmid }) => node === target && vmid !== guest.vmid,
  );
  const found = await readGuests(probe, others);
  for (const [user, { references }] of found) {
    const used = references.find(({ volume }) => refersTo(locate(volume), locations));
    if (used !== undefined)
      return {
        code: volumeInUse,
        message: messages.replicaInUse({ guest: guestLabel(user), key: used.key, target }),
      };
  }
  return (
    unreadableGuestsBlocker({ unreadable: others.filter((other) => !found.has(other)) }) ??
    ((await listsAllGuests(probe)) ? null : reportUnchecked(probe.api, hiddenVolumeUsers()))
  );
}
