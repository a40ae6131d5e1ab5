import type { ClusterView } from '../world/clusterView.ts';
import type { SimNode } from '../world/model.ts';
import { get, integerParameter, nodeFromPath, type Route, reply } from './route.ts';

/** The route for a node's system journal. */

interface Entry {
  readonly timeSeconds: number;
  /** The identifier and the message. */
  readonly text: string;
}

const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
const secondsPerHour = 3_600;

/**
 * `/nodes/{node}/journal`: entries for the node's boot, its tasks, hourly cron runs and Corosync link failures. The
 * first and last lines are journal cursors.
 */
export const journalRoutes: readonly Route[] = [
  get('/nodes/{node}/journal', ['/nodes/{node}', 'Sys.Syslog'], (context) => {
    const { query, view } = context;
    const node = nodeFromPath(context);
    const since = integerParameter(query, 'since', 0);
    const until = integerParameter(query, 'until', 0) || view.nowMs / 1000;
    const entries = entriesOf(view, node)
      .filter(({ timeSeconds }) => timeSeconds >= since && timeSeconds <= until)
      .sort((a, b) => a.timeSeconds - b.timeSeconds)
      .slice(-integerParameter(query, 'lastentries', 0));
    const lines = entries.map(({ timeSeconds, text }) => `${timestamp(timeSeconds)} ${node.name} ${text}`);
    return reply([cursor(1), ...lines, cursor(lines.length + 1)]);
  }),
];

function entriesOf({ cluster, nowMs, nodes }: ClusterView, node: SimNode): Entry[] {
  const bootSeconds = Math.floor(node.bootedAtMs / 1000);
  const lastCronSeconds = Math.floor(nowMs / 1000 / secondsPerHour) * secondsPerHour + 17 * 60;
  const cronTimes = Array.from({ length: 24 }, (_, hours) => lastCronSeconds - hours * secondsPerHour);
  return [
    { timeSeconds: bootSeconds, text: `kernel: Linux version ${node.packages.runningKernel}` },
    { timeSeconds: bootSeconds, text: 'systemd[1]: Reached target multi-user.target - Multi-User System.' },
    ...cronTimes
      .filter((timeSeconds) => timeSeconds > bootSeconds)
      .map((timeSeconds) => ({
        timeSeconds,
        text: 'CRON[4711]: (root) CMD (cd / && run-parts --report /etc/cron.hourly)',
      })),
    ...nodes.flatMap(({ name, nodeId, lostAtMs }) =>
      lostAtMs === null || name === node.name
        ? []
        : {
            timeSeconds: Math.floor(lostAtMs / 1000),
            text: `corosync[1302]:   [KNET  ] link: host: ${nodeId} link: 0 is down`,
          },
    ),
    ...cluster.tasks
      .listByNode(node.name)
      .flatMap(({ upid, pid, user, starttime, endtime, status }) => [
        { timeSeconds: starttime, text: `pvedaemon[${pid}]: <${user}> starting task ${upid}` },
        ...(endtime === undefined
          ? []
          : [{ timeSeconds: endtime, text: `pvedaemon[${pid}]: <${user}> end task ${upid} ${status}` }]),
      ]),
  ];
}

/** Formats a time as syslog does: `Nov 20 12:03:14`. Simulated nodes use UTC. */
function timestamp(timeSeconds: number): string {
  const date = new Date(timeSeconds * 1000);
  const iso = date.toISOString();
  return `${months[date.getUTCMonth()]} ${iso.slice(8, 10)} ${iso.slice(11, 19)}`;
}

function cursor(index: number): string {
  const id = '5d1c7e0a9b8f4c3d2e1f0a9b8c7d6e5f';
  return `s=${id};i=${index.toString(16)};b=${id};m=1;t=1;x=1`;
}
