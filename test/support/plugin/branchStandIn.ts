import assert from 'node:assert/strict';
import type { Row } from '../netbox/netboxRow.ts';
import type { NetBoxStandIn } from '../netbox/netboxStandIn.ts';
import type { NetBoxUnderTest } from '../netbox/netboxUnderTest.ts';

export const vmsPath = '/virtualization/virtual-machines/';
export const disksPath = '/virtualization/virtual-disks/';
export const deletionRequestsPath = '/plugins/proxbox/deletion-requests/';

export type DeletionRequestRow = Row & {
  id: number;
  state: 'pending' | 'approved' | 'rejected' | 'executing' | 'succeeded' | 'failed';
  requested_by: number | null;
  /** A rejection sets it too. */
  authorizer: number | null;
};

const objectTypes: Readonly<Record<string, string>> = {
  [vmsPath]: 'virtualization.virtualmachine',
  [disksPath]: 'virtualization.virtualdisk',
  '/virtualization/interfaces/': 'virtualization.vminterface',
  '/ipam/ip-addresses/': 'ipam.ipaddress',
};

/**
 * Emulates one netbox-branching branch on the NetBox stand-in, with the plugin's apply job and VM intents, in the
 * formats of a real NetBox. Edits go straight into the stand-in's tables, and a deleted VM stays there until the merge.
 */
export class BranchStandIn {
  readonly id = 7;
  readonly runUuid = '7d0c3c52-6d0e-4f0b-9a55-0b1f6a3c2e01';
  readonly changes: Row[] = [];
  readonly applyJobs: Row[] = [];
  readonly changeLog: Row[] = [];
  owner = 'mira';
  readonly intents: Row[] = [];
  /** The plugin's deletion requests, which name their users only by ID. */
  readonly deletionRequests: DeletionRequestRow[] = [];
  readonly users: Row[] = [];
  /** The paths that return 403. `'/'` matches all paths. */
  readonly forbidden = new Set<string>();
  /** The paths whose rows a permission's constraint hides. */
  readonly hidden = new Set<string>();
  readonly #standIn: NetBoxStandIn;
  #status = 'ready';

