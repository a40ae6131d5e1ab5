import * as z from 'zod';
import { isRecord } from '../../../base/parseJson.ts';
import { toWritableValue } from '../../../netbox/actual.ts';
import { ownershipField } from '../../../netbox/desired/sharedObjects.ts';
import { kindDefinitions } from '../../../netbox/kinds.ts';
import { isBlank } from '../../../netbox/reconcile/ownership.ts';
import type { DeletedObject, DeletedVm } from '../../../netbox/reconcile/plan.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';
import { listRowsByIds } from '../read/listRows.ts';
import { keyOf, linkFields, ownerOf, restorableTypes } from './restorableTypes.ts';

/** Creates a deleted VM and its parts again. */

type Values = Readonly<Record<string, unknown>>;

const vmsPath = kindDefinitions.vm.path;
const rowSchema = z.object({ id: z.number(), custom_fields: z.record(z.string(), z.unknown()).catch({}) });

/** The fields of a VM that follow Proxmox or that NetBox computes. */
const currentFieldPattern = /^(?:cluster|device|site|status|vcpus|memory|disk|start_on_boot|\w+_count)$/;

/**
 * Restores one VM. The VM carries a mark until every part was either created or found invalid, so that the next sync
 * continues after an interruption or a missing permission.
 */
export class VmRestorer {
  readonly #client: NetBoxClient;
  readonly #vm: DeletedVm;
  readonly #message: string;
  /** The new IDs, by the key of the deleted object. */
  readonly #ids = new Map<string, number>();
  /** The keys of the objects that this run created. */
  readonly #created = new Set<string>();
  readonly #problems: string[] = [];
  #shouldRetry = false;

  /** @param message for NetBox's change log */
  constructor(client: NetBoxClient, vm: DeletedVm, message: string) {
    this.#client = client;
    this.#vm = vm;
    this.#message = message;
  }

  /**
   * Creates the VM, and returns its ID.
   *
   * @param current the body of a new VM, which supplies Proxmox's values and those that can no longer be restored
   * @throws NetBoxRejectionError
   */
  async createVm(current: Values): Promise<number> {
    const former = withoutFields(
      this.#vm.values,
      (name) => currentFieldPattern.test(name) || name in linkFields,
    );
    const mark = (customFields: Values): Values => ({
      ...customFields,
      [ownershipField]: { ...toRecord(customFields[ownershipField]), restoring: this.#vm.changeId },
    });
    const customFields = toRecord(current.custom_fields);
    return this.#create(
      this.#vm,
      vmsPath,
      { ...current, custom_fields: mark(customFields) },
      { ...former, custom_fields: mark({ ...customFields, ...toRecord(former.custom_fields) }) },
    );
  }

