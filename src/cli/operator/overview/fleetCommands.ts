import { formatBytes, formatPercent } from '../../../base/format.ts';
import { plainText } from '../../../base/text.ts';
import { readServerFeature } from '../../../client/apiCaller.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import {
  type ClusterSummary,
  type GuestState,
  guestQuerySchema,
} from '../../../contract/model/fleetQueries.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { queryMessages } from '../../../domain/queries/queryMessages.ts';
import { formatBackedUpCount } from '../../../domain/summary/countBackups.ts';
import { summaryMessages } from '../../../domain/summary/summaryMessages.ts';
import { printNotes } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { hang, paint, type TerminalStyle, writeStyled } from '../../terminalPreview.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, printsForPerson, reportGaps } from '../common/output.ts';
import { guestTableLines, tableLines } from '../common/table.ts';
import { readGuests } from '../common/targets.ts';

/** The commands that list clusters and guests. */

const troubleOrder: readonly ClusterSummary['health'][] = [
  'needsAttention',
  'unknown',
  'warning',
  'critical',
];

const healthStyles = {
  critical: [messages.healthCritical, 'red'],
  warning: [messages.healthWarning, 'yellow'],
  needsAttention: [messages.healthWarning, 'yellow'],
  planned: [messages.healthPlanned, 'reset'],
  loading: [messages.healthLoading, 'reset'],
  unknown: [messages.healthUnknown, 'yellow'],
  ok: [messages.healthOk, 'green'],
} as const;

const troubleFirst = (clusters: readonly ClusterSummary[]): ClusterSummary[] =>
  clusters.toSorted((a, b) => troubleOrder.indexOf(b.health) - troubleOrder.indexOf(a.health));

function countCells({ cluster, ageMs, nodes, guests, backups, onlyMyGuests }: ClusterSummary) {
  return [
    cluster,
    nodes && `${nodes.total - nodes.offline.length}/${nodes.total}`,
    ...[guests.running, guests.down, guests.frozen, guests.unknown].map((count) =>
      ageMs === null && count === 0 ? null : count,
    ),
    backups === undefined || onlyMyGuests || (ageMs === null && backups.total === 0)
      ? null
      : `${formatBackedUpCount(backups)}/${backups.total}`,
  ];
}

function problemOf({ headline, attention, partlyChecked }: ClusterSummary): string | null {
  return headline ?? attention ?? (partlyChecked === undefined ? null : summaryMessages.partlyChecked());
}

/** Returns the table of clusters for a pipe, those in trouble first. */
export function clusterLines(clusters: readonly ClusterSummary[]): string[] {
  return tableLines(
    messages.clusterColumns(),
    troubleFirst(clusters).map((summary) => [
      ...countCells(summary),
      summary.health ?? null,
      problemOf(summary),
    ]),
  );
}

/** Returns the table of clusters for a terminal. It has a column of down, frozen or unknown guests only if there are any. */
export function terminalClusterLines(clusters: readonly ClusterSummary[], style: TerminalStyle): string[] {
  const sorted = troubleFirst(clusters);
  const rows = sorted.map((summary) => [
    ...countCells(summary).map((cell, index) => (cell === 0 && index > 2 ? null : cell)),
    healthStyles[summary.health ?? 'unknown'][0](),
  ]);
  const lines = tableLines(messages.shortClusterColumns(), rows).map((line) =>
    plainText(line, Number.POSITIVE_INFINITY),
  );
  return lines.map((line) => {
    const [label, color] = Object.values(healthStyles).find(([text]) => line.endsWith(`  ${text()}`)) ?? [];
    return label === undefined || color === undefined
      ? line
      : line.slice(0, -label().length) + paint(style, color, label());
  });
}

