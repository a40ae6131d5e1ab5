import { formatAge, formatNameList } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import { storageOfVolume } from '../../base/volumeId.ts';
import type { BackupCopy } from '../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import {
  type DataLoss,
  type GuestLoss,
  type LossOutcome,
  type LossTarget,
  lossOutcomes,
} from '../../contract/model/storage/dataLoss.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from '../states/states.ts';
import { placeLabel } from './backupHealth.ts';
import { dataLossMessages as messages } from './dataLossMessages.ts';
import { type LossCluster, type LossServer, LostHardware } from './lostHardware.ts';

/** Predicts which guests can be restored after a storage, a backup server or a cluster is lost. */

export interface LossInput {
  /** The clusters that can be affected. */
  readonly clusters: readonly LossCluster[];
  readonly servers: readonly LossServer[];
  /** The encryption keys of all other clusters. */
  readonly otherKeys: ReadonlySet<string>;
  readonly nowMs: number;
}

interface Scenario {
  readonly hardware: LostHardware;
  readonly target: LossTarget;
  readonly isKeyLost: (key: string | null) => boolean;
  /** When the guests last changed. */
  readonly lostAtMs: number;
}

/** Predicts the outcome for every guest that loses a disk or a backup. */
export function predictDataLoss(
  target: LossTarget,
  { clusters, servers, otherKeys, nowMs }: LossInput,
): DataLoss {
  const guests: GuestLoss[] = [];
  const warnings: string[] = [];
  const unknown: string[] = [];
  for (const cluster of clusters) {
    const hardware = new LostHardware(target, cluster, servers);
    // `1` stands for any key whose fingerprint is not known.
    const isKeyLost = (key: string | null): boolean =>
      hardware.isWholeCluster && key !== null && (key === '1' || !otherKeys.has(key));
    const scenario = { hardware, target, isKeyLost, lostAtMs: cluster.lastKnownAtMs ?? nowMs };
    for (const guest of cluster.guests) guests.push(...predictGuest(guest, scenario));
    warnings.push(...hardware.warnings, ...storageWarnings(cluster, scenario));
    unknown.push(...clusterUnknowns(cluster, hardware));
  }
  const isClusterLost = target.server === undefined && target.storage === undefined;
  return {
    serverTimeMs: nowMs,
    guests: guests.sort(
      (a, b) =>
        lossOutcomes.indexOf(a.outcome) - lossOutcomes.indexOf(b.outcome) ||
        (b.lostMs ?? 0) - (a.lostMs ?? 0),
    ),
    isComplete: clusters.every(({ hasAllGuests, storages }) => hasAllGuests && storages !== undefined),
    warnings: [...new Set(warnings)],
    unknown: [
      ...new Set(unknown),
      messages.location(),
      messages.otherCopies(),
      messages.notTested(),
      ...(isClusterLost ? [messages.otherCluster()] : []),
    ],
  };
}

function predictGuest(guest: GuestCoverage, scenario: Scenario): GuestLoss[] {
  const { hardware, isKeyLost, lostAtMs } = scenario;
  const { cluster, vmid, kind = 'unknown', name, node, copies = [] } = guest;
  const isHit = hardware.hasGuest(guest);
  const unlisted = guest.storages.filter(
    ({ storage, content }) => content !== 'listed' && !copies.some((copy) => copy.storage === storage),
  );
  const losesBackups = copies.some((copy) => copy.newestMs !== null && hardware.hasCopy(copy));
  if (isHit === false && !losesBackups && !unlisted.some(({ storage }) => hardware.hasStorage(storage, node)))
    return [];
  const remaining = copies
    .filter((copy) => !hardware.hasCopy(copy))
    .sort((a, b) => (b.usableMs ?? 0) - (a.usableMs ?? 0));
  const usable = remaining.filter(({ usableMs }) => usableMs !== null);
  const ready = usable.find(({ key }) => !isKeyLost(key));
  const locked =
    ready === undefined ? (usable[0] ?? remaining.find(({ verdict }) => verdict === 'needsKey')) : undefined;
  const source = ready ?? locked ?? null;
  const unchecked = [
    ...unlisted.flatMap(({ storage }) => (hardware.hasStorage(storage, node) ? [] : storage)),
    ...remaining.filter(({ verdict }) => verdict === 'unknown').map(placeLabel),
  ];
  const decide = (): LossOutcome => {
    if (isHit === null) return 'unknown';
    if (ready !== undefined) return isHit ? 'restorable' : 'protected';
    if (locked !== undefined) return 'needsKey';
    if (unchecked.length > 0) return 'unknown';
    return isHit ? 'lost' : 'unprotected';
  };
  const outcome = decide();
  const notes = [
    ...(isHit === null ? [messages.disksUnknown()] : []),
    ...(source === null
      ? explainNoSource(copies, remaining, unchecked)
      : explainSource(source, guest, scenario)),
    ...(locked === undefined ? [] : [messages.needsKeyNote({ place: placeLabel(locked) })]),
    ...(isHit === true ? explainDisks(guest, hardware, source !== null) : []),
  ];
  const sourceMs = source?.usableMs ?? source?.newestMs ?? null;
  const lostMs = sourceMs === null || isHit === false ? null : Math.max(0, lostAtMs - sourceMs);
  return [
    {
      cluster,
      vmid,
      kind,
      name,
      ...(guest.isTemplate === true && { isTemplate: true }),
      outcome,
      source,
      lostMs,
      notes,
    },
  ];
}

