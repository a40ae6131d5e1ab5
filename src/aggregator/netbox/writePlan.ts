import type { Clock } from '../../base/clock.ts';
import { firstRemovedKinds, kindFacts, type NetBoxKind, netBoxKinds } from '../../netbox/kinds.ts';
import type { Change, FieldChange, NetBoxPlan, WrittenValue } from '../../netbox/plan.ts';
import { isRecord } from '../../netbox/present.ts';
import { memoryField } from '../../netbox/sharedObjects.ts';
import { isRef } from '../../netbox/wanted.ts';
import { type ListFailure, ListWriter } from './listWriter.ts';
import type { NetBoxClient } from './netboxClient.ts';
import { settled } from './settled.ts';
import { inWritingOrder, isWrittenAlone } from './writingOrder.ts';

export interface WriteOptions {
  readonly clock: Clock;
  /** Stands in NetBox's change log beside every change: who, and which run. */
  readonly message: string;
  readonly onWritten: (done: number, of: number) => void;
}

/** A change that NetBox did not take, or that was left out because of another one. */
export interface FailedChange extends ListFailure {
  readonly change: Change;
}

export interface WriteOutcome {
  readonly written: readonly Change[];
  readonly failed: readonly FailedChange[];
  /** Changes that NetBox rightly refused, see {@link Change.ifRefused}. */
  readonly declined?: readonly Change[];
  /** Numbers in NetBox by key, those of what was made included. */
  readonly ids: ReadonlyMap<string, number>;
}

/** What is sent of a change at one step. */
interface Part {
  readonly change: Change;
  readonly fields: readonly FieldChange[];
}

/**
 * Writes a plan: parents before children, then what names objects of a later kind, then removals. What NetBox refuses is
 * named and left out, with what belongs to it; the rest is written. Nothing depends on how far a former run came.
 */
export async function writePlan(
  plan: NetBoxPlan,
  client: NetBoxClient,
  options: WriteOptions,
): Promise<WriteOutcome> {
  return new PlanWriter(plan, client, options).run();
}

class PlanWriter {
  readonly #plan: NetBoxPlan;
  readonly #lists: ListWriter;
  readonly #options: WriteOptions;
  readonly #ids: Map<string, number>;
  readonly #failed = new Map<Change, ListFailure>();
  readonly #done = new Set<Change>();
  readonly #declined = new Set<Change>();

  constructor(plan: NetBoxPlan, client: NetBoxClient, options: WriteOptions) {
    this.#plan = plan;
    this.#options = options;
    this.#lists = new ListWriter(client, options.clock);
    this.#ids = new Map(plan.ids);
  }

  async run(): Promise<WriteOutcome> {
    const { changes, releases } = this.#plan;
    for (const kind of ['device', 'vm'] as const) {
      const own = releases.filter((release) => release.kind === kind);
      await this.#lists.send(
        'PATCH',
        kindFacts[kind].path,
        own.map(({ id, field }) => this.#body({ id, [field]: null })),
      );
    }
    const ofKind = (kind: NetBoxKind): Change[] => changes.filter((change) => change.kind === kind);
    const remove = (kind: NetBoxKind): Promise<void> =>
      this.#remove(ofKind(kind).filter(({ action }) => action === 'remove'));
    for (const kind of firstRemovedKinds) await remove(kind);
    await inWritingOrder(changes, async (kind) => {
      const own = ofKind(kind);
      const created = own.filter(({ action }) => action === 'create');
      await this.#write(created.filter(({ ifRefused }) => ifRefused === undefined).map(earlyPart));
      await this.#write(
        own
          .filter(({ action }) => action === 'update')
          .map(earlyPart)
          .filter(hasFields),
      );
      // Last, so that a duplicate is what NetBox refuses, and not the change of the object that it duplicates.
      await this.#write(created.filter(({ ifRefused }) => ifRefused !== undefined).map(earlyPart));
      this.#report();
    });
    await settled(netBoxKinds.map((kind) => this.#write(ofKind(kind).map(latePart).filter(hasFields), true)));
    for (const kind of [...netBoxKinds].reverse()) if (!firstRemovedKinds.includes(kind)) await remove(kind);
    return {
      written: changes.filter((change) => this.#done.has(change) && !this.#failed.has(change)),
      failed: changes.flatMap((change) => {
        const failure = this.#failed.get(change);
        return failure === undefined ? [] : [{ change, ...failure }];
      }),
      declined: [...this.#declined],
      ids: this.#ids,
    };
  }

  /** Sends parts of one kind, all of them creations or all changes of what is there. */
  async #write(parts: readonly Part[], isLate = false): Promise<void> {
    const [first] = parts;
    if (first === undefined) return;
    const isCreation = !isLate && first.change.action === 'create';
    const sendable = parts.flatMap((part) => {
      const body = this.#bodyOf(part, isCreation);
      return body === null ? [] : [{ part, body }];
    });
    const { kind } = first.change;
    const bodies = sendable.map(({ body }) => body);
    const outcome = isCreation
      ? await this.#lists.send('POST', kindFacts[kind].path, bodies, isWrittenAlone(kind))
      : await this.#lists.send('PATCH', kindFacts[kind].path, bodies, !isLate && isWrittenAlone(kind));
    for (const [index, { part }] of sendable.entries()) {
      const answer = outcome[index];
      if (typeof answer === 'number') {
        this.#ids.set(part.change.key, answer);
        this.#done.add(part.change);
      } else if (part.change.ifRefused !== undefined && answer?.why.startsWith('address: ') === true)
        this.#declined.add(part.change);
      else this.#note(part.change, answer, isLate ? 'was written, but not whole: ' : '');
    }
  }

  async #remove(removals: readonly Change[]): Promise<void> {
    const done = new Set([...this.#done].map(({ key }) => key));
    const changes = removals.filter((change) => {
      const isSafe = (change.requires ?? []).every((key) => done.has(key));
      if (!isSafe)
        this.#failed.set(change, {
          why: 'was not removed, because NetBox would also delete an address that is to stay',
        });
      return isSafe;
    });
    const [first] = changes;
    if (first === undefined) return;
    const outcome = await this.#lists.send(
      'DELETE',
      kindFacts[first.kind].path,
      changes.map(({ id }) => this.#body({ id })),
    );
    for (const [index, change] of changes.entries()) {
      const answer = outcome[index];
      if (typeof answer === 'number') this.#done.add(change);
      else this.#note(change, answer, 'could not be removed: ');
    }
    this.#report();
  }

  #note(change: Change, failure: ListFailure | undefined, before: string): void {
    const why = `${before}${failure?.why ?? 'NetBox did not answer for this object'}`;
    this.#failed.set(change, { ...failure, why });
  }

