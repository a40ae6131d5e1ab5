import { systemClock } from '../../../base/clock.ts';
import { formatUtcOffset } from '../../../base/formatTime.ts';
import { plainText } from '../../../base/text.ts';
import { isUnsupportedRoute, longTimeoutMs } from '../../../client/apiCaller.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { maxNodeRows } from '../../../contract/model/nodeDetail.ts';
import { defaultJournalLines, maxJournalTimeMs } from '../../../contract/model/nodeJournal.ts';
import type { Incident } from '../../../domain/alarms/evidence/incidentReport.ts';
import { nodeJournalMessages } from '../../../domain/text/nodeJournalMessages.ts';
import { journalErrorText, journalLines, parseMoment } from '../../../domain/text/nodeJournalText.ts';
import { nodeOfUpid, parseUpid } from '../../../pve/upid.ts';
import { CommandError, printNotes, UnknownAnswerError, UsageError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { printResult } from '../common/output.ts';
import { clusterOfNodes } from '../common/targets.ts';
import { readIncident } from './explainCommand.ts';
import { logsMessages as messages } from './logsMessages.ts';

interface Options {
  readonly at?: string;
  readonly task?: string;
  readonly alarm?: string;
  readonly lines?: number;
}

interface Moment {
  readonly node: string;
  readonly atMs: number | undefined;
  readonly cluster?: string;
}

/** Prints a node's journal at a moment, or its end. */
export const logsCommand = defineCommand<Options>(
  (command) =>
    withCluster(command)
      .argument('[NODE]', messages.nodeArgument())
      .option('--at <TIME>', messages.atOption())
      .option('--task <UPID>', messages.taskOption())
      .option('--alarm <ALARM>', messages.alarmOption())
      .option('--lines <COUNT>', messages.linesOption({ count: defaultJournalLines }), parseLines),
  async (server, [given], options) => {
    if ([options.at, options.task, options.alarm].filter(Boolean).length > 1)
      throw new UsageError(messages.oneMoment());
    const moment =
      options.alarm === undefined
        ? momentOf(given, options)
        : momentOfAlarm(given, await readIncident(server, options.alarm, options.cluster));
    const node = given ?? moment.node;
    const cluster = await clusterOfNodes(server, [node], moment.cluster ?? options.cluster);
    const query = { at: moment.atMs, lines: options.lines };
    const journal = await server
      .call(routes.nodeJournal, { params: { cluster, node }, query, timeoutMs: longTimeoutMs })
      .catch((error: unknown) => {
        throw isUnsupportedRoute(error)
          ? new CommandError(messages.unsupported({ server: server.origin }))
          : error;
      });
    const failure = journalErrorText(journal);
    if (failure !== null) throw new UnknownAnswerError(failure);
    printResult(options, journal, () => journalLines(journal));
    const zone = journal.utcOffsetMinutes;
    if (zone !== null && !options.json) printNotes(nodeJournalMessages.zone({ zone: formatUtcOffset(zone) }));
    return exitCodes.ok;
  },
);

function momentOf(node: string | undefined, { at, task }: Options): Moment {
  if (task !== undefined) {
    const atMs = parseUpid(task).startSeconds * 1000;
    const taskNode = nodeOfUpid(task);
    if (taskNode === null || !(atMs > 0 && atMs <= maxJournalTimeMs))
      throw new UsageError(messages.invalidTask({ text: plainText(task, 80) }));
    return { node: taskNode, atMs };
  }
  if (node === undefined) throw new UsageError(messages.nodeRequired());
  const atMs = at === undefined ? undefined : parseMoment(at, systemClock.now());
  if (atMs === null) throw new UsageError(nodeJournalMessages.invalidTime({ text: plainText(at ?? '', 40) }));
  return { node, atMs };
}

function momentOfAlarm(given: string | undefined, { cluster, evidence, sinceMs }: Incident): Moment {
  const subject = evidence?.subjects.find(({ node }) => node === (given ?? node));
  const node = given ?? subject?.node;
  if (node === undefined) throw new UsageError(messages.alarmWithoutNode());
  const atMs = Math.floor(subject?.logs.at(-1)?.untilMs ?? subject?.atMs ?? sinceMs);
  return { node, atMs, ...(cluster !== null && { cluster }) };
}

function parseLines(text: string): number {
  if (!/^[1-9]\d{0,3}$/.test(text) || Number(text) > maxNodeRows)
    throw new UsageError(messages.invalidLines({ text: plainText(text, 40), max: maxNodeRows }));
  return Number(text);
}
