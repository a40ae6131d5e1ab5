import { forEachBounded } from '../../../../../base/forEachBounded.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { explain } from '../../../../../contract/operate/findingCatalog.ts';
import { confirmGuestMessages } from '../../../../../domain/alarms/rules/confirmGuestMessages.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import type { GuestIdentity } from '../../../../../pve/guestIdentity.ts';
import { canBeConfirmed } from '../../../../collect/vmids/userProofs.ts';
import { isUnbrokenSince } from '../../../../collect/vmids/vmidTimeline.ts';
import { type Archive, BackupOwners } from '../../../facts/backupOwners/backupOwners.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { isLeftToRoot } from '../../feasibility/privilegeFindings.ts';
import { checkMessages } from '../../findings/findingMessages.ts';
import type { Refusal } from '../rules.ts';
import { hasLeftStorage } from './hasLeftStorage.ts';
import type { JobGuest } from './jobRetention.ts';
import { lostPredecessors } from './listEndangered.ts';
import { listingNodeOf, type Pruning, previewPruning } from './previewPruning.ts';
import { pruningMessages as messages } from './pruningMessages.ts';

/** Proxmox prunes by type and VMID, so a guest's job also removes the backups of every other guest that had its VMID. */

const maxConcurrentReads = 4;
/** A host that has saved nothing for this long has stopped. A weekly job stays below it. */
const maxRivalAgeSeconds = 8 * 86_400;
/** How many further backups are read in search of such a host. */
const maxSamples = 3;
const exposedCode = 'other_guest_backups';

/** Refuses if the runs of a job would, now or later, remove a backup of another guest that was not deleted on purpose. */
export async function findExposedBackups(probe: ClusterProbe, pruning: Pruning): Promise<Refusal | null> {
  const { guests } = pruning;
  if (pruning.isHidden && guests.length > 0) {
    const { job, storage, retention } = pruning;
    const text = messages.previewLeftToRoot({ job, storage, retention });
    probe.api.forRoot?.unchecked.push(explain(checkMessages.pruningUnchecked.finding(), text));
  }
  const owners = new BackupOwners(probe, pruning.node);
  const blockers = new Map<JobGuest, Refusal>();
  await forEachBounded(guests, maxConcurrentReads, async (guest) => {
    const blocker = await checkGuest(probe, owners, pruning, guest);
    if (blocker !== null) blockers.set(guest, blocker);
  });
  const refusals = guests.flatMap((guest) => blockers.get(guest) ?? []);
  const [first = null] = refusals;
  return first?.sharedVmids
    ? { ...first, sharedVmids: refusals.flatMap(({ sharedVmids = [] }) => sharedVmids) }
    : first;
}

/** Applies {@link findExposedBackups} to the jobs of a guest to recover, which must stay possible if a read fails. */
export async function findExposingJob(
  probe: ClusterProbe,
  jobs: readonly BackupJobRecord[],
  guest: JobGuest,
) {
  for (const job of jobs.filter(({ dumpdir }) => !dumpdir)) {
    const node = listingNodeOf(await probe.facts(), job, guest);
    const pruning = await previewPruning(probe.api, job, node, [guest]);
    const refusal = pruning === null || 'code' in pruning ? null : await findExposedBackups(probe, pruning);
    if (refusal?.code === exposedCode) return refusal;
  }
  return null;
}

