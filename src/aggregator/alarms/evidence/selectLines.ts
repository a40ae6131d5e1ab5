import { plainTextWithEnd } from '../../../base/text.ts';
import type { LogExcerpt } from '../../../contract/model/alarms/alarmEvidence.ts';
import type { JournalLine } from '../../../pve/journal.ts';
import { statesFailure } from '../../../pve/replicationLog.ts';
import { guestsOfLines, namedPids } from './guestMentions.ts';
import { lineTemplate } from './lineTemplate.ts';

/**
 * Selects the lines to quote by their time, their subject, their priority and their novelty. It knows no particular error,
 * so it also works for one that it has never seen.
 */

/** A line with a time. */
export interface TimedLine extends JournalLine {
  readonly atMs: number;
  /** Whether the node reports its priority as a warning or worse. Older nodes report none. */
  readonly isWarning: boolean;
}

export interface LineSubject {
  readonly vmid: number | null;
  readonly names: readonly string[];
  readonly programs: readonly string[];
  /** Whether the problem is something that the guest lacks, which its ordinary activity does not explain. */
  readonly isAboutNames?: boolean;
}

/** A line of the period, with its rank. The lowest is quoted first. */
export interface RankedLine extends TimedLine {
  readonly isOwn: boolean;
  readonly rank: number;
}

interface OwnedLine {
  readonly line: TimedLine;
  readonly owner: string | null;
}

const ranks = {
  proof: -1,
  ownFailure: 0,
  failureBeside: 1,
  own: 2,
  beside: 3,
  unusual: 4,
  companion: 5,
  routine: 6,
};
const maxLines = 8;
/** Routine lines, such as those of a guest's network devices, only fill an excerpt up to this size. */
const minLines = 3;
const maxLineLength = 400;
/** Lines within this time belong to one event. */
const besideMs = 2_000;
/** An unusual line that is not beside one of the subject counts only this long before the end of the period. */
const unusualMs = 2 * 60_000;
const lastSecondsMs = 30_000;
/** Each process of these programs serves one guest, which its lines do not name. */
const guestPrograms: ReadonlySet<string> = new Set(['QEMU', 'kvm', 'swtpm', 'lxc-start', 'virtiofsd']);

const openerCount = 3;
/** The stack frames, registers and machine code in a report of the kernel. */
const tracePattern =
  /^\s*(?:(?:\? )?[\w.]+\+0x[\da-f]+\/0x|<\/?[A-Z]+>$|(?!RIP)[A-Z\d]{2,3}: +[\da-f]{4}|Code: )/;

const isFailure = ({ isWarning, message }: TimedLine): boolean => isWarning || statesFailure(message);

const templateOf = ({ program, message }: JournalLine): string => `${program} ${lineTemplate(message)}`;

/**
 * Ranks the lines of a period that may be quoted.
 *
 * @param lines oldest first. Those before the period show what is usual on this node, and are never quoted.
 */