function explainNoSource(
  all: readonly BackupCopy[],
  remaining: readonly BackupCopy[],
  unchecked: readonly string[],
): string[] {
  if (unchecked.length > 0) return [messages.uncheckedStorages({ storages: formatNameList(unchecked, 3) })];
  return [
    all.some(({ usableMs }) => usableMs !== null) ? messages.allCopiesLost() : messages.noBackup(),
    ...remaining
      .filter(({ verdict }) => verdict !== null)
      .map((copy) => messages.unusableCopy({ place: placeLabel(copy) })),
  ];
}

function explainSource(
  source: BackupCopy,
  { node }: GuestCoverage,
  { hardware, target }: Scenario,
): string[] {
  const place = placeLabel(source);
  const isOnSameNode =
    source.node !== null &&
    source.node === (target.node ?? node) &&
    hardware.siteOf(target.storage)?.hardware === 'node';
  return [
    ...(isOnSameNode ? [messages.sameNode({ place })] : []),
    ...(source.staleReason === null ? [] : [messages.lastKnown({ place })]),
  ];
}

function explainDisks(
  { excludedDisks, diskStorages, node }: GuestCoverage,
  hardware: LostHardware,
  hasSource: boolean,
): string[] {
  const excluded = (excludedDisks ?? []).filter(({ volume }) =>
    volume.startsWith('/') ? hardware.isWholeCluster : hardware.hasStorage(storageOfVolume(volume), node),
  );
  const surviving = hardware.isWholeCluster
    ? (diskStorages ?? []).filter((name) => !hardware.hasStorage(name, node))
    : [];
  return [
    ...(hasSource && excluded.length > 0
      ? [
          messages.excludedDisks({
            disks: formatNameList(
              excluded.map(({ key }) => key),
              5,
            ),
          }),
        ]
      : []),
    ...(surviving.length > 0 ? [messages.disksSurvive({ storages: formatNameList(surviving, 3) })] : []),
  ];
}

function storageWarnings(
  { storages = [], guests }: LossCluster,
  { hardware, target, isKeyLost }: Scenario,
): string[] {
  const others = storages.filter(
    ({ name, server }) =>
      !hardware.isWholeCluster &&
      name !== target.storage &&
      (server === null || server !== target.server) &&
      hardware.hasStorage(name, null),
  );
  const withBackups = guests
    .filter((guest) => hardware.hasGuest(guest) === true)
    .flatMap(({ copies = [] }) =>
      copies.filter((copy) => copy.usableMs !== null && hardware.hasCopy(copy)).map(placeLabel),
    );
  return [
    ...(others.length === 0
      ? []
      : [
          messages.sameHost({
            storages: formatNameList(
              others.map(({ name }) => name),
              5,
            ),
            count: others.length,
          }),
        ]),
    ...(withBackups.length === 0
      ? []
      : [messages.backupsLost({ storages: formatNameList([...new Set(withBackups)], 5) })]),
    ...storages
      .filter(({ key }) => isKeyLost(key))
      .map(({ name }) => messages.keyOnlyHere({ storage: name })),
  ];
}

function clusterUnknowns(
  { key: cluster, storages, lastKnownAtMs }: LossCluster,
  hardware: LostHardware,
): string[] {
  const unplaced = (storages ?? []).filter(
    (site) => site.hardware === 'unknown' && !hardware.hasStorage(site.name, null),
  );
  return [
    ...(lastKnownAtMs === undefined
      ? []
      : [messages.lastSeen({ cluster, time: formatDayAndTime(lastKnownAtMs) })]),
    ...(storages === undefined ? [messages.storagesUnknown({ cluster })] : []),
    ...(unplaced.length === 0
      ? []
      : [
          messages.hardwareUnknown({
            storages: formatNameList(
              unplaced.map(({ name }) => name),
              5,
            ),
          }),
        ]),
  ];
}

const looks = {
  lost: ['fail', 'error'],
  needsKey: ['warn', 'key'],
  unknown: ['unknown', 'question'],
  unprotected: ['warn', 'warning'],
  restorable: ['ok', 'pass'],
  protected: ['ok', 'pass'],
} as const;

/** Returns the state that shows a guest's outcome. */
export function lossState({ outcome, notes }: Pick<GuestLoss, 'outcome' | 'notes'>): StateView {
  const [tone, icon] = looks[outcome];
  return stateView(messages[outcome], tone, icon, notes.join(' '));
}

/** Summarizes a prediction with the look of its worst outcome, and one sentence per outcome. */
export function lossVerdict({
  guests,
  isComplete,
}: DataLoss): Pick<StateView, 'tone' | 'icon'> & { readonly sentences: string[] } {
  const present = lossOutcomes.filter((outcome) => guests.some((guest) => guest.outcome === outcome));
  const sentences = present.map((outcome) => {
    const matching = guests.filter((guest) => guest.outcome === outcome);
    const age = formatAge(matching.reduce((max, { lostMs }) => Math.max(max, lostMs ?? 0), 0));
    return messages[`${outcome}Headline`]({ count: matching.length, age });
  });
  const worst = present[0] ?? 'protected';
  const [tone, icon] = looks[!isComplete && looks[worst][0] === 'ok' ? 'unknown' : worst];
  const count = guests.filter(({ isTemplate }) => isTemplate === true).length;
  if (count > 0) sentences.push(messages.includesTemplates({ count }));
  if (!isComplete) sentences.push(messages.incomplete());
  return { tone, icon, sentences: sentences.length === 0 ? [messages.notAffected()] : sentences };
}
