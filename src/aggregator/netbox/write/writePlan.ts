import type { Clock } from '../../../base/clock.ts';
import { isRecord } from '../../../base/parseJson.ts';
import { isRef } from '../../../netbox/desired/desired.ts';
import { sourceInfoField } from '../../../netbox/desired/sharedObjects.ts';
import {
  type KindDefinition,
  kindDefinitions,
  kindsRemovedFirst,
  type NetBoxKind,
  netBoxKinds,
} from '../../../netbox/kinds.ts';
import type {
  Change,
  ClusterBinding,
  DeletedVm,
  FieldChange,
  NetBoxPlan,
  ValueToWrite,
} from '../../../netbox/reconcile/plan.ts';
import { allSettledOrThrow } from '../allSettledOrThrow.ts';
import { VmRestorer } from '../deletedVms/vmRestorer.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';
import { BatchWriter, type WriteFailure } from './batchWriter.ts';
import { bindCluster } from './bindCluster.ts';
import { forEachInWriteOrder, isWrittenExclusively } from './writeOrder.ts';

/**
 * Writes the changes of a plan to NetBox.
 *
 * The preview and the write use the same plan. All state is in NetBox, so the next run completes an interrupted one.
 * The sync's lease is confirmed before every write (`syncLocks.ts`).
 */

export interface WriteOptions {
  readonly clock: Clock;
  /** The change log message for every write. It identifies the run and who started it. */
  readonly message: string;
  readonly onWritten: (done: number, total: number) => void;
}

/** A change that NetBox rejected, or that was skipped because another one failed. */
export interface FailedChange extends WriteFailure {
  readonly change: Change;
}

export interface WriteOutcome {
  readonly written: readonly Change[];
  readonly failed: readonly FailedChange[];
  /** Expected rejections of duplicates. See {@link Change.rejectionNote}. */
  readonly rejectedDuplicates?: readonly Change[];
  /** NetBox IDs by key, including those of the created objects. */
  readonly ids: ReadonlyMap<string, number>;
}

/** The fields of a change that are sent in one step. */
interface PartialChange {
  readonly change: Change;
  readonly fields: readonly FieldChange[];
}