export function rankLines(
  lines: readonly TimedLine[],
  { vmid, names, programs, isAboutNames = false }: LineSubject,
  { fromMs, untilMs }: { readonly fromMs: number; readonly untilMs: number },
): RankedLine[] {
  const earlierCounts = new Map<string, number>();
  for (const template of lines.filter(({ atMs }) => atMs < fromMs).map(templateOf))
    earlierCounts.set(template, (earlierCounts.get(template) ?? 0) + 1);
  const guests = guestsOfLines(lines);
  const period = lines.flatMap((line, index) => {
    if (line.atMs < fromMs || line.atMs > untilMs) return [];
    const vmids = guests[index] ?? [];
    const isNamed = [...programs, ...names].some((name) => mentions(line, name));
    if (isAboutNames && vmids.length > 0 && !isNamed && !isFailure(line)) return { line, owner: 'other' };
    const owner = vmids.length === 0 ? (isNamed ? 'own' : null) : vmids.includes(vmid ?? 0) ? 'own' : 'other';
    return { line, owner };
  });
  const neighbors = nearestOwners(period);
  const foreign = findForeignReports(period);
  const ranked = period.flatMap(({ line, owner }, index) => {
    const neighbor = foreign.has(line) ? 'other' : neighbors[index];
    // The task itself is reported with its log.
    if ((owner ?? neighbor) === 'other' || /(?:\b(?:starting|end) task|:) UPID:/.test(line.message))
      return [];
    const earlierCount = earlierCounts.get(templateOf(line)) ?? 0;
    const isKernel = line.program === 'kernel';
    let rank: number;
    if (owner === 'own') rank = isFailure(line) ? ranks.ownFailure : isKernel ? ranks.routine : ranks.own;
    else if (neighbor === 'own' && isFailure(line) && earlierCount < 3) rank = ranks.failureBeside;
    else if (earlierCount > 0) return [];
    else if (neighbor === 'own') rank = ranks.beside;
    else if (guestPrograms.has(line.program) || line.atMs < untilMs - unusualMs) return [];
    else if (isFailure(line) || (isKernel && vmid === null && names.length === 0)) rank = ranks.unusual;
    else rank = ranks.companion;
    return { ...line, rank, isOwn: owner === 'own' };
  });
  // A new line without a sign of failure counts only if it was logged together with one.
  const failures = ranked.filter((line) => line.rank === ranks.unusual && isFailure(line));
  const moments = new Set(failures.map(({ atMs }) => atMs));
  return ranked.filter(({ rank, atMs }) => rank !== ranks.companion || moments.has(atMs));
}

/** Ranks the last minutes of a boot: its very last lines, and what the kernel or a failing program logged before them. */
export function rankLastLines(lines: readonly TimedLine[]): RankedLine[] {
  const endMs = lines.at(-1)?.atMs ?? 0;
  const guests = guestsOfLines(lines);
  return lines.flatMap((line, index) => {
    const isLast = index >= lines.length - 2;
    const isUnusual =
      line.atMs >= endMs - unusualMs &&
      guests[index]?.length === 0 &&
      (isFailure(line) || line.program === 'kernel');
    if (!isLast && !isUnusual) return [];
    const rank = isLast ? ranks.ownFailure : isFailure(line) ? ranks.failureBeside : ranks.beside;
    return { ...line, rank, isOwn: true };
  });
}

/** Returns the lines of a boot's last minutes. Anything earlier belongs to another incident. */
export function lastMinutes(lines: readonly TimedLine[]): TimedLine[] {
  const endMs = lines.at(-1)?.atMs ?? 0;
  return lines.filter(({ atMs }) => atMs >= endMs - unusualMs);
}

/**
 * Ranks the last minutes of a fenced node: the proofs, and what led to the first of them. Later failures are only its
 * consequences. Corosync states a problem first, and without a priority.
 *
 * @param proofs some of `lines`, oldest first.
 */
export function rankFence(lines: readonly TimedLine[], proofs: readonly TimedLine[]): RankedLine[] {
  const firstProof = lines.findIndex((line) => proofs.includes(line));
  const opener = lines.find(({ program }) => program === 'corosync');
  const guests = guestsOfLines(lines);
  return lines.flatMap((line, index) => {
    if (proofs.includes(line)) return { ...line, rank: ranks.proof, isOwn: true };
    if (index > firstProof || guests[index]?.length !== 0) return [];
    if (opener !== undefined && templateOf(line) === templateOf(opener))
      return { ...line, rank: ranks.ownFailure, isOwn: true };
    if (!isFailure(line) && line.program !== 'kernel') return [];
    return { ...line, rank: isFailure(line) ? ranks.failureBeside : ranks.beside, isOwn: true };
  });
}

/** Whether a boot's last seconds have a report of the kernel, which is recognized by its stack or its end marker. */
export function endsWithKernelReport(lines: readonly TimedLine[]): boolean {
  const endMs = lines.at(-1)?.atMs ?? 0;
  return lines.some(
    ({ atMs, program, message }) =>
      program === 'kernel' &&
      atMs >= endMs - lastSecondsMs &&
      (tracePattern.test(message) || message.startsWith('---[ end ')),
  );
}

