import { type AlarmKind, isRisk, isStanding } from '../alarms/alarm.ts';
import type { FleetModel } from '../model/fleetModel.ts';
import { type MemberKind, memberKinds } from '../model/judgement.ts';
import { inOrder } from '../model/memberOrder.ts';
import { GuestGroups } from './guestGroups.ts';
import { type CategoryName, categories, categoryNames } from './treeCategories.ts';
import { categoryId } from './treeIds.ts';
import type { TreeMatches } from './treeMatches.ts';

/** What runs comes before what is configured, whose faults hurt only when something else fails. */
const attentionKinds = ['node', 'ha', 'guest', 'storage', 'rule', 'group'] as const satisfies MemberKind[];

/** Alarms that are about each of their guests. */
const guestKinds: ReadonlySet<AlarmKind> = new Set([
  'resourceError',
  'resourceStuck',
  'guestHalted',
  'guestOff',
  'guestPaused',
]);

/** The shown records of each cluster in their fixed order. Lists are remembered until a record comes, goes or moves. */
export class TreeMembers {
  readonly groups: GuestGroups;
  readonly #model: FleetModel;
  readonly #matches: TreeMatches;
  readonly #sorted = new Map<string, readonly string[]>();
  readonly #known = new Set<string>();

  constructor(model: FleetModel, matches: TreeMatches) {
    this.#model = model;
    this.#matches = matches;
    for (const { id } of model.clusters())
      for (const kind of memberKinds) for (const member of model.index(id).ids[kind]) this.#known.add(member);
    this.groups = new GuestGroups({
      model,
      guests: (clusterId) => this.members(clusterId, 'guests'),
      isShown: (id) => this.#matches.isShown(id),
    });
  }

  /** Ids of a branch in their fixed order, under the filter. */
  members(clusterId: string, name: CategoryName): readonly string[] {
    const kind = categories[name].kind;
    if (kind === null) return [];
    const cacheId = categoryId(clusterId, name);
    const cached = this.#sorted.get(cacheId);
    if (cached !== undefined) return cached;
    const list = inOrder(this.#model.index(clusterId).ids[kind], kind).filter((id) =>
      this.#matches.isShown(id),
    );
    this.#sorted.set(cacheId, list);
    return list;
  }

  /** Shown records that need attention, in the order of their alarms: what is not well itself, and what an alarm is about. */
  attention(clusterId: string): readonly string[] {
    const model = this.#model;
    const alarms = model.alarms.of(clusterId);
    const subjects = alarms
      .filter((alarm) => !isStanding(alarm) && model.state(alarm.about) !== undefined)
      .map(({ about }) => about);
    const shown = new Set(
      [...model.index(clusterId).problems, ...subjects].filter((id) => this.#matches.isShown(id)),
    );
    // A guest and its HA resource are one row.
    const problems = [...shown].filter((id) => !shown.has(model.resourceIdOf(id) ?? ''));
    const ranks = new Map<string, number>();
    for (const [rank, { about, kind, guests }] of alarms.entries())
      for (const id of guestKinds.has(kind) ? guests.map((guest) => guest.id) : [about])
        for (const row of [id, model.resourceIdOf(id) ?? id]) if (!ranks.has(row)) ranks.set(row, rank);
    // What suffers from the alarm of something else stands between what fails and what only may.
    const between = alarms.filter((alarm) => !isRisk(alarm)).length - 0.5;
    const rankOf = (id: string): number => ranks.get(id) ?? between;
    return attentionKinds
      .flatMap((kind) =>
        inOrder(
          problems.filter((id) => id.startsWith(`${kind}:`)),
          kind,
        ),
      )
      .sort((a, b) => rankOf(a) - rankOf(b));
  }

  /** Forgets every list, because other records are shown now. */
  reset(): void {
    this.#sorted.clear();
    this.groups.reset();
  }

  /** Takes notice of a record that changed; @returns the rows of the guest groups it concerns. */
  touch(id: string, clusterId: string, removed: boolean): readonly string[] {
    this.#matches.update(id, removed);
    const isNew = !this.#known.has(id);
    if (removed) this.#known.delete(id);
    else this.#known.add(id);
    const name = categoryOf(id);
    if (name === undefined) return [];
    const cameOrWent = removed || isNew || this.#matches.isFiltering;
    if (cameOrWent) this.#sorted.delete(categoryId(clusterId, name));
    return name === 'guests' ? this.groups.touch(clusterId, id, cameOrWent) : [];
  }

  /** Forgets a record whose cluster went in the same moment; when both return, it is a new one. */
  forget(id: string): void {
    this.#known.delete(id);
    this.groups.forget(id);
  }

  /** Forgets the lists of a cluster that went. */
  forgetCluster(clusterId: string): void {
    for (const name of categoryNames) this.#sorted.delete(categoryId(clusterId, name));
  }
}

/** The category that lists a record; `undefined` for other ids. */
export function categoryOf(id: string): CategoryName | undefined {
  const kind = id.slice(0, id.indexOf(':')) as MemberKind;
  return categoryNames.find((candidate) => categories[candidate].kind === kind);
}
