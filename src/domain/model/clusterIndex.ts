import { deepEqual } from '../../base/deepEqual.ts';
import type { Standstill } from '../states/guestStates.ts';
import { isProblemTone } from '../states/states.ts';
import { type GuestGroupKind, guestGroupKinds } from './guestGroupKinds.ts';
import { type Health, type MemberKind, Tally } from './judgement.ts';

/** The indexed fields of one record. */
export interface IndexLink {
  readonly kind: MemberKind;
  /** The node of a resource, guest or local storage. */
  readonly node: string | null;
  /** The resource ids that a rule refers to. */
  readonly sids: readonly string[];
  /** The pool of a guest. */
  readonly pool: string | null;
  /** HA resources only: whether a drain of its node must wait for it; `null` if not reported. */
  readonly isBusy: boolean | null;
  /** Guests only: whether HA manages it. */
  readonly haManaged: 'managed' | 'notManaged' | 'unknown' | null;
  readonly template: boolean;
  /** Guests only: its status if it is not executing, which may contradict its HA resource. */
  readonly standstill: Standstill | null;
}

const noIds: ReadonlySet<string> = new Set();

/** Incrementally maintained indexes and counts for the records of one cluster, keyed by fleet id. */
export class ClusterIndex {
  readonly ids: Readonly<Record<MemberKind, Set<string>>> = {
    node: new Set(),
    group: new Set(),
    rule: new Set(),
    ha: new Set(),
    storage: new Set(),
    guest: new Set(),
  };
  readonly tallies: Readonly<Record<MemberKind, Tally>> = {
    node: new Tally(),
    group: new Tally(),
    rule: new Tally(),
    ha: new Tally(),
    storage: new Tally(),
    guest: new Tally(),
  };
  /** Records whose own tone is `fail` or `warn`. */
  readonly problems = new Set<string>();
  /** Records whose health can change with time alone. */
  readonly timed = new Set<string>();
  readonly guestCounts = { managed: 0, notManaged: 0, unknown: 0, templates: 0 };
  readonly #links = new Map<string, IndexLink>();
  readonly #health = new Map<string, Health>();
  readonly #resourcesByNode = new Map<string, Set<string>>();
  readonly #guestGroups: Readonly<Record<GuestGroupKind, Map<string, Set<string>>>> = {
    node: new Map(),
    state: new Map(),
    pool: new Map(),
  };
  readonly #rulesBySid = new Map<string, Set<string>>();

  link(id: string): IndexLink | undefined {
    return this.#links.get(id);
  }

  health(id: string): Health | undefined {
    return this.#health.get(id);
  }

  resourcesOn(node: string): ReadonlySet<string> {
    return this.#resourcesByNode.get(node) ?? noIds;
  }

  /** Counts the HA resources that a drain of the node must wait for; `null` if the state of any was not reported. */
  busyOn(node: string): number | null {
    const links = [...this.resourcesOn(node)].map((id) => this.#links.get(id));
    if (links.some((link) => link?.isBusy === null)) return null;
    return links.filter((link) => link?.isBusy === true).length;
  }

  guestsOn(node: string): ReadonlySet<string> {
    return this.guestsIn('node', node);
  }

  /** Returns the guests on a node that HA does not manage. */
  unmanagedOn(node: string): string[] {
    return [...this.guestsOn(node)].filter((id) => {
      const link = this.#links.get(id);
      return link?.haManaged === 'notManaged' && !link.template;
    });
  }

  /** Returns the distinct nodes, states or pools of the guests. An empty string means none or not reported. */
  guestGroups(kind: GuestGroupKind): IterableIterator<string> {
    return this.#guestGroups[kind].keys();
  }

  guestsIn(kind: GuestGroupKind, key: string): ReadonlySet<string> {
    return this.#guestGroups[kind].get(key) ?? noIds;
  }

  /** Returns the key of the group that a guest belongs to; `null` if the id is not a guest of this cluster. */
  guestGroupKey(kind: GuestGroupKind, id: string): string | null {
    const link = this.#links.get(id);
    if (link?.kind !== 'guest') return null;
    return groupKey(kind, link, this.#health.get(id));
  }

  rulesNaming(sid: string): ReadonlySet<string> {
    return this.#rulesBySid.get(sid) ?? noIds;
  }

  get isEmpty(): boolean {
    return this.#links.size === 0;
  }

  put(id: string, link: IndexLink): void {
    // In most updates, only the load has changed.
    if (deepEqual(this.#links.get(id), link)) return;
    this.#unlink(id);
    this.#links.set(id, link);
    this.ids[link.kind].add(id);
    this.#count(link, 1);
    if (link.kind === 'ha') addTo(this.#resourcesByNode, link.node ?? '', id);
    if (link.kind === 'guest')
      for (const kind of guestGroupKinds)
        addTo(this.#guestGroups[kind], groupKey(kind, link, this.#health.get(id)), id);
    for (const sid of link.sids) addTo(this.#rulesBySid, sid, id);
  }

  /** Stores the health of a record, and returns whether it changed. */
  setHealth(id: string, health: Health): boolean {
    const link = this.#links.get(id);
    if (link === undefined) return false;
    const before = this.#health.get(id);
    if (before !== undefined) this.tallies[link.kind].remove(before);
    this.tallies[link.kind].add(health);
    this.#health.set(id, health);
    if (link.kind === 'guest' && before?.runState !== health.runState) {
      removeFrom(this.#guestGroups.state, groupKey('state', link, before), id);
      addTo(this.#guestGroups.state, groupKey('state', link, health), id);
    }
    toggle(this.problems, id, isProblemTone(health.state.tone));
    toggle(this.timed, id, health.timed);
    return before === undefined || !sameState(before, health);
  }

  remove(id: string): void {
    const link = this.#links.get(id);
    const health = this.#health.get(id);
    if (link !== undefined && health !== undefined) this.tallies[link.kind].remove(health);
    this.#unlink(id);
    this.#health.delete(id);
    this.problems.delete(id);
    this.timed.delete(id);
  }

  #unlink(id: string): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    this.#links.delete(id);
    this.ids[link.kind].delete(id);
    this.#count(link, -1);
    if (link.kind === 'ha') removeFrom(this.#resourcesByNode, link.node ?? '', id);
    if (link.kind === 'guest')
      for (const kind of guestGroupKinds)
        removeFrom(this.#guestGroups[kind], groupKey(kind, link, this.#health.get(id)), id);
    for (const sid of link.sids) removeFrom(this.#rulesBySid, sid, id);
  }

  #count(link: IndexLink, by: 1 | -1): void {
    if (link.template) this.guestCounts.templates += by;
    else if (link.haManaged !== null) this.guestCounts[link.haManaged] += by;
  }
}

function sameState(a: Health, b: Health): boolean {
  return (
    a.state.label === b.state.label &&
    a.state.tone === b.state.tone &&
    a.state.sinceMs === b.state.sinceMs &&
    a.state.explanation === b.state.explanation
  );
}

function groupKey(kind: GuestGroupKind, link: IndexLink, health: Health | undefined): string {
  if (kind === 'state') return health?.runState ?? '';
  return (kind === 'node' ? link.node : link.pool) ?? '';
}

function addTo(map: Map<string, Set<string>>, key: string, id: string): void {
  const known = map.get(key);
  if (known === undefined) map.set(key, new Set([id]));
  else known.add(id);
}

function removeFrom(map: Map<string, Set<string>>, key: string, id: string): void {
  const known = map.get(key);
  if (known === undefined) return;
  known.delete(id);
  if (known.size === 0) map.delete(key);
}

function toggle(set: Set<string>, id: string, isMember: boolean): void {
  if (isMember) set.add(id);
  else set.delete(id);
}
