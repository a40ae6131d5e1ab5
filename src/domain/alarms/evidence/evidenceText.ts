import { formatDayAndTime, formatTimeWithSeconds } from '../../../base/formatTime.ts';
import { plainText } from '../../../base/text.ts';
import type {
  AlarmEvidence,
  LogExcerpt,
  RecentChange,
  SubjectEvidence,
} from '../../../contract/model/alarms/alarmEvidence.ts';
import { adviceForError } from '../../states/errorAdvice.ts';
import { evidenceMessages as messages } from './evidenceMessages.ts';

/** Arranges the evidence of an alarm for pages, terminals and messages. Every text is one line without control characters. */

/** A labeled part of the evidence. */
export interface EvidenceSection {
  readonly label: string;
  /** A quote is a text from the node, and anything else is ours. */
  readonly lines: readonly {
    readonly text: string;
    readonly isQuote?: boolean;
    readonly isDeciding?: boolean;
  }[];
  /** The end of the period in the node's journal, or the task, from which the lines are taken. */
  readonly logAtMs?: number;
  readonly upid?: string;
}

const maxLength = 1_000;
const own = (text: string) => ({ text: plainText(text, maxLength) });
const quote = (text: string) => ({ ...own(text), isQuote: true });

/** Describes a change without its time: "machine: q35 → pc, by root@pam". */
export function changeText({ type, name, before, after, user }: RecentChange): string {
  const values = { name, before: before ?? messages.unset(), after: after ?? messages.unset() };
  const ofSetting =
    before !== undefined ? 'settingChanged' : after === null ? 'settingRemoved' : 'settingSet';
  const change =
    messages[type === 'node' ? 'moved' : type === 'kernel' ? 'kernelChanged' : ofSetting](values);
  return user === null ? change : messages.byUser({ change, user });
}

/** Returns a line of a log with the number of similar ones. */
export function excerptLineText({ text, count }: Omit<LogExcerpt['lines'][number], 'atMs'>): string {
  return count > 1 ? messages.repeated({ text, count }) : text;
}

/**
 * Returns the sections about one subject, the most conclusive first.
 *
 * @param explanation the text above them. A task's error that it quotes is not repeated.
 */
export function evidenceSections(subject: SubjectEvidence, explanation = ''): EvidenceSection[] {
  const { cause, failures, namedSettings, bindMounts = [], logs, changes, omittedChanges } = subject;
  const timed = (change: RecentChange): string => {
    const text = changeText(change);
    const until = formatDayAndTime(change.atMs);
    const from = formatDayAndTime(change.afterMs ?? change.atMs);
    return from === until
      ? messages.atTime({ change: text, time: until })
      : messages.betweenTimes({ change: text, from, until });
  };
  const sections: EvidenceSection[] = [
    { label: messages.cause(), lines: cause === null ? [] : [own(cause.text)] },
    ...failures.map(({ title, error, lines, upid }) => ({
      label: messages.failure(),
      lines: [
        own(
          upid !== null && explanation.includes(`"${error}`) ? title : messages.failureLine({ title, error }),
        ),
        ...markDecidingLine(lines, explanation),
      ],
      ...(upid !== null && { upid }),
    })),
    {
      label: messages.namedSettings(),
      lines: namedSettings.map((setting) => quote(messages.setting(setting))),
    },
    { label: messages.bindMounts(), lines: bindMounts.map((setting) => quote(messages.setting(setting))) },
    ...logs.map(({ period, lines, note, untilMs }) => ({
      label: period === 'previousBoot' ? messages.loggedBeforeBoot() : messages.logged(),
      lines: [
        ...lines.map((line) => ({
          ...quote(`${formatTimeWithSeconds(line.atMs)} ${excerptLineText(line)}`),
          ...(line.isProof && { isDeciding: true }),
        })),
        ...(note === null ? [] : [own(note.text)]),
      ],
      logAtMs: untilMs,
    })),
    {
      label: messages.changed(),
      lines: [
        ...changes.map((change) => own(timed(change))),
        ...(omittedChanges > 0 ? [own(messages.moreChanges({ count: omittedChanges }))] : []),
      ],
    },
  ];
  return sections.filter(({ lines }) => lines.length > 0);
}

/** Marks the line of a task's log with a known error, or else with the error that the alarm quotes, or else its last error. */
function markDecidingLine(lines: readonly string[], explanation: string): EvidenceSection['lines'] {
  const deciding =
    lines.find((line) => adviceForError(line) !== null) ??
    lines.find((line) => explanation.includes(`"${line.replace(/^(?:INFO|ERROR): /, '')}"`)) ??
    lines.findLast((line) => line.startsWith('ERROR: '));
  return lines.map((line) => ({ ...quote(line), ...(line === deciding && { isDeciding: true }) }));
}

/** Returns the sentences about what the evidence lacks. */
export function evidenceGapTexts({ gaps, omittedSubjects: count }: AlarmEvidence): string[] {
  return [
    ...gaps.map(({ text }) => plainText(text, maxLength)),
    ...(count > 0 ? [messages.moreSubjects({ count })] : []),
  ];
}

/**
 * Formats evidence as indented plain text, without the errors that the explanation above it quotes.
 *
 * @param mark precedes the deciding lines, and has two characters.
 */
export function evidenceLines(evidence: AlarmEvidence, explanation = '', mark = '  '): string[] {
  return [
    ...evidence.subjects.flatMap((subject) => {
      const lines = evidenceSections(subject, explanation).flatMap(({ label, lines }) => [
        `  ${label}`,
        ...lines.map(({ text, isDeciding }) => `  ${isDeciding ? mark : '  '}${text}`),
      ]);
      return lines.length === 0 ? [] : [plainText(subject.label), ...lines];
    }),
    ...evidenceGapTexts(evidence),
  ];
}

/** Returns the proven cause as a title, and the evidence without it. A cause of only some subjects is no title. */
export function splitTitle(evidence: AlarmEvidence | undefined): {
  readonly title: string | null;
  readonly rest: AlarmEvidence | undefined;
} {
  const [subject, other] = evidence?.subjects ?? [];
  if (evidence === undefined || subject?.cause == null || other !== undefined || evidence.omittedSubjects > 0)
    return { title: null, rest: evidence };
  return {
    title: plainText(subject.cause.text, 300).replace(/\.$/, ''),
    rest: { ...evidence, subjects: [{ ...subject, cause: null }] },
  };
}

/** Returns the first cause that a log line proves. */
export function provenCause(evidence: AlarmEvidence | undefined): string | null {
  return evidence?.subjects.find(({ cause }) => cause !== null)?.cause?.text ?? null;
}
