import { formatNameList } from '../../../base/format.ts';
import { formatTime } from '../../../base/formatTime.ts';
import { plainText } from '../../../base/text.ts';
import type { ResourceOutcome } from '../../../contract/model/whatIf.ts';
import { nameText } from '../../text/labels.ts';
import { recoveryMessages as messages } from './recoveryMessages.ts';

/** Describes what has happened and what will happen to the guests of an offline node. */

/** The status of the guests and HA resources on an offline node. */
export interface RecoveryStatus {
  /** The predicted outcomes of its HA resources; `null` until the prediction is available. */
  readonly outcomes: readonly ResourceOutcome[] | null;
  /**
   * Its HA resources that were or should be running, by sid. `detailedName` includes the state that keeps HA from
   * starting one.
   */
  readonly managed: ReadonlyMap<string, { readonly name: string; readonly detailedName: string }>;
  /** The names of its frozen HA resources, which are not in `managed`. */
  readonly frozen: readonly string[];
  /** The failing storages that hold their disks; `null` if there are none. */
  readonly failingStorages: string | null;
  /** The names of the non-HA guests that were running on it. */
  readonly unmanaged: readonly string[];
  /** The names of the guests whose configuration was moved without HA, and that have not run since. */
  readonly notStarted?: readonly string[];
  /** How many of its running guests were moved to other nodes, and how many of those are running or starting. */
  readonly moved: { readonly all: number; readonly running: number; readonly starting: number };
  /** The number of guests for which it is unknown whether they were running. */
  readonly unknownCount: number;
  /** The guests that are still running on it, because it is only isolated. */
  readonly stillRunning?: readonly { readonly name: string }[];
  /** The guests whose recovered copies have taken their place. */
  readonly replaced?: readonly unknown[];
  /** Sentences about the replicas that its guests start from. */
  readonly replicaNotes?: readonly string[];
  /** When HA will recover its resources, in epoch milliseconds; `null` if there is nothing to recover. */
  readonly recoveryAtMs: number | null;
}

const maxNames = 3;

/**
 * Describes what has happened and what will happen to the guests of an offline node. The guests that will stay down
 * come first, because rows and notifications cut off the end of the text.
 */
export function describeRecovery(status: RecoveryStatus, nowMs: number): string {
  const { notStarted = [] } = status;
  const blocked = (status.outcomes ?? []).filter(
    ({ outcome }) => outcome !== 'recovers' && outcome !== 'stays' && outcome !== 'reassigned',
  );
  const sentences = [
    ...describeOtherGuests(status),
    ...(notStarted.length === 0
      ? []
      : [messages.notStarted({ count: notStarted.length, names: formatNameList(notStarted, maxNames) })]),
    ...describeBlockedGuests(blocked),
    ...describeMovedGuests(status),
    ...(status.replaced?.length ? [messages.replaced({ count: status.replaced.length })] : []),
    ...describeHaGuests(status, blocked, nowMs),
    ...(status.replicaNotes ?? []),
  ];
  return sentences.length === 0 ? messages.noGuests() : sentences.join(' ');
}

function describeMovedGuests({ moved: { all, running, starting } }: RecoveryStatus): string[] {
  const count = all - starting;
  const recovered =
    running === count ? messages.recovered({ count }) : messages.partlyRecovered({ running, count });
  return [
    ...(count === 0 ? [] : [recovered]),
    ...(starting === 0 ? [] : [messages.starting({ count: starting })]),
  ];
}

function describeHaGuests(
  status: RecoveryStatus,
  blocked: readonly ResourceOutcome[],
  nowMs: number,
): string[] {
  const { outcomes, managed } = status;
  if (managed.size === 0) return [];
  if (outcomes === null) return [messages.calculating({ count: managed.size })];
  const recovering = outcomes.filter(({ outcome }) => outcome === 'recovers');
  const predicted = new Set([...recovering, ...blocked].map(({ sid }) => sid));
  const skipped = [...managed].flatMap(([sid, { detailedName }]) =>
    predicted.has(sid) ? [] : [detailedName],
  );
  return [
    ...describeRestarts(
      recovering.map(({ sid }) => managed.get(sid)?.name ?? sid),
      status,
      nowMs,
    ),
    ...(skipped.length === 0 ? [] : [messages.notStartedByHa({ names: formatNameList(skipped, maxNames) })]),
  ];
}

function describeRestarts(
  names: readonly string[],
  { recoveryAtMs, failingStorages }: RecoveryStatus,
  nowMs: number,
): string[] {
  if (names.length === 0) return [];
  const guests = { count: names.length, names: formatNameList(names, maxNames) };
  const caveat =
    failingStorages === null ? [] : [messages.storageMayBlockRecovery({ storages: failingStorages })];
  if (recoveryAtMs === null) return [messages.willRestart(guests), ...caveat];
  const format = recoveryAtMs > nowMs ? messages.willRestartAt : messages.restartOverdue;
  return [format({ ...guests, time: formatTime(recoveryAtMs) }), ...caveat];
}

/** Describes the guests that HA will not recover now, with one sentence for all that share a reason. */
function describeBlockedGuests(blocked: readonly ResourceOutcome[]): string[] {
  const byReason = new Map<string, [ResourceOutcome, ...ResourceOutcome[]]>();
  for (const outcome of blocked) {
    const key = `${outcome.outcome} ${outcome.reason}`;
    if (byReason.get(key)?.push(outcome) === undefined) byReason.set(key, [outcome]);
  }
  const groups = [...byReason.values()];
  const count = groups.slice(maxNames).flat().length;
  return [
    ...groups.slice(0, maxNames).map(describeBlockedGroup),
    ...(count === 0 ? [] : [messages.moreNotRecoverable({ count })]),
  ];
}

function describeBlockedGroup(group: readonly [ResourceOutcome, ...ResourceOutcome[]]): string {
  const [{ name, sid, outcome, reason }, ...others] = group;
  const format =
    outcome === 'unknown'
      ? messages.uncertain
      : outcome === 'waits'
        ? messages.waiting
        : messages.notRecoverable;
  const text = plainText(format({ name: name ?? sid, reason: reason ?? '' }).trimEnd(), 220);
  if (others.length === 0) return text;
  const names = others.map((other) => nameText(other.name ?? other.sid));
  return `${text} ${messages.sameForOthers({ names: formatNameList(names, maxNames) })}`;
}

function describeOtherGuests({
  frozen,
  unmanaged,
  unknownCount,
  stillRunning = [],
}: RecoveryStatus): string[] {
  const count = unmanaged.length;
  return [
    ...(frozen.length === 0
      ? []
      : [messages.frozen({ count: frozen.length, names: formatNameList(frozen, maxNames) })]),
    ...(count === 0 ? [] : [messages.unmanaged({ count, names: formatNameList(unmanaged, maxNames) })]),
    ...(stillRunning.length === 0
      ? []
      : [
          messages.stillRunning({
            count: stillRunning.length,
            names: formatNameList(
              stillRunning.map(({ name }) => name),
              maxNames,
            ),
          }),
        ]),
    ...(unknownCount === 0 ? [] : [messages.unknownGuests({ count: unknownCount })]),
  ];
}
