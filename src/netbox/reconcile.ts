import type { Message } from '../base/messageCatalog.ts';
import { withAdoptionPreview } from './adoptionPreview.ts';
import { placed } from './clusterSite.ts';
import { findOrphanedVms, reportOrphanedDevices } from './gone.ts';
import { findInsideLeftovers } from './insideLeftovers.ts';
import { inVlan, untagged, vidOf, wantedVlan, withoutVlan } from './interfaceVlans.ts';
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
import { isRef, type Remark, type WantedObject, type WantedObjects } from './wanted.ts';

/** Compares the desired objects with NetBox. Each adoption question includes the changes that adopting would cause. */
export function reconcile(wanted: WantedObjects, actual: ActualObjects, options: MatchOptions): NetBoxPlan {
  const plan = new Reconciler(wanted, actual, options).plan();
  if (plan.questions.length === 0) return plan;
  const adopting = new Reconciler(wanted, actual, {
    ...options,
    adopts: (key, isPrompted) => isPrompted || options.adopts(key, false),
  });
  const { changes } = adopting.plan();
  const unanswered = adopting.answered.filter(({ key }) => !options.adopts(key, true));
  return withAdoptionPreview(plan, unanswered, changes, wanted);
}

class Reconciler {
  /** The questions that the options answer. */
  readonly answered: AdoptionQuestion[] = [];
  readonly #wanted: WantedObjects;
  readonly #actual: ActualObjects;
  readonly #matching: Matching;
  readonly #naming: Naming;
  readonly #vlans: VlanMatching;
  readonly #changes: Change[] = [];
  readonly #questions = new Map<string, AdoptionQuestion>();
  readonly #problems: Remark[];
  readonly #remarks: Remark[];
  #unchanged = 0;

