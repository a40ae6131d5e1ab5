import { formatNameList } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences } from '../../base/text.ts';
import { parseVolumeId } from '../../base/volumeId.ts';
import type { ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import type { BackupCopy } from '../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { GuestLoss } from '../../contract/model/storage/dataLoss.ts';
import type { Fate, LostHardware } from '../hardware/lostHardware.ts';
import { part } from '../hardware/parts.ts';
import { isInDirectory } from '../hardware/siteEvidence.ts';
import { placeLabel } from './backupHealth.ts';
import { dataLossMessages as messages } from './dataLossMessages.ts';
import { describeDisks } from './lossStates.ts';
import {
  backupSources,
  fateOfVolume,
  type RestoreSource,
  replicaSources,
  type Scenario,
  unlistedStorages,
} from './restoreSources.ts';

/** Predicts what remains of one guest. */

interface Decision extends Pick<GuestLoss, 'outcome' | 'notes' | 'newerSource'> {
  readonly source?: RestoreSource | undefined;
  readonly lostDisks?: readonly ProfileDisk[];
}

/** Returns the outcome for a guest, or `null` if it loses neither a disk nor a backup. */
export function predictGuestLoss(guest: GuestCoverage, scenario: Scenario): GuestLoss | null {
  const decision = decide(guest, scenario);
  if (decision === null) return null;
  const { cluster, vmid, kind = 'unknown', name, node, profile, setup } = guest;
  const { outcome, source, lostDisks = [], notes } = decision;
  const isIntact = decision.lostDisks === undefined;
  const timeMs = isIntact || source?.doubt != null ? null : (source?.timeMs ?? null);
  return {
    cluster,
    vmid,
    kind,
    name,
    node,
    ...(guest.isTemplate === true && { isTemplate: true }),
    outcome,
    source: source?.copy ?? null,
    ...(decision.newerSource && { newerSource: decision.newerSource }),
    replica: source?.replica ?? null,
    lostMs: timeMs === null ? null : Math.max(0, scenario.lostAtMs - timeMs),
    lostDisks: lostDisks.filter(({ key }) => key !== '').map(({ key, sizeBytes }) => ({ key, sizeBytes })),
    notes: [...new Set([...notes, ...explainSource(source, scenario.hardware)])],
    ...(!isIntact && { profile, setup }),
  };
}

function decide(guest: GuestCoverage, scenario: Scenario): Decision | null {
  const { hardware } = scenario;
  const disks = disksOf(guest);
  const backups = backupSources(guest, disks ?? [], scenario);
  if (disks === null) {
    const mayLoseDisk = hardware.map.site.storages.some(
      ({ name, holdsDisks }) => holdsDisks && hardware.fateOfStorage(name, guest.node) !== 'survives',
    );
    if (!mayLoseDisk && !hardware.isWholeCluster) return decideForIntactGuest(guest, backups, hardware);
    if (hardware.isWholeCluster && backups.length === 0)
      return { outcome: 'lost', lostDisks: [], notes: explainNoSource(guest, hardware) };
    return {
      outcome: 'unknown',
      source: bestSource(backups, []),
      lostDisks: [],
      notes: [messages.disksUnknown()],
    };
  }
  const volumes = [...disks, ...(guest.profile?.unusedDisks ?? [])];
  const withFate = (fate: Fate) =>
    volumes.filter((disk) => fateOfVolume(disk, guest.node, scenario) === fate);
  const lost = withFate('lost');
  const endangered = withFate('unknown');
  const affected = [...lost, ...endangered];
  if (affected.length === 0 && !hardware.isWholeCluster)
    return decideForIntactGuest(guest, backups, hardware);
  const sources = [...backups, ...replicaSources(guest, affected, scenario)];
  const decision = decideForLostDisks(sources, lost, endangered);
  const needsRestore =
    hardware.isWholeCluster || affected.some((disk) => decision.source?.holds(disk) !== false);
  const isUnsaved = endangered.every((disk) => decision.source?.holds(disk) === false);
  const mayBeLost = isUnsaved ? messages.unsavedDisksMayBeLost : messages.disksMayBeLost;
  const fallback = decision.source?.replica == null ? null : bestSource(backups, affected)?.copy;
  const [newer] = backups
    .filter(({ copy }) => (copy?.usableMs ?? 0) > (decision.source?.timeMs ?? Number.POSITIVE_INFINITY))
    .sort((a, b) => (b.timeMs ?? 0) - (a.timeMs ?? 0));
  const isCertainlyHit = lost.length > 0 || hardware.isWholeCluster;
  return {
    ...decision,
    newerSource: newer?.copy ?? undefined,
    outcome: isCertainlyHit ? decision.outcome : 'unknown',
    notes: [
      ...(sources.length === 0 ? explainNoSource(guest, hardware) : decision.notes),
      ...(fallback?.backup == null
        ? []
        : [messages.fallbackBackup({ backup: fallback.backup, place: placeLabel(fallback) })]),
      ...explainStrandedDisks(affected, scenario),
      ...explainNewerBackup(newer, affected),
      ...(endangered.length > 0 ? [mayBeLost({ disks: describeDisks(endangered) })] : []),
      ...(needsRestore ? explainRest(guest, withFate('survives'), decision.source, hardware) : []),
    ],
  };
}

function decideForIntactGuest(
  guest: GuestCoverage,
  backups: readonly RestoreSource[],
  hardware: LostHardware,
): Decision | null {
  const losesBackups =
    guest.copies?.some((copy) => copy.newestMs !== null && hardware.fateOfCopy(copy) !== 'survives') ===
      true ||
    unlistedStorages(guest).some((storage) => hardware.fateOfStorage(storage, guest.node) !== 'survives');
  if (!losesBackups) return null;
  const source = bestSource(backups, []);
  if (source !== undefined) return { outcome: source.needsKey ? 'needsKey' : 'protected', source, notes: [] };
  if (backups.length > 0) return { outcome: 'unknown', notes: backups.flatMap(({ doubt }) => doubt ?? []) };
  return { outcome: 'unprotected', notes: explainNoSource(guest, hardware) };
}

function decideForLostDisks(
  sources: readonly RestoreSource[],
  lost: readonly ProfileDisk[],
  endangered: readonly ProfileDisk[],
): Decision {
  const affected = [...lost, ...endangered];
  const source = bestSource(sources, affected);
  const doubts = sources.flatMap(({ doubt }) => doubt ?? []);
  const inNoSource = lost.filter((disk) => sources.every(({ holds }) => holds(disk) === false));
  if (source === undefined) {
    // In a real loss, a doubtful source is still the one to try.
    const [candidate] = sources.toSorted((a, b) => (b.timeMs ?? 0) - (a.timeMs ?? 0));
    return {
      outcome: sources.length === 0 ? 'lost' : 'unknown',
      source: candidate,
      lostDisks: inNoSource,
      notes: doubts,
    };
  }
  const lostDisks = lost.filter((disk) => source.holds(disk) === false);
  const unverified = affected.filter((disk) => source.holds(disk) === null);
  const notes =
    unverified.length === 0 ? [] : [messages.contentUnknown({ disks: describeDisks(unverified) })];
  if (lostDisks.length > 0) {
    const others = sources.filter(({ holds }) => lostDisks.some((disk) => holds(disk) !== false));
    const mayHaveBetterSource = others.some(({ holds }) => lostDisks.some((disk) => holds(disk) === null));
    if (unverified.length > 0 || mayHaveBetterSource) {
      notes.push(
        messages.sourceLacks({ disks: describeDisks(lostDisks) }),
        ...others.map(explainOtherSource),
      );
      return { outcome: 'unknown', source, lostDisks: inNoSource, notes };
    }
    notes.unshift(
      messages.disksNotSaved({ disks: describeDisks(lostDisks) }),
      ...others.map(explainOtherSource),
    );
    if (lostDisks.every(({ key }) => key.startsWith('unused'))) notes.push(messages.onlyDetached());
    return { outcome: 'partlyRestorable', source, lostDisks, notes };
  }
  if (source.needsKey) return { outcome: 'needsKey', source, lostDisks, notes };
  const isComplete = affected.every((disk) => source.holds(disk) === true);
  return { outcome: isComplete ? 'restorable' : 'unknown', source, lostDisks, notes };
}

/** Of the reliable sources, selects the newest one that is known to hold the most disks. One that needs no key comes first. */
function bestSource(
  sources: readonly RestoreSource[],
  disks: readonly ProfileDisk[],
): RestoreSource | undefined {
  const count = ({ holds }: RestoreSource): number => disks.filter((disk) => holds(disk) === true).length;
  return sources
    .filter(({ doubt }) => doubt === null)
    .sort(
      (a, b) =>
        count(b) - count(a) || Number(a.needsKey) - Number(b.needsKey) || (b.timeMs ?? 0) - (a.timeMs ?? 0),
    )[0];
}

/** A list that version 0.5.0 saved has only the storages of the disks, and the names of the excluded ones. */
function disksOf({ profile, diskStorages, excludedDisks }: GuestCoverage): readonly ProfileDisk[] | null {
  if (profile !== undefined) return profile.disks;
  if (diskStorages == null) return null;
  const unnamed = { key: '', volume: '', sizeBytes: null, mountPath: null, isReplicated: false };
  return [
    ...diskStorages.map((storage) => ({ ...unnamed, storage, isBackedUp: true })),
    ...(excludedDisks ?? []).map((disk) => ({
      ...unnamed,
      ...disk,
      storage: parseVolumeId(disk.volume)?.storage ?? null,
      isBackedUp: false,
    })),
  ];
}

function explainStrandedDisks(disks: readonly ProfileDisk[], { strandedVolumes }: Scenario): string[] {
  return disks.flatMap(({ key, volume }) => {
    const nodes = strandedVolumes.get(volume);
    return nodes === undefined
      ? []
      : messages.diskStranded({ disk: key, count: nodes.length, nodes: nodes.join(', ') });
  });
}

function explainNoSource(guest: GuestCoverage, hardware: LostHardware): string[] {
  const { copies = [] } = guest;
  const withoutKnownBackup =
    unlistedStorages(guest).length > 0 ? messages.noBackupElsewhere : messages.noBackup;
  return [
    copies.some(({ usableMs }) => usableMs !== null) ? messages.allCopiesLost() : withoutKnownBackup(),
    ...copies
      .filter((copy) => copy.verdict !== null && hardware.fateOfCopy(copy) !== 'lost')
      .map((copy) => messages.unusableCopy({ place: placeLabel(copy) })),
  ];
}

/** The most complete source can be much older than the newest one, so the user must know of both. */
function explainNewerBackup(newer: RestoreSource | undefined, disks: readonly ProfileDisk[]): string[] {
  if (newer?.copy?.usableMs == null) return [];
  const place = placeLabel(newer.copy);
  const missing = disks.filter((disk) => newer.holds(disk) !== true);
  return [
    joinSentences(
      messages.newerBackup({ place, time: formatDayAndTime(newer.copy.usableMs) }),
      newer.doubt,
      newer.needsKey ? messages.needsKeyNote({ place }) : null,
      missing.length === 0 ? null : messages.newerBackupLacks({ disks: describeDisks(missing) }),
    ),
  ];
}

function explainOtherSource({ doubt, copy, replica }: RestoreSource): string {
  return doubt ?? messages.otherSource({ place: copy === null ? (replica?.node ?? '') : placeLabel(copy) });
}

function explainSource(source: RestoreSource | undefined, hardware: LostHardware): string[] {
  if (source?.replica != null)
    return source.doubt !== null ? [] : [messages.fromReplica({ node: source.replica.node })];
  if (source?.copy == null) return [];
  const place = placeLabel(source.copy);
  const medium = hardware.map.mediumOf(source.copy);
  return [
    ...(source.needsKey ? [messages.needsKeyNote({ place })] : []),
    ...(source.copy.behindSinceMs === null || source.timeMs === null
      ? []
      : [messages.sourceBehind({ place, time: formatDayAndTime(source.timeMs) })]),
    ...(medium !== 's3' && hardware.isServerLost(source.copy) && hardware.fateOfCopy(source.copy) !== 'lost'
      ? [explainLostServer(source.copy, hardware)]
      : []),
    ...(medium === 's3' ? [messages.fromBucket({ place })] : []),
    ...(medium === 'unplugged' ? [messages.fromUnplugged({ place })] : []),
    ...(source.copy.staleReason === null ? [] : [messages.lastKnown({ place })]),
  ];
}

function explainLostServer(copy: BackupCopy, { map }: LostHardware): string {
  const host = map.hostOf(copy);
  const datastore = host?.server?.datastores.find(({ name }) => name === copy.datastore);
  const mounts = host?.identity.guests.flatMap(({ profile }) => profile?.disks ?? []) ?? [];
  const path = datastore?.path ?? '';
  const mount = mounts.find(
    ({ mountPath }) => mountPath !== null && mountPath !== '/' && isInDirectory(path, mountPath),
  );
  const location = mount?.volume ?? datastore?.path ?? null;
  return joinSentences(
    messages.serverLost({ place: placeLabel(copy) }),
    location && messages.dataLocation({ location }),
  );
}

/** Names what a restore neither brings back nor needs to. */
function explainRest(
  { profile, node }: GuestCoverage,
  surviving: readonly ProfileDisk[],
  source: RestoreSource | undefined,
  hardware: LostHardware,
): string[] {
  const notes: string[] = [];
  const storages = formatNameList([...new Set(surviving.map(({ storage, volume }) => storage ?? volume))], 3);
  if (surviving.length > 0 && (hardware.isWholeCluster || source?.copy != null))
    notes.push((hardware.isWholeCluster ? messages.disksSurvive : messages.otherDisksRemain)({ storages }));
  if (profile === undefined || source === undefined) return notes;
  if (source.copy !== null && profile.rootOnly.length > 0)
    notes.push(messages.rootOnly({ keys: formatNameList(profile.rootOnly, 8) }));
  if (source.copy !== null && profile.isPrivileged) notes.push(messages.privileged());
  if (profile.hostDevices.length > 0 && hardware.fateOf([part.node(node ?? '')]) === 'lost')
    notes.push(messages.hostDevices({ keys: formatNameList(profile.hostDevices, 5) }));
  return notes;
}
