import { csvCell } from '../../base/csv.ts';
import { formatTime, formatUtcOffset, utcOffsetMinutes } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import { backupPageMessages as messages } from './backupPageMessages.ts';

/** The file formats of the reports on backups and recovery. */

/** The cells of a CSV file, by heading. */
export type CsvColumns<Row> = Readonly<Record<string, (row: Row) => string | number | null | undefined>>;

/** Formats a CSV file. No cell can be a formula. */
export function toCsv<Row>(columns: CsvColumns<Row>, rows: readonly Row[]): string {
  const lines = rows.map((row) => Object.values(columns).map((cell) => csvCell(cell(row) ?? null)));
  return [Object.keys(columns), ...lines].map((cells) => `${cells.join(',')}\r\n`).join('');
}

/** Formats a local date with its year: "2026-12-30". */
export function formatDate(timeMs: number): string {
  return new Date(timeMs + utcOffsetMinutes(timeMs) * 60_000).toISOString().slice(0, 10);
}

/** Escapes a text for an HTML document. */
export function escapeHtml(text: string): string {
  return plainText(text, 2_000).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

const reportStyle = `@page{size:landscape;margin:12mm}body{font:10pt system-ui,sans-serif;margin:1em}h1{font-size:16pt}
table{border-collapse:collapse;width:100%}th,td{border-bottom:1px solid #999;padding:3px 6px;text-align:left;vertical-align:top}
tr{break-inside:avoid}.problem>*{font-weight:bold}code{white-space:nowrap;font-size:8pt}`;

/** Escapes the lines of a cell. */
export function htmlLines(lines: readonly string[]): string {
  return lines.map(escapeHtml).join('<br>');
}

/** A report with one table. Only the cells are HTML. */
export interface HtmlReport<Row> {
  readonly title: string;
  readonly nowMs: number;
  readonly summary: string;
  readonly introduction: readonly string[];
  readonly columns: readonly (readonly [heading: string, cell: (row: Row) => string])[];
  readonly rows: readonly Row[];
  readonly isProblem: (row: Row) => boolean;
  readonly footnotes: readonly string[];
}

/** Formats a dated report as an HTML document without scripts. */
export function toHtmlReport<Row>(report: HtmlReport<Row>): string {
  const { nowMs, summary, introduction, columns, rows, isProblem, footnotes } = report;
  const date = formatDate(nowMs);
  const title = escapeHtml(report.title);
  const zone = formatUtcOffset(utcOffsetMinutes(nowMs));
  const paragraph = (text: string): string => `<p>${escapeHtml(text)}</p>`;
  const body = rows.map((row) => {
    const cells = columns.map(([, cell]) => `<td>${cell(row)}</td>`).join('');
    return `<tr${isProblem(row) ? ' class="problem"' : ''}>${cells}</tr>`;
  });
  return [
    '<!doctype html><html lang="en"><head><meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>${title}</title><style>${reportStyle}</style></head><body><main><h1>${title}</h1>`,
    paragraph(messages.reportCreated({ date, time: formatTime(nowMs), zone })),
    `<p><strong>${escapeHtml(summary)}</strong></p>`,
    ...introduction.map(paragraph),
    `<table><thead><tr>${columns.map(([heading]) => `<th scope="col">${escapeHtml(heading)}</th>`).join('')}</tr></thead><tbody>`,
    ...body,
    '</tbody></table>',
    ...footnotes.map(paragraph),
    '</main></body></html>\n',
  ].join('\n');
}
