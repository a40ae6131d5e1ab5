import { systemClock } from '../../../base/clock.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { guestLabel, guestTitle } from '../../../contract/guestName.ts';
import {
  backupJobPrefix,
  replicationPrefix,
  replicationSchedulePrefix,
} from '../../../contract/model/fleetEvent.ts';
import { type HistoryEntry, type HistoryGap, historyEntrySchema } from '../../../contract/model/history.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { changeResult, isChange, whoText } from '../../../ui/history/changeText.ts';
import { changeText, subjectText } from '../../../ui/history/eventRows.ts';
import { daySchema, rangeMs } from '../../../ui/history/historyFilter.ts';
import { printNotes, UsageError } from '../../commandLine.ts';
import { defineCommand, parseId, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, reportGaps } from '../common/output.ts';
import { releasedAction, releasedResult } from '../common/releasedWords.ts';
import { tableLines, terminalWidth } from '../common/table.ts';
import { resolveGuest } from '../common/targets.ts';

interface Options {
  readonly node?: string;
  readonly person?: string;
  readonly from?: string;
  readonly to?: string;
  readonly failed?: true;
  readonly states?: true;
  readonly limit?: string;
}

const defaultLimit = 100;
const maxPageSize = 1_000;
const jobPrefixes = [backupJobPrefix, replicationPrefix, replicationSchedulePrefix];

/** Lists who changed what, newest first. */
export const historyCommand = defineCommand<Options>(
  (command) =>
    withCluster(command)
      .argument('[GUEST]', messages.guestArgument())
      .option('--node <NAME>', messages.historyNodeOption())
      .option('--person <NAME>', messages.personOption())
      .option('--from <DATE>', messages.fromOption())
      .option('--to <DATE>', messages.toOption())
      .option('--failed', messages.failedOption())
      .option('--states', messages.statesOption())
      .option('--limit <COUNT>', messages.limitOption({ count: defaultLimit })),
  async (server, [given], options) => {
    const limit = options.limit === undefined ? defaultLimit : parseId(options.limit);
    const until = parseDay(options.to, '23:59:59.999');
    const since = parseDay(options.from, '00:00') ?? Math.max(0, (until ?? systemClock.now()) - rangeMs.week);
    if (until !== undefined && since > until) throw new UsageError(messages.datesReversed());
    // A deleted guest still has a history, so a VMID is not looked up.
    const guest =
      given === undefined || /^\d+$/.test(given)
        ? undefined
        : await resolveGuest(server, given, options.cluster);
    const cluster = guest?.cluster ?? options.cluster;
    // Job changes are stored as states.
    const addsJobs = !options.states;
    const isListed = (event: HistoryEntry): boolean =>
      !addsJobs || isChange(event) || jobPrefixes.some((prefix) => event.subject.startsWith(prefix));
    const query = {
      cluster,
      since,
      until,
      node: options.node,
      person: options.person,
      vmid: given === undefined ? undefined : String(guest?.vmid ?? parseId(given)),
      kind: options.states ? undefined : `config,task,action${addsJobs ? ',rule,guest' : ''}`,
      failed: options.failed && ('true' as const),
    };
    const events: HistoryEntry[] = [];
    let gaps: readonly HistoryGap[] = [];
    let before: string | undefined;
    do {
      const paging = {
        before,
        limit: Math.min(limit - events.length + (addsJobs ? defaultLimit : 0), maxPageSize),
      };
      const page = await server.call(routes.history, {
        query: { ...query, ...paging },
        timeoutMs: longTimeoutMs,
      });
      events.push(...page.events.filter(isListed));
      gaps = page.gaps ?? [];
      before = page.next ?? undefined;
    } while (before !== undefined && events.length < limit);

    const names = new Map(
      events.flatMap((event) =>
        event.name === null ? [] : [[`${event.cluster}/${event.vmid}`, event.name]],
      ),
    );
    const isTruncated = events.splice(limit).length > 0 || before !== undefined;
    const isDefaultRange = options.from === undefined && options.to === undefined;
    const json = {
      events: events.map((event) => toWire(historyEntrySchema, event)),
      isTruncated,
      // The default range starts at each cluster's first record, if that is less than a week old.
      gaps: gaps.filter(({ isBeforeRecords }) => !(isDefaultRange && isBeforeRecords)),
    };
    printResult(options, json, () =>
      tableLines(
        messages.historyColumns(),
        events.map((event) => toCells(event, names)),
      ),
    );
    const notes = (reason: string) =>
      gaps.flatMap((gap) => (gap.reason === reason ? `${gap.cluster}: ${gap.message}` : []));
    if (events.length === 0) printNotes(messages.noMatches());
    if (isTruncated) printNotes(messages.historyTruncated());
    printNotes(...notes('users'), ...(isDefaultRange ? notes('period') : []));
    const { clusters } = await server.call(queryRoutes.summary, { query: { cluster } });
    return reportGaps(clusters, ...notes('tasks'), ...(isDefaultRange ? [] : notes('period')));
  },
);

function toCells(event: HistoryEntry, names: ReadonlyMap<string, string>): string[] {
  const { atMs, cluster } = event;
  const isPiped = terminalWidth() === null;
  const result = isChange(event) ? changeResult(event) : null;
  return [
    formatDayAndTime(atMs),
    cluster,
    whoText(event),
    subjectText(
      event,
      (vmid) => ({ vmid, name: names.get(`${cluster}/${vmid}`) ?? null }),
      isPiped ? guestLabel : guestTitle,
    ),
    isPiped ? releasedAction(changeText(event)) : changeText(event),
    result === null ? '' : isPiped ? releasedResult(result) : result.label,
  ];
}

/** Parses a local date. @throws UsageError */
function parseDay(text: string | undefined, time: string): number | undefined {
  if (text === undefined) return undefined;
  if (!daySchema.safeParse(text).success) throw new UsageError(messages.invalidDate({ text }));
  return Math.max(0, new Date(`${text}T${time}`).getTime());
}