  /** Creates the parts that the VM lacks. Returns what could not be restored, or `null` if everything was. */
  async restoreParts(vmId: number): Promise<string | null> {
    const { type, id, parts } = this.#vm;
    const isResumed = this.#created.size === 0;
    this.#ids.set(keyOf(type, id), vmId);
    for (const part of parts) await this.#attempt(part, () => this.#restorePart(part, isResumed));
    for (const object of [this.#vm, ...parts]) await this.#attempt(object, () => this.#restoreLinks(object));
    if (!this.#shouldRetry) await this.#attempt(this.#vm, () => this.#removeMark(vmId));
    if (this.#problems.length === 0) return null;
    const format = this.#shouldRetry
      ? netboxSyncMessages.restorationPending
      : netboxSyncMessages.restorationIncomplete;
    return format({ problems: this.#problems.join(' ') });
  }

  async #restorePart(part: DeletedObject, mayExist: boolean): Promise<void> {
    const definition = restorableTypes[part.type];
    const owner = ownerOf(part);
    const ownerId = this.#ids.get(owner.key);
    if (definition === undefined || ownerId === undefined) return;
    const { path, ownerPrefix, keyFields } = definition;
    const identifying = [...keyFields, ...(ownerPrefix === undefined ? [] : [`${ownerPrefix}_type`])];
    const identity = {
      ...withoutFields(part.values, (name) => !identifying.includes(name)),
      [owner.field]: ownerId,
    };
    const rows = mayExist
      ? await this.#client.list(path, [[`${ownerPrefix ?? owner.field}_id`, ownerId]])
      : [];
    const existing = rows
      .filter(isRecord)
      .find((row) => Object.entries(identity).every(([name, value]) => toWritableValue(row[name]) === value));
    const optional = withoutFields(
      part.values,
      (name, value) => name in identity || name in linkFields || isBlank(value),
    );
    const id =
      existing === undefined ? await this.#create(part, path, identity, optional) : Number(existing.id);
    this.#ids.set(keyOf(part.type, part.id), id);
  }

  /** Writes an object's references, unless an earlier run has restored both ends. */
  async #restoreLinks({ type, id: formerId, values }: DeletedObject): Promise<void> {
    const id = this.#ids.get(keyOf(type, formerId));
    const links = Object.entries(linkFields).flatMap(([field, targetType]) => {
      const targets = [values[field] ?? []].flat();
      const keys = targets.map((target) => keyOf(targetType, target));
      if (![keyOf(type, formerId), ...keys].some((key) => this.#created.has(key))) return [];
      const ids = targets.flatMap((target) => {
        const wasDeleted = this.#vm.parts.some((part) => part.type === targetType && part.id === target);
        return wasDeleted ? (this.#ids.get(keyOf(targetType, target)) ?? []) : target;
      });
      return ids.length === 0 ? [] : [[field, Array.isArray(values[field]) ? ids : ids[0]]];
    });
    if (id !== undefined && links.length > 0)
      await this.#patch(restorableTypes[type]?.path ?? vmsPath, { id, ...Object.fromEntries(links) });
  }

  async #removeMark(id: number): Promise<void> {
    const vm = (await listRowsByIds(this.#client, vmsPath, rowSchema, 'id', [id])).find(
      (row) => row.id === id,
    );
    if (vm === undefined) return;
    const { restoring: _mark, ...record } = toRecord(vm.custom_fields[ownershipField]);
    await this.#patch(vmsPath, { id, custom_fields: { [ownershipField]: record } });
  }

  /** Creates an object, without the optional values that NetBox no longer accepts, such as a deleted tenant. */
  async #create(object: DeletedObject, path: string, required: Values, optional: Values): Promise<number> {
    try {
      const body = { ...required, ...optional, changelog_message: this.#message };
      const { id } = rowSchema.parse(await this.#client.post(path, body));
      this.#created.add(keyOf(object.type, object.id));
      return id;
    } catch (error) {
      if (!(error instanceof NetBoxRejectionError) || error.status !== 400) throw error;
      const fields = Object.keys(toRecord(error.body)).filter((name) => name in optional);
      // A name that has been taken is not reported as an error of its field.
      const rejected =
        fields.length > 0 ? fields : ['name', 'custom_fields'].filter((name) => name in optional).slice(0, 1);
      if (rejected.length === 0) throw error;
      const id = await this.#create(
        object,
        path,
        required,
        withoutFields(optional, (name) => rejected.includes(name)),
      );
      this.#report(object, error);
      return id;
    }
  }

  async #patch(path: string, values: Values): Promise<void> {
    await this.#client.send('PATCH', path, [{ ...values, changelog_message: this.#message }]);
  }

  async #attempt(object: DeletedObject, write: () => Promise<void>): Promise<void> {
    try {
      await write();
    } catch (error) {
      if (!(error instanceof NetBoxRejectionError)) throw error;
      this.#shouldRetry ||= error.status !== 400;
      this.#report(object, error);
    }
  }

  #report({ type, id }: DeletedObject, { message }: NetBoxRejectionError): void {
    this.#problems.push(
      netboxSyncMessages.objectNotRestored({ type, id, reason: message.replace(/\.$/, '') }),
    );
  }
}

function toRecord(value: unknown): Values {
  return isRecord(value) ? value : {};
}

function withoutFields(values: Values, isOmitted: (name: string, value: unknown) => boolean): Values {
  return Object.fromEntries(Object.entries(values).filter(([name, value]) => !isOmitted(name, value)));
}
