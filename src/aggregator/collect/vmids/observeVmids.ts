import { deepEqual } from '../../../base/deepEqual.ts';
import type { GuestIdentity } from '../../../pve/guestIdentity.ts';
import {
  addEvents,
  addGaps,
  isArrival,
  type LedgerGap,
  listLagSeconds,
  type VmidEvent,
  type VmidLedger,
  withExamined,
  withoutNamedClones,
} from './vmidLedger.ts';

/** Adds what has been read about a cluster to its ledger. The collector stores the result, and a guard uses it once. */

/** What the task logs show. */
export interface TaskFacts {
  readonly events: readonly (readonly [vmid: number, event: VmidEvent])[];
  /** The clones whose logs name no VMID, as before Proxmox VE 9.2, or have not been read. */
  readonly unnamedClones: readonly LedgerGap[];
  /** The tasks whose logs have been read. */
  readonly examined: readonly string[];
}

/** A list of guests. One that is unreadable or incomplete must not be passed, because it ends no period. */
export interface GuestList {
  readonly atSeconds: number;
  /** An identity is `null` if the configuration has not been read. */
  readonly guests: ReadonlyMap<number, GuestIdentity | null>;
  /** The VMIDs from {@link findAbsentVmids} that are known to be free. The others may only be hidden. */
  readonly freeVmids: ReadonlySet<number>;
  /** Proxmox's ID of the installation, if it has one. */
  readonly installationId?: string | undefined;
  /** Whether a guest's identity was read after a time. */
  readonly isReadAfter?: (vmid: number, seconds: number) => boolean;
}

/** How far back the evidence reaches. It is read when the aggregator starts to watch a cluster, or resumes. */
export interface LogReach {
  readonly atSeconds: number;
  /** When the oldest task of each node started. A node without tasks is left out. */
  readonly startsSeconds: readonly number[];
  /** The start of the validity of the cluster's CA; `null` unless {@link needsCaAge} and it was read. */
  readonly caValidFromSeconds: number | null;
  readonly caSubject?: string | undefined;
}

export interface VmidObservation {
  readonly tasks: TaskFacts;
  readonly list?: GuestList | undefined;
  readonly reach?: LogReach | undefined;
}

/** An installation creates a CA that is valid from "yesterday", which is up to 25 hours earlier. */
const caBackdatingSeconds = 25 * 3_600;
/** How long after the creation of the CA the first task of an installation starts, at most. */
const firstTaskSeconds = 3_600;

/** Whether the logs leave room for a reinstallation, which only the age of the CA can confirm. */
export function needsCaAge(ledger: VmidLedger, tasks: TaskFacts, startsSeconds: readonly number[]): boolean {
  return hasLostLogs(ledger, startsSeconds) || mayHideClones(ledger, tasks);
}

/** Returns the VMIDs that had a guest, and are not listed. */
export function findAbsentVmids(ledger: VmidLedger, isListed: (vmid: number) => boolean): number[] {
  const arrived = [...ledger.events].flatMap(([vmid, events]) =>
    isArrival(events.at(-1)?.type) ? vmid : [],
  );
  return [...new Set([...ledger.guests.keys(), ...arrived])].filter((vmid) => !isListed(vmid));
}

