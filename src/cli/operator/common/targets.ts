import { joinSentences } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import type { DataStatus, GuestQueryResult, GuestState } from '../../../contract/model/fleetQueries.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { CommandError, UnknownAnswerError } from '../../commandLine.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { suggestion } from './suggestion.ts';

/** Resolves the names on a command line. A name that could mean several objects fails. */

const pageSize = 10_000;

/** Returns every match of a search. */
export async function readGuests(
  { call }: ServerConnection,
  q: string,
  cluster: string | undefined,
  extras: { readonly addresses?: 'true'; readonly usage?: 'true' } = {},
): Promise<GuestQueryResult> {
  const guests: GuestState[] = [];
  for (;;) {
    const query = { cluster, q, limit: pageSize, offset: guests.length, ...extras };
    const page = await call(queryRoutes.guestStates, { query, timeoutMs: longTimeoutMs });
    guests.push(...page.guests);
    if (page.guests.length < pageSize) return { ...page, guests };
  }
}

/** Returns the one guest that has this VMID or this exact name. A test copy never makes a name ambiguous. */
export async function resolveGuest(
  server: ServerConnection,
  name: string,
  cluster: string | undefined,
): Promise<GuestState> {
  const { guests, clusters } = await readGuests(server, `"${name.split('"')[0]}"`, cluster);
  const named = guests.filter(
    (guest) => String(guest.vmid) === name || guest.name?.toLowerCase() === name.toLowerCase(),
  );
  const originals = named.filter((guest) => String(guest.vmid) === name || !isTestCopy(guest));
  const matches = originals.length > 0 ? originals : named;
  if (matches.length === 0 && clusters.every(({ error }) => error === null)) {
    const names = (await readGuests(server, '', cluster)).guests.flatMap((guest) => guest.name ?? []);
    throw notFound(name, names);
  }
  const match = selectOne(name, matches, clusters, (guest) => `${guest.cluster}: ${formatGuestLabel(guest)}`);
  server.selection.cluster = match.cluster;
  return match;
}

/** Returns the key of the one cluster that has all of these nodes. */
export async function clusterOfNodes(
  { call, selection }: ServerConnection,
  nodes: readonly string[],
  cluster: string | undefined,
): Promise<string> {
  const { clusters } = await call(queryRoutes.summary, { query: { cluster } });
  if (nodes.length === 0 && clusters.length > 1)
    throw new CommandError(
      messages.clusterRequired({ clusters: clusters.map((entry) => entry.cluster).join(', ') }),
    );
  const matches = clusters.filter(({ nodeNames }) => nodes.every((node) => nodeNames.includes(node)));
  // Membership rarely changes, so an old list of nodes is sufficient.
  const unlisted = clusters.filter(({ nodeNames }) => nodeNames.length === 0);
  const names = clusters.flatMap(({ nodeNames }) => nodeNames);
  const unknown = nodes.find((node) => !names.includes(node));
  if (unknown !== undefined && unlisted.length === 0) throw notFound(unknown, names);
  selection.cluster = selectOne(nodes.join(', '), matches, unlisted, (match) => match.cluster).cluster;
  return selection.cluster;
}

/** Returns the only match, unless a cluster that could not be searched may have another. */
export function selectOne<Match extends { readonly cluster: string }>(
  name: string,
  matches: readonly Match[],
  searched: readonly Pick<DataStatus, 'cluster' | 'error'>[],
  label: (match: Match) => string,
): Match {
  const [match] = matches;
  if (matches.length > 1)
    throw new CommandError(
      (/^\d+$/.test(name) ? messages.ambiguousVmid : messages.ambiguous)({
        name,
        candidates: matches.map(label).join(', '),
      }),
    );
  const gap = searched.find(({ cluster, error }) => error !== null && cluster !== match?.cluster);
  if (gap !== undefined)
    throw new UnknownAnswerError(
      messages.mayBeElsewhere({ name, cluster: gap.cluster, reason: gap.error ?? '' }),
    );
  if (match === undefined) throw notFound(name, []);
  return match;
}

function notFound(name: string, names: readonly string[]): CommandError {
  return new CommandError(joinSentences(messages.notFound({ name }), suggestion(name, names)));
}