  constructor(netbox: NetBoxUnderTest) {
    this.#standIn = netbox.standIn ?? assert.fail('a real NetBox has its own branches');
    const lists: Readonly<Record<string, () => Row[]>> = {
      '/plugins/branching/branches/': () => [
        {
          id: this.id,
          owner: { id: 5, username: this.owner },
          schema_id: 'abcd1234',
          status: { value: this.#status },
          merged_by: this.#status === 'merged' ? { id: 3, username: 'mira' } : null,
        },
      ],
      '/core/object-changes/': () => this.changeLog,
      '/plugins/branching/changes/': () => this.changes,
      '/plugins/proxbox/apply-jobs/': () => this.applyJobs,
      '/plugins/proxbox/vm-intents/': () => this.intents,
      '/users/users/': () => this.users,
      [deletionRequestsPath]: () => this.deletionRequests,
    };
    this.#standIn.intercept = ({ path, branch }) => {
      const [, list = path, id] = /^(.+\/)(\d+)\/$/.exec(path) ?? [];
      if (this.forbidden.has(path) || this.forbidden.has(list) || this.forbidden.has('/'))
        return { status: 403, body: '{"detail":"You do not have permission to perform this action."}' };
      if (branch !== null && this.#status !== 'ready')
        return { status: 400, body: '{"detail":"Branch not ready"}' };
      if (list === deletionRequestsPath && id !== undefined) {
        const row = this.deletionRequests.find((candidate) => candidate.id === Number(id));
        return row === undefined
          ? { status: 404, body: '{"detail":"No DeletionRequest matches the given query."}' }
          : { status: 200, body: JSON.stringify(row) };
      }
      const results = this.hidden.has(path) ? [] : lists[path]?.();
      return results === undefined ? null : { status: 200, body: JSON.stringify({ next: null, results }) };
    };
  }

  create(path: string, fields: Row): number {
    const id = this.#standIn.tables.put(path, fields);
    this.#record(path, id, 'create', null);
    return id;
  }

  update(path: string, id: number, fields: Row): void {
    const before = this.#standIn.tables.get(path, id) ?? assert.fail();
    this.#standIn.tables.update(path, [{ id, ...fields }]);
    this.#record(path, id, 'update', before);
  }

  delete(path: string, id: number, user = 'mira'): void {
    this.changeLog.push({
      id,
      action: { value: 'delete' },
      changed_object_type: objectTypes[path],
      changed_object_id: id,
      user_name: user,
    });
    this.#record(path, id, 'delete', this.#standIn.tables.get(path, id) ?? assert.fail());
  }

  /** Returns the body that the merge validator sends. */
  planRequest(endpointId: number): object {
    const diffs = this.changes
      .filter((change) => change.object_type === objectTypes[vmsPath])
      .map(({ action, object_id: id }) => ({
        op: (action as Row).value,
        kind: 'virtualmachine',
        netbox_id: id,
        name: this.#standIn.tables.get(vmsPath, id)?.name,
      }));
    return { endpoint_id: endpointId, branch_id: this.id, actor: null, diffs };
  }

  /** Marks the branch as merged and lists the plugin's apply job. */
  merge(job: Row = {}): void {
    this.#status = 'merged';
    for (const { action, object_id: id, object_type: type } of this.changes)
      if ((action as Row).value === 'delete' && type === objectTypes[vmsPath])
        this.#standIn.tables.remove(vmsPath, [{ id }]);
    this.applyJobs.push({
      id: this.applyJobs.length + 1,
      run_uuid: this.runUuid,
      branch_id: this.id,
      branch_name: 'resize',
      user: 3,
      state: 'running',
      per_vm_results: {},
      ...job,
    });
  }

  /** Returns the change that the apply job sends for a VM. It has no NetBox ID and no disks. */
  diffOf(op: string, id: number, kind = 'qemu'): object {
    const { tables } = this.#standIn;
    const vm = tables.list(vmsPath).find((row) => row.id === id) ?? assert.fail();
    const state = tables
      .all('/plugins/proxbox/sync-state/virtual-machines/')
      .find((row) => row.virtual_machine === id);
    const intent = this.intents.find((row) => (row.virtual_machine as Row).id === id) ?? {};
    const isOld = tables.pluginVersion === '0.0.29.post6';
    const isContainerFormat = kind === 'lxc' && (op === 'create' || !isOld);
    assert.ok(isOld || (state?.proxmox_vm_id && intent.target_node), 'the plugin sends no such change');
    const payload = {
      vmid: state?.proxmox_vm_id ?? null,
      [isContainerFormat && !isOld ? 'hostname' : 'name']: vm.name,
      node: intent.target_node ?? null,
      cores: vm.vcpus,
      [isOld ? 'memory' : 'memory_mib']: vm.memory,
      storage: intent.target_storage ?? null,
      ...(isContainerFormat
        ? { swap: intent.swap ?? null, rootfs: null, ostemplate: intent.ostemplate ?? null }
        : { disk_gb: null, iso: null, template_vmid: intent.template_vmid ?? null }),
      tags: (vm.tags as Row[]).map(({ name }) => name),
      description: vm.description || null,
    };
    return { op, kind, payload };
  }

  /** NetBox's change records list tags by name. */
  #serialize(row: Row | null | undefined): Row | null {
    if (!Array.isArray(row?.tags)) return row ?? null;
    return { ...row, tags: row.tags.map((id) => this.#standIn.tables.get('/extras/tags/', id)?.name) };
  }

  #record(path: string, id: number, action: string, before: Row | null): void {
    const known = this.changes.find((change) => change.object_id === id);
    if (known !== undefined && action === 'update') {
      known.modified_data = this.#serialize(this.#standIn.tables.get(path, id));
      return;
    }
    this.changes.push({
      id: this.changes.length + 1,
      branch: { id: this.id },
      object_type: objectTypes[path] ?? path,
      object_id: id,
      action: { value: action },
      original_data: this.#serialize(before),
      current_data: this.#serialize(before),
      modified_data: action === 'delete' ? null : this.#serialize(this.#standIn.tables.get(path, id)),
    });
  }
}
