import * as z from 'zod';
import { lenientRows } from '../../../contract/schemas/lenient.ts';
import { type GuestIdentity, guestIdentitySchema } from '../../../pve/guestIdentity.ts';
import { isLaterTask } from '../../../pve/upid.ts';

/**
 * The stored facts about which guest had which VMID in one cluster. Proxmox rotates its task logs, and a reinstallation
 * erases them. All times are epoch seconds on the nodes' clock, like those of tasks and backups.
 */

const restoreSourceSchema = z.object({
  vmid: z.number(),
  /** Without a storage, a directory or an extension. */
  name: z.string(),
  atSeconds: z.number(),
  /** Whether a task of this cluster wrote it; `null` if the logs do not show that. */
  isOwn: z.boolean().nullable(),
});
/** The backup that a restore has read. */
export type RestoreSource = z.infer<typeof restoreSourceSchema>;

const eventSchema = z.object({
  /** A task proves the first four. `appeared` and `vanished` come from the list of guests. */
  type: z.enum(['created', 'cloned', 'restored', 'deleted', 'appeared', 'vanished', 'reinstalled']),
  atSeconds: z.number(),
  upid: z.string().optional(),
  kind: z.enum(['qemu', 'lxc']).optional(),
  source: restoreSourceSchema.optional(),
  /** When a guest that has appeared was first listed. For any other event, when the guest before it was last listed. */
  seenSeconds: z.number().optional(),
  /** The guest before the event. */
  guest: guestIdentitySchema.optional(),
});
/** A moment at which a VMID has changed hands, or may have. */
export type VmidEvent = z.infer<typeof eventSchema>;

const proofSchema = z.object({
  by: z.enum(['disk', 'user']),
  /** When the VMID had the guest that the proof is about. */
  atSeconds: z.number(),
  /** An earlier time at which that guest existed. */
  sinceSeconds: z.number(),
  /** What it looked like then. */
  guest: guestIdentitySchema.optional(),
});
/** Shows that a guest is older than its period, although no restore has brought it back. */
export type ContinuityProof = z.infer<typeof proofSchema>;

const gapSchema = z.object({
  fromSeconds: z.number(),
  untilSeconds: z.number(),
  /** Set for a clone whose VMID is not known. */
  upid: z.string().optional(),
});
/** A time in which any VMID may have changed hands without an event. */
export type LedgerGap = z.infer<typeof gapSchema>;

/** What is known about the VMIDs of a cluster. */
export interface VmidLedger {
  /** Oldest first. */
  readonly events: ReadonlyMap<number, readonly VmidEvent[]>;
  readonly proofs: ReadonlyMap<number, readonly ContinuityProof[]>;
  /** The guests in the last complete list. An identity is `null` until the configuration has been read. */
  readonly guests: ReadonlyMap<number, GuestIdentity | null>;
  /** Those of them whose identities were read before the last gap, and so may be those of earlier guests. */
  readonly unverified: ReadonlySet<number>;
  readonly gaps: readonly LedgerGap[];
  /** The logs and disks that need not be read again. */
  readonly examined: ReadonlySet<string>;
  /** When the guests were last listed. */
  readonly listedAtSeconds: number | null;
  /** Whether that list comes from an earlier version, which left out some guests, such as test copies. */
  readonly isListPartial?: boolean | undefined;
  /** Proxmox's ID of the installation that had that list, and the subject of its CA. A reinstallation changes both. */
  readonly installationId?: string | undefined;
  readonly caSubject?: string | undefined;
  /** Since when the events are complete, apart from the gaps. */
  readonly knownSinceSeconds: number | null;
  /** How far the nodes' clock is ahead of the aggregator's. */
  readonly clockOffsetSeconds: number;
}

export const emptyLedger: VmidLedger = {
  events: new Map(),
  proofs: new Map(),
  guests: new Map(),
  unverified: new Set(),
  gaps: [],
  examined: new Set(),
  listedAtSeconds: null,
  knownSinceSeconds: null,
  clockOffsetSeconds: 0,
};

const byVmid = <T>(value: z.ZodType<T>) =>
  lenientRows(z.tuple([z.number(), value])).transform((rows) => new Map(rows));

/** Parses what {@link serializeLedger} has written. */
export const vmidLedgerSchema = z.object({
  events: byVmid(lenientRows(eventSchema)),
  proofs: byVmid(lenientRows(proofSchema)),
  guests: byVmid(guestIdentitySchema.nullable()),
  unverified: lenientRows(z.number()).transform((vmids) => new Set(vmids)),
  gaps: lenientRows(gapSchema),
  examined: lenientRows(z.string()).transform((keys) => new Set(keys)),
  listedAtSeconds: z.number().nullable(),
  isListPartial: z.boolean().optional(),
  installationId: z.string().optional(),
  caSubject: z.string().optional(),
  knownSinceSeconds: z.number().nullable(),
  clockOffsetSeconds: z.number(),
});

/** Returns a ledger as JSON. */
export function serializeLedger(ledger: VmidLedger): string {
  return JSON.stringify(ledger, (_, value) =>
    value instanceof Map || value instanceof Set ? [...value] : value,
  );
}

/** A build pipeline reuses one VMID many times a day. */
const maxEventsPerVmid = 40;
const maxProofsPerVmid = 10;
const maxGaps = 200;
/** More than the logs of a large cluster hold. */
const maxExamined = 10_000;
/** How far the time of an observation can be off. */
const clockErrorSeconds = 5;
/** How long a list of guests can still show a deleted one, and lack a new one. */
export const listLagSeconds = 120;

/** Whether an event put a guest under its VMID. */
export function isArrival(type: VmidEvent['type'] | undefined): boolean {
  return type === 'created' || type === 'cloned' || type === 'restored' || type === 'appeared';
}