  constructor(wanted: WantedObjects, actual: ActualObjects, options: MatchOptions) {
    this.#wanted = wanted;
    this.#actual = actual;
    this.#matching = new Matching(wanted, actual, options);
    this.#naming = new Naming(actual, this.#matching);
    this.#vlans = new VlanMatching(wanted, actual, this.#matching);
    this.#remarks = [...wanted.remarks];
    this.#problems = [...wanted.problems];
    for (const [kind, why] of actual.unread)
      if ((kindFacts[kind] as KindFacts).isOptional !== true)
        this.#problems.push({
          cluster: null,
          label: netboxFindingMessages.allOfKind({ kind: kindFacts[kind].noun }),
          ...netboxFindingMessages.kindSkipped.message({ reason: why }),
        });
  }

  plan(): NetBoxPlan {
    const ranked = netBoxKinds.flatMap((kind) => this.#wanted.ofKind(kind));
    // All objects are matched before any is compared, because a field may refer to an object of a later kind.
    for (const kind of netBoxKinds) {
      for (const object of this.#wanted.ofKind(kind))
        this.#matching.find(object, kind === 'vlan' ? (vlan) => this.#vlans.search(vlan) : undefined);
      if (kind === 'ipAddress') matchRenumbered(this.#wanted, this.#actual, this.#matching);
    }
    const { removals: leftovers, remarks } = findLeftovers(this.#wanted, this.#actual, this.#matching);
    const diff = new ObjectDiff(this.#wanted, this.#actual, this.#matching, leftovers);
    for (const object of ranked) this.#compare(object, diff);
    // Shared objects are created only if another change refers to them.
    const changes = keepNeeded(
      this.#changes,
      ({ action, key }) => action !== 'create' || this.#wanted.get(key)?.isSupport !== true,
    );
    return {
      changes: [
        ...changes,
        ...retirements(this.#actual, this.#matching),
        ...findStaleRecords(this.#wanted, this.#actual, this.#matching),
        ...findInsideLeftovers(this.#wanted, this.#actual, this.#matching, [...changes, ...leftovers]),
        ...leftovers,
      ],
      releases: findReleases(this.#wanted, this.#actual, this.#matching, changes),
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

  #compare(wanted: WantedObject, diff: ObjectDiff): void {
    const match = this.#matching.of(wanted.key);
    // VLAN problems are reported on the affected interfaces.
    if (wanted.kind === 'vlan' && match.state !== 'missing') return;
    if (match.state === 'found') this.#update(this.#resolved(wanted, match.object), match, diff);
    else if (match.state === 'missing') this.#create(this.#resolved(wanted, null), match.rejectionRemark, diff);
    else if (match.state === 'blocked') this.#noteProblem(wanted, match.why);
    else if (match.state === 'skipped')
      this.#remarks.push({ cluster: wanted.cluster, label: wanted.label, ...match.why });
    else if (match.state === 'held') this.#noteHeld(wanted);
    else this.#questions.set(wanted.key, toQuestion(wanted, match.object, match.why));
  }

  /** Returns the object with the values that depend on NetBox's contents: name, site, tenant, VLAN, VRF and color. */
  #resolved(wanted: WantedObject, actual: ActualObject | null): WantedObject {
    switch (wanted.kind) {
      case 'tag':
        return withFollowedColor(wanted, actual, this.#wanted, this.#matching);
      case 'cluster':
      case 'device':
      case 'vm': {
        const noted = wanted.kind === 'cluster' ? withNotedColors(wanted, actual, this.#wanted) : wanted;
        const object = placed(noted, actual, this.#wanted, this.#matching);
        const { name, why } = this.#naming.nameFor({ ...object, kind: wanted.kind }, actual);
        if (why !== null) this.#remarks.push({ cluster: object.cluster, label: object.label, ...why });
        const field = object.fields.name;
        return field === undefined
          ? object
          : { ...object, fields: { ...object.fields, name: { ...field, value: name } } };
      }
      case 'vlan':
        return this.#vlans.inItsSite(wanted);
      case 'deviceInterface':
      case 'vmInterface':
        return this.#withVlan(wanted, actual);
      case 'ipAddress':
        return this.#matching.addresses.resolved(wanted, actual);
      default:
        return wanted;
    }
  }

  #withVlan(card: WantedObject, actual: ActualObject | null): WantedObject {
    const vlan = wantedVlan(card, this.#wanted);
    if (vlan === null)
      return actual === null ? card : untagged(card, actual, this.#matching.ownership(actual));
    if (vidOf(actual) === vlan.vid && !this.#leavesVlanBehind(card, actual)) return withoutVlan(card);
    const match = this.#matching.of(vlan.ref.ref);
    if (isWritable(match)) return inVlan(card, this.#vlans.named(vlan.ref));
    if (match.state === 'blocked') this.#noteProblem(card, match.why);
    return withoutVlan(card);
  }

  /** Whether a guest moves to another cluster with a VLAN that the sync chose for the former one. */
  #leavesVlanBehind(card: WantedObject, actual: ActualObject | null): boolean {
    const owner = this.#matching.objectOf(card.parent);
    return (
      actual !== null &&
      owner !== null &&
      fieldOf(owner, 'cluster') !== this.#matching.idOf(`cluster:${card.cluster}`) &&
      ownsField(this.#matching.ownership(actual), actual, 'untagged_vlan')
    );
  }

  /** Counts a deferred object on each adoption question that it depends on. */
  #noteHeld(object: WantedObject): void {
    for (let key = object.parent; key !== null; key = this.#wanted.get(key)?.parent ?? null) {
      const question = this.#questions.get(key);
      if (question !== undefined) this.#questions.set(key, { ...question, waiting: question.waiting + 1 });
    }
  }

  #noteProblem(object: WantedObject, why: Message): void {
    this.#problems.push({ cluster: object.cluster, label: object.label, ...why });
  }

  #create(object: WantedObject, rejectionRemark: string | undefined, diff: ObjectDiff): void {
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

  #update(object: WantedObject, match: Extract<Match, { state: 'found' }>, diff: ObjectDiff): void {
    if (match.answered !== undefined) this.answered.push(toQuestion(object, match.object, match.answered));
    const fields = diff.updated(object, match.object, match.isAdopted);
    if (fields.length === 0) this.#unchanged += 1;
    else
      this.#changes.push(
        this.#change(object, match.object.id, reasonOf(object, match.object, match.isAdopted), fields),
      );
  }

  #change(
    { kind, key, cluster, label }: WantedObject,
    id: number | null,
    reason: string,
    fields: readonly FieldChange[],
  ): Change {
    const action = id === null ? 'create' : 'update';
    return { action, kind, key, id, cluster, subject: this.#wanted.subjectOf(key), label, reason, fields };
  }
}

function toQuestion(
  { kind, key, cluster, label }: WantedObject,
  { id }: ActualObject,
  origin: string,
): AdoptionQuestion {
  return { kind, key, id, cluster, label, origin, waiting: 0, after: null, changes: [] };
}

function reasonOf({ memory }: WantedObject, actual: ActualObject, isAdopted: boolean): string {
  if (isAdopted) return netboxChangeMessages.adopted();
  const noted = memoryOf(actual);
  if (memory === null) return netboxChangeMessages.differs();
  if (noted === null) return netboxChangeMessages.matchedByName();
  return noted.id === memory.id
    ? netboxChangeMessages.differs()
    : netboxChangeMessages.moved({ id: noted.id });
}
