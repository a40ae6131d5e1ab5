import { randomUUID } from 'node:crypto';
import { type FieldSchema, netboxFields, type PluginVersion } from './netboxFields.ts';
import { NetBoxApiError, type Row, type TableView } from './netboxRow.ts';
import { checkRules } from './netboxRules.ts';

type FieldErrors = Record<string, unknown>;

/** NetBox's object type names, by API path. */
export const objectTypes: Readonly<Record<string, string>> = {
  '/dcim/mac-addresses/': 'dcim.macaddress',
  '/ipam/services/': 'ipam.service',
  '/extras/journal-entries/': 'extras.journalentry',
  '/virtualization/clusters/': 'virtualization.cluster',
  '/virtualization/virtual-machines/': 'virtualization.virtualmachine',
  '/virtualization/interfaces/': 'virtualization.vminterface',
  '/virtualization/virtual-disks/': 'virtualization.virtualdisk',
  '/dcim/devices/': 'dcim.device',
  '/dcim/interfaces/': 'dcim.interface',
  '/ipam/ip-addresses/': 'ipam.ipaddress',
};

/** The in-memory database of the NetBox stand-in. Relations and tags are stored as IDs. */
export class NetBoxTables implements TableView {
  readonly release: string;
  pluginVersion: PluginVersion;
  /** The rows by API path and ID. */
  readonly rows = new Map<string, Map<number, Row>>();
  /** Branches of netbox-branching. */
  readonly branches: Row[] = [];
  /** Background jobs, as NetBox lists them. */
  readonly jobs: Row[] = [];
  /** The plugin's apply jobs. */
  readonly applyJobs: Row[] = [];
  /** The change log, which has only the deletions here. */
  readonly changeLog: Row[] = [];
  enforcesGlobalUnique = true;
  /** Emulates a permission constraint: lists contain only the rows for which this returns `true`. */
  isVisible: (path: string, row: Row) => boolean = () => true;
  #lastId = 0;

  constructor(release: string, pluginVersion: PluginVersion = '0.0.29.post6') {
    this.pluginVersion = pluginVersion;
    this.release = release;
    for (const path of Object.keys(netboxFields)) this.rows.set(path, new Map());
  }

  get protectsClusterLinks(): boolean {
    return this.pluginVersion !== '0.0.29.post6';
  }

  all(path: string): Row[] {
    return [...(this.rows.get(path)?.values() ?? [])];
  }

  get(path: string, id: unknown): Row | undefined {
    return this.rows.get(path)?.get(Number(id));
  }

  /** Creates an object as a user would, and returns its ID. */
  put(path: string, fields: Row): number {
    return Number((this.create(path, [fields])[0] as Row).id);
  }

