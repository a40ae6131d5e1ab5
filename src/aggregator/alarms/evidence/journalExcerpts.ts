import type { Clock } from '../../../base/clock.ts';
import { formatDuration } from '../../../base/format.ts';
import { withoutCommandLines } from '../../../base/withoutCommandLines.ts';
import type { LogExcerpt, SubjectEvidence } from '../../../contract/model/alarms/alarmEvidence.ts';
import { evidenceMessages as messages } from '../../../domain/alarms/evidence/evidenceMessages.ts';
import type { EvidenceTarget } from '../../../domain/alarms/evidence/evidenceTargets.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { orNull } from '../../../http/orNull.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { type JournalLine, rebootMarker } from '../../../pve/journal.ts';
import { type JournalPage, type JournalRequest, readJournal } from '../../collect/journal/readJournal.ts';
import {
  endsWithKernelReport,
  lastMinutes,
  quoteLines,
  type RankedLine,
  rankFence,
  rankLastLines,
  rankLines,
  type TimedLine,
} from './selectLines.ts';

/** Reads the excerpts of journals for one alarm. Times are epoch milliseconds on the node's clock. */

export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Finding {
  readonly excerpt: LogExcerpt;
  readonly cause: SubjectEvidence['cause'];
}

const linesPerPage = 1_000;
const maxPages = 3;
const maxWarnings = 200;
/** How wrong the known time of a boot can be. */
const bootMarginMs = 45_000;

export class JournalExcerpts {
  readonly #get: PveGet;
  readonly #clock: Clock;
  /** Guests that fail together share their requests. */
  readonly #pages = new Map<string, Promise<JournalPage>>();

  constructor(get: PveGet, clock: Clock) {
    this.#get = get;
    this.#clock = clock;
  }

  /**
   * Quotes what was logged about a subject. Rejects with `HttpFailure`.
   *
   * @param reported the errors and the task log that the evidence covers elsewhere.
   */
  async around(target: EvidenceTarget, period: Period, reported: readonly string[] = []): Promise<Finding> {
    const { node, guest, names, programs } = target;
    const fromMs = Math.floor(period.fromMs / 1000) * 1000;
    const untilMs = Math.floor(period.untilMs / 1000) * 1000;
    const { lines, isComplete } = await this.#readBack(node, untilMs + 1000, (read) =>
      read.some(({ atMs }) => (atMs ?? fromMs) < fromMs),
    );
    const timed = await this.#withWarnings(node, untilMs + 1000, lines);
    const isAboutNames = target.period === 'onset' && guest !== undefined && names.length > 0;
    const ranked = rankLines(
      timed,
      { vmid: guest?.vmid ?? null, names, programs, isAboutNames },
      { fromMs, untilMs },
    );
    const hasEnded = target.period === 'stop' || target.period === 'crash';
    const proof = ranked.findLast((line) => hasEnded && guest && provesOutOfMemoryKill(line, guest.vmid));
    const repeats = new Set(reported.map(withoutCommandLines).map(repeatKey));
    const quoted = quoteLines(
      ranked.filter((line) => line === proof || !repeats.has(repeatKey(line.message))),
      proof,
    );
    const params = { node: nameText(node), duration: formatDuration(untilMs - fromMs) };
    // Silence is a finding only about something that has ended, and that no failed task explains.
    const isSilent = ranked.length === 0 && target.task === undefined && target.period !== 'onset';
    const code = !isComplete ? 'flooded' : isSilent ? 'nothing' : null;
    return {
      excerpt: {
        period: 'event',
        untilMs,
        lines: quoted,
        note: code && { code, text: messages[code](params) },
      },
      cause:
        proof === undefined
          ? null
          : { code: 'outOfMemory', text: messages.outOfMemory({ guest: target.label }) },
    };
  }

  /** Quotes the end of the boot before this one. Rejects with `HttpFailure`. */
  async beforeBoot(node: string, bootMs: number): Promise<Finding> {
    const untilMs = Math.ceil(bootMs / 1000) * 1000;
    const isEarlier = ({ text, atMs }: JournalLine): boolean =>
      text === rebootMarker || (atMs ?? bootMs) < bootMs - bootMarginMs;
    const { lines, isComplete } = await this.#readBack(node, untilMs, (read) => read.some(isEarlier));
    const markers = lines.flatMap(({ text }, index) => (text === rebootMarker ? index : []));
    // A marker that is followed by old lines begins the previous boot, rather than ending it.
    const last = markers.at(-1) ?? -1;
    const isEnd = last >= 0 && !lines.slice(last + 1).some(isEarlier);
    const start = (isEnd ? (markers.at(-2) ?? -1) : last) + 1;
    const previous = lines.some(isEarlier) ? lines.slice(start, isEnd ? last : undefined) : [];
    const timed = await this.#withWarnings(node, untilMs, previous);
    const firstMs = previous[0]?.atMs ?? Number.POSITIVE_INFINITY;
    const endMs = previous.at(-1)?.atMs ?? untilMs;
    const own = timed.filter(({ atMs }) => atMs >= firstMs && atMs <= endMs);
    const isShutdown = previous
      .slice(-20)
      .some(({ program, message }) => program === 'systemd-journald' && message === 'Journal stopped');
    const fence = isShutdown ? null : findFence(node, own);
    const abruptEnd = endsWithKernelReport(own) ? 'endsWithKernelReport' : 'endsAbruptly';
    const ending = isShutdown ? 'endsWithShutdown' : fence === null ? abruptEnd : null;
    const code = previous.length > 0 ? ending : isComplete ? 'noPreviousBoot' : 'flooded';
    const params = { node: nameText(node) };
    return {
      excerpt: {
        period: 'previousBoot',
        untilMs: endMs,
        lines: quoteLines(fence?.ranked ?? rankLastLines(own)),
        note: code && { code, text: messages[code](params) },
      },
      cause: fence?.cause ?? null,
    };
  }

  /** Reads pages backward until they suffice, the journal begins, or the limit is reached. */
  async #readBack(
    node: string,
    endMs: number,
    suffices: (lines: readonly JournalLine[]) => boolean,
  ): Promise<{ readonly lines: readonly JournalLine[]; readonly isComplete: boolean }> {
    let lines: readonly JournalLine[] = [];
    let untilMs = endMs;
    let hasGap = false;
    for (let count = 0; count < maxPages; count += 1) {
      const page = await this.#read({ node, untilMs, count: linesPerPage });
      lines = [...page.lines, ...lines];
      if (!page.hasEarlier || suffices(lines)) return { lines, isComplete: !hasGap };
      // The page has only a part of its first second, so the next one repeats that second unless it fills a page.
      const firstMs = lines.find(({ atMs }) => atMs !== null)?.atMs ?? untilMs - 1000;
      const later = page.lines.findIndex(({ atMs }) => (atMs ?? 0) > firstMs);
      const repeats = later >= 0 && later < page.lines.length / 2;
      if (repeats) lines = lines.slice(later);
      hasGap ||= !repeats;
      untilMs = repeats ? firstMs + 1000 : firstMs;
    }
    return { lines, isComplete: false };
  }

  /** Marks the warnings, and adds those that a flood has displaced. Older nodes reject the request. */
  async #withWarnings(node: string, untilMs: number, lines: readonly JournalLine[]): Promise<TimedLine[]> {
    if (lines.length === 0) return [];
    const warnings =
      (await orNull(this.#read({ node, untilMs, count: maxWarnings, onlyWarnings: true })))?.lines ?? [];
    const warningTexts = new Set(warnings.map(({ text }) => text));
    const texts = new Set(lines.map(({ text }) => text));
    return [...warnings.filter(({ text }) => !texts.has(text)), ...lines]
      .flatMap(({ atMs, ...line }) =>
        atMs === null ? [] : { ...line, atMs, isWarning: warningTexts.has(line.text) },
      )
      .sort((a, b) => a.atMs - b.atMs);
  }

  #read(request: JournalRequest): Promise<JournalPage> {
    const key = JSON.stringify(request);
    const page = this.#pages.get(key) ?? readJournal(this.#get, request, this.#clock.now());
    this.#pages.set(key, page);
    return page;
  }
}

