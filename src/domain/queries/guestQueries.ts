import { formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { GuestQueryResult, GuestState } from '../../contract/model/fleetQueries.ts';
import { serversOfUser } from '../../contract/model/storage/storageNeeds.ts';
import { displayedState } from '../effective/displayedState.ts';
import { effectiveState } from '../effective/effectiveState.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { notReportedState } from '../states/states.ts';
import { otherKinds, undecidedQueries } from './filters.ts';
import { dataStatus } from './fleetQueries.ts';
import {
  clusterTerms,
  type GuestProtection,
  guestFacets,
  guestSearchText,
  type QueriedGuest,
} from './guestFacets.ts';
import { queryMessages } from './queryMessages.ts';
import { isAddressTerm, matchesTerms, type SearchTerm } from './searchTerms.ts';

/** Answers queries for guests as plain data. */

export interface GuestQuery {
  readonly terms: readonly SearchTerm[];
  readonly offset: number;
  readonly limit: number;
  readonly order?: 'vmid' | 'problems' | undefined;
  readonly protectionOf?: (entry: ClusterEntry, vmid: number) => GuestProtection | undefined;
  /** Returns the IP and MAC addresses of a guest; `undefined` if they have not been read. */
  readonly addressesOf?: (entry: ClusterEntry, vmid: number) => readonly string[] | undefined;
  readonly listsAddresses?: boolean;
  readonly listsUsage?: boolean;
}

const stateOrder = ['down', 'frozen', 'unknown'];

/** Returns the guests of some clusters that match a query. */
export function queryGuests(
  model: FleetModel,
  entries: readonly ClusterEntry[],
  { terms, offset, limit, order, protectionOf, addressesOf, listsAddresses, listsUsage }: GuestQuery,
  nowMs: number,
): GuestQueryResult {
  const others = undecidedQueries(terms);
  const addressTerms = terms.filter(isAddressTerm);
  const otherTerms = terms.filter((term) => !isAddressTerm(term));
  let undecided = 0;
  let withoutAddress = 0;
  const matches = entries.flatMap((entry) =>
    [...model.index(entry.id).ids.guest]
      .flatMap((id) => {
        const guest = model.guest(id);
        if (guest === undefined) return [];
        const queried = { id, guest, entry, protection: protectionOf?.(entry, guest.vmid) };
        const addresses = addressesOf?.(entry, guest.vmid);
        const matchedWords = addressTerms.flatMap(({ value }) =>
          addresses?.some((address) => matchesAddress(address, value)) ? value : [],
        );
        const candidate = {
          ...guestFacets(model, queried, nowMs),
          searchText: [guestSearchText(entry, guest), ...matchedWords].join('\n'),
        };
        if (matchesTerms(candidate, terms)) return queried;
        if (others.some((other) => matchesTerms(candidate, other.terms))) undecided += 1;
        else if (
          addressTerms.length > 0 &&
          !knowsAddresses(guest, addresses) &&
          matchesTerms(candidate, otherTerms)
        )
          withoutAddress += 1;
        return [];
      })
      .sort((a, b) => a.guest.vmid - b.guest.vmid),
  );
  const rank = ({ id }: QueriedGuest): number => {
    const position = stateOrder.indexOf(effectiveState(model, id));
    return position < 0 ? stateOrder.length : position;
  };
  if (order === 'problems') matches.sort((a, b) => rank(a) - rank(b));
  // A complete address belongs to one guest, so the others no longer matter once it is found.
  const isFound = matches.length > 0 && addressTerms.every(({ value }) => isCompleteAddress(value));
  return {
    guests: matches.slice(offset, offset + limit).map((match) => ({
      ...toGuestState(model, match),
      ...(listsAddresses && { addresses: ipAddresses(addressesOf?.(match.entry, match.guest.vmid)) }),
      ...(listsUsage && effectiveState(model, match.id) === 'running' && { usage: toUsage(match.guest) }),
    })),
    total: matches.length,
    undecided: undecided + (isFound ? 0 : withoutAddress),
    clusters: entries.map((entry) => dataStatus(model, entry, nowMs)),
  };
}

const macPattern = /^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/;

function ipAddresses(addresses: readonly string[] | undefined): string[] | null {
  return (
    addresses
      ?.filter((address) => !macPattern.test(address))
      .sort((a, b) => Number(a.includes(':')) - Number(b.includes(':'))) ?? null
  );
}

function isCompleteAddress(text: string): boolean {
  return (
    /^\d+\.\d+\.\d+\.\d+$/.test(text) ||
    macPattern.test(text) ||
    /::.*[0-9a-f]$|(?::[0-9a-f]+){7}$/.test(text)
  );
}

function matchesAddress(address: string, text: string): boolean {
  return isCompleteAddress(text) ? address === text : address.startsWith(text);
}

/** A running VM without an agent or a static address has only its MAC addresses. */
function knowsAddresses(
  { status }: QueriedGuest['guest'],
  addresses: readonly string[] | undefined,
): boolean {
  return (
    addresses !== undefined &&
    (status !== 'running' || addresses.some((address) => !macPattern.test(address)))
  );
}

/** Explains the first filter that selects something other than guests; `null` if there is none. */
export function explainImpossibleFilter(terms: readonly SearchTerm[]): string | null {
  const term = terms.find(
    ({ key, value, negated }) => key === 'is' && !negated && otherKinds.some((kind) => kind === value),
  );
  return term === undefined ? null : queryMessages.onlyGuests({ filter: term.value });
}

/** Returns an error for each node or cluster of a query that does not exist, because its empty list would look like "none". */
export function explainUnknownNames(
  model: FleetModel,
  entries: readonly ClusterEntry[],
  terms: readonly SearchTerm[],
): string[] {
  return terms.flatMap(({ key, value }) => {
    if (key !== 'cluster' && key !== 'node') return [];
    const explain = (names: readonly string[]): string =>
      queryMessages.noSuchName({ key, name: plainText(value, 63), names: formatNameList(names, 12) });
    if (key === 'cluster') {
      const exists = entries.flatMap(clusterTerms).some((name) => name.startsWith(value));
      return exists ? [] : explain(entries.map(({ record }) => record.key));
    }
    const nodeLists = entries.map((entry) => knownNodeNames(model, entry));
    // The node may be in a cluster that has never been read.
    const mayExist = nodeLists.some(
      (names) => names.length === 0 || names.some((name) => name.toLowerCase() === value),
    );
    return mayExist ? [] : explain(nodeLists.flat());
  });
}

/** Returns the names of a cluster's nodes, including removed ones that still have guests. */
export function knownNodeNames(model: FleetModel, { id }: ClusterEntry): string[] {
  const { node, guest } = model.index(id).ids;
  const members = [...node].flatMap((nodeId) => model.node(nodeId)?.name ?? []);
  return [...new Set([...members, ...[...guest].flatMap((guestId) => model.guest(guestId)?.node ?? [])])];
}

function toUsage({ cpuRatio, memoryBytes, maxMemoryBytes }: QueriedGuest['guest']): GuestState['usage'] {
  return { cpuRatio, memoryBytes, maxMemoryBytes };
}

function toGuestState(model: FleetModel, { id, guest, protection }: QueriedGuest): GuestState {
  const { cluster, vmid, kind, name, node, tags, pool, haManaged } = guest;
  const { code, label, explanation, nextStep } = displayedState(model, id) ?? notReportedState();
  const served = model.cluster(model.clusterIdOf(id) ?? '')?.checks?.servedStorages;
  const storageServers = served === undefined ? [] : serversOfUser(served, vmid);
  return {
    cluster,
    vmid,
    kind,
    name,
    node,
    tags,
    pool,
    haManaged,
    ...(guest.isCopyInUse === true && { isCopyInUse: true }),
    ...(storageServers.length > 0 && { storageServers }),
    state: effectiveState(model, id),
    reportedStatus: guest.status,
    code,
    label,
    explanation,
    nextStep,
    backup: guest.backup ?? protection?.backup ?? { state: 'unknown', reason: null },
  };
}
