import {
  type ActualObject,
  type ActualObjects,
  fieldOf,
  hasSyncTag,
  sourceInfoOf,
  textOf,
} from '../actual.ts';
import type { DesiredObject, DesiredObjects } from '../desired/desired.ts';
import { isSameName } from '../desired/hostNames.ts';
import { kindDefinitions } from '../kinds.ts';
import { MultiMap } from '../multiMap.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { recordedOwnership } from '../reconcile/ownership.ts';
import {
  compareGuest,
  type Verdict,
  verdictAfterMove,
  verdictForSameVmid,
  verdictForUnavailableCluster,
} from './guestIdentity.ts';
import { IdentityIndex, isReplaced, localName, type TrackedKind, trackedKinds } from './identityIndex.ts';
import { type MatchRule, matchRulesFor } from './likelyMatches.ts';
import {
  deferred,
  isWritable,
  keyToName,
  type Match,
  type MatchOptions,
  missing,
  newObjectKeyword,
  toMatch,
} from './match.ts';
import { MatchIndex } from './matchIndex.ts';

/** Matches Proxmox clusters, nodes and guests with their NetBox objects. */

/** A NetBox object that is linked to a cluster, node or guest, but is no longer its match. */
export interface DisplacedObject {
  readonly object: ActualObject;
  readonly desired: DesiredObject;
  /** True if it represents an earlier object with the same name or VMID, false if it is a duplicate of the match. */
  readonly isReplaced: boolean;
}

/**
 * Matches clusters, nodes and guests (the subjects of a plan) by mappings, then source info and links, then moved
 * guests, then likely matches. Each step runs for all objects of a kind before the next, so that a weak match never
 * claims an object that has a stronger one.
 */
export class ObjectMatches {
  readonly identities: IdentityIndex;
  readonly matchIndex: MatchIndex;
  readonly #desired: DesiredObjects;
  readonly #actual: ActualObjects;
  readonly #options: MatchOptions;
  readonly #matches = new Map<string, Match>();
  /** Objects that are matched or await an adoption decision. */
  readonly #claimed = new Set<ActualObject>();
  readonly #displaced = new Map<ActualObject, DisplacedObject>();