/**
 * Writes a plan: parents before children, then deferred references, then removals. A rejected object is reported and
 * skipped with its dependents, and the rest is written. The result does not depend on how far an earlier run got.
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
  readonly #client: NetBoxClient;
  readonly #batches: BatchWriter;
  readonly #options: WriteOptions;
  readonly #ids: Map<string, number>;
  readonly #failed = new Map<Change, WriteFailure>();
  readonly #done = new Set<Change>();
  readonly #rejectedDuplicates = new Set<Change>();

  constructor(plan: NetBoxPlan, client: NetBoxClient, options: WriteOptions) {
    this.#plan = plan;
    this.#client = client;
    this.#options = options;
    this.#batches = new BatchWriter(client, options.clock);
    this.#ids = new Map(plan.ids);
  }

  async run(): Promise<WriteOutcome> {
    const { changes, primaryIpsToClear } = this.#plan;
    for (const kind of ['device', 'vm'] as const) {
      const matching = primaryIpsToClear.filter((primaryIp) => primaryIp.kind === kind);
      await this.#batches.send(
        'PATCH',
        kindDefinitions[kind].path,
        matching.map(({ id, field }) => this.#withChangelogMessage({ id, [field]: null })),
      );
    }
    const changesOfKind = (kind: NetBoxKind): Change[] => changes.filter((change) => change.kind === kind);
    const remove = (kind: NetBoxKind): Promise<void> =>
      this.#remove(changesOfKind(kind).filter(({ action }) => action === 'remove'));
    for (const kind of kindsRemovedFirst) await remove(kind);
    await forEachInWriteOrder(changes, async (kind) => {
      for (const change of changesOfKind(kind))
        if (change.binding !== undefined) await this.#bind(change, change.binding);
      const matching = changesOfKind(kind).filter(
        (change) => change.action !== 'remove' && change.deletedVm === undefined && !this.#failed.has(change),
      );
      const created = matching.filter((change) => this.#isMissing(change));
      const updated = matching.filter((change) => !this.#isMissing(change));
      await this.#write(
        created.filter(({ rejectionNote }) => rejectionNote === undefined).map(immediatePart),
      );
      await this.#write(updated.map(immediatePart).filter(hasFields));
      // Possible duplicates go last, so that NetBox rejects the duplicate and not the change to the original.
      await this.#write(
        created.filter(({ rejectionNote }) => rejectionNote !== undefined).map(immediatePart),
      );
      for (const change of changesOfKind(kind))
        if (change.deletedVm !== undefined) await this.#restore(change, change.deletedVm);
      this.#reportProgress();
    });
    await allSettledOrThrow(
      netBoxKinds.map((kind) => this.#write(changesOfKind(kind).map(deferredPart).filter(hasFields), true)),
    );
    for (const kind of [...netBoxKinds].reverse()) if (!kindsRemovedFirst.includes(kind)) await remove(kind);
    return {
      written: changes.filter((change) => this.#done.has(change) && !this.#failed.has(change)),
      failed: changes.flatMap((change) => {
        const failure = this.#failed.get(change);
        return failure === undefined ? [] : [{ change, ...failure }];
      }),
      rejectedDuplicates: [...this.#rejectedDuplicates],
      ids: this.#ids,
    };
  }

  /** Whether an object is still to be created. One that the plugin has created is updated instead. */
  #isMissing({ action, key }: Change): boolean {
    return action === 'create' && !this.#ids.has(key);
  }

  async #bind(change: Change, binding: ClusterBinding): Promise<void> {
    const body = this.#buildRequestBody(immediatePart(change), true);
    if (body === null) return;
    const result = await bindCluster(this.#client, binding, body.type);
    if ('message' in result) this.#failed.set(change, result);
    else this.#ids.set(change.key, result.clusterId).set(`pluginCluster:${change.cluster}`, result.recordId);
  }

  async #restore(change: Change, deletedVm: DeletedVm): Promise<void> {
    const body = this.#buildRequestBody(immediatePart(change), true);
    if (body === null) return;
    const restorer = new VmRestorer(this.#client, deletedVm, this.#options.message);
    try {
      const id = change.id ?? (await restorer.createVm(body));
      this.#ids.set(change.key, id);
      const message = await restorer.restoreParts(id);
      if (message === null) this.#done.add(change);
      else this.#failed.set(change, { message });
    } catch (error) {
      if (!(error instanceof NetBoxRejectionError)) throw error;
      this.#failed.set(change, { message: error.message });
    }
  }

  /** Sends parts of one kind that are either all creations or all updates. */
  async #write(parts: readonly PartialChange[], isDeferred = false): Promise<void> {
    const [first] = parts;
    if (first === undefined) return;
    const isCreation = !isDeferred && this.#isMissing(first.change);
    const sendable = parts.flatMap((part) => {
      const body = this.#buildRequestBody(part, isCreation);
      return body === null ? [] : [{ part, body }];
    });
    const { kind } = first.change;
    const bodies = sendable.map(({ body }) => body);
    const outcome = isCreation
      ? await this.#batches.send('POST', kindDefinitions[kind].path, bodies, isWrittenExclusively(kind))
      : await this.#batches.send(
          'PATCH',
          kindDefinitions[kind].path,
          bodies,
          !isDeferred && isWrittenExclusively(kind),
        );
    for (const [index, { part }] of sendable.entries()) {
      const response = outcome[index];
      if (typeof response === 'number') {
        this.#ids.set(part.change.key, response);
        this.#done.add(part.change);
      } else if (
        part.change.rejectionNote !== undefined &&
        response?.message.startsWith('address: ') === true
      )
        this.#rejectedDuplicates.add(part.change);
      else
        this.#recordFailure(
          part.change,
          response,
          isDeferred ? netboxSyncMessages.objectPartiallyWritten : null,
        );
    }
  }

  async #remove(removals: readonly Change[]): Promise<void> {
    const done = new Set([...this.#done].map(({ key }) => key));
    const changes = removals.filter((change) => {
      const isSafe = (change.prerequisiteKeys ?? []).every((key) => done.has(key));
      if (!isSafe)
        this.#failed.set(change, {
          message: netboxSyncMessages.removalUnsafe(),
        });
      return isSafe;
    });
    const [first] = changes;
    if (first === undefined) return;
    const outcome = await this.#batches.send(
      'DELETE',
      kindDefinitions[first.kind].path,
      changes.map(({ id }) => this.#withChangelogMessage({ id })),
    );
    for (const [index, change] of changes.entries()) {
      const response = outcome[index];
      if (typeof response === 'number') this.#done.add(change);
      else this.#recordFailure(change, response, netboxSyncMessages.removalFailed);
    }
    this.#reportProgress();
  }

  #recordFailure(
    change: Change,
    failure: WriteFailure | undefined,
    format: ((params: { reason: string }) => string) | null,
  ): void {
    const reason = failure?.message ?? netboxSyncMessages.noResult();
    const message = format?.({ reason }) ?? reason;
    this.#failed.set(change, { ...failure, message });
  }

  /** Returns the request body, or `null` if an object that it depends on was not written. */
  #buildRequestBody({ change, fields }: PartialChange, isCreation: boolean): Record<string, unknown> | null {
    const body: Record<string, unknown> = {};
    if (!isCreation) {
      const id = this.#ids.get(change.key) ?? change.id;
      // Its creation failed, and that was already reported.
      if (id === null) return null;
      body.id = id;
    }
    const required = requiredRelations(change.kind);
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
      else if ([...this.#rejectedDuplicates].some(({ key }) => key === after.ref) && required.has(field))
        return null;
      else if (required.has(field) && (isCreation || field === 'assigned_object_id')) {
        this.#failed.set(change, {
          message: netboxSyncMessages.dependencyFailed({
            field: field.replace(/_id$/, '').replaceAll('_', ' '),
          }),
        });
        return null;
      }
    }
    return Object.keys(body).some((name) => name !== 'id') ? this.#withChangelogMessage(body) : null;
  }

  /** Omits the custom fields that could not be created. Returns `null` if the source info field is among them. */
  #customValues(change: Change, values: ValueToWrite): Readonly<Record<string, unknown>> | null {
    const rejected = new Set([...this.#failed.keys()].map(({ key }) => key));
    const known = Object.entries(isRecord(values) ? values : {}).filter(
      ([name]) => !rejected.has(`customField:${name}`),
    );
    if (!rejected.has(`customField:${sourceInfoField}`)) return Object.fromEntries(known);
    this.#failed.set(change, {
      message: netboxSyncMessages.customFieldFailed({ name: sourceInfoField }),
    });
    return null;
  }

  #withChangelogMessage(fields: Record<string, unknown>): Record<string, unknown> {
    return { ...fields, changelog_message: this.#options.message };
  }

  #reportProgress(): void {
    this.#options.onWritten(this.#done.size + this.#failed.size, this.#plan.changes.length);
  }
}

function immediatePart(change: Change): PartialChange {
  return { change, fields: change.fields.filter(({ isDeferred }) => !isDeferred) };
}

function deferredPart(change: Change): PartialChange {
  return { change, fields: change.fields.filter(({ isDeferred }) => isDeferred) };
}

function hasFields({ fields }: PartialChange): boolean {
  return fields.length > 0;
}

/** Returns the relation fields without which an object cannot be written. */
function requiredRelations(kind: NetBoxKind): ReadonlySet<string> {
  const { requiredFields = [] }: KindDefinition = kindDefinitions[kind];
  return new Set([...requiredFields, 'virtual_machine', 'device', 'cluster', 'assigned_object_id']);
}
