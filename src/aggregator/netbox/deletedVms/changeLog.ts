import * as z from 'zod';
import { isRecord, parseJson } from '../../../base/parseJson.ts';
import { kindDefinitions, objectTypes } from '../../../netbox/kinds.ts';
import type { DeletedObject, DeletedVm } from '../../../netbox/reconcile/plan.ts';
import type { NetBoxClient } from '../netboxClient.ts';
import { listRows, nullIfUnavailable } from '../read/listRows.ts';
import { keyOf, ownerOf, restorableTypes } from './restorableTypes.ts';

/** Reads deleted VMs from NetBox's change log. */

const changesPath = '/core/object-changes/';

const changeSchema = z.object({
  id: z.number(),
  time: z.string(),
  request_id: z.string(),
  action: z.object({ value: z.string() }),
  changed_object_type: z.string(),
  changed_object_id: z.number(),
  prechange_data: z.record(z.string(), z.unknown()),
});

/** An entry of the change log that updates or deletes an object. */
export type LoggedChange = z.infer<typeof changeSchema>;

const typeSchema = z.object({ id: z.number(), app_label: z.string(), model: z.string() });
const tagSchema = z.object({ id: z.number(), name: z.string() });

/** Returns the deletions of VMs, oldest first, or none if the token cannot view the change log. */
export async function readVmDeletions(client: NetBoxClient): Promise<LoggedChange[]> {
  const rows = await nullIfUnavailable(
    listRows(client, changesPath, changeSchema, [
      ['changed_object_type', objectTypes.vm],
      ['action', 'delete'],
    ]),
  );
  return (rows ?? []).filter(
    (row) => row.changed_object_type === objectTypes.vm && row.action.value === 'delete',
  );
}

/** Reads a deleted VM and its parts, in the form that NetBox accepts for writing. */
export async function readDeletedVm(client: NetBoxClient, deletion: LoggedChange): Promise<DeletedVm> {
  const [rows, types, tags] = await Promise.all([
    listRows(client, changesPath, changeSchema, [['request_id', deletion.request_id]]),
    listRows(client, '/core/object-types/', typeSchema),
    listRows(client, kindDefinitions.tag.path, tagSchema),
  ]);
  const typeNames = new Map<unknown, string>(
    types.map(({ id, app_label: app, model }) => [id, `${app}.${model}`]),
  );
  const toWritable = (field: string, value: unknown): unknown => {
    if (field === 'tags') return tags.filter(({ name }) => [value].flat().includes(name)).map(({ id }) => id);
    if (field === 'custom_fields' && isRecord(value))
      return Object.fromEntries(Object.entries(value).filter(([, entry]) => entry !== null));
    // The log has a service's ports as JSON text.
    if (/^port(?:s|_mappings)$/.test(field) && typeof value === 'string') return parseJson(value);
    return /^(?:\w*object|interface|termination)_type$/.test(field) ? typeNames.get(value) : value;
  };
  const changes = rows.filter((row) => row.request_id === deletion.request_id);
  const toObject = (change: LoggedChange): DeletedObject => {
    const { changed_object_type: type, changed_object_id: id } = change;
    // Before a deletion, NetBox clears the references between these objects and logs that as updates.
    const first =
      changes.find((row) => row.changed_object_type === type && row.changed_object_id === id) ?? change;
    const values = Object.entries(first.prechange_data).map(([field, value]) => [
      field,
      toWritable(field, value),
    ]);
    return { type, id, values: Object.fromEntries(values) };
  };
  const owners = new Set([keyOf(objectTypes.vm, deletion.changed_object_id)]);
  const parts: DeletedObject[] = [];
  for (const type of Object.keys(restorableTypes))
    for (const part of changes
      .filter((row) => row.changed_object_type === type && row.action.value === 'delete')
      .map(toObject))
      if (owners.has(ownerOf(part).key)) {
        owners.add(keyOf(type, part.id));
        parts.push(part);
      }
  return { ...toObject(deletion), changeId: deletion.id, parts };
}
