import type { CommandId } from '../../contract/commandIds.ts';
import { guestTitle } from '../../contract/guestName.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import { displayedState, withRelatedProblems } from '../../domain/effective/displayedState.ts';
import { problemIds } from '../../domain/effective/problemIds.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { type MemberKind, memberKinds } from '../../domain/model/health.ts';
import { explainUnknownFilter, undecidedQueries } from '../../domain/queries/filters.ts';
import { clusterTerms, type GuestProtection, guestFacets } from '../../domain/queries/guestFacets.ts';
import { queryMessages } from '../../domain/queries/queryMessages.ts';
import { matchesTerms, parseQuery, type SearchableRecord } from '../../domain/queries/searchTerms.ts';
import { clusterHealth } from '../../domain/summary/clusterHealth.ts';
import { clusterState } from '../../domain/summary/clusterState.ts';
import { nameText, resourceTitle } from '../../domain/text/labels.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import type { OperationRejection } from '../operations/operationChecks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { escapeIcons } from '../text/markdown.ts';
import { storageTitle } from '../text/storageTitle.ts';
import { searchTextOf } from '../tree/treeFilter.ts';
import { treeMessages } from '../tree/treeMessages.ts';
import type { RowTarget } from '../tree/treeRow.ts';
import { searchMessages } from './searchMessages.ts';

/** Finds matching clusters, nodes, guests, storages and HA objects. */

/** One search result. */
export interface SearchHit {
  /** The id of the record, which is also the id of its tree row. */
  readonly id: string;
  /** The label with icon syntax escaped. The caller prepends {@link icon}. */
  readonly label: string;
  /** "prod · pve2 · Error". */
  readonly description: string;
  /** The explanation of a problem, or the reason why the hit is disabled; otherwise `null`. */
  readonly detail: string | null;
  /** Whether the hit is listed but cannot be selected. */
  readonly isDisabled: boolean;
  readonly icon: string | null;
  /** Absent for a command. */
  readonly state?: StateView;
  readonly target: RowTarget<CommandId>;
  /** `exact` if the query is the record's name, VMID or address; `partial` if it is a substring of the name. */
  readonly nameMatch?: NameMatch | undefined;
  /** The page of the Proxmox web interface that the target's command opens. */
  readonly page?: string;
  /** The tab that the target's command opens. */
  readonly tab?: string;
}

type NameMatch = 'exact' | 'partial';

export interface SearchResult {
  /** Whether no hit may be preselected, because the first one could act on an unintended record. */
  readonly needsChoice?: boolean;
  readonly hits: readonly SearchHit[];
  /** The number of matches, including those beyond the limit. */
  readonly total: number;
  /** A message if the results are empty or truncated; otherwise `null`. */
  readonly hint: string | null;
}

const maxHits = 200;
const filterExamples = 'state: cluster: node: tag: pool: snapshot: is:ha is:problem is:down is:stopped';

/**
 * Returns the objects that match a query, or all problems for an empty query. Exact matches come first, then prefix
 * matches, then problems by severity. A guest and its HA resource are listed once, as whichever has the worse state.
 *
 * @param addresses the addresses that match the query, by guest id.
 * @param rejectionFor returns why an object cannot be selected. Unless they match exactly, such objects are listed last.
 * They are disabled unless the rejection has a remedy. Those that the operation does not apply to are listed only if the query has words.
 */