  constructor(desired: DesiredObjects, actual: ActualObjects, options: MatchOptions) {
    this.#desired = desired;
    this.#actual = actual;
    this.#options = options;
    this.identities = new IdentityIndex(desired, actual);
    this.matchIndex = new MatchIndex(actual);
    for (const kind of trackedKinds) {
      const step = (search: (object: DesiredObject) => Match | null): void => {
        for (const object of desired.listByKind(kind))
          if (!this.#matches.has(object.key)) this.#setMatch(object, search(object));
      };
      step((object) =>
        actual.readErrors.has(kind) || !isWritable(this.get(object.parent)) ? deferred : null,
      );
      step((object) => this.#matchByMapping(kind, object));
      step((object) => this.#matchByIdentity(kind, object));
      step((object) => (this.#mappingOf(object) === newObjectKeyword ? missing : null));
      if (kind === 'vm') this.#matchMoved(step);
      step((object) => this.#blockIfHidden(object));
      for (const rule of matchRulesFor(kind, {
        desired,
        actual,
        matchIndex: this.matchIndex,
        identities: this.identities,
      }))
        step((object) =>
          this.#matchHeuristically(object, rule.find(object, this.#idOf(object.parent)), rule.describe),
        );
    }
  }

  get(key: string | null): Match {
    return this.#matches.get(key ?? '') ?? missing;
  }

  /** Returns the displaced objects that were not matched elsewhere. */
  displaced(): DisplacedObject[] {
    return [...this.#displaced.values()].filter(({ object }) => !this.#claimed.has(object));
  }

  /**
   * Returns the node or guest that an object was synced from, if its cluster was read completely and no longer has
   * it. Otherwise returns `null`.
   */
  orphanInfo(
    object: ActualObject,
  ): { readonly cluster: string; readonly name: string; readonly isReplaced: boolean } | null {
    const name = this.identities.nameOf(object);
    const cluster = this.#clustersOf(object).find((key) => this.#options.loadedClusters.has(key));
    if (name === null || cluster === undefined || this.#claimed.has(object)) return null;
    const wasReplaced = isReplaced(object) || this.#displaced.get(object)?.isReplaced === true;
    return !wasReplaced && this.#exists(`${object.kind}:${cluster}/${name}`)
      ? null
      : { cluster, name, isReplaced: wasReplaced };
  }

  /** Returns the keys of the cluster in an object's source info and of the cluster that contains it in NetBox. */
  #clustersOf(object: ActualObject): string[] {
    const id = fieldOf(object, 'cluster');
    const containing = this.#desired
      .listByKind('cluster')
      .find(({ key }) => id !== null && this.#idOf(key) === id);
    return [sourceInfoOf(object)?.id.replace(/\/[^/]*$/, ''), containing?.cluster].filter(
      (key) => key != null,
    );
  }

  #exists(key: string): boolean {
    return this.#desired.has(key) || this.#desired.excluded.has(key);
  }

  #setMatch({ key }: DesiredObject, match: Match | null): void {
    if (match === null) return;
    this.#matches.set(key, match);
    if ('object' in match) this.#claimed.add(match.object);
  }

  #idOf(key: string | null): number | null {
    const match = this.get(key);
    return match.state === 'found' ? match.object.id : null;
  }

  #mappingOf({ key }: DesiredObject): number | string | undefined {
    return this.#options.mappings.get(keyToName(key));
  }

  /** Whether an object is not known to belong to another desired object. */
  #isUnclaimed(object: ActualObject): boolean {
    const id = sourceInfoOf(object)?.id;
    return (
      !this.#claimed.has(object) &&
      (id === undefined ||
        !this.#exists(`${object.kind}:${id}`) ||
        this.#displaced.get(object)?.isReplaced === true)
    );
  }

  #matchByMapping(kind: TrackedKind, desired: DesiredObject): Match | null {
    const target = this.#mappingOf(desired);
    if (target === undefined || target === newObjectKeyword) return null;
    const tracked = this.identities.tracked(desired.key);
    const candidates = this.#actual
      .all(kind)
      .filter((object) => object.id === target || isSameName(textOf(object, 'name'), String(target)));
    const [object, other] = candidates.length > 1 ? narrowTo(candidates, tracked) : candidates;
    // If the mapped object was adopted and then renamed, its old name is not an error. It is matched by its source info
    // in the next step.
    if (
      object === undefined &&
      typeof target === 'string' &&
      tracked.some((candidate) => sourceInfoOf(candidate)?.adopted)
    )
      return null;
    const params = { kind: kindDefinitions[kind].displayName, target: JSON.stringify(target) };
    if (object === undefined)
      return { state: 'blocked', reason: netboxFindingMessages.mappingNotFound.message(params) };
    if (other !== undefined)
      return { state: 'blocked', reason: netboxFindingMessages.mappingAmbiguous.message(params) };
    if (!tracked.includes(object) && !this.#isUnclaimed(object))
      return {
        state: 'blocked',
        reason: netboxFindingMessages.mappingInUse.message(params),
      };
    for (const previous of tracked)
      this.#displaced.set(previous, { object: previous, desired, isReplaced: true });
    return toMatch(object, sourceInfoOf(object) === null && !this.matchIndex.wasCreatedBySync(object));
  }

  /** Matches by the object's source info, or by a link in the plugin. */
  #matchByIdentity(kind: TrackedKind, desired: DesiredObject): Match | null {
    const clusterId = this.#idOf(desired.parent);
    const tracked = this.identities.tracked(desired.key);
    const members =
      clusterId === null
        ? []
        : this.identities.members(kind, clusterId, localName(desired.sourceInfo?.id ?? ''));
    const others = [...members, this.identities.findLinked(desired) ?? []]
      .flat()
      .filter((candidate) => this.#isUnclaimed(candidate));
    const candidates = [
      ...new Set([
        ...tracked,
        ...(tracked.length > 0 ? members.filter((candidate) => this.#isUnclaimed(candidate)) : others),
      ]),
    ].filter((object) => !this.#claimed.has(object));
    const verdicts = candidates.map((object): Verdict => {
      const verdict = kind === 'vm' ? verdictForSameVmid(this.#compare(desired, object)) : 'same';
      return verdict === 'likely' && this.#mappingOf(desired) === newObjectKeyword ? 'different' : verdict;
    });
    const index = verdicts.includes('same') ? verdicts.indexOf('same') : verdicts.indexOf('likely');
    for (const [position, object] of candidates.entries())
      if (position !== index)
        this.#displaced.set(object, { object, desired, isReplaced: verdicts[position] !== 'same' });
    const object = candidates[index];
    if (object === undefined) return null;
    if (verdicts[index] === 'likely')
      return this.#requestAdoption(desired, object, netboxChangeMessages.originOtherUuid());
    // Without the guest's configuration, a new name could also indicate a new guest.
    if (
      kind === 'vm' &&
      desired.identity === null &&
      desired.sourceInfo?.name !== '' &&
      !this.#compare(desired, object).name
    )
      return deferred;
    return toMatch(object, sourceInfoOf(object) === null && !hasSyncTag(object));
  }

  /** Matches guests that were previously synced under another cluster or VMID. */
  #matchMoved(step: (search: (guest: DesiredObject) => Match | null) => void): void {
    const byUuid = new MultiMap<unknown, ActualObject>();
    for (const vm of this.#actual.all('vm')) byUuid.add(recordedOwnership(vm)?.uuid, vm);
    const isCandidate = (vm: ActualObject): boolean => sourceInfoOf(vm) !== null && this.#isUnclaimed(vm);
    const findByVerdict = (guest: DesiredObject, verdict: Verdict): ActualObject | undefined =>
      [
        ...byUuid.get(guest.identity?.uuid ?? null),
        ...this.matchIndex
          .findByMacs(guest.identity?.macs ?? [])
          .flatMap(({ id }) => this.#actual.get('vm', id) ?? []),
      ].find((vm) => isCandidate(vm) && this.#verdictForMovedGuest(guest, vm) === verdict);
    step((guest) => {
      const vm = findByVerdict(guest, 'same');
      return vm === undefined ? null : toMatch(vm);
    });
    step((guest) => {
      const vm = findByVerdict(guest, 'likely');
      if (vm !== undefined)
        return this.#requestAdoption(
          guest,
          vm,
          netboxChangeMessages.originOtherGuest({ guest: String(sourceInfoOf(vm)?.id) }),
        );
      const mayHaveMoved =
        guest.identity === null &&
        this.matchIndex
          .findByName('vm', guest.label)
          .some((candidate) => isCandidate(candidate) && this.orphanInfo(candidate) !== null);
      return mayHaveMoved ? deferred : null;
    });
  }

  #verdictForMovedGuest(guest: DesiredObject, vm: ActualObject): Verdict {
    const similarity = this.#compare(guest, vm);
    if (isReplaced(vm) || this.orphanInfo(vm) !== null) return verdictAfterMove(similarity);
    if (this.#clustersOf(vm).some((key) => this.#options.loadedClusters.has(key))) return 'different';
    return verdictForUnavailableCluster(similarity, this.identities.nameOf(vm) === localName(guest.key));
  }

  #compare(guest: DesiredObject, vm: ActualObject) {
    return compareGuest(guest, vm, this.matchIndex.macsOfVm(vm.id));
  }

  /** Blocks an object whose parts are in NetBox under an owner that the token's permission hides. */
  #blockIfHidden(desired: DesiredObject): Match | null {
    const owner = this.inferredOwners(desired).find(({ kind, id }) => this.#actual.isHidden(kind, id));
    if (owner === undefined) return null;
    return {
      state: 'blocked',
      reason: netboxFindingMessages.ownerHidden.message({
        kind: kindDefinitions[owner.kind].displayName,
        name: owner.name,
        id: owner.id,
      }),
    };
  }

  /** Returns the devices or VMs whose parts match a desired object, whether or not they were read. */
  inferredOwners({ kind, label, identity }: DesiredObject) {
    const macs = identity?.macs ?? [];
    return [
      ...this.matchIndex.findByMacs(macs),
      ...this.matchIndex
        .syncedOwners(kind, label)
        .filter(({ id }) =>
          kind === 'vm'
            ? macs.length === 0 || this.matchIndex.macsOfVm(id).length === 0
            : this.matchIndex
                .ownersOf(identity?.hosts ?? [])
                .some((owner) => owner.kind === kind && owner.id === id),
        ),
    ];
  }

  #matchHeuristically(
    desired: DesiredObject,
    candidates: readonly ActualObject[],
    describe: MatchRule['describe'],
  ): Match | null {
    const object = candidates.find(
      (candidate) => this.#isUnclaimed(candidate) && !this.#displaced.has(candidate),
    );
    if (object === undefined) return null;
    const sourceInfo = sourceInfoOf(object);
    if (sourceInfo !== null)
      return this.#requestAdoption(
        desired,
        object,
        netboxChangeMessages.originOtherConfig({ cluster: sourceInfo.id }),
      );
    const hasSameName = isSameName(textOf(object, 'name'), desired.label);
    if (hasSameName && this.matchIndex.wasCreatedBySync(object)) return toMatch(object);
    return this.#requestAdoption(
      desired,
      object,
      hasSameName ? netboxChangeMessages.originManual() : describe({ name: textOf(object, 'name') }),
    );
  }

  #requestAdoption({ key }: DesiredObject, object: ActualObject, reason: string): Match {
    return this.#options.shouldAdopt(key, true)
      ? { state: 'found', object, isAdopted: sourceInfoOf(object) === null, adoptionOrigin: reason }
      : { state: 'possibleMatch', object, reason };
  }
}

/** Returns the preferred objects among the candidates, or all candidates if there are none. */
function narrowTo(candidates: readonly ActualObject[], preferred: readonly ActualObject[]) {
  const intersection = candidates.filter((object) => preferred.includes(object));
  return intersection.length > 0 ? intersection : candidates;
}
