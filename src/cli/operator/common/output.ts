import { plainText } from '../../../base/text.ts';
import type { DataStatus } from '../../../contract/model/fleetQueries.ts';
import { summaryMessages } from '../../../domain/summary/summaryMessages.ts';
import { printJson, printLines, printNotes } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { CommonOptions } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';

/** Prints results on standard output, and everything else on standard error. */

/** Prints a result as JSON or as text. */
export function printResult({ json }: CommonOptions, value: unknown, lines: () => readonly string[]): void {
  if (json === true) printJson(value);
  else printLines(lines());
}

/** Whether a person reads the result of a command, who then gets its preview. */
export const printsForPerson = ({ json }: CommonOptions): boolean =>
  json !== true && process.stdout.isTTY === true;

/** Names the clusters whose data is old or incomplete, and any other gaps. Returns the exit code. */
export function reportGaps(clusters: readonly DataStatus[], ...others: readonly (string | false)[]): number {
  const gaps = [
    ...clusters.flatMap(({ cluster, error }) => (error === null ? [] : `${cluster}: ${error}`)),
    clusters.length === 0 && messages.noClusters(),
    ...others,
  ].filter((gap) => gap !== false);
  printNotes(...gaps);
  return gaps.length === 0 ? exitCodes.ok : exitCodes.unknown;
}

/** Says which clusters a list of nodes, storages or backups leaves out. Returns whether those are all of them. */
export function reportUnmonitored(
  clusters: readonly Pick<DataStatus, 'cluster' | 'onlyMyGuests'>[],
): boolean {
  const omitted = clusters.filter(({ onlyMyGuests }) => onlyMyGuests);
  printNotes(...omitted.map(({ cluster }) => summaryMessages.onlyGuestsMonitored({ cluster })));
  return omitted.length > 0 && omitted.length === clusters.length;
}

/** Replaces the progress line of a terminal. An empty text removes it. */
export function showProgress(text: string): void {
  const { stderr } = process;
  if (stderr.isTTY) stderr.write(`\r\x1b[K${plainText(text, (stderr.columns || 80) - 1)}`);
}
