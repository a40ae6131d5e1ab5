import { plainText } from '../../base/text.ts';
import type { AuditEntry } from '../../contract/intent/audit.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { activityMessages } from './activityMessages.ts';
import { journalActionLabel, journalState } from './journalStates.ts';

/** Renders the audit log as a text document. */

/** The input for rendering the audit journal as a text document. */
export interface JournalInput {
  readonly connectionName: string;
  /** Newest first. */
  readonly entries: readonly AuditEntry[];
  /** Whether the server has older entries. */
  readonly isTruncated: boolean;
}

/** Renders the audit journal as text: one line per entry, followed by its message. Times are in UTC. */
export function journalText({ connectionName, entries, isTruncated }: JournalInput): string {
  const lines = [
    `# ${activityMessages.journalHeader({ connection: plainText(connectionName, 60) })}`,
    `# ${activityMessages.journalCommands()}`,
    '',
    ...entries.flatMap(entryLines),
  ];
  if (entries.length === 0) lines.push(activityMessages.journalEmpty());
  if (isTruncated) lines.push('', `# ${activityMessages.journalTruncated()}`);
  return `${lines.join('\n')}\n`;
}

function entryLines(entry: AuditEntry): string[] {
  const timeText = entry.at === null ? activityMessages.timeNotReported() : utcText(entry.at);
  const line = [
    timeText,
    `#${entry.seq}`,
    journalState(entry).label,
    actorName(entry.actor),
    journalActionLabel(entry),
  ].join('  ');
  const message = plainText(entry.message ?? '', 300);
  return message === '' ? [line] : [line, `    ${message}`];
}

/** Formats epoch seconds as "2026-03-01 12:00:00". An invalid time is shown as not reported. */
function utcText(seconds: number): string {
  const time = new Date(seconds * 1000);
  return Number.isNaN(time.getTime())
    ? activityMessages.timeNotReported()
    : time.toISOString().replace('T', ' ').slice(0, 19);
}
