import { deepEqual } from '../../base/deepEqual.ts';
import { type GuestConditions, normalConditions } from '../states/guestConditions.ts';
import type { InactiveStatus } from '../states/guestStates.ts';
import { isProblemTone } from '../states/states.ts';
import type { GuestGroupKind } from './guestGroupKinds.ts';
import { type Health, type MemberKind, Tally } from './health.ts';

/** Maintains the lookup indexes and counts for the records of one cluster. */

/** The indexed fields of one record. Records with equal fields share one object. */
export interface IndexedFields {
  readonly kind: MemberKind;
  /** The node of a resource, guest or local storage. */
  readonly node: string | null;
  /** The resource ids that a rule refers to. */
  readonly sids: readonly string[];
  /** The pool of a guest. */
  readonly pool: string | null;
  /** HA resources only: whether a drain of its node must wait for it; `null` if not reported. */
  readonly blocksDrain: boolean | null;
  /** Guests only: whether HA manages it. */
  readonly haManaged: 'managed' | 'notManaged' | 'unknown' | null;
  readonly template: boolean;
  /** Guests only. */
  readonly status: string | null;
  /** Guests only: its status if it is not executing, which may contradict its HA resource. */
  readonly inactiveStatus: InactiveStatus | null;
}

const maxRecentFields = 24;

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
  /** Guests whose tone is not `neutral`, `ok` or `off`. */
  readonly abnormalGuests = new Set<string>();
  /** Records whose health can change with time alone. */
  readonly timeDependent = new Set<string>();
  /** The inputs from Ceph and from the nodes that the health of the guests was evaluated with. */
  conditions: GuestConditions = normalConditions;
  readonly guestCounts = { managed: 0, notManaged: 0, unknown: 0, templates: 0 };
  /** Increases whenever a record is added, removed or renamed, or its indexed fields change. */
  revision = 0;
  /** Increases whenever the record of a guest is replaced, whichever field has changed. */
  guestRevision = 0;
  /**
   * The values of each `RevisionCache`. They are stored here because a `WeakMap` would lengthen garbage collection
   * pauses.
   */
  readonly caches = new Map<object, { readonly revision: number; readonly values: Map<string, unknown> }>();
  readonly #fields = new Map<string, IndexedFields>();
  readonly #health = new Map<string, Health>();
  readonly #guestCountsByNode = new Map<string, number>();
  readonly #resourcesByNode = new Map<string, Set<string>>();
  /** The guests by group key. Each grouping is built when it is first needed. */
  readonly #guestGroups = new Map<GuestGroupKind, Map<string, Set<string>>>();
  /** Interned health objects for records in a normal state, keyed by icon and explanation. */
  readonly #sharedHealth = new Map<string, Health>();
  /** Recently used `IndexedFields` objects by node, so that records with equal fields can share one. */
  readonly #recentFields = new Map<string | null, readonly IndexedFields[]>();
  readonly #rulesBySid = new Map<string, Set<string>>();

  fields(id: string): IndexedFields | undefined {
    return this.#fields.get(id);
  }

  /** Calls `visit` for every record, which is much faster than looking up the fields of each. */
  forEachRecord(visit: (fields: IndexedFields, id: string) => void): void {
    this.#fields.forEach(visit);
  }

  health(id: string): Health | undefined {
    return this.#health.get(id);
  }

  resourcesOn(node: string): ReadonlySet<string> {
    return this.#resourcesByNode.get(node) ?? noIds;
  }

  /** Counts the HA resources that a drain of the node must wait for; `null` if the state of any was not reported. */
  pendingResourcesOn(node: string): number | null {
    const resources = [...this.resourcesOn(node)].map((id) => this.#fields.get(id));
    if (resources.some((fields) => fields?.blocksDrain === null)) return null;
    return resources.filter((fields) => fields?.blocksDrain === true).length;
  }

  /** Counts the guests that powering off a node would stop: all that are not known to be stopped. */
  activeGuestCountOn(node: string): number {
    const guests = [...this.guestsOn(node)].map((id) => this.#fields.get(id));
    return guests.filter((fields) => fields?.template === false && fields.status !== 'stopped').length;
  }

  guestsOn(node: string): ReadonlySet<string> {
    return this.guestsIn('node', node);
  }

  /** Counts a node's guests, excluding templates. */
  guestCountOn(node: string): number {
    return this.#guestCountsByNode.get(node) ?? 0;
  }

  /** Returns the guests on a node that HA does not manage. */
  unmanagedGuestsOn(node: string): string[] {
    return [...this.guestsOn(node)].filter((id) => {
      const fields = this.#fields.get(id);
      return fields?.haManaged === 'notManaged' && !fields.template;
    });
  }

  /** Returns the distinct nodes, states or pools of the guests. An empty string means none or not reported. */
  guestGroups(kind: GuestGroupKind): IterableIterator<string> {
    return this.#groupsBy(kind).keys();
  }

  guestsIn(kind: GuestGroupKind, key: string): ReadonlySet<string> {
    return this.#groupsBy(kind).get(key) ?? noIds;
  }

  /** Returns the key of the group that a guest belongs to; `null` if the id is not a guest of this cluster. */
  guestGroupKey(kind: GuestGroupKind, id: string): string | null {
    const fields = this.#fields.get(id);
    if (fields?.kind !== 'guest') return null;
    return groupKey(kind, fields, this.#health.get(id));
  }

  rulesReferencing(sid: string): ReadonlySet<string> {
    return this.#rulesBySid.get(sid) ?? noIds;
  }

  get isEmpty(): boolean {
    return this.#fields.size === 0;
  }

  put(id: string, fields: IndexedFields): void {
    const before = this.#fields.get(id);
    if (before !== undefined && haveSameFields(before, fields)) return;
    if (before !== undefined) this.#removeFromIndexes(id);
    this.revision += 1;
    this.#fields.set(id, this.#sharedFields(fields));
    this.ids[fields.kind].add(id);
    this.#count(fields, 1);
    if (fields.kind === 'ha') addTo(this.#resourcesByNode, fields.node ?? '', id);
    if (fields.kind === 'guest')
      for (const [kind, groups] of this.#guestGroups)
        addTo(groups, groupKey(kind, fields, this.#health.get(id)), id);
    for (const sid of fields.sids) addTo(this.#rulesBySid, sid, id);
  }

  /** Stores the health of a record, and returns whether it changed. */
  setHealth(id: string, health: Health): boolean {
    const fields = this.#fields.get(id);
    if (fields === undefined) return false;
    const before = this.#health.get(id);
    if (before !== undefined) this.tallies[fields.kind].remove(before);
    this.tallies[fields.kind].add(health);
    this.#health.set(
      id,
      fields.kind === 'guest' || fields.kind === 'ha' ? this.#internHealth(health) : health,
    );
    const byState = this.#guestGroups.get('state');
    if (byState !== undefined && fields.kind === 'guest' && before?.runLabel !== health.runLabel) {
      removeFrom(byState, groupKey('state', fields, before), id);
      addTo(byState, groupKey('state', fields, health), id);
    }
    toggle(this.problems, id, isProblemTone(health.state.tone));
    toggle(this.abnormalGuests, id, fields.kind === 'guest' && !isNormalHealth(health));
    toggle(this.timeDependent, id, health.isTimeDependent);
    return before === undefined || !haveSameState(before, health);
  }

  remove(id: string): void {
    const fields = this.#fields.get(id);
    const health = this.#health.get(id);
    if (fields !== undefined && health !== undefined) this.tallies[fields.kind].remove(health);
    this.#removeFromIndexes(id);
    this.revision += 1;
    this.#health.delete(id);
    this.problems.delete(id);
    this.abnormalGuests.delete(id);
    this.timeDependent.delete(id);
  }

  #groupsBy(kind: GuestGroupKind): Map<string, Set<string>> {
    const existing = this.#guestGroups.get(kind);
    if (existing !== undefined) return existing;
    const groups = new Map<string, Set<string>>();
    for (const id of this.ids.guest) addTo(groups, this.guestGroupKey(kind, id) ?? '', id);
    this.#guestGroups.set(kind, groups);
    return groups;
  }

  /**
   * Returns a shared object with equal fields. It searches a short list of recent ones, which is faster than building a
   * key.
   */
  #sharedFields(fields: IndexedFields): IndexedFields {
    const recent = this.#recentFields.get(fields.node) ?? [];
    const existing = recent.find((other) => haveSameFields(other, fields));
    if (existing === undefined)
      this.#recentFields.set(fields.node, [fields, ...recent.slice(0, maxRecentFields)]);
    return existing ?? fields;
  }

  #internHealth(health: Health): Health {
    const { icon, explanation, sinceMs } = health.state;
    if (sinceMs !== null || !isNormalHealth(health)) return health;
    const key = `${icon} ${explanation}`;
    const existing = this.#sharedHealth.get(key);
    if (existing !== undefined && deepEqual(existing, health)) return existing;
    this.#sharedHealth.set(key, health);
    return health;
  }

  #removeFromIndexes(id: string): void {
    const fields = this.#fields.get(id);
    if (fields === undefined) return;
    this.#fields.delete(id);
    this.ids[fields.kind].delete(id);
    this.#count(fields, -1);
    if (fields.kind === 'ha') removeFrom(this.#resourcesByNode, fields.node ?? '', id);
    if (fields.kind === 'guest')
      for (const [kind, groups] of this.#guestGroups)
        removeFrom(groups, groupKey(kind, fields, this.#health.get(id)), id);
    for (const sid of fields.sids) removeFrom(this.#rulesBySid, sid, id);
  }

  #count(fields: IndexedFields, by: 1 | -1): void {
    if (fields.template) this.guestCounts.templates += by;
    else if (fields.haManaged !== null) this.guestCounts[fields.haManaged] += by;
    if (fields.kind !== 'guest' || fields.template) return;
    const node = fields.node ?? '';
    this.#guestCountsByNode.set(node, this.guestCountOn(node) + by);
  }
}

function haveSameFields(a: IndexedFields, b: IndexedFields): boolean {
  return (
    a.kind === b.kind &&
    a.haManaged === b.haManaged &&
    a.status === b.status &&
    a.pool === b.pool &&
    a.node === b.node &&
    a.blocksDrain === b.blocksDrain &&
    a.template === b.template &&
    a.inactiveStatus === b.inactiveStatus &&
    deepEqual(a.sids, b.sids)
  );
}

function isNormalHealth({ state: { tone } }: Health): boolean {
  return tone === 'neutral' || tone === 'ok' || tone === 'off';
}

function haveSameState(a: Health, b: Health): boolean {
  return (
    a.state.label === b.state.label &&
    a.state.tone === b.state.tone &&
    a.state.sinceMs === b.state.sinceMs &&
    a.state.explanation === b.state.explanation
  );
}

function groupKey(kind: GuestGroupKind, fields: IndexedFields, health: Health | undefined): string {
  if (kind === 'state') return health?.runLabel ?? '';
  return (kind === 'node' ? fields.node : fields.pool) ?? '';
}

function addTo(map: Map<string, Set<string>>, key: string, id: string): void {
  const ids = map.get(key);
  if (ids === undefined) map.set(key, new Set([id]));
  else ids.add(id);
}

function removeFrom(map: Map<string, Set<string>>, key: string, id: string): void {
  const ids = map.get(key);
  if (ids === undefined) return;
  ids.delete(id);
  if (ids.size === 0) map.delete(key);
}

function toggle(set: Set<string>, id: string, isMember: boolean): void {
  if (isMember) set.add(id);
  else set.delete(id);
}