export function* searchIncrementally(
  model: FleetModel,
  query: string,
  nowMs: number,
  addresses: ReadonlyMap<string, string> = new Map(),
  rejectionFor: (id: string) => OperationRejection | null = () => null,
  protectionOf: (clusterId: string, vmid: number) => GuestProtection | undefined = () => undefined,
): SearchSteps {
  const terms = parseQuery(query);
  const error = explainUnknownFilter(terms);
  if (error !== null) return { hits: [], total: 0, hint: escapeIcons(error) };
  const undecided = undecidedQueries(terms);
  let undecidedCount = 0;
  const words = terms.filter(({ key, negated }) => key === null && !negated).map(({ value }) => value);
  const isEmptyQuery = terms.length === 0;
  let topMatches: Match[] = [];
  let total = 0;
  let isNamedRecordHidden = false;
  for (const entry of model.clusters()) {
    if (model.cluster(entry.id) === undefined) continue;
    const matches: Match[] = [];
    const clusterCandidate = clusterToCandidate(model, entry, nowMs);
    if (clusterCandidate !== undefined && matchesTerms(clusterCandidate, terms))
      matches.push({
        id: entry.id,
        entry,
        rank: rankOf(clusterCandidate, matchName(clusterCandidate, words), words),
        severity: clusterCandidate.severity,
      });
    const index = model.index(entry.id);
    const problems = isEmptyQuery ? problemIds(model, entry.id) : null;
    for (const kind of memberKinds) {
      for (const id of problems ?? index.ids[kind]) {
        if (!id.startsWith(`${kind}:`)) continue;
        const address = addresses.get(id);
        const searchText =
          address === undefined ? searchTextOf(model, id) : `${searchTextOf(model, id)}\n${address}`;
        // Most records fail this check, which is much cheaper than building a candidate.
        if (!words.every((word) => searchText.includes(word))) continue;
        const candidate = memberToCandidate(model, entry, kind, id, {
          address,
          searchText,
          nowMs,
          protectionOf,
        });
        if (candidate === undefined) continue;
        const nameMatch = matchName(candidate, words);
        if (!matchesTerms(candidate, terms)) {
          isNamedRecordHidden ||= nameMatch === 'exact';
          if (undecided.some((other) => matchesTerms(candidate, other.terms))) undecidedCount += 1;
          continue;
        }
        const rejection = rejectionFor(id);
        // Keep an object that the user searched for by name, so that the reason is shown.
        if (rejection?.reason !== 'notApplicable' || words.length > 0)
          matches.push({
            id,
            entry,
            rank: rankWithRejection(rankOf(candidate, nameMatch, words), rejection, words),
            nameMatch,
            severity: candidate.severity,
          });
      }
    }
    const results = withoutDuplicates(
      model,
      isEmptyQuery ? matches.filter(({ rank }) => rank <= problemRank) : matches,
    );
    total += results.length;
    topMatches = topMatches
      .concat(results)
      .sort((a, b) => sortRank(a) - sortRank(b) || b.severity - a.severity || (a.id < b.id ? -1 : 1))
      .slice(0, maxHits);
    yield problems?.size ?? index.ids.guest.size + index.ids.ha.size;
  }
  return {
    hits: topMatches.flatMap(({ id, entry, nameMatch }) => {
      const found = toHit(model, entry, id, nowMs, addresses.get(id));
      if (found === undefined) return [];
      // "stop pve2" names a node, and not the guest `pve2-backup`.
      const isDisplaced = nameMatch === 'partial' && isNamedRecordHidden;
      return { ...withRejection(found, rejectionFor(id)), nameMatch: isDisplaced ? undefined : nameMatch };
    }),
    total,
    hint:
      undecidedCount > 0 && total <= maxHits
        ? queryMessages.undecided({ count: undecidedCount })
        : hintFor(total, isEmptyQuery),
  };
}

/**
 * Returns whether the first hit is the only record that the query names, so that Enter may act on it. "pve1" also matches
 * the guests on that node, and two clusters can have a guest of the same name.
 */
export function isUnambiguous(hits: readonly SearchHit[]): boolean {
  const best = hits.some(({ nameMatch }) => nameMatch === 'exact') ? 'exact' : 'partial';
  return hits[0]?.nameMatch === best && hits.filter(({ nameMatch }) => nameMatch === best).length === 1;
}

/** A search that pauses after each cluster, and yields the number of records that it has examined there. */
export type SearchSteps = Generator<number, SearchResult>;

interface Match {
  readonly id: string;
  readonly entry: ClusterEntry;
  readonly rank: number;
  readonly nameMatch?: NameMatch | undefined;
  readonly severity: number;
}

/** Ranks simulated objects after equal real ones, so that Enter does not select them by accident. */
function sortRank({ rank, entry }: Match): number {
  return rank + (entry.connection.kind === 'demo' ? 0.5 : 0);
}

/** Keeps only one of a guest and its HA resource: the resource if its state is worse, otherwise the guest. */
function withoutDuplicates(model: FleetModel, matches: readonly Match[]): Match[] {
  const byId = new Map(matches.map((match) => [match.id, match]));
  for (const resource of matches) {
    const vmid = resource.id.startsWith('ha:') ? model.resource(resource.id)?.vmid : null;
    const guest = vmid == null ? undefined : byId.get(model.guestId(resource.entry.id, vmid));
    if (guest !== undefined) byId.delete(resource.severity > guest.severity ? guest.id : resource.id);
  }
  return [...byId.values()];
}