  /** Returns the visible rows in the format of a list response. */
  list(path: string): Row[] {
    return this.all(path)
      .filter((row) => this.isVisible(path, row))
      .map((row) => this.#serialize(path, row));
  }

  create(path: string, bodies: readonly Row[], hasDefaults = true): Row[] {
    return this.#inTransaction(path, () => {
      const errors: FieldErrors[] = [];
      const created = bodies.map((body) => {
        this.#lastId += 1;
        const row: Row = { ...emptyRow(path), id: this.#lastId };
        if (hasDefaults && !('custom_fields' in body)) row.custom_fields = this.#defaultsOf(path);
        errors.push(this.#write(path, row, body, true));
        return row;
      });
      const rejected = errors.flatMap((entry, index) => (isEmpty(entry) ? [] : [{ index, errors: entry }]));
      if (rejected.length > 0)
        throw new NetBoxApiError(
          400,
          this.release === '4.7'
            ? {
                detail: `${rejected.length} of ${bodies.length} objects could not be created.`,
                errors: rejected,
              }
            : errors,
        );
      return created.map((row) => this.#serialize(path, row));
    });
  }

  update(path: string, bodies: readonly Row[]): Row[] {
    return this.#inTransaction(path, () => {
      const rejected: { id: unknown; errors: FieldErrors }[] = [];
      const changed = bodies.flatMap((body) => {
        const known = this.get(path, body.id);
        if (known === undefined) {
          // Before 4.7, NetBox silently skips an unknown ID.
          if (this.release === '4.7') rejected.push({ id: body.id, errors: { id: ['Object not found.'] } });
          return [];
        }
        const row = { ...known };
        const errors = this.#write(path, row, body, false);
        if (!isEmpty(errors)) rejected.push({ id: body.id, errors });
        return [row];
      });
      const [first] = rejected;
      if (first !== undefined)
        throw new NetBoxApiError(
          400,
          this.release === '4.7'
            ? {
                detail: `${rejected.length} of ${bodies.length} objects could not be updated.`,
                errors: rejected,
              }
            : first.errors,
        );
      return changed.map((row) => this.#serialize(path, row));
    });
  }

  remove(path: string, bodies: readonly Row[]): void {
    const before = new Map(
      [...this.rows].map(([route, table]) => [
        route,
        new Map([...table].map(([id, row]) => [id, { ...row }])),
      ]),
    );
    try {
      for (const { id } of bodies) this.#removeOne(path, Number(id));
      const request = {
        request_id: randomUUID(),
        time: new Date().toISOString(),
        action: { value: 'delete' },
      };
      for (const [route, type] of Object.entries(objectTypes))
        for (const { id, ...row } of before.get(route)?.values() ?? [])
          if (this.get(route, id) === undefined)
            this.changeLog.push({
              id: this.changeLog.length + 1,
              ...request,
              changed_object_type: type,
              changed_object_id: id,
              prechange_data: this.#toLogged(row),
            });
    } catch (error) {
      for (const [route, table] of before) this.rows.set(route, table);
      throw error;
    }
  }

  /** The change log has tags by name, object types by ID, and ports as JSON text. */
  #toLogged(row: Row): Row {
    const convert = (name: string, value: unknown): unknown => {
      if (name === 'tags') return (value as number[]).map((id) => this.get('/extras/tags/', id)?.name);
      if (name.endsWith('object_type')) return Object.values(objectTypes).indexOf(String(value)) + 1;
      return name === 'ports' ? JSON.stringify(value) : value;
    };
    return Object.fromEntries(Object.entries(row).map(([name, value]) => [name, convert(name, value)]));
  }