async function checkGuest(
  probe: ClusterProbe,
  owners: BackupOwners,
  pruning: Pruning,
  guest: JobGuest,
): Promise<Refusal | null> {
  const { job, storage, retention, backupsOf } = pruning;
  const backups = backupsOf(guest);
  const exposed: (Archive & Pick<GuestIdentity, 'name'>)[] = [];
  let doubtful: Archive | undefined;
  for (const backup of backups) {
    const owner = await owners.compare(backup, guest);
    if (owner === 'guest' || (await owners.findClaim(backup, backups)) === null) continue;
    if (owner === 'other' && (await owners.isOfDeletedTwin(backup))) continue;
    if (owner === 'other') exposed.push({ ...backup, name: (await owners.identityIn(backup))?.name ?? null });
    else doubtful = backup;
  }
  const params = { job, storage, retention, guest: guestLabel(guest) };
  const [lost] = pruning.isHidden ? await lostPredecessors(owners, guest) : [];
  if (lost !== undefined)
    return { code: exposedCode, message: messages.mayPruneLost({ ...params, lost: guestLabel(lost) }) };
  const rival = await findRivalBackup(probe, owners, pruning, guest, exposed);
  if (rival !== undefined)
    return {
      code: 'shared_retention',
      message: messages.otherHostWrites({ ...params, volume: rival.volid }),
      sharedVmids: [guest.vmid],
    };
  const newest = exposed.at(-1);
  if (newest !== undefined) {
    if (await areAllUnproven(owners, guest, exposed)) {
      const canConfirm = canBeConfirmed((await owners.readTasks()).timelines.of(guest.vmid));
      const cause = messages.wouldPruneUnproven({ ...params, count: exposed.length, volume: newest.volid });
      return {
        code: exposedCode,
        message: joinSentences(cause, canConfirm ? confirmGuestMessages.advice(guest) : null),
      };
    }
    const others = [...new Set(exposed.map((backup) => guestLabel(backup)))].join(', ');
    const message = messages.wouldPruneOther({
      ...params,
      others,
      count: exposed.length,
      volume: newest.volid,
    });
    return { code: exposedCode, message, sharedVmids: [guest.vmid] };
  }
  return doubtful === undefined ||
    (await isLeftToRoot(
      probe,
      `/vms/${guest.vmid}`,
      'VM.Backup',
      explain(checkMessages.pruningUnchecked.finding(), messages.ownerLeftToRoot(params)),
    ))
    ? null
    : { code: 'retention_unknown', message: messages.ownerNotChecked({ ...params, volume: doubtful.volid }) };
}

async function areAllUnproven(
  owners: BackupOwners,
  guest: JobGuest,
  backups: readonly Archive[],
): Promise<boolean> {
  for (const backup of backups) if ((await owners.relate(backup, guest)) !== 'unproven') return false;
  return true;
}

/** Returns a recent backup that another host made under a guest's VMID. Protecting it would not cover that host's next ones. */
async function findRivalBackup(
  probe: ClusterProbe,
  owners: BackupOwners,
  { node, storage, allBackupsOf }: Pruning,
  guest: JobGuest,
  exposed: readonly Archive[],
): Promise<Archive | undefined> {
  const all = guest.restoredIdentity === undefined ? allBackupsOf(guest) : [];
  const others = [...exposed];
  for (const backup of all.filter(({ mark }) => mark === 'protected').slice(-maxSamples))
    if ((await owners.compare(backup, guest)) === 'other' && !(await owners.isOfDeletedTwin(backup)))
      others.push(backup);
  const newest = others.sort((a, b) => a.ctime - b.ctime).at(-1);
  if (newest === undefined || (await owners.isOfRecoveredOriginal(newest))) return undefined;
  const tasks = await owners.readTasks();
  const { fromSeconds } = tasks.currentPeriodOf(guest.vmid);
  let hasCoexisted =
    tasks.reachesBackTo(newest.ctime) && isUnbrokenSince(tasks.timelines.of(guest.vmid), newest.ctime);
  for (const earlier of all
    .filter(({ ctime }) => ctime < newest.ctime && ctime > fromSeconds)
    .slice(-maxSamples))
    hasCoexisted ||= (await owners.compare(earlier, guest)) === 'guest';
  if (!hasCoexisted || (await tasks.hasCreatedBackup(newest)) === true) return undefined;
  const { time } = await pveApi.nodeTime.read(probe.api, { node });
  if (time !== null && time - newest.ctime >= maxRivalAgeSeconds) return undefined;
  const identity = await owners.identityIn(newest);
  return identity && (await hasLeftStorage(probe.api, storage, { ...newest, identity })) ? undefined : newest;
}
