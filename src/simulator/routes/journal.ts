import { parameterError } from '../pveError.ts';
import type { ClusterView } from '../world/clusterView.ts';
import type { JournalEntry, PastBoot, SimNode } from '../world/model.ts';
import { isAtLeast } from '../world/release.ts';
import { get, integerParameter, nodeFromPath, type Route, type RouteReply, reply } from './route.ts';

/** The route for a node's system journal. It follows the responses of Proxmox's reader, version 1.4.0. */

interface NumberedEntry extends JournalEntry {
  readonly index: number;
  readonly boot: number;
}

const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
const hourMs = 3_600_000;
const errorPriority = 3;
const infoPriority = 6;
const rebootMarker = '-- Reboot --';

/** `/nodes/{node}/journal`: entries for the node's boots, its tasks, hourly cron runs and Corosync link failures. */
export const journalRoutes: readonly Route[] = [
  get('/nodes/{node}/journal', ['/nodes/{node}', 'Sys.Syslog'], (context) => {
    const { query, view } = context;
    const node = nodeFromPath(context);
    const priority = query.get('priority');
    if (priority !== null && !isAtLeast(view.cluster.release, '9.2'))
      throw parameterError({
        priority: 'property is not defined in schema and the schema does not allow additional properties',
      });
    const [, lowest = '0', highest = '7'] = /^(?:([0-7])\.\.)?([0-7])$/.exec(priority ?? '') ?? [];
    const entries = entriesOf(view, node).filter(
      (entry) =>
        (entry.priority ?? infoPriority) >= Number(lowest) &&
        (entry.priority ?? infoPriority) <= Number(highest),
    );
    return select(entries, {
      sinceMs: integerParameter(query, 'since', 0) * 1000,
      untilMs: integerParameter(query, 'until', 0) * 1000 || Number.POSITIVE_INFINITY,
      count: integerParameter(query, 'lastentries', 0),
      format: ({ atMs, text }) =>
        `${timestamp(atMs + view.cluster.utcOffsetMinutes * 60_000)} ${node.name} ${text}`,
    });
  }),
];

interface Selection {
  readonly sinceMs: number;
  /** Exclusive. */
  readonly untilMs: number;
  readonly count: number;
  readonly format: (entry: JournalEntry) => string;
}

/** Proxmox ignores the reader's exit code, so each failure is a response with status 200 and a broken body. */
function select(
  entries: readonly NumberedEntry[],
  { sinceMs, untilMs, count, format }: Selection,
): RouteReply {
  if (count > 0 && sinceMs > 0) return { data: null, rawBody: '' };
  const last = entries.at(-1);
  if (last === undefined || last.atMs < sinceMs) return { data: null, rawBody: '{"data":[' };
  const inRange = entries.filter(({ atMs }) => atMs >= sinceMs && atMs < untilMs);
  // The reader steps back one entry too far and then skips one, so `lastentries` never returns the very first.
  const selected = count === 0 ? inRange : inRange.slice(1).slice(-count);
  const next = entries.find(({ atMs }) => atMs >= Math.max(sinceMs, untilMs)) ?? last;
  const [first] = selected;
  if (first === undefined) return reply([cursor(next)]);
  const lines = selected.flatMap((entry, index) =>
    entry.boot === (selected[index + 1] ?? next).boot ? format(entry) : [format(entry), rebootMarker],
  );
  return reply([cursor(first), ...lines, cursor(next)]);
}

function entriesOf(view: ClusterView, node: SimNode): NumberedEntry[] {
  const { cluster, nowMs, nodes } = view;
  const current = { bootedAtMs: node.bootedAtMs, endedAtMs: nowMs, kernel: node.packages.runningKernel };
  const boots = [...(node.pastBoots ?? []), current];
  const lastCronMs = Math.floor(nowMs / hourMs) * hourMs + 17 * 60_000;
  const entries: JournalEntry[] = [
    ...boots.flatMap(bootEntries),
    ...Array.from({ length: 24 }, (_, hours) => ({
      atMs: lastCronMs - hours * hourMs,
      text: 'CRON[4711]: (root) CMD (cd / && run-parts --report /etc/cron.hourly)',
    })),
    ...nodes.flatMap(({ name, nodeId, lostAtMs }) =>
      lostAtMs === null || name === node.name
        ? []
        : { atMs: lostAtMs, text: `corosync[1302]:   [KNET  ] link: host: ${nodeId} link: 0 is down` },
    ),
    ...cluster.tasks.listByNode(node.name).flatMap(({ upid, pid, user, starttime, endtime, status }) => [
      { atMs: starttime * 1000, text: `pvedaemon[${pid}]: <${user}> starting task ${upid}` },
      // A task that its node's failure has ended gets its status only after the boot.
      ...(endtime === undefined || status === 'unexpected status'
        ? []
        : taskEndEntries(endtime * 1000, `pvedaemon[${pid}]`, `<${user}> end task ${upid}`, status ?? '')),
    ]),
    ...(node.journal ?? []),
  ];
  const offsetMs = (node.clockOffsetSeconds ?? 0) * 1000;
  return entries
    .sort((a, b) => a.atMs - b.atMs)
    .flatMap((entry, index) => {
      const boot = boots.findIndex(
        ({ bootedAtMs, endedAtMs }) => entry.atMs >= bootedAtMs && entry.atMs <= endedAtMs,
      );
      return boot < 0 ? [] : { ...entry, atMs: entry.atMs + offsetMs, index, boot };
    });
}

/** Follows `fork_worker` and `log_task_result` in pve-common: a failed task logs its error twice, with the priority `err`. */
function taskEndEntries(atMs: number, program: string, head: string, status: string): JournalEntry[] {
  const end = { atMs, text: `${program}: ${head} ${status}` };
  if (/^(?:OK$|WARNINGS)/.test(status)) return [end];
  return [
    { atMs, text: `${program}: ${status}`, priority: errorPriority },
    { ...end, priority: errorPriority },
  ];
}

function bootEntries({ bootedAtMs: atMs, kernel }: PastBoot): JournalEntry[] {
  return [
    { atMs, text: `kernel: Linux version ${kernel}` },
    { atMs, text: 'systemd-journald[412]: Journal started' },
    { atMs, text: 'systemd[1]: Reached target multi-user.target - Multi-User System.' },
  ];
}

/** Formats a time as syslog does, without a year or a zone: `Nov 20 12:03:14`. */
function timestamp(localMs: number): string {
  const date = new Date(localMs);
  const iso = date.toISOString();
  return `${months[date.getUTCMonth()]} ${iso.slice(8, 10)} ${iso.slice(11, 19)}`;
}

/** `t` is the entry's time in microseconds. */
function cursor({ index, boot, atMs }: NumberedEntry): string {
  const id = '5d1c7e0a9b8f4c3d2e1f0a9b8c7d6e';
  const hex = (value: number): string => Math.floor(value).toString(16);
  return `s=${id}5f;i=${hex(index + 1)};b=${id}${hex(boot).padStart(2, '0')};m=1;t=${hex(atMs * 1000)};x=1`;
}
