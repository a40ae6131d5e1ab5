import { clockText } from '../../base/clockText.ts';
import { firstNames, plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { FatedResource } from '../../contract/model/whatIf.ts';

/** What is known of the HA resources and guests on a node that is lost. */
export interface LossFacts {
  /** HA resources on it that are to run, as What If foresees them; `null` before that was worked out. */
  readonly fates: readonly FatedResource[] | null;
  /** The HA resources on it that ran or are to run, by their id; `hold` is what keeps HA from starting one. */
  readonly managed: ReadonlyMap<string, { readonly name: string; readonly hold: string | null }>;
  /** Storages in trouble that hold disks of them; `null` without any. */
  readonly failingStorages: string | null;
  /** Names of guests without HA that ran on it. */
  readonly unmanaged: readonly string[];
  /** How many guests that ran on it were taken to other nodes, and how many of them run there or are about to. */
  readonly moved: { readonly all: number; readonly running: number; readonly starting: number };
  /** Guests of which nobody can say whether they ran. */
  readonly unsure: number;
  /** When HA starts its resources elsewhere, epoch milliseconds; `null` when it has nothing to start. */
  readonly recoveryAtMs: number | null;
}

const namedAtMost = 3;

/** "2 guests restart from about 21:55 (web-1, web-2); cad-licence cannot: group dongle allows only pve3; …" */
export function lossSentence(facts: LossFacts, nowMs: number): string {
  const parts = [...movedParts(facts), ...haParts(facts, nowMs), ...restParts(facts)];
  return parts.length === 0 ? 'No guest ran on it.' : `${parts.join('; ')}.`;
}

function movedParts({ moved: { all, running, starting } }: LossFacts): string[] {
  const settled = all - starting;
  return [
    ...(settled === 0
      ? []
      : [
          `${running === settled ? '' : `${running} of `}${plural(settled, 'guest')} ${running === 1 ? 'runs' : 'run'} elsewhere again`,
        ]),
    ...(starting === 0
      ? []
      : [`${plural(starting, 'guest')} ${starting === 1 ? 'is' : 'are'} starting elsewhere`]),
  ];
}

function haParts({ fates, managed, recoveryAtMs, failingStorages }: LossFacts, nowMs: number): string[] {
  if (managed.size === 0) return [];
  if (fates === null)
    return [`what HA does about ${plural(managed.size, 'guest')} is being calculated`].map(capital);
  const recovering = fates.filter(({ fate }) => fate === 'recovers');
  const others = fates.filter(({ fate }) => fate !== 'recovers' && fate !== 'stays' && fate !== 'takenOver');
  const tried = new Set([...recovering, ...others].map(({ sid }) => sid));
  const untried = [...managed].flatMap(([sid, { name, hold }]) =>
    tried.has(sid) ? [] : [hold === null ? name : `${name} (${hold})`],
  );
  const names = firstNames(
    recovering.map(({ sid }) => managed.get(sid)?.name ?? sid),
    namedAtMost,
  );
  const doubt = failingStorages === null ? '' : `, unless storage ${failingStorages} prevents it`;
  return [
    ...(recovering.length === 0
      ? []
      : [`${restartWords(recovering.length, recoveryAtMs, nowMs)} (${names})${doubt}`]),
    ...others.slice(0, namedAtMost).map(strandedWords),
    ...(others.length > namedAtMost ? [`${others.length - namedAtMost} more cannot`] : []),
    ...(untried.length === 0 ? [] : [`HA does not start ${firstNames(untried, namedAtMost)}`]),
  ];
}

function restartWords(count: number, atMs: number | null, nowMs: number): string {
  const guests = plural(count, 'guest');
  if (atMs === null) return `${guests} ${count === 1 ? 'restarts' : 'restart'} elsewhere`;
  return atMs > nowMs
    ? `${guests} ${count === 1 ? 'restarts' : 'restart'} from about ${clockText(atMs)}`
    : `${guests} ${count === 1 ? 'was' : 'were'} due to restart at ${clockText(atMs)}`;
}

/** "cad-licence cannot: group dongle allows only pve3". */
function strandedWords({ name, sid, fate, why }: FatedResource): string {
  const reason = (why ?? '').replace(/\.$/, '');
  const word = fate === 'unknown' ? 'may not restart' : fate === 'waits' ? 'waits' : 'cannot';
  return plainText(`${name ?? sid} ${word}${reason === '' ? '' : `: ${uncapital(reason)}`}`, 200);
}

function restParts({ unmanaged, unsure }: LossFacts): string[] {
  const count = unmanaged.length;
  const names = ` (${firstNames(unmanaged, namedAtMost)})`;
  return [
    ...(count === 0
      ? []
      : [`${plural(count, 'guest')} without HA ${count === 1 ? 'stays' : 'stay'} down${names}`]),
    ...(unsure === 0 ? [] : [`whether ${plural(unsure, 'guest')} ran there is not known`]),
  ];
}

function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Reasons begin like sentences; names in them keep their letters. */
function uncapital(text: string): string {
  return /^(?:Rule|Group|The|No|Its) /.test(text) ? text.charAt(0).toLowerCase() + text.slice(1) : text;
}
