import type { Message } from '../base/messageCatalog.ts';
import { withAdoptionPreview } from './adoptionPreview.ts';
import { placed } from './clusterSite.ts';
import { findOrphanedVms, reportOrphanedDevices } from './gone.ts';
import { findInsideLeftovers } from './insideLeftovers.ts';
import { inVlan, untagged, vidOf, desiredVlan, withoutVlan } from './interfaceVlans.ts';
import { type KindFacts, kindFacts, netBoxKinds } from './kinds.ts';
import { findLeftovers } from './leftovers.ts';
import { isWritable, type Match, type MatchOptions } from './match.ts';
import { Matching } from './matching.ts';
import { findReleases } from './movedAddresses.ts';
import { Naming } from './naming.ts';
import { netboxChangeMessages } from './netboxChangeMessages.ts';
import { netboxFindingMessages } from './netboxFindingMessages.ts';
import { ObjectDiff } from './objectDiff.ts';
import { ownsField } from './ownership.ts';
import type { AdoptionQuestion, Change, FieldChange, NetBoxPlan } from './plan.ts';
import { fieldOf, memoryOf, type ActualObject, type ActualObjects } from './present.ts';
import { matchRenumbered } from './renumbering.ts';
import { duplicateProblems, retirements } from './replacedObjects.ts';
import { keepNeeded } from './selection.ts';
import { findStaleRecords } from './staleRecords.ts';
import { withFollowedColor, withNotedColors } from './tagColors.ts';
import { VlanMatching } from './vlanMatching.ts';
import { isRef, type Remark, type DesiredObject, type DesiredObjects } from './wanted.ts';

/** Compares the desired objects with NetBox. Each adoption question includes the changes that adopting would cause. */
export function reconcile(desired: DesiredObjects, actual: ActualObjects, options: MatchOptions): NetBoxPlan {
  const plan = new Reconciler(desired, actual, options).plan();
  if (plan.questions.length === 0) return plan;
  const adopting = new Reconciler(desired, actual, {
    ...options,
    adopts: (key, isPrompted) => isPrompted || options.adopts(key, false),
  });
  const { changes } = adopting.plan();
  const unanswered = adopting.answered.filter(({ key }) => !options.adopts(key, true));
  return withAdoptionPreview(plan, unanswered, changes, desired);
}

class Reconciler {
  /** The questions that the options answer. */
  readonly answered: AdoptionQuestion[] = [];
  readonly #desired: DesiredObjects;
  readonly #actual: ActualObjects;
  readonly #matching: Matching;
  readonly #naming: Naming;
  readonly #vlans: VlanMatching;
  readonly #changes: Change[] = [];
  readonly #questions = new Map<string, AdoptionQuestion>();
  readonly #problems: Remark[];
  readonly #remarks: Remark[];
  #unchanged = 0;