/** Returns the severity of a problem, or 0 if the state is not a problem. */
function severityOf({ tone }: StateView): number {
  return Math.max(0, toneRank[tone] - toneRank.warn + 1);
}

/** Returns a final line for truncated or empty results. An empty list alone would look like a search in progress. */
function hintFor(total: number, isEmptyQuery: boolean): string | null {
  if (total > maxHits) return searchMessages.moreResults({ count: total - maxHits });
  if (total > 0) return null;
  return isEmptyQuery ? searchMessages.noProblems() : searchMessages.noResults({ filters: filterExamples });
}

interface Candidate extends SearchableRecord {
  readonly kind: MemberKind | 'cluster';
  /** Identifiers in lowercase: VMID, name and service id. */
  readonly names: readonly string[];
  readonly severity: number;
}

function clusterToCandidate(model: FleetModel, entry: ClusterEntry, nowMs: number): Candidate | undefined {
  const context = model.context(entry.id, nowMs);
  if (context === undefined) return undefined;
  const own = clusterState(model, context, entry.id);
  const { health, tone, icon } = clusterHealth(model, entry.id, context, own);
  const state = health === 'needsAttention' ? { ...own, tone, icon } : own;
  const name = entry.record.name.toLowerCase();
  const severity = severityOf(state);
  return {
    kind: 'cluster',
    names: [name],
    searchText: `${name}\n${entry.connection.name.toLowerCase()}`,
    states: [state.label.toLowerCase(), context.quorum.label.toLowerCase()],
    cluster: clusterTerms(entry),
    node: null,
    tags: [],
    pool: null,
    flags: new Set(['cluster', ...(severity > 0 ? ['problem'] : [])]),
    severity,
  };
}

interface MemberFacts {
  readonly address: string | undefined;
  readonly searchText: string;
  readonly nowMs: number;
  readonly protectionOf: (clusterId: string, vmid: number) => GuestProtection | undefined;
}

function memberToCandidate(
  model: FleetModel,
  entry: ClusterEntry,
  kind: MemberKind,
  id: string,
  { address, searchText, nowMs, protectionOf }: MemberFacts,
): Candidate | undefined {
  const recordState = model.health(id)?.state;
  if (recordState === undefined) return undefined;
  const base = withRelatedProblems(model, id, recordState);
  const node = model.node(id);
  const resource = kind === 'ha' ? model.resource(id) : undefined;
  const guest = kind === 'guest' ? model.guest(id) : undefined;
  const storage = kind === 'storage' ? model.storage(id) : undefined;
  const record = node ?? resource ?? guest ?? storage ?? model.rule(id) ?? model.group(id);
  const severity = severityOf(base);
  const vmid = resource?.vmid ?? guest?.vmid ?? null;
  const sid = resource?.sid ?? (guest === undefined ? null : sidOf(guest));
  const common = {
    kind,
    severity,
    names: [record?.name ?? null, sid, vmid === null ? null : String(vmid), address ?? null]
      .filter((name) => name !== null)
      .map((name) => name.toLowerCase()),
    searchText,
  };
  if (guest !== undefined)
    return {
      ...common,
      ...guestFacets(model, { id, guest, entry, protection: protectionOf(entry.id, guest.vmid) }, nowMs),
    };
  const flags = new Set<string>([kind]);
  if (severity > 0) flags.add('problem');
  if (kind === 'node') flags.add('console');
  if (resource?.kind === 'vm' || resource?.kind === 'ct') flags.add(resource.kind);
  return {
    ...common,
    states: [
      base.label,
      recordState === base ? null : recordState.label,
      resource?.state,
      resource?.crmState,
      node?.haState,
      node?.status,
    ]
      .filter((word) => word !== null && word !== undefined)
      .map((word) => word.toLowerCase()),
    cluster: clusterTerms(entry),
    node: (node?.name ?? resource?.node ?? storage?.node ?? null)?.toLowerCase() ?? null,
    tags: [],
    pool: null,
    flags,
  };
}

const partialRank = 1.25;
const problemRank = 2;
const remedyRank = 5;
const disabledRank = 10;

/**
 * Adds the penalty for a rejection. An exact match has none, and neither has a rejection with a remedy once the user has
 * typed a name. Otherwise, Enter could select a similarly named object.
 */
function rankWithRejection(
  rank: number,
  rejection: OperationRejection | null,
  words: readonly string[],
): number {
  if (rejection === null || rank === 0) return rank;
  if (rejection.remedy === null) return rank + disabledRank;
  return words.length === 0 ? rank + remedyRank : rank;
}