/** Returns what an error has in common in the journal and in a task's log, which add their own prefixes. */
function repeatKey(text: string): string {
  return text
    .trim()
    .replace(/^(?:TASK )?ERROR: /, '')
    .slice(0, 200);
}

/** Returns the proof that HA's watchdog has ended a boot. Its lines have no priority, because they go to standard error. */
function findFence(
  node: string,
  boot: readonly TimedLine[],
): { readonly ranked: RankedLine[]; readonly cause: Finding['cause'] } | null {
  const lines = lastMinutes(boot);
  const expiry = lines.findLast(
    ({ program, message }) => program === 'watchdog-mux' && message.includes('watchdog expired'),
  );
  if (expiry === undefined) return null;
  const quorum = lines
    .slice(0, lines.indexOf(expiry))
    .findLast(({ program, message }) => program === 'pmxcfs' && /node (?:lost|has) quorum$/.test(message));
  const hasLostQuorum = quorum?.message.endsWith('lost quorum') === true;
  const text = (hasLostQuorum ? messages.watchdogWithoutQuorum : messages.watchdog)({ node: nameText(node) });
  return {
    ranked: rankFence(lines, hasLostQuorum ? [quorum, expiry] : [expiry]),
    cause: { code: 'watchdog', text, ...(hasLostQuorum && { hasLostQuorum }) },
  };
}

/** A killed process inside a container proves nothing, because the container usually keeps running. */
function provesOutOfMemoryKill({ program, message }: JournalLine, vmid: number): boolean {
  if (program === 'kernel') return message.includes(`task_memcg=/qemu.slice/${vmid}.scope,task=kvm,`);
  const units = [`${vmid}.scope`, `pve-container@${vmid}.service`];
  return (
    program === 'systemd' &&
    units.some((unit) => message.startsWith(`${unit}: Failed with result 'oom-kill'`))
  );
}