  constructor(desired: DesiredObjects, actual: ActualObjects, options: MatchOptions) {
    this.#desired = desired;
    this.#actual = actual;
    this.#matching = new Matching(desired, actual, options);
    this.#naming = new Naming(actual, this.#matching);
    this.#vlans = new VlanMatching(desired, actual, this.#matching);
    this.#remarks = [...desired.remarks];
    this.#problems = [...desired.problems];
    for (const [kind, why] of actual.unread)
      if ((kindFacts[kind] as KindFacts).isOptional !== true)
        this.#problems.push({
          cluster: null,
          label: netboxFindingMessages.allOfKind({ kind: kindFacts[kind].noun }),
          ...netboxFindingMessages.kindSkipped.message({ reason: why }),
        });
  }

  plan(): NetBoxPlan {
    const ranked = netBoxKinds.flatMap((kind) => this.#desired.ofKind(kind));
    // All objects are matched before any is compared, because a field may refer to an object of a later kind.
    for (const kind of netBoxKinds) {
      for (const object of this.#desired.ofKind(kind))
        this.#matching.find(object, kind === 'vlan' ? (vlan) => this.#vlans.search(vlan) : undefined);
      if (kind === 'ipAddress') matchRenumbered(this.#desired, this.#actual, this.#matching);
    }
    const { removals: leftovers, remarks } = findLeftovers(this.#desired, this.#actual, this.#matching);
    const diff = new ObjectDiff(this.#desired, this.#actual, this.#matching, leftovers);
    for (const object of ranked) this.#compare(object, diff);
    // Shared objects are created only if another change refers to them.
    const changes = keepNeeded(
      this.#changes,
      ({ action, key }) => action !== 'create' || this.#desired.get(key)?.isSupport !== true,
    );
    return {
      changes: [
        ...changes,
        ...retirements(this.#actual, this.#matching),
        ...findStaleRecords(this.#desired, this.#actual, this.#matching),
        ...findInsideLeftovers(this.#desired, this.#actual, this.#matching, [...changes, ...leftovers]),
        ...leftovers,
      ],
      releases: findReleases(this.#desired, this.#actual, this.#matching, changes),
      questions: [...this.#questions.values()],
      orphans: findOrphanedVms(this.#actual, this.#matching),
      problems: [...this.#problems, ...duplicateProblems(this.#matching)],
      remarks: [...this.#remarks, ...diff.remarks, ...remarks, ...reportOrphanedDevices(this.#actual, this.#matching)],
      ids: new Map(
        ranked.flatMap(({ key }): [string, number][] => {
          const id = this.#matching.idOf(key);
          return id === null ? [] : [[key, id]];
        }),
      ),
      unchanged: this.#unchanged,
    };
  }

  #compare(desired: DesiredObject, diff: ObjectDiff): void {
    const match = this.#matching.of(desired.key);
    // VLAN problems are reported on the affected interfaces.
    if (desired.kind === 'vlan' && match.state !== 'missing') return;
    if (match.state === 'found') this.#update(this.#resolved(desired, match.object), match, diff);
    else if (match.state === 'missing') this.#create(this.#resolved(desired, null), match.rejectionRemark, diff);
    else if (match.state === 'blocked') this.#noteProblem(desired, match.why);
    else if (match.state === 'skipped')
      this.#remarks.push({ cluster: desired.cluster, label: desired.label, ...match.why });
    else if (match.state === 'held') this.#noteHeld(desired);
    else this.#questions.set(desired.key, toQuestion(desired, match.object, match.why));
  }

  /** Returns the object with the values that depend on NetBox's contents: name, site, tenant, VLAN, VRF and color. */
  #resolved(desired: DesiredObject, actual: ActualObject | null): DesiredObject {
    switch (desired.kind) {
      case 'tag':
        return withFollowedColor(desired, actual, this.#desired, this.#matching);
      case 'cluster':
      case 'device':
      case 'vm': {
        const noted = desired.kind === 'cluster' ? withNotedColors(desired, actual, this.#desired) : desired;
        const object = placed(noted, actual, this.#desired, this.#matching);
        const { name, why } = this.#naming.nameFor({ ...object, kind: desired.kind }, actual);
        if (why !== null) this.#remarks.push({ cluster: object.cluster, label: object.label, ...why });
        const field = object.fields.name;
        return field === undefined
          ? object
          : { ...object, fields: { ...object.fields, name: { ...field, value: name } } };
      }
      case 'vlan':
        return this.#vlans.inItsSite(desired);
      case 'deviceInterface':
      case 'vmInterface':
        return this.#withVlan(desired, actual);
      case 'ipAddress':
        return this.#matching.addresses.resolved(desired, actual);
      default:
        return desired;
    }
  }

  #withVlan(card: DesiredObject, actual: ActualObject | null): DesiredObject {
    const vlan = desiredVlan(card, this.#desired);
    if (vlan === null)
      return actual === null ? card : untagged(card, actual, this.#matching.ownership(actual));
    if (vidOf(actual) === vlan.vid && !this.#leavesVlanBehind(card, actual)) return withoutVlan(card);
    const match = this.#matching.of(vlan.ref.ref);
    if (isWritable(match)) return inVlan(card, this.#vlans.named(vlan.ref));
    if (match.state === 'blocked') this.#noteProblem(card, match.why);
    return withoutVlan(card);
  }

  /** Whether a guest moves to another cluster with a VLAN that the sync chose for the former one. */
  #leavesVlanBehind(card: DesiredObject, actual: ActualObject | null): boolean {
    const owner = this.#matching.objectOf(card.parent);
    return (
      actual !== null &&
      owner !== null &&
      fieldOf(owner, 'cluster') !== this.#matching.idOf(`cluster:${card.cluster}`) &&
      ownsField(this.#matching.ownership(actual), actual, 'untagged_vlan')
    );
  }

  /** Counts a deferred object on each adoption question that it depends on. */
  #noteHeld(object: DesiredObject): void {
    for (let key = object.parent; key !== null; key = this.#desired.get(key)?.parent ?? null) {
      const question = this.#questions.get(key);
      if (question !== undefined) this.#questions.set(key, { ...question, waiting: question.waiting + 1 });
    }
  }

  #noteProblem(object: DesiredObject, why: Message): void {
    this.#problems.push({ cluster: object.cluster, label: object.label, ...why });
  }

  #create(object: DesiredObject, rejectionRemark: string | undefined, diff: ObjectDiff): void {
    const lacking = (kindFacts[object.kind] as KindFacts).needs?.find((field) => {
      const value = object.fields[field]?.value;
      return isRef(value) && !isWritable(this.#matching.of(value.ref));
    });
    if (lacking !== undefined)
      this.#noteProblem(object, netboxFindingMessages.requiredFieldMissing.message({ field: lacking }));
    else if (rejectionRemark === undefined)
      this.#changes.push(
        this.#change(object, null, netboxChangeMessages.notInNetBox(), diff.created(object)),
      );
    else
      this.#changes.push({
        ...this.#change(object, null, netboxChangeMessages.duplicateAddress(), diff.created(object)),
        rejectionRemark,
      });
  }

  #update(object: DesiredObject, match: Extract<Match, { state: 'found' }>, diff: ObjectDiff): void {
    if (match.answered !== undefined) this.answered.push(toQuestion(object, match.object, match.answered));
    const fields = diff.updated(object, match.object, match.isAdopted);
    if (fields.length === 0) this.#unchanged += 1;
    else
      this.#changes.push(
        this.#change(object, match.object.id, reasonOf(object, match.object, match.isAdopted), fields),
      );
  }

  #change(
    { kind, key, cluster, label }: DesiredObject,
    id: number | null,
    reason: string,
    fields: readonly FieldChange[],
  ): Change {
    const action = id === null ? 'create' : 'update';
    return { action, kind, key, id, cluster, subject: this.#desired.subjectOf(key), label, reason, fields };
  }
}

function toQuestion(
  { kind, key, cluster, label }: DesiredObject,
  { id }: ActualObject,
  origin: string,
): AdoptionQuestion {
  return { kind, key, id, cluster, label, origin, waiting: 0, after: null, changes: [] };
}

function reasonOf({ memory }: DesiredObject, actual: ActualObject, isAdopted: boolean): string {
  if (isAdopted) return netboxChangeMessages.adopted();
  const noted = memoryOf(actual);
  if (memory === null) return netboxChangeMessages.differs();
  if (noted === null) return netboxChangeMessages.matchedByName();
  return noted.id === memory.id
    ? netboxChangeMessages.differs()
    : netboxChangeMessages.moved({ id: noted.id });
}
