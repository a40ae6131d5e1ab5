import { type ClusterSummary, guestQuerySchema } from '../../contract/model/fleetQueries.ts';
import { queryRoutes } from '../../contract/queryRoutes.ts';
import { toWire } from '../../contract/wireNames.ts';
import { queryMessages } from '../../domain/queries/queryMessages.ts';
import { formatBackedUpCount } from '../../domain/summary/countBackups.ts';
import { summaryMessages } from '../../domain/summary/summaryMessages.ts';
import { printNotes } from '../commandLine.ts';
import { exitCodes } from '../exitCodes.ts';
import { defineCommand, withCluster } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { printResult, reportGaps } from './output.ts';
import { guestTableLines, tableLines } from './table.ts';
import { readGuests } from './targets.ts';

/** The commands that list clusters and guests. */

const troubleOrder: readonly ClusterSummary['health'][] = [
  'needsAttention',
  'unknown',
  'warning',
  'critical',
];

/** Returns the table of clusters, those in trouble first. */
export function clusterLines(clusters: readonly ClusterSummary[]): string[] {
  return tableLines(
    messages.clusterColumns(),
    clusters
      .toSorted((a, b) => troubleOrder.indexOf(b.health) - troubleOrder.indexOf(a.health))
      .map(
        ({
          cluster,
          ageMs,
          health,
          nodes,
          guests,
          backups,
          headline,
          attention,
          partlyChecked,
          onlyMyGuests,
        }) => [
          cluster,
          nodes && `${nodes.total - nodes.offline.length}/${nodes.total}`,
          ...[guests.running, guests.down, guests.frozen, guests.unknown].map((count) =>
            ageMs === null && count === 0 ? null : count,
          ),
          backups === undefined || onlyMyGuests || (ageMs === null && backups.total === 0)
            ? null
            : `${formatBackedUpCount(backups)}/${backups.total}`,
          health ?? null,
          headline ?? attention ?? (partlyChecked === undefined ? null : summaryMessages.partlyChecked()),
        ],
      ),
  );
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
  printResult(options, { clusters }, () => clusterLines(clusters));
  return reportGaps(clusters, ...summaryGaps(clusters));
});

export const guestsCommand = defineCommand<{ readonly addresses?: boolean }>(
  (command) =>
    withCluster(command)
      .argument('[QUERY...]', messages.queryArgument())
      .option('--addresses', messages.addressesOption()),
  async (server, words, options) => {
    const result = await readGuests(
      server,
      words.join(' '),
      options.cluster,
      options.addresses ? { addresses: 'true' } : {},
    );
    const { guests, undecided, clusters } = result;
    printResult(options, toWire(guestQuerySchema, result), () =>
      guestTableLines(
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
    const unread = guests.filter(({ addresses }) => addresses === null).length;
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
