import { Evidence } from './evidence.ts';
import {
  resemblance,
  type Verdict,
  verdictAfterMove,
  verdictInPlace,
  verdictOfUnreadCluster,
} from './guestIdentity.ts';
import { isSameName } from './hostNames.ts';
import { Identities, isReplaced, type NotedKind, notedKinds, ownName } from './identities.ts';
import { kindFacts } from './kinds.ts';
import { type Clue, cluesFor } from './likelyMatches.ts';
import {
  found,
  held,
  isWritable,
  type Match,
  type MatchOptions,
  missing,
  nameOfKey,
  newObject,
} from './match.ts';
import { MultiMap } from './multiMap.ts';
import { netboxChangeMessages } from './netboxChangeMessages.ts';
import { netboxFindingMessages } from './netboxFindingMessages.ts';
import { recordedOwnership } from './ownership.ts';
import { fieldOf, hasSyncTag, memoryOf, type ActualObject, type ActualObjects, textOf } from './present.ts';
import type { DesiredObject, DesiredObjects } from './wanted.ts';

/** A NetBox object whose source info refers to a desired object that another NetBox object matches. */
export interface Displaced {
  readonly object: ActualObject;
  readonly desired: DesiredObject;
  /** True if it represents something else, false if it is a duplicate. */
  readonly isReplaced: boolean;
}

/**
 * Matches clusters, nodes and guests by mappings, then source info and links, then moved guests, then likely matches.
 * Each step runs for all objects of a kind before the next, so that a weak match never claims an object that has a
 * stronger one.
 */
export class SubjectMatching {
  readonly identities: Identities;
  readonly evidence: Evidence;
  readonly #desired: DesiredObjects;
  readonly #actual: ActualObjects;
  readonly #options: MatchOptions;
  readonly #matches = new Map<string, Match>();
  /** Objects that are matched or await an adoption decision. */
  readonly #claimed = new Set<ActualObject>();
  readonly #displaced = new Map<ActualObject, Displaced>();