/** Adds events to those of a VMID. An observation is dropped once a task explains it. */
export function addEvents(known: readonly VmidEvent[], added: readonly VmidEvent[]): VmidEvent[] {
  const unique = new Map<string, VmidEvent>();
  for (const event of [...known, ...added]) {
    // An earlier version has stored deletions without their tasks.
    const key =
      event.type === 'deleted' || event.upid === undefined ? `${event.type} ${event.atSeconds}` : event.upid;
    unique.set(key, { ...event, ...unique.get(key) });
  }
  const events: VmidEvent[] = [];
  for (const event of [...unique.values()].sort(byTime)) {
    const last = events.at(-1);
    const merged = last && mergeNeighbors(last, event);
    if (merged === undefined) events.push(event);
    else events[events.length - 1] = merged;
  }
  const lastDropped = events.at(-maxEventsPerVmid);
  // Without this break, the first deletion that is kept would stand for all earlier guests.
  return events.length <= maxEventsPerVmid || lastDropped === undefined
    ? events
    : [{ type: 'vanished', atSeconds: lastDropped.atSeconds }, ...events.slice(1 - maxEventsPerVmid)];
}

function byTime(a: VmidEvent, b: VmidEvent): number {
  if (a.atSeconds !== b.atSeconds) return a.atSeconds - b.atSeconds;
  const byTask =
    a.upid && b.upid && Number(isLaterTask(a.upid, b.upid)) - Number(isLaterTask(b.upid, a.upid));
  return byTask || Number(isArrival(a.type)) - Number(isArrival(b.type));
}

/** Returns one event if two neighbors describe the same change. */
function mergeNeighbors(first: VmidEvent, second: VmidEvent): VmidEvent | undefined {
  if (second.type === 'appeared') return isArrival(first.type) ? first : undefined;
  if (first.type === 'appeared' && isArrival(second.type))
    return second.atSeconds <= (first.seenSeconds ?? 0) + listLagSeconds && second.seenSeconds === undefined
      ? second
      : undefined;
  if (first.type === 'vanished' && second.type === 'vanished') return first;
  if (
    first.type === 'deleted' &&
    second.type === 'vanished' &&
    (second.seenSeconds ?? 0) <= first.atSeconds + listLagSeconds
  )
    return { ...sightingIn(second), ...first };
  if (
    first.type === 'vanished' &&
    second.type === 'deleted' &&
    second.atSeconds <= first.atSeconds + clockErrorSeconds
  )
    return first.seenSeconds === undefined ? undefined : { ...second, ...sightingIn(first) };
  return undefined;
}

function sightingIn({ guest, seenSeconds }: VmidEvent): Pick<VmidEvent, 'guest' | 'seenSeconds'> {
  return { ...(guest && { guest }), ...(seenSeconds !== undefined && { seenSeconds }) };
}

/** Returns the gaps in their order. If there are too many, the oldest become one. */
export function addGaps(known: readonly LedgerGap[], added: readonly LedgerGap[]): LedgerGap[] {
  const unique = new Map([...known, ...added].map((gap) => [gap.upid ?? gap.fromSeconds, gap]));
  const gaps = [...unique.values()].sort((a, b) => a.fromSeconds - b.fromSeconds);
  if (gaps.length <= maxGaps) return gaps;
  const oldest = gaps.splice(0, gaps.length - maxGaps + 1);
  const fromSeconds = oldest[0]?.fromSeconds ?? 0;
  return [{ fromSeconds, untilSeconds: Math.max(...oldest.map((gap) => gap.untilSeconds)) }, ...gaps];
}

/** Records that logs or disks have been read. */
export function withExamined(ledger: VmidLedger, keys: readonly string[]): VmidLedger {
  if (keys.every((key) => ledger.examined.has(key))) return ledger;
  return { ...ledger, examined: new Set([...new Set([...ledger.examined, ...keys])].slice(-maxExamined)) };
}

/** Adds a proof about a VMID, unless the ledger has it. */
export function withProof(ledger: VmidLedger, vmid: number, proof: ContinuityProof): VmidLedger {
  const known = ledger.proofs.get(vmid) ?? [];
  if (known.some((other) => other.atSeconds === proof.atSeconds && other.sinceSeconds === proof.sinceSeconds))
    return ledger;
  return { ...ledger, proofs: new Map(ledger.proofs).set(vmid, [...known, proof].slice(-maxProofsPerVmid)) };
}

/** Joins the ledgers of two aggregators. The list of guests comes from the one that has read it last. */
export function mergeLedgers(own: VmidLedger, other: VmidLedger): VmidLedger {
  const latest = (other.listedAtSeconds ?? 0) > (own.listedAtSeconds ?? 0) ? other : own;
  const events = new Map(own.events);
  for (const [vmid, added] of other.events) events.set(vmid, addEvents(events.get(vmid) ?? [], added));
  let merged: VmidLedger = {
    ...latest,
    events,
    proofs: own.proofs,
    gaps: withoutNamedClones(addGaps(own.gaps, other.gaps), events),
    examined: own.examined,
    knownSinceSeconds: other.knownSinceSeconds ?? own.knownSinceSeconds,
  };
  for (const [vmid, proofs] of other.proofs)
    for (const proof of proofs) merged = withProof(merged, vmid, proof);
  return withExamined(merged, [...other.examined]);
}

/** Removes the gaps of the clones whose logs have been read since. */
export function withoutNamedClones(gaps: readonly LedgerGap[], events: VmidLedger['events']): LedgerGap[] {
  const named = new Set(gaps.length === 0 ? [] : [...events.values()].flat().map(({ upid }) => upid));
  return gaps.filter(({ upid }) => upid === undefined || !named.has(upid));
}