/** Accepts spaces as separators, as in "web 2" and "vm 105", and ignores the record's own cluster and node. */
function matchName({ names, cluster, node }: Candidate, words: readonly string[]): NameMatch | undefined {
  if (words.length === 0) return undefined;
  const own = words.filter((word) => word !== node && !cluster.includes(word));
  const spellings = [words, own].flatMap((parts) =>
    ['-', ':', ' '].map((separator) => parts.join(separator)),
  );
  if (spellings.some((spelling) => names.includes(spelling))) return 'exact';
  const isInName = own.every((word) => names[0]?.includes(word));
  // Digits alone must match exactly, so that "105" does not select VM 1050.
  return isInName && own.some((word) => /\D/.test(word)) ? 'partial' : undefined;
}

function withRejection(searchHit: SearchHit, rejection: OperationRejection | null): SearchHit {
  if (rejection === null) return searchHit;
  const isDisabled = rejection.remedy === null;
  return {
    ...searchHit,
    isDisabled,
    icon: isDisabled ? 'circle-slash' : searchHit.icon,
    detail: escapeIcons(rejection.text),
  };
}

/** Ranks exact matches first, then prefixes, substrings of the name, problems, and all other matches. */
function rankOf(
  { names, severity }: Candidate,
  nameMatch: NameMatch | undefined,
  words: readonly string[],
): number {
  if (nameMatch === 'exact') return 0;
  if (words.some((word) => names.some((name) => name.startsWith(word)))) return 1;
  if (nameMatch === 'partial') return partialRank;
  return severity > 0 ? problemRank : 3;
}

function toHit(
  model: FleetModel,
  entry: ClusterEntry,
  id: string,
  nowMs: number,
  address: string | undefined,
): SearchHit | undefined {
  const cluster = clusterDisplayName(model, entry);
  if (id === entry.id) {
    const context = model.context(id, nowMs);
    if (context === undefined) return undefined;
    const state = clusterHealth(model, id, context);
    return hit(id, cluster, [commonMessages.cluster(), state.label], state, {
      kind: 'command',
      command: 'proxbox.cluster.open',
      argument: id,
    });
  }
  const state = displayedState(model, id);
  if (state === undefined) return undefined;
  const command = id.startsWith('node:') ? 'proxbox.openNode' : 'proxbox.row.revealInTree';
  const defaultTarget: RowTarget<CommandId> = { kind: 'command', command, argument: id };
  const resource = model.resource(id);
  if (resource !== undefined) {
    const target: RowTarget<CommandId> =
      resource.vmid === null
        ? defaultTarget
        : { kind: 'guest', guestId: model.guestId(entry.id, resource.vmid) };
    return hit(id, resourceTitle(resource), [cluster, resource.node, state.label], state, target);
  }
  const guest = model.guest(id);
  if (guest !== undefined)
    return hit(id, guestTitle(guest), [address ?? null, cluster, guest.node, state.label], state, {
      kind: 'guest',
      guestId: id,
    });
  const storage = model.storage(id);
  if (storage !== undefined)
    return hit(
      id,
      storageTitle(model, id, storage),
      [cluster, commonMessages.storage(), state.label],
      state,
      {
        kind: 'command',
        command: 'proxbox.cluster.capacity',
        argument: id,
      },
    );
  const record = model.node(id) ?? model.rule(id) ?? model.group(id);
  if (record === undefined) return undefined;
  const kindLabel = id.startsWith('node:')
    ? null
    : id.startsWith('rule:')
      ? treeMessages.haRule()
      : treeMessages.haGroup();
  return hit(id, nameText(record.name), [cluster, kindLabel, state.label], state, defaultTarget);
}

function hit(
  id: string,
  label: string,
  facts: readonly (string | null)[],
  state: StateView,
  target: RowTarget<CommandId>,
): SearchHit {
  return {
    id,
    label: escapeIcons(label),
    description: escapeIcons(
      // A standalone node has the name of its cluster.
      [...new Set(facts)]
        .filter((fact) => fact !== null)
        .map((fact) => nameText(fact))
        .join(' · '),
    ),
    detail:
      severityOf(state) > 0
        ? escapeIcons([state.explanation, state.nextStep].filter((part) => part !== null).join(' '))
        : null,
    isDisabled: false,
    icon: state.icon === 'blank' ? null : state.icon,
    state,
    target,
  };
}