  constructor(desired: DesiredObjects, actual: ActualObjects, options: MatchOptions) {
    this.#desired = desired;
    this.#actual = actual;
    this.#options = options;
    this.identities = new Identities(desired, actual);
    this.evidence = new Evidence(actual);
    for (const kind of notedKinds) {
      const step = (search: (object: DesiredObject) => Match | null): void => {
        for (const object of desired.ofKind(kind))
          if (!this.#matches.has(object.key)) this.#settle(object, search(object));
      };
      step((object) => (actual.unread.has(kind) || !isWritable(this.of(object.parent)) ? held : null));
      step((object) => this.#mapped(kind, object));
      step((object) => this.#identified(kind, object));
      step((object) => (this.#mappingOf(object) === newObject ? missing : null));
      if (kind === 'vm') this.#matchMoved(step);
      step((object) => this.#hidden(object));
      for (const clue of cluesFor(kind, {
        desired,
        actual,
        evidence: this.evidence,
        identities: this.identities,
      }))
        step((object) => this.#likely(object, clue.find(object, this.#idOf(object.parent)), clue.describe));
    }
  }

  of(key: string | null): Match {
    return this.#matches.get(key ?? '') ?? missing;
  }

  /** Returns the displaced objects that were not matched elsewhere. */
  displaced(): Displaced[] {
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
    const cluster = this.#clustersOf(object).find((key) => this.#options.readClusters.has(key));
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
      .ofKind('cluster')
      .find(({ key }) => id !== null && this.#idOf(key) === id);
    return [memoryOf(object)?.id.replace(/\/[^/]*$/, ''), containing?.cluster].filter((key) => key != null);
  }

  #exists(key: string): boolean {
    return this.#desired.has(key) || this.#desired.excluded.has(key);
  }

  #settle({ key }: DesiredObject, match: Match | null): void {
    if (match === null) return;
    this.#matches.set(key, match);
    if ('object' in match) this.#claimed.add(match.object);
  }

  #idOf(key: string | null): number | null {
    const match = this.of(key);
    return match.state === 'found' ? match.object.id : null;
  }

  #mappingOf({ key }: DesiredObject): number | string | undefined {
    return this.#options.mappings.get(nameOfKey(key));
  }

  /** Whether an object is not known to belong to another desired object. */
  #isFree(object: ActualObject): boolean {
    const id = memoryOf(object)?.id;
    return (
      !this.#claimed.has(object) &&
      (id === undefined ||
        !this.#exists(`${object.kind}:${id}`) ||
        this.#displaced.get(object)?.isReplaced === true)
    );
  }

  #mapped(kind: NotedKind, desired: DesiredObject): Match | null {
    const target = this.#mappingOf(desired);
    if (target === undefined || target === newObject) return null;
    const noted = this.identities.noted(desired.key);
    const candidates = this.#actual
      .all(kind)
      .filter((object) => object.id === target || isSameName(textOf(object, 'name'), String(target)));
    const [object, other] = candidates.length > 1 ? preferring(candidates, noted) : candidates;
    // A mapping by name still holds after the object was renamed.
    if (object === undefined && typeof target === 'string' && noted.some((one) => memoryOf(one)?.adopted))
      return null;
    const params = { kind: kindFacts[kind].noun, target: JSON.stringify(target) };
    if (object === undefined)
      return { state: 'blocked', why: netboxFindingMessages.mappingNotFound.message(params) };
    if (other !== undefined)
      return { state: 'blocked', why: netboxFindingMessages.mappingAmbiguous.message(params) };
    if (!noted.includes(object) && !this.#isFree(object))
      return {
        state: 'blocked',
        why: netboxFindingMessages.mappingInUse.message(params),
      };
    for (const former of noted) this.#displaced.set(former, { object: former, desired, isReplaced: true });
    return found(object, memoryOf(object) === null && !this.evidence.wasCreatedBySync(object));
  }

  /** Matches by the object's source info, or by a link in the plugin. */
  #identified(kind: NotedKind, desired: DesiredObject): Match | null {
    const clusterId = this.#idOf(desired.parent);
    const noted = this.identities.noted(desired.key);
    const member =
      clusterId === null ? [] : this.identities.members(kind, clusterId, ownName(desired.memory?.id ?? ''));
    const others = [...member, this.identities.linked(desired) ?? []]
      .flat()
      .filter((one) => this.#isFree(one));
    const candidates = [
      ...new Set([...noted, ...(noted.length > 0 ? member.filter((one) => this.#isFree(one)) : others)]),
    ].filter((object) => !this.#claimed.has(object));
    const verdicts = candidates.map((object): Verdict => {
      const verdict = kind === 'vm' ? verdictInPlace(this.#resemblance(desired, object)) : 'same';
      return verdict === 'likely' && this.#mappingOf(desired) === newObject ? 'different' : verdict;
    });
    const index = verdicts.includes('same') ? verdicts.indexOf('same') : verdicts.indexOf('likely');
    for (const [place, object] of candidates.entries())
      if (place !== index)
        this.#displaced.set(object, { object, desired, isReplaced: verdicts[place] !== 'same' });
    const object = candidates[index];
    if (object === undefined) return null;
    if (verdicts[index] === 'likely')
      return this.#requestAdoption(desired, object, netboxChangeMessages.originOtherUuid());
    // Without the guest's configuration, a new name could also indicate a new guest.
    if (
      kind === 'vm' &&
      desired.identity === null &&
      desired.memory?.name !== '' &&
      !this.#resemblance(desired, object).name
    )
      return held;
    return found(object, memoryOf(object) === null && !hasSyncTag(object));
  }

  /** Matches guests that were previously synced under another cluster or VMID. */
  #matchMoved(step: (search: (guest: DesiredObject) => Match | null) => void): void {
    const byUuid = new MultiMap<unknown, ActualObject>();
    for (const vm of this.#actual.all('vm')) byUuid.add(recordedOwnership(vm)?.uuid, vm);
    const isCandidate = (vm: ActualObject): boolean => memoryOf(vm) !== null && this.#isFree(vm);
    const withVerdict = (guest: DesiredObject, verdict: Verdict): ActualObject | undefined =>
      [
        ...byUuid.get(guest.identity?.uuid ?? null),
        ...this.evidence
          .withMacs(guest.identity?.macs ?? [])
          .flatMap(({ id }) => this.#actual.get('vm', id) ?? []),
      ].find((vm) => isCandidate(vm) && this.#verdictElsewhere(guest, vm) === verdict);
    step((guest) => {
      const vm = withVerdict(guest, 'same');
      return vm === undefined ? null : found(vm);
    });
    step((guest) => {
      const vm = withVerdict(guest, 'likely');
      if (vm !== undefined)
        return this.#requestAdoption(
          guest,
          vm,
          netboxChangeMessages.originOtherGuest({ guest: String(memoryOf(vm)?.id) }),
        );
      const mayHaveMoved =
        guest.identity === null &&
        this.evidence.named('vm', guest.label).some((one) => isCandidate(one) && this.orphanInfo(one) !== null);
      return mayHaveMoved ? held : null;
    });
  }

  #verdictElsewhere(guest: DesiredObject, vm: ActualObject): Verdict {
    const similarity = this.#resemblance(guest, vm);
    if (isReplaced(vm) || this.orphanInfo(vm) !== null) return verdictAfterMove(similarity);
    if (this.#clustersOf(vm).some((key) => this.#options.readClusters.has(key))) return 'different';
    return verdictOfUnreadCluster(similarity, this.identities.nameOf(vm) === ownName(guest.key));
  }

  #resemblance(guest: DesiredObject, vm: ActualObject) {
    return resemblance(guest, vm, this.evidence.macsOfVm(vm.id));
  }

  /** Blocks an object whose parts are in NetBox under an owner that the token's permission hides. */
  #hidden(desired: DesiredObject): Match | null {
    const owner = this.hintedOwners(desired).find(({ kind, id }) => this.#actual.isHidden(kind, id));
    if (owner === undefined) return null;
    return {
      state: 'blocked',
      why: netboxFindingMessages.ownerHidden.message({
        kind: kindFacts[owner.kind].noun,
        name: owner.name,
        id: owner.id,
      }),
    };
  }

  /** Returns the devices or VMs whose parts match a desired object, whether or not they were read. */
  hintedOwners({ kind, label, identity }: DesiredObject) {
    const macs = identity?.macs ?? [];
    return [
      ...this.evidence.withMacs(macs),
      ...this.evidence
        .syncedOwners(kind, label)
        .filter(({ id }) =>
          kind === 'vm'
            ? macs.length === 0 || this.evidence.macsOfVm(id).length === 0
            : this.evidence
                .ownersOf(identity?.hosts ?? [])
                .some((owner) => owner.kind === kind && owner.id === id),
        ),
    ];
  }

  #likely(
    desired: DesiredObject,
    candidates: readonly ActualObject[],
    describe: Clue['describe'],
  ): Match | null {
    const object = candidates.find((one) => this.#isFree(one) && !this.#displaced.has(one));
    if (object === undefined) return null;
    const memory = memoryOf(object);
    if (memory !== null)
      return this.#requestAdoption(desired, object, netboxChangeMessages.originOtherConfig({ cluster: memory.id }));
    const hasSameName = isSameName(textOf(object, 'name'), desired.label);
    if (hasSameName && this.evidence.wasCreatedBySync(object)) return found(object);
    return this.#requestAdoption(
      desired,
      object,
      hasSameName ? netboxChangeMessages.originManual() : describe({ name: textOf(object, 'name') }),
    );
  }

  #requestAdoption({ key }: DesiredObject, object: ActualObject, why: string): Match {
    return this.#options.adopts(key, true)
      ? { state: 'found', object, isAdopted: memoryOf(object) === null, answered: why }
      : { state: 'question', object, why };
  }
}

/** Returns the preferred objects among the candidates, or all candidates if there are none. */
function preferring(candidates: readonly ActualObject[], preferred: readonly ActualObject[]) {
  const both = candidates.filter((object) => preferred.includes(object));
  return both.length > 0 ? both : candidates;
}