  /** Deletes an object and its dependents, and clears optional references to it. */
  #removeOne(path: string, id: number): void {
    this.rows.get(path)?.delete(id);
    const type = objectTypes[path];
    for (const [otherPath, fields] of Object.entries(netboxFields))
      for (const row of this.all(otherPath)) {
        const isAssigned =
          type !== undefined &&
          ['assigned_object', 'parent_object'].some(
            (name) => row[`${name}_type`] === type && row[`${name}_id`] === id,
          );
        const names = Object.entries(fields).filter(([name, { to }]) => to === path && row[name] === id);
        if (names.some(([, { preventsDelete: protects }]) => protects === true))
          throw new NetBoxApiError(409, {
            detail: 'Unable to delete object. 1 dependent objects were found',
          });
        if (isAssigned || names.some(([, { isRequired }]) => isRequired === true))
          this.#removeOne(otherPath, Number(row.id));
        else for (const [name] of names) row[name] = null;
        for (const [name, { to }] of Object.entries(fields))
          if (to === path && Array.isArray(row[name])) row[name] = row[name].filter((other) => other !== id);
      }
  }

  /** Rolls the table back if the change throws, because a bulk write is one transaction. */
  #inTransaction<T>(path: string, change: () => T): T {
    const table = this.rows.get(path) as Map<number, Row>;
    const before = new Map(table);
    try {
      return change();
    } catch (error) {
      this.rows.set(path, before);
      throw error;
    }
  }

  /** Applies a request body to a row, and stores the row if it is valid. */
  #write(path: string, row: Row, body: Row, isNew: boolean): FieldErrors {
    const errors: FieldErrors = {};
    const fields = netboxFields[path] ?? {};
    for (const [name, fieldSchema] of Object.entries(fields)) {
      if (!(name in body)) {
        if (isNew && fieldSchema.isRequired === true) errors[name] = ['This field is required.'];
        continue;
      }
      if (name === 'virtual_machine_type' && this.release === '4.5') continue;
      const problem = this.#validateField(path, fieldSchema, body[name], name);
      if (problem !== null) errors[name] = problem;
      else if (name === 'custom_fields') row[name] = { ...(row[name] as Row), ...(body[name] as Row) };
      else row[name] = typeof body[name] === 'string' ? normalizeText(body[name]) : body[name];
    }
    if (!isEmpty(errors)) return errors;
    const missing = this.all('/extras/custom-fields/').find(
      ({ name, required }) =>
        isNew &&
        required === true &&
        this.#customFieldsOf(path).includes(String(name)) &&
        (row.custom_fields as Row)[String(name)] == null,
    );
    if (missing !== undefined) return { __all__: [`Missing required custom field '${missing.name}'.`] };
    const before = isNew ? null : (this.get(path, row.id) ?? null);
    const ruleErrors = checkRules(path, row, before, this);
    if (ruleErrors !== null) return ruleErrors;
    this.rows.get(path)?.set(Number(row.id), row);
    return {};
  }

  #validateField(path: string, fieldSchema: FieldSchema, value: unknown, name: string): unknown {
    if (name === 'custom_fields') return this.#validateCustomFields(path, value as Row);
    if (value === null) return fieldSchema.isRequired === true ? ['This field may not be null.'] : null;
    switch (fieldSchema.type) {
      case 'text':
        if (typeof value !== 'string') return ['Not a valid string.'];
        return fieldSchema.maxLength !== undefined && [...value].length > fieldSchema.maxLength
          ? [`Ensure this field has no more than ${fieldSchema.maxLength} characters.`]
          : null;
      case 'number':
        if (typeof value !== 'number') return ['A valid number is required.'];
        return fieldSchema.maximum !== undefined && value > fieldSchema.maximum
          ? [`Ensure this value is less than or equal to ${fieldSchema.maximum}.`]
          : null;
      case 'boolean':
        return typeof value === 'boolean' ? null : ['Must be a valid boolean.'];
      case 'choice':
        return fieldSchema.choices?.includes(String(value)) === true
          ? null
          : [`"${value}" is not a valid choice.`];
      case 'relation':
        return typeof value === 'number' && this.get(fieldSchema.to ?? '', value) !== undefined
          ? null
          : [`Related object not found using the provided numeric ID: ${value}`];
      case 'list':
        return Array.isArray(value) &&
          value.every((id) => fieldSchema.to === undefined || this.get(fieldSchema.to, id) !== undefined)
          ? null
          : ['Not a valid list.'];
      case 'tags':
        if (Array.isArray(value) && value.some((id) => this.#isRestricted(id, path)))
          return ['A tag cannot be assigned to this type of object.'];
        return Array.isArray(value) && value.every((id) => this.get('/extras/tags/', id) !== undefined)
          ? null
          : [`Related object not found using the provided numeric ID: ${String(value)}`];
      default:
        return null;
    }
  }

  #isRestricted(tag: unknown, path: string): boolean {
    const types = this.get('/extras/tags/', tag)?.object_types;
    return Array.isArray(types) && types.length > 0 && !types.includes(objectTypes[path]);
  }

  #defaultsOf(path: string): Row {
    const names = this.#customFieldsOf(path);
    return Object.fromEntries(
      this.all('/extras/custom-fields/')
        .filter((field) => names.includes(String(field.name)) && field.default != null)
        .map((field) => [field.name, field.default]),
    );
  }

  /** Names of the custom fields that objects of a route have. */
  #customFieldsOf(path: string): string[] {
    return this.all('/extras/custom-fields/')
      .filter((field) => (field.object_types as string[]).includes(objectTypes[path] ?? ''))
      .map(({ name }) => String(name));
  }

  #validateCustomFields(path: string, values: Row): unknown {
    const known = this.#customFieldsOf(path);
    const unknown = Object.keys(values).filter((name) => !known.includes(name));
    return unknown.length === 0
      ? null
      : [`Custom field '${unknown[0]}' does not exist for this object type.`];
  }

  #serialize(path: string, row: Row): Row {
    const serialized: Row = { ...row, ...this.#computedFields(path, row) };
    for (const [name, fieldSchema] of Object.entries(netboxFields[path] ?? {})) {
      const value = row[name];
      if (fieldSchema.type === 'choice' && value != null) serialized[name] = { value, label: String(value) };
      else if (fieldSchema.type === 'list' && fieldSchema.to !== undefined)
        serialized[name] = ((value ?? []) as number[]).map((id) => ({ id }));
      else if (fieldSchema.type === 'relation' && value != null) {
        const target = this.get(fieldSchema.to ?? '', value);
        serialized[name] = {
          id: value,
          name: target?.name ?? null,
          slug: target?.slug,
          model: target?.model,
          vid: target?.vid,
          address: target?.address,
          ...(fieldSchema.to === '/dcim/regions/' ? { _depth: target?.parent == null ? 0 : 1 } : {}),
          // Not in NetBox: lets the list be filtered by the cluster.
          ...(fieldSchema.to === '/virtualization/virtual-machines/'
            ? { clusterId: target?.cluster ?? null }
            : {}),
          ...(fieldSchema.to === '/dcim/mac-addresses/' ? { mac_address: target?.mac_address } : {}),
        };
      } else if (fieldSchema.type === 'tags')
        serialized[name] = (value as number[]).map((id) => {
          const { name: tagName, slug, color } = this.get('/extras/tags/', id) ?? {};
          return { id, name: tagName, slug, color };
        });
      else if (name === 'custom_fields')
        serialized[name] = Object.fromEntries(
          this.#customFieldsOf(path).map((field) => [field, (value as Row)[field] ?? null]),
        );
    }
    return serialized;
  }

  #computedFields(path: string, row: Row): Row {
    const count = (other: string, field: string): number =>
      this.all(other).filter((candidate) => candidate[field] === row.id).length;
    switch (path) {
      case '/virtualization/virtual-machines/':
        return {
          interface_count: count('/virtualization/interfaces/', 'virtual_machine'),
          virtual_disk_count: count('/virtualization/virtual-disks/', 'virtual_machine'),
        };
      case '/dcim/devices/':
        return { interface_count: count('/dcim/interfaces/', 'device') };
      case '/dcim/interfaces/':
        return { count_ipaddresses: this.assignedTo('/ipam/ip-addresses/', 'dcim.interface', row.id).length };
      case '/virtualization/interfaces/':
        return {
          count_ipaddresses: this.assignedTo('/ipam/ip-addresses/', 'virtualization.vminterface', row.id)
            .length,
          mac_addresses: this.assignedTo('/dcim/mac-addresses/', 'virtualization.vminterface', row.id).map(
            ({ id, mac_address }) => ({ id, mac_address }),
          ),
        };
      case '/ipam/ip-addresses/':
      case '/dcim/mac-addresses/':
        return { assigned_object: this.#assignee(row) };
      case '/plugins/proxbox/endpoints/proxmox/':
        if (!this.protectsClusterLinks) return {};
        return { netbox_cluster: row.netbox_cluster == null ? null : { id: row.netbox_cluster } };
      case '/ipam/services/':
        return { display: row.name };
      default:
        return {};
    }
  }

  assignedTo(path: string, type: string, id: unknown): Row[] {
    return this.all(path).filter((row) => row.assigned_object_type === type && row.assigned_object_id === id);
  }

  #assignee(row: Row): Row | null {
    if (row.assigned_object_id == null) return null;
    if (row.assigned_object_type === 'dcim.interface') {
      const device = this.get(
        '/dcim/devices/',
        this.get('/dcim/interfaces/', row.assigned_object_id)?.device,
      );
      return { id: row.assigned_object_id, device: { id: device?.id, name: device?.name } };
    }
    const iface = this.get('/virtualization/interfaces/', row.assigned_object_id);
    const owner = this.get('/virtualization/virtual-machines/', iface?.virtual_machine);
    return {
      id: row.assigned_object_id,
      name: iface?.name,
      virtual_machine: { id: owner?.id ?? null, name: owner?.name ?? null },
    };
  }
}

/** Trims a text and converts a UTC timestamp to NetBox's time zone, as NetBox does. */
function normalizeText(text: string): string {
  if (!/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(text)) return text.trim();
  return `${new Date(Date.parse(text) + 3_600_000).toISOString().slice(0, 19)}+01:00`;
}

function emptyRow(path: string): Row {
  const row: Row = {};
  for (const [name, { type }] of Object.entries(netboxFields[path] ?? {}))
    row[name] =
      type === 'tags'
        ? []
        : name === 'custom_fields'
          ? {}
          : type === 'text' && !name.startsWith('assigned') && name !== 'scope_type'
            ? ''
            : null;
  if ('status' in row) row.status = 'active';
  if ('color' in row) row.color = '9e9e9e';
  if ('enabled' in row) row.enabled = true;
  return row;
}

function isEmpty(errors: FieldErrors): boolean {
  return Object.keys(errors).length === 0;
}
