import type { ClusterView } from '../world/clusterView.ts';
import type { SimNode } from '../world/model.ts';
import { get, integerParameter, pathNode, type Route, reply } from './route.ts';

/** The route for a node's system journal. */

interface Entry {
  readonly timeS: number;
  /** The identifier and the message. */
  readonly text: string;
}

const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
const hourS = 3_600;

/** `/nodes/{node}/journal`: the node's boot, tasks, hourly cron runs and lost peers, between two cursors. */
export const journalRoutes: readonly Route[] = [
  get('/nodes/{node}/journal', ['/nodes/{node}', 'Sys.Syslog'], (context) => {
    const { query, view } = context;
    const node = pathNode(context);
    const since = integerParameter(query, 'since', 0);
    const until = integerParameter(query, 'until', 0) || view.nowMs / 1000;
    const entries = entriesOf(view, node)
      .filter(({ timeS }) => timeS >= since && timeS <= until)
      .sort((a, b) => a.timeS - b.timeS)
      .slice(-integerParameter(query, 'lastentries', 0));
    const lines = entries.map(({ timeS, text }) => `${timestamp(timeS)} ${node.name} ${text}`);
    return reply([cursor(1), ...lines, cursor(lines.length + 1)]);
  }),
];

function entriesOf({ cluster, nowMs, nodes }: ClusterView, node: SimNode): Entry[] {
  const bootS = Math.floor(node.bootedAtMs / 1000);
  const lastCronS = Math.floor(nowMs / 1000 / hourS) * hourS + 17 * 60;
  const cronTimes = Array.from({ length: 24 }, (_, hours) => lastCronS - hours * hourS);
  return [
    { timeS: bootS, text: `kernel: Linux version ${node.packages.runningKernel}` },
    { timeS: bootS, text: 'systemd[1]: Reached target multi-user.target - Multi-User System.' },
    ...cronTimes
      .filter((timeS) => timeS > bootS)
      .map((timeS) => ({
        timeS,
        text: 'CRON[4711]: (root) CMD (cd / && run-parts --report /etc/cron.hourly)',
      })),
    ...nodes.flatMap(({ name, nodeId, lostAtMs }) =>
      lostAtMs === null || name === node.name
        ? []
        : {
            timeS: Math.floor(lostAtMs / 1000),
            text: `corosync[1302]:   [KNET  ] link: host: ${nodeId} link: 0 is down`,
          },
    ),
    ...cluster.tasks
      .listByNode(node.name)
      .flatMap(({ upid, pid, user, starttime, endtime, status }) => [
        { timeS: starttime, text: `pvedaemon[${pid}]: <${user}> starting task ${upid}` },
        ...(endtime === undefined
          ? []
          : [{ timeS: endtime, text: `pvedaemon[${pid}]: <${user}> end task ${upid} ${status}` }]),
      ]),
  ];
}

/** Formats a time as syslog does: `Nov 20 12:03:14`. Simulated nodes use UTC. */
function timestamp(timeS: number): string {
  const date = new Date(timeS * 1000);
  const iso = date.toISOString();
  return `${months[date.getUTCMonth()]} ${iso.slice(8, 10)} ${iso.slice(11, 19)}`;
}

function cursor(index: number): string {
  const id = '5d1c7e0a9b8f4c3d2e1f0a9b8c7d6e5f';
  return `s=${id};i=${index.toString(16)};b=${id};m=1;t=1;x=1`;
}