/** Returns the ledger after an observation. Its `events` and `gaps` keep their objects unless they have changed. */
export function observeVmids(ledger: VmidLedger, { tasks, list, reach }: VmidObservation): VmidLedger {
  const { listedAtSeconds } = ledger;
  const events = new Map(ledger.events);
  const guests = new Map(ledger.guests);
  const replaced = new Set<number>();
  let hasNewEvents = false;
  /** The first event after the last list gets the guest that was in that list. */
  const add = (vmid: number, event: VmidEvent): void => {
    const known = events.get(vmid) ?? [];
    const isNews =
      listedAtSeconds !== null &&
      event.atSeconds >= listedAtSeconds - listLagSeconds &&
      !known.some(({ upid, atSeconds }) => atSeconds > event.atSeconds || (upid && upid === event.upid));
    const guest = guests.get(vmid);
    const endsSighting =
      isNews &&
      guest !== undefined &&
      !replaced.has(vmid) &&
      followsGuest(known, event, listedAtSeconds ?? 0);
    const sighting = endsSighting
      ? { seenSeconds: listedAtSeconds, ...(guest && !ledger.unverified.has(vmid) && { guest }) }
      : {};
    if (endsSighting) replaced.add(vmid);
    const next = addEvents(known, [{ ...sighting, ...event }]);
    if (deepEqual(next, known)) return;
    events.set(vmid, next);
    hasNewEvents = true;
  };

  const installedSeconds = reach && findInstallation(ledger, tasks, reach, list?.installationId);
  const reinstalled =
    installedSeconds === undefined ? [] : [...guests.keys(), ...(list?.guests.keys() ?? [])];
  const timed = [
    ...[...new Set(reinstalled)].map(
      (vmid) => [vmid, { type: 'reinstalled', atSeconds: installedSeconds ?? 0 }] as const,
    ),
    ...tasks.events,
  ];
  for (const [vmid, event] of timed.sort(([, a], [, b]) => a.atSeconds - b.atSeconds)) add(vmid, event);
  for (const vmid of replaced) guests.set(vmid, null);

  for (const vmid of list?.freeVmids ?? []) {
    const last = events.get(vmid)?.at(-1);
    const isExplained = last !== undefined && !isArrival(last.type) && replaced.has(vmid);
    // The guest was there until a moment after any task that has created it.
    const atSeconds = Math.max(list?.atSeconds ?? 0, (last?.atSeconds ?? 0) + 1);
    if (!isExplained) add(vmid, { type: 'vanished', atSeconds });
    guests.delete(vmid);
  }
  for (const [vmid, identity] of list?.guests ?? []) {
    if (
      !guests.has(vmid) &&
      listedAtSeconds !== null &&
      !ledger.isListPartial &&
      installedSeconds === undefined
    ) {
      const last = events.get(vmid)?.at(-1);
      const atSeconds = Math.max(listedAtSeconds, last?.atSeconds ?? 0);
      if (!isArrival(last?.type)) add(vmid, { type: 'appeared', atSeconds, seenSeconds: list?.atSeconds });
    }
    // The cached configuration of a VMID that has just changed hands is that of the earlier guest.
    guests.set(vmid, replaced.has(vmid) ? null : (identity ?? guests.get(vmid) ?? null));
  }

  const logStartSeconds =
    reach && Math.max(...(reach.startsSeconds.length > 0 ? reach.startsSeconds : [reach.atSeconds]));
  const rotated =
    listedAtSeconds !== null && logStartSeconds !== undefined && logStartSeconds > listedAtSeconds
      ? [{ fromSeconds: listedAtSeconds + 1, untilSeconds: logStartSeconds }]
      : [];
  const clones = tasks.unnamedClones;
  const hasNewGaps = rotated.length + clones.length > 0 || hasNewEvents;
  const gaps = hasNewGaps
    ? withoutNamedClones(addGaps(ledger.gaps, [...rotated, ...clones]), events)
    : ledger.gaps;
  const gapSeconds = Math.max(...gaps.map(({ untilSeconds }) => untilSeconds));
  const hasLaterGap = gapSeconds > Math.max(...ledger.gaps.map(({ untilSeconds }) => untilSeconds));
  const unverified = [...(hasLaterGap ? guests.keys() : ledger.unverified)].filter(
    (vmid) => guests.has(vmid) && list?.isReadAfter?.(vmid, gapSeconds) !== true,
  );
  return {
    ...withExamined(ledger, tasks.examined),
    unverified: new Set(unverified),
    events: hasNewEvents ? events : ledger.events,
    gaps: deepEqual(gaps, ledger.gaps) ? ledger.gaps : gaps,
    guests,
    ...(list && { listedAtSeconds: list.atSeconds, isListPartial: undefined }),
    ...(list?.installationId !== undefined && { installationId: list.installationId }),
    ...(reach?.caSubject !== undefined && { caSubject: reach.caSubject }),
    knownSinceSeconds: ledger.knownSinceSeconds ?? logStartSeconds ?? null,
  };
}

/** A guest can be listed before the task that has created it, which then does not end its period. */
function followsGuest(known: readonly VmidEvent[], event: VmidEvent, listedAtSeconds: number): boolean {
  const last = known.at(-1);
  if (last?.type === 'deleted' && isArrival(event.type)) return event.atSeconds > listedAtSeconds;
  return last?.type !== 'appeared' || !isArrival(event.type) || event.atSeconds > (last.seenSeconds ?? 0) + 1;
}

function hasLostLogs({ listedAtSeconds }: VmidLedger, startsSeconds: readonly number[]): boolean {
  return listedAtSeconds !== null && startsSeconds.every((seconds) => seconds > listedAtSeconds);
}

/** On the first connection, any guest without a task of its own can be a clone whose log names no VMID. */
function mayHideClones({ knownSinceSeconds }: VmidLedger, { unnamedClones }: TaskFacts): boolean {
  return knownSinceSeconds === null && unnamedClones.length > 0;
}

/**
 * Returns when the cluster was installed, if that ends periods. That takes both new logs and a new ID or CA, because
 * users can replace those of a running cluster, and some keep `/var/log` in memory.
 */
function findInstallation(
  ledger: VmidLedger,
  tasks: TaskFacts,
  { atSeconds, startsSeconds, caValidFromSeconds, caSubject }: LogReach,
  installationId: string | undefined,
): number | undefined {
  const firstSeconds = Math.min(atSeconds, ...startsSeconds);
  const { listedAtSeconds } = ledger;
  if (installationId !== undefined && ledger.installationId !== undefined && listedAtSeconds !== null) {
    if (installationId === ledger.installationId || !hasLostLogs(ledger, startsSeconds)) return undefined;
    const createdSeconds = (caValidFromSeconds ?? 0) + caBackdatingSeconds;
    // The user may have put the old CA back.
    return Math.min(firstSeconds - 1, createdSeconds > listedAtSeconds ? createdSeconds : firstSeconds);
  }
  // An upgrade renews an old CA under the same subject.
  if (caSubject !== undefined && caSubject === ledger.caSubject) return undefined;
  if (caValidFromSeconds === null || firstSeconds < caValidFromSeconds) return undefined;
  const createdSeconds = caValidFromSeconds + caBackdatingSeconds;
  const isAfterLastList =
    hasLostLogs(ledger, startsSeconds) && createdSeconds > (ledger.listedAtSeconds ?? 0);
  const areLogsComplete = firstSeconds <= createdSeconds + firstTaskSeconds;
  return isAfterLastList || (areLogsComplete && mayHideClones(ledger, tasks))
    ? Math.min(firstSeconds - 1, createdSeconds)
    : undefined;
}
