import { plainText } from '../../../base/text.ts';
import { isUnsupportedRoute, longTimeoutMs } from '../../../client/apiCaller.ts';
import { alarmRoutes } from '../../../contract/alarms/alarmRoutes.ts';
import { evidenceMessages } from '../../../domain/alarms/evidence/evidenceMessages.ts';
import { evidenceLines, splitTitle } from '../../../domain/alarms/evidence/evidenceText.ts';
import { incidentReport } from '../../../domain/alarms/evidence/incidentReport.ts';
import { evidenceScopeOf } from '../../../domain/alarms/kinds/evidenceScopes.ts';
import { CommandError, printNotes } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages } from '../common/operatorMessages.ts';
import { printResult, printsForPerson } from '../common/output.ts';
import { printRemedies } from '../common/remedyNotes.ts';
import { readCurrentAlarms, readWithAdvisories, shortAlarmId } from './alarmCommands.ts';
import { logsMessages as messages } from './logsMessages.ts';

/** Prints a current or past alarm with its evidence. */
export const explainCommand = defineCommand<{ readonly report?: boolean }>(
  (command) =>
    withCluster(command)
      .argument('<ALARM...>', operatorMessages.alarmArgument())
      .option('--report', messages.reportOption()),
  async (server, words, options) => {
    // An ID contains spaces, and is often pasted without quotes.
    const alarm = await readIncident(server, words.join(' '), options.cluster);
    const { summary, explanation, evidence, kind, endedMs, remedies, nextStep } = alarm;
    const none =
      evidenceMessages[
        evidence ? 'nothingFound' : evidenceScopeOf(kind) === null ? 'none' : 'notCollected'
      ]();
    const isActive = endedMs === null;
    const forScript = (): string[] => {
      const lines = evidence === undefined ? [] : evidenceLines(evidence, explanation);
      return [
        plainText(summary, 1_000),
        plainText(explanation, 4_000),
        '',
        ...(lines.length === 0 ? [none] : lines),
      ];
    };
    const step = isActive && nextStep !== '' ? [messages.nextStep({ step: plainText(nextStep, 2_000) })] : [];
    const forPerson = (): string[] => {
      const { title, rest } = splitTitle(evidence);
      const lines = rest === undefined ? [] : evidenceLines(rest, explanation, '> ');
      return [
        ...(title === null ? [] : [title]),
        plainText(summary, 1_000),
        ...step,
        ...(title === null ? [plainText(explanation, 4_000)] : []),
        '',
        ...(lines.length === 0 ? [none] : lines),
      ];
    };
    printResult(options, alarm, () =>
      options.report
        ? incidentReport(alarm).trimEnd().split('\n')
        : printsForPerson(options)
          ? forPerson()
          : forScript(),
    );
    // Standard output stays as scripts know it.
    if (!options.report && !options.json && !printsForPerson(options)) printNotes(...step);
    if (options.report && !options.json) printNotes(evidenceMessages.reviewReport());
    if (isActive && !options.report) printRemedies(options, [{ text: summary, remedies }]);
    return exitCodes.ok;
  },
);

/** Reads the latest occurrence of an alarm, given its full or short ID. */
export async function readIncident(server: ServerConnection, given: string, cluster: string | undefined) {
  const find = (alarms: readonly { readonly id: string }[]): string | undefined =>
    alarms.find(({ id }) => id === given || shortAlarmId(id) === given)?.id;
  const id =
    find(await readCurrentAlarms(server, cluster)) ??
    find((await server.call(alarmRoutes.alarmHistory, { query: { cluster } })).alarms) ??
    find(await readWithAdvisories(server, cluster)) ??
    given;
  const { alarm } = await server
    .call(alarmRoutes.alarmEvidence, { query: { id }, timeoutMs: longTimeoutMs })
    .catch((error: unknown) => {
      throw isUnsupportedRoute(error)
        ? new CommandError(messages.unsupported({ server: server.origin }))
        : error;
    });
  if (alarm === null) throw new CommandError(evidenceMessages.notFound({ id: plainText(given, 200) }));
  return alarm;
}