  /** What is sent; `null` when the object cannot be written because one that it needs was not. */
  #bodyOf({ change, fields }: Part, isCreation: boolean): Record<string, unknown> | null {
    const body: Record<string, unknown> = {};
    if (!isCreation) {
      const id = this.#ids.get(change.key) ?? change.id;
      // Its creation failed, which is reported.
      if (id === null) return null;
      body.id = id;
    }
    const needed = neededFields(change.kind);
    for (const { field, after } of fields) {
      if (Array.isArray(after)) {
        body[field] = after.flatMap((value) => {
          const written = isRef(value) ? this.#ids.get(value.ref) : value;
          return written === undefined ? [] : [written];
        });
        continue;
      }
      if (field === 'custom_fields') {
        const values = this.#customValues(change, after);
        if (values === null) return null;
        body[field] = values;
        continue;
      }
      if (!isRef(after)) {
        body[field] = after;
        continue;
      }
      const id = this.#ids.get(after.ref);
      if (id !== undefined) body[field] = id;
      else if ([...this.#declined].some(({ key }) => key === after.ref) && needed.has(field)) return null;
      else if (needed.has(field) && (isCreation || field === 'assigned_object_id')) {
        this.#failed.set(change, {
          why: `is left out, because its ${field.replace(/_id$/, '').replaceAll('_', ' ')} was not written`,
        });
        return null;
      }
    }
    return Object.keys(body).some((name) => name !== 'id') ? this.#body(body) : null;
  }

  /** Without custom fields that could not be made; `null` without the one by which the object is found again. */
  #customValues(change: Change, values: WrittenValue): Readonly<Record<string, unknown>> | null {
    const refused = new Set([...this.#failed.keys()].map(({ key }) => key));
    const known = Object.entries(isRecord(values) ? values : {}).filter(
      ([name]) => !refused.has(`customField:${name}`),
    );
    if (!refused.has(`customField:${memoryField}`)) return Object.fromEntries(known);
    this.#failed.set(change, {
      why: `is left out, because the custom field ${memoryField} could not be made`,
    });
    return null;
  }

  #body(fields: Record<string, unknown>): Record<string, unknown> {
    return { ...fields, changelog_message: this.#options.message };
  }

  #report(): void {
    this.#options.onWritten(this.#done.size + this.#failed.size, this.#plan.changes.length);
  }
}

function earlyPart(change: Change): Part {
  return { change, fields: change.fields.filter(({ isLate }) => !isLate) };
}

function latePart(change: Change): Part {
  return { change, fields: change.fields.filter(({ isLate }) => isLate) };
}

function hasFields({ fields }: Part): boolean {
  return fields.length > 0;
}

/** Fields that name an object without which this one makes no sense. */
function neededFields(kind: NetBoxKind): ReadonlySet<string> {
  const { needs = [] } = kindFacts[kind] as { readonly needs?: readonly string[] };
  return new Set([...needs, 'virtual_machine', 'device', 'cluster', 'assigned_object_id']);
}
