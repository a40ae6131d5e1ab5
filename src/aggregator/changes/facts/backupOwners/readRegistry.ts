import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { isTestCopy } from '../../../../contract/model/guests/testCopy.ts';
import type { GuestIdentity } from '../../../../pve/guestIdentity.ts';
import type { SavedGuest } from '../../../collect/backups/backupInventory.ts';
import { lastIdentityOf } from '../../../collect/backups/backupInventory.ts';
import { parseBackupName } from '../../../collect/backups/backupListing.ts';
import {
  GuestRegistry,
  type RegisteredGuest,
  type Sighting,
} from '../../../collect/backups/guestRegistry.ts';
import type { RestoreRecord } from '../../../collect/backups/ownership.ts';
import { noOwnership } from '../../../collect/backups/ownership.ts';
import { backupNameOf } from '../../../collect/backups/testedBackups.ts';
import { isOriginalIn } from '../../../collect/vmids/recoveredGuests.ts';
import {
  periodAt,
  restoreOf,
  toNodeSeconds,
  type VmidTimeline,
  VmidTimelines,
} from '../../../collect/vmids/vmidTimeline.ts';
import type { RecoveredGuest } from '../../../store/repositories/recoveryRepository.ts';
import type { ClusterProbe } from '../cluster/clusterProbe.ts';
import type { TaskHistory } from '../cluster/taskHistory.ts';
import type { MonitoredCluster } from '../clusterAccess.ts';
import { readCurrentIdentity } from './clusterGuests.ts';

const maxConcurrentReads = 4;
/** If more guests were never saved, the background reads will supply their identities. */
const maxUnsavedReads = 50;
/** A saved guest can have the profile of its predecessor for this long. */
const profileLagSeconds = 3_600;

/** Joins the guests of the probe's cluster with what is saved about all clusters. No other cluster gets a request. */
export async function readRegistry(
  probe: ClusterProbe,
  tasks: TaskHistory,
  clusters: readonly MonitoredCluster[],
): Promise<GuestRegistry> {
  const guests: RegisteredGuest[] = [];
  const sightings: Sighting[] = [];
  const restores = ((await probe.api.copySources?.listRecovered()) ?? []).map(describeRecovery);
  for (const cluster of clusters) {
    const { api, isOwn, isUnreachable, saved, vanished } = cluster;
    const known = (await api.storedEvidence?.ownership?.()) ?? noOwnership;
    restores.push(...known.restores);
    for (const series of known.series) sightings.push({ ...series, atSeconds: series.fromSeconds });
    const originals = (await api.storedEvidence?.originals?.()) ?? [];
    const timelines = isOwn ? tasks.timelines : new VmidTimelines(await api.storedEvidence?.ledger?.load());
    const listed = isOwn
      ? await readListed(probe, tasks, cluster)
      : [...(saved?.guests.values() ?? [])].map((row) =>
          register(row, timelines.of(row.vmid), isUnreachable ? saved?.readAtMs : undefined),
        );
    const lost = vanished
      .filter(({ loss }) => loss !== 'closed')
      .map((row) => ({
        ...register(row, timelines.of(row.vmid), row.lastSeenMs),
        isDismissed: row.loss === 'dismissed',
      }));
    for (const guest of [...listed, ...lost]) {
      guests.push({ ...guest, isOwn, isReplaced: originals.some((row) => isOriginalIn(row, guest)) });
    }
  }
  return new GuestRegistry(guests, restores, sightings, (seconds) => tasks.reachesBackTo(seconds));
}

/** Describes the recovery of a guest like any other restore. */
function describeRecovery({
  kind,
  vmid,
  newVmid,
  identity,
  originalIdentity,
  recovery,
}: RecoveredGuest): RestoreRecord {
  return {
    kind,
    from: { vmid, identity: originalIdentity },
    to: { vmid: newVmid, identity },
    // The guest's last backup can be from the same second.
    atSeconds: Math.ceil(recovery.createdAtMs / 1000),
  };
}

type Entry = Omit<RegisteredGuest, 'isOwn' | 'isReplaced'>;

function register(
  row: Pick<SavedGuest, 'vmid' | 'kind' | 'name' | 'profile' | 'copies'>,
  timeline: VmidTimeline,
  lostAtMs?: number,
  identity: GuestIdentity = { ...lastIdentityOf(row), name: row.name },
): Entry {
  const [newest] = (row.copies ?? [])
    .filter(({ usableMs }) => usableMs !== null)
    .sort((a, b) => (b.usableMs ?? 0) - (a.usableMs ?? 0));
  return {
    vmid: row.vmid,
    kind: row.kind === 'lxc' ? 'lxc' : 'qemu',
    name: row.name,
    identity,
    state: lostAtMs === undefined ? 'living' : 'lost',
    lastSeenSeconds: toNodeSeconds(timeline, lostAtMs ?? Number.POSITIVE_INFINITY),
    isDismissed: false,
    hasOwnBackup: (row.copies ?? []).some(
      ({ backup, usableMs }) => usableMs !== null && parseBackupName(`:${backup}`)?.vmid === row.vmid,
    ),
    lastBackup: newest?.backup ? backupNameOf(`:${newest.backup}`) : undefined,
    timeline,
  };
}

async function readListed(
  probe: ClusterProbe,
  tasks: TaskHistory,
  { saved }: MonitoredCluster,
): Promise<Entry[]> {
  const listed = [...(await probe.facts()).guests.values()].filter((guest) => !isTestCopy(guest));
  const unsaved = listed.filter(({ vmid }) => saved?.guests.get(vmid)?.profile == null);
  const entries: Entry[] = [];
  await forEachBounded(listed, maxConcurrentReads, async (guest) => {
    const row = saved?.guests.get(guest.vmid);
    const timeline = tasks.timelines.of(guest.vmid);
    const period = periodAt(timeline);
    const isNew = period.fromSeconds > (saved?.readAtMs ?? 0) / 1000 - profileLagSeconds;
    const isDue =
      row?.profile == null
        ? restoreOf(period) !== undefined || unsaved.length <= maxUnsavedReads
        : isNew || row.name !== guest.name;
    const current = isDue ? await readCurrentIdentity(probe, guest) : null;
    if (current === null && (row?.profile == null || row.kind !== guest.kind)) return;
    const name = guest.name ?? row?.name ?? null;
    entries.push(register({ ...row, ...guest, name }, timeline, undefined, current ?? undefined));
  });
  return entries;
}