/** Says how many guests are in an unknown state, and which clusters are only partly checked. */
export function summaryGaps(clusters: readonly ClusterSummary[]): (string | false)[] {
  const count = clusters.reduce((sum, { guests }) => sum + guests.unknown, 0);
  return [
    count > 0 && messages.unknownGuests({ count }),
    ...clusters.map(
      ({ cluster, partlyChecked }) => partlyChecked !== undefined && `${cluster}: ${partlyChecked}`,
    ),
  ];
}

export const clustersCommand = defineCommand(withCluster, async ({ call }, _args, options) => {
  const { clusters } = await call(queryRoutes.summary, { query: { cluster: options.cluster } });
  if (printsForPerson(options))
    writeStyled(process.stdout, (style) => [
      ...terminalClusterLines(clusters, style),
      ...troubleFirst(clusters).flatMap((summary) => {
        const problem = problemOf(summary);
        return problem === null
          ? []
          : hang('', messages.clusterProblem({ cluster: summary.cluster, problem }), style);
      }),
    ]);
  else printResult(options, { clusters }, () => clusterLines(clusters));
  return reportGaps(clusters, ...summaryGaps(clusters));
});

export const guestsCommand = defineCommand<{ readonly addresses?: boolean }>(
  (command) =>
    withCluster(command)
      .argument('[QUERY...]', messages.queryArgument())
      .option('--addresses', messages.addressesOption()),
  async (server, words, options) => {
    const showsUsage = printsForPerson(options) && (await readServerFeature(server.call, 'guestUsage'));
    const result = await readGuests(server, words.join(' '), options.cluster, {
      ...((options.addresses || showsUsage) && { addresses: 'true' }),
      ...(showsUsage && { usage: 'true' }),
    });
    const { guests, undecided, clusters } = result;
    printResult(options, toWire(guestQuerySchema, result), () =>
      showsUsage && !options.addresses
        ? usageLines(guests, words.length > 0)
        : guestTableLines(
            options.addresses
              ? `${messages.guestColumns()},${messages.addressColumn()}`
              : messages.guestColumns(),
            ['TAGS', 'TYPE', 'DETAIL'],
            guests.map(({ cluster, vmid, name, kind, node, state, label, tags, addresses }) => [
              cluster,
              vmid,
              name,
              kind,
              node,
              state,
              tags.join(),
              label.toLowerCase() === state ? null : label,
              ...(options.addresses ? [addresses?.join() ?? null] : []),
            ]),
          ),
    );
    const unread = options.addresses ? guests.filter(({ addresses }) => addresses === null).length : 0;
    const count = guests.filter(({ state }) => state === 'unknown').length;
    const code = reportGaps(
      clusters,
      undecided > 0 && queryMessages.undecided({ count: undecided }),
      count > 0 && messages.unknownGuests({ count }),
      unread > 0 && messages.addressesUnread({ count: unread }),
    );
    if (code === exitCodes.ok && guests.length === 0) printNotes(messages.noMatches());
    return code;
  },
);

/** Returns the table of guests for a terminal. The whole list omits a cluster or a node that all guests share. */
function usageLines(guests: readonly GuestState[], isSearch: boolean): string[] {
  const varies = (key: 'cluster' | 'node'): boolean =>
    guests.some((guest) => guest[key] !== guests[0]?.[key]);
  const hasClusters = isSearch || varies('cluster');
  const hasNodes = isSearch || varies('node');
  return guestTableLines(
    messages.guestUsageColumns(),
    ['TAGS', 'TYPE', 'DETAIL', 'ADDRESS'],
    guests.map(({ cluster, vmid, name, kind, node, state, label, tags, usage, addresses }) => [
      hasClusters ? cluster : null,
      vmid,
      name,
      kind,
      hasNodes ? node : null,
      state,
      usage?.cpuRatio == null ? null : formatPercent(usage.cpuRatio),
      usage?.memoryBytes == null ? null : formatBytes(usage.memoryBytes),
      addresses?.[0] ?? null,
      tags.join(),
      label.toLowerCase() === state ? null : label,
    ]),
  );
}