/** Returns the best lines in their order. Of similar lines, it keeps the last. `proof` is always among them. */
export function quoteLines(ranked: readonly RankedLine[], proof?: TimedLine): LogExcerpt['lines'] {
  const lines = ranked.filter(({ program, message }) => program !== 'kernel' || !tracePattern.test(message));
  const openers = reportOpeners(lines);
  const groups = new Map<string, { line: RankedLine; index: number; rank: number; count: number }>();
  lines.forEach((line, index) => {
    const template = templateOf(line);
    const known = groups.get(template);
    const rank = Math.min(line === proof ? ranks.proof : line.rank, known?.rank ?? line.rank);
    groups.set(template, { line, index, rank, count: (known?.count ?? 0) + 1 });
  });
  return [...groups.values()]
    .sort(
      (a, b) =>
        a.rank - b.rank || Number(openers.has(b.line)) - Number(openers.has(a.line)) || b.index - a.index,
    )
    .filter(({ rank }, position) => position < (rank === ranks.routine ? minLines : maxLines))
    .sort((a, b) => a.index - b.index)
    .map(({ line: { atMs, program, pid, message }, count, rank }) => {
      const text =
        program === '' ? message.trim() : `${program}${pid === null ? '' : `[${pid}]`}: ${message}`;
      return {
        atMs,
        count,
        text: plainTextWithEnd(text, maxLineLength),
        ...(rank === ranks.proof && { isProof: true }),
      };
    });
}

/** Returns the first lines of each burst from the kernel, which states a problem before its details. */
function reportOpeners(lines: readonly TimedLine[]): Set<TimedLine> {
  const kernel = lines.filter(({ program }) => program === 'kernel');
  return new Set(
    kernel.filter(
      ({ atMs }, index) => atMs - (kernel[index - openerCount]?.atMs ?? Number.NEGATIVE_INFINITY) > besideMs,
    ),
  );
}

/** Whether a line names something. A name such as `local` is also a word, so it must be quoted or part of a path or a unit. */
function mentions(line: JournalLine, name: string): boolean {
  const { program, privateMessage: message = line.message } = line;
  const escaped = name.replace(/[^\w\s]/g, '\\$&');
  return (
    program === name ||
    (message.includes(name) &&
      new RegExp(
        String.raw`['"/=]${escaped}(?:['"/\s,]|$)|(?:^|\s)${escaped}(?::|\.service\b)|-${escaped}\.mount\b`,
      ).test(message))
  );
}

/** Returns the lines of the kernel's reports about another guest's process. Such a report names the process at its end. */
function findForeignReports(entries: readonly OwnedLine[]): Set<TimedLine> {
  const found = new Set<TimedLine>();
  let end: OwnedLine | undefined;
  for (const entry of entries.toReversed()) {
    const { line, owner } = entry;
    if (line.program !== 'kernel') continue;
    if (owner !== null && namedPids(line.message).length > 0) end = entry;
    else if (end?.owner === 'other' && end.line.atMs - line.atMs <= besideMs) found.add(line);
  }
  return found;
}

/** Returns for each line the owner of the closest line that has one, if that was logged at about the same time. */
function nearestOwners(entries: readonly OwnedLine[]): (string | null)[] {
  const sweep = (indexes: readonly number[]): number[] => {
    const found: number[] = [];
    let last = -1;
    for (const index of indexes) found[index] = last = entries[index]?.owner == null ? last : index;
    return found;
  };
  const indexes = entries.map((_, index) => index);
  const previous = sweep(indexes);
  const next = sweep(indexes.toReversed());
  return entries.map(({ line }, index) => {
    const [nearest] = [next[index] ?? -1, previous[index] ?? -1]
      .flatMap((other) => {
        const entry = entries[other];
        return entry === undefined
          ? []
          : {
              owner: entry.owner,
              gapMs: Math.abs(entry.line.atMs - line.atMs),
              distance: Math.abs(other - index),
            };
      })
      .sort((a, b) => a.gapMs - b.gapMs || a.distance - b.distance);
    return nearest !== undefined && nearest.gapMs <= besideMs ? nearest.owner : null;
  });
}
