import { isDeletedGuest, relateGuests } from '../../../src/aggregator/collect/vmids/relateGuests.ts';
import {
  deletionAfter,
  periodAt,
  VmidTimelines,
} from '../../../src/aggregator/collect/vmids/vmidTimeline.ts';
import { type GuestIdentity, generatedIdsOf, haveOtherUids } from '../../../src/pve/guestIdentity.ts';
import { look, newObserver, type Observer, readLogs } from './observers.ts';
import {
  apply,
  type EventName,
  firstWorld,
  nextEvents,
  otherHostData,
  type TrueBackup,
  type Variant,
  vmid,
  type World,
} from './world.ts';

/** Walks through all sequences of events, and compares the answers of the pure model with the truth. */

/** How the aggregator has followed a sequence. All but `newStore` have seen the first guest. */
type Mode = 'watches' | 'restarts' | 'missesLastTwo' | 'missesAll' | 'newStore';

/**
 * The worst answer about a sequence, from the best. `unknown`: a guest's own backup is unproven. `disowned`: it is taken for
 * another guest's, which also protects it. `undecidable`: it counts for another guest or can be freed, but no readable fact shows that this is wrong.
 */
const outcomes = ['right', 'unknown', 'disowned', 'undecidable', 'wrong'] as const;
type Outcome = (typeof outcomes)[number];

export interface Tally {
  readonly counts: Record<Mode, Record<Outcome, number>>;
  /** The first sequences with each outcome. */
  readonly examples: Record<Outcome, string[]>;
}

export function newTally(): Tally {
  const zeros = () => ({ right: 0, unknown: 0, disowned: 0, undecidable: 0, wrong: 0 });
  return {
    counts: {
      watches: zeros(),
      restarts: zeros(),
      missesLastTwo: zeros(),
      missesAll: zeros(),
      newStore: zeros(),
    },
    examples: { right: [], unknown: [], disowned: [], undecidable: [], wrong: [] },
  };
}

interface Step {
  readonly world: World;
  readonly watcher: Observer;
  readonly restarter: Observer;
  readonly name?: EventName;
}

/** @param includes selects the sequences to continue, by their first events. */
export async function walk(
  variant: Variant,
  maxLength: number,
  tally: Tally,
  includes: (names: readonly EventName[]) => boolean = () => true,
): Promise<void> {
  const world = firstWorld(variant);
  await readLogs(world);
  const first = look(newObserver, world, true);
  async function visit(steps: readonly Step[], last: Step): Promise<void> {
    for (const name of nextEvents(last.world)) {
      const names = [...steps.flatMap((step) => step.name ?? []), name];
      if (!includes(names)) continue;
      const next = apply(last.world, name);
      await readLogs(next);
      const step = {
        name,
        world: next,
        watcher: look(last.watcher, next, false),
        restarter: look(last.restarter, next, true),
      };
      const observers = {
        watches: step.watcher,
        restarts: step.restarter,
        missesLastTwo: look(steps.at(-2)?.watcher ?? first, next, true),
        missesAll: look(first, next, true),
        newStore: look(newObserver, next, true),
      };
      for (const [mode, observer] of Object.entries(observers)) {
        const outcome = judge(next, observer);
        tally.counts[mode as Mode][outcome] += 1;
        if (tally.examples[outcome].length < 20) tally.examples[outcome].push(`${mode}: ${names.join(', ')}`);
      }
      if (names.length < maxLength) await visit([...steps, step], step);
    }
  }
  const start = { world, watcher: first, restarter: first };
  await visit([start], start);
}

/** Whether an aggregator can lack the facts that decide a sequence, or a part of it. */
export async function isUndecidable(variant: Variant, names: readonly EventName[]): Promise<boolean> {
  const tally = newTally();
  await walk(variant, names.length, tally, (first) => first.every((name, index) => name === names[index]));
  return tally.examples.undecidable.length > 0;
}

function judge(world: World, observer: Observer): Outcome {
  const timelines = new VmidTimelines(observer.ledger);
  let worst = 0;
  for (const backup of world.backups)
    if (backup.vmid === vmid)
      worst = Math.max(worst, outcomes.indexOf(judgeBackup(world, observer, timelines, backup)));
  return outcomes[worst] as Outcome;
}

