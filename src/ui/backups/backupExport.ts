import { csvCell } from '../../base/csv.ts';
import { formatTime, formatUtcOffset, utcOffsetMinutes } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import {
  backupHealthState,
  backupTotals,
  copyState,
  explainBackupHealth,
  placeLabel,
  reportedHealth,
  summarizeBackups,
} from '../../domain/backups/backupHealth.ts';
import { restoreTestState } from '../../domain/backups/restoreTestState.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { backupPageMessages as messages } from './backupPageMessages.ts';
import { coveredGuestLabel } from './guestBackupList.ts';

/** Formats the backups of guests as CSV, and as a report for printing. The page and the command line share them. */

/** A guest with the name of its cluster. */
export interface ExportedGuest {
  readonly clusterName: string;
  readonly guest: GuestCoverage;
}

/** Lists each place with the state of its newest backup. */
export function describeCopies({ copies = [] }: GuestCoverage): string[] {
  return copies.map((copy) => messages.copyLine({ place: placeLabel(copy), state: copyState(copy).label }));
}

function problemsOf(guest: GuestCoverage): string {
  return joinSentences(...(guest.problems ?? explainBackupHealth(guest)));
}

function excludedOf({ excludedDisks }: GuestCoverage): string {
  return excludedDisks?.map(({ key }) => key).join(' ') ?? commonMessages.unknown();
}

const csvColumns: Readonly<Record<string, (row: ExportedGuest) => string | number | null>> = {
  cluster: ({ clusterName }) => clusterName,
  vmid: ({ guest }) => guest.vmid,
  name: ({ guest }) => guest.name,
  node: ({ guest }) => guest.node,
  health: ({ guest }) => reportedHealth(guest),
  newest_usable: ({ guest }) => (guest.usableMs == null ? null : new Date(guest.usableMs).toISOString()),
  days_with_backup: ({ guest }) => guest.days?.replace(/[^uv]/g, '').length ?? null,
  excluded_disks: ({ guest }) => excludedOf(guest),
  copies: ({ guest }) => describeCopies(guest).join('; '),
  problems: ({ guest }) => problemsOf(guest),
  last_test: ({ guest: { lastTest } }) =>
    lastTest === undefined ? null : new Date(lastTest.endedAtMs).toISOString(),
  last_test_result: ({ guest: { lastTest } }) =>
    lastTest === undefined ? null : restoreTestState(lastTest).label,
};

/** Formats one row per guest. No cell can be a formula. */
export function toBackupCsv(rows: readonly ExportedGuest[]): string {
  const lines = rows.map((row) => Object.values(csvColumns).map((cell) => csvCell(cell(row))));
  return [Object.keys(csvColumns), ...lines].map((cells) => `${cells.join(',')}\r\n`).join('');
}

/** Formats a local date with its year: "2026-12-30". */
export function formatDate(timeMs: number): string {
  return new Date(timeMs + utcOffsetMinutes(timeMs) * 60_000).toISOString().slice(0, 10);
}

function escapeHtml(text: string): string {
  return plainText(text, 2_000).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

const reportStyle = `@page{size:landscape;margin:12mm}body{font:10pt system-ui,sans-serif;margin:1em}h1{font-size:16pt}
table{border-collapse:collapse;width:100%}th,td{border-bottom:1px solid #999;padding:3px 6px;text-align:left;vertical-align:top}
tr{break-inside:avoid}.problem>*{font-weight:bold}code{white-space:nowrap;font-size:8pt}`;

/** Formats a dated report as an HTML document without scripts. @param notices what is missing from the rows. */
export function toBackupReport(
  rows: readonly ExportedGuest[],
  notices: readonly string[],
  nowMs: number,
): string {
  const date = formatDate(nowMs);
  const title = escapeHtml(messages.reportTitle({ date }));
  const zone = formatUtcOffset(utcOffsetMinutes(nowMs));
  const paragraph = (text: string): string => `<p>${escapeHtml(text)}</p>`;
  const columns: readonly (readonly [string, (row: ExportedGuest) => string])[] = [
    [commonMessages.cluster(), ({ clusterName }) => escapeHtml(clusterName)],
    [commonMessages.guest(), ({ guest }) => escapeHtml(coveredGuestLabel(guest))],
    [messages.result(), ({ guest }) => escapeHtml(backupHealthState(guest).label)],
    [
      messages.newest(),
      ({ guest: { usableMs } }) =>
        usableMs == null ? '' : `${formatDate(usableMs)} ${formatTime(usableMs)}`,
    ],
    [messages.days(), ({ guest }) => `<code>${escapeHtml(guest.days?.toUpperCase() ?? '')}</code>`],
    [messages.copies(), ({ guest }) => describeCopies(guest).map(escapeHtml).join('<br>')],
    [
      messages.lastTest(),
      ({ guest: { lastTest } }) =>
        escapeHtml(
          lastTest === undefined
            ? messages.notTested()
            : `${restoreTestState(lastTest).label}, ${formatDate(lastTest.endedAtMs)}`,
        ),
    ],
    [messages.excludedDisks(), ({ guest }) => escapeHtml(excludedOf(guest))],
    [messages.problems(), ({ guest }) => escapeHtml(problemsOf(guest))],
  ];
  const body = rows.map((row) => {
    const cells = columns.map(([, cell]) => `<td>${cell(row)}</td>`).join('');
    return `<tr${reportedHealth(row.guest) === 'ok' ? '' : ' class="problem"'}>${cells}</tr>`;
  });
  return [
    '<!doctype html><html lang="en"><head><meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>${title}</title><style>${reportStyle}</style></head><body><main><h1>${title}</h1>`,
    paragraph(messages.reportCreated({ date, time: formatTime(nowMs), zone })),
    `<p><strong>${escapeHtml(summarizeBackups(backupTotals(rows.map(({ guest }) => guest))))}</strong></p>`,
    ...notices.map(paragraph),
    `<table><thead><tr>${columns.map(([heading]) => `<th scope="col">${escapeHtml(heading)}</th>`).join('')}</tr></thead><tbody>`,
    ...body,
    '</tbody></table>',
    paragraph(messages.reportLegend()),
    paragraph(messages.reportLimits()),
    '</main></body></html>\n',
  ].join('\n');
}