function judgeBackup(
  world: World,
  observer: Observer,
  timelines: VmidTimelines,
  backup: TrueBackup,
): Outcome {
  const { identity, atSeconds, name: backupName, data } = backup;
  const timeline = timelines.of(vmid);
  const isLogged = atSeconds >= world.installedSeconds;
  const past = {
    timeline,
    identity,
    atSeconds,
    backupName,
    origin: isLogged ? (backup.isOwn ? 'own' : 'unlogged') : undefined,
  } as const;
  const holder = world.guests.get(vmid);
  const guest = holder && { timeline, identity: holder.identity, idChanges: observer.idChanges };
  const relation = guest && relateGuests(past, guest);
  // The collector does not read the log of each backup.
  const cached = guest && relateGuests({ ...past, origin: 'presumed' }, guest);

  const { kind } = world.variant;
  const deletion =
    (relation ?? 'other') !== 'other' || past.origin === 'unlogged'
      ? undefined
      : deletionAfter(timeline, kind, atSeconds);
  const isFreeable =
    deletion !== undefined &&
    isDeletedGuest(past, deletion, []) &&
    timelines.findDescendants(vmid, kind, atSeconds).length === 0;
  const outcome = isFreeable ? judgeFreeing(world, observer, backup) : 'right';
  if (outcome !== 'right') return outcome;

  if (holder === undefined) return 'right';
  if (holder.data === data)
    return relation === 'same' ? 'right' : relation === 'other' ? 'disowned' : 'unknown';
  if (relation !== 'same' && cached !== 'same') return 'right';
  // After a reinstallation, no log shows that a restore has read another host's backup instead of the lost guest's.
  const { start } = periodAt(timeline);
  const source =
    start?.source?.isOwn === null ? world.backups.find(({ name }) => name === start.source?.name) : undefined;
  if (source?.isOwn === false && idOf(holder.identity) === idOf(identity)) return 'undecidable';
  return isToldApart(world, observer, backup) ? 'wrong' : 'undecidable';
}

/** Judges a backup whose guest the model takes for deleted. */
function judgeFreeing(world: World, observer: Observer, backup: TrueBackup): Outcome {
  const { data, identity, isOwn, atSeconds } = backup;
  if (!isOwn) return 'wrong';
  const living = [...world.guests.values()].filter((guest) => guest.data === data);
  // The other host's guest does not need the backups of its copy here.
  if (data === otherHostData || (living.length === 0 && world.deleted.has(data))) return 'right';
  // Beyond the timelines, a living guest with the same IDs blocks a deletion.
  if (living.some((guest) => idOf(guest.identity) === idOf(identity))) return 'right';
  const hasMissedRestore = observer.restoreCount < world.restoreCount;
  const hasMissedCopy = world.copiedBack.includes(data)
    ? !observer.hasSeenCopyGo
    : living.some((guest) => guest.isCopiedBack);
  const hasLookalike =
    world.lookalikes.includes(data) &&
    world.lookalikes.length > 1 &&
    !observer.breaksSeconds.some(
      (seconds) => atSeconds < seconds && seconds <= Math.max(...world.lookalikes),
    );
  return hasMissedRestore || hasMissedCopy || hasLookalike ? 'undecidable' : 'wrong';
}

const idOf = (identity: GuestIdentity): string | undefined => generatedIdsOf(identity)[0];

/** Whether the IDs or the `uid` differ, or the aggregator could read that the VMID changed hands between the two guests' creations. */
function isToldApart(world: World, { breaksSeconds }: Observer, backup: TrueBackup): boolean {
  const { identity, data, isRestored } = world.guests.get(vmid) as NonNullable<
    ReturnType<World['guests']['get']>
  >;
  if (!isRestored && haveOtherUids(identity, backup.identity)) return true;
  // A lookalike can get other IDs later, which the history records as an edit.
  const hadFirstIds = world.lookalikes.includes(data);
  const hadIds = (other: TrueBackup) =>
    other.data === data && generatedIdsOf(other.identity)[0] === generatedIdsOf(backup.identity)[0];
  if (
    generatedIdsOf(identity)[0] !== generatedIdsOf(backup.identity)[0] &&
    !world.backups.some(hadIds) &&
    !(backup.isOwn && hadFirstIds)
  )
    return true;
  const earlier = Math.min(data, backup.data);
  const later = Math.max(data, backup.data);
  const leftSeconds =
    world.departures.findLast((other) => other.data === earlier && other.atSeconds <= later)?.atSeconds ??
    earlier;
  return breaksSeconds.some((seconds) => leftSeconds <= seconds && seconds <= later);
}
