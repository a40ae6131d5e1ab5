import type { OverwriteFlags } from '../../contract/config/netboxConfig.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import { defaultReplicationSchedule } from '../../contract/model/storage/replicationSchedule.ts';
import { type NetBoxKind, optionalGuestFields } from '../kinds.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import type { ClusterExtras, EpochSeconds, FleetSource, GuestParts } from '../source.ts';
import type { DesiredCluster } from './clusterObjects.ts';
import {
  authoritativeField,
  createOnlyField,
  type DesiredField,
  type DesiredObjects,
  type FieldValue,
  type Ref,
} from './desired.ts';
import { GuestRecords } from './guestRecords.ts';
import { syncTag } from './sharedObjects.ts';

/**
 * Builds the netbox-proxbox plugin's records for a cluster. They link Proxmox objects to NetBox objects, and the
 * plugin's pages and buttons depend on them.
 */
export class PluginRecords {
  readonly #objects: DesiredObjects;
  readonly #scope: DesiredCluster;
  readonly #cluster: Cluster;
  /** ID of the cluster's Proxmox endpoint in the plugin. */
  readonly #endpoint: number;
  readonly #overwrite: OverwriteFlags;
  /** Names of the nodes whose interfaces were read. */
  readonly #nodesWithInterfaces = new Set<string | null>();
  readonly #nodes = new Map<string, Ref>();
  readonly #storages = new Map<string, Ref>();
  readonly #guests = new Map<number, { readonly ref: Ref; readonly guest: Guest }>();

  constructor(scope: DesiredCluster, endpoint: number, objects: DesiredObjects, overwrite: OverwriteFlags) {
    this.#overwrite = overwrite;
    this.#objects = objects;
    this.#scope = scope;
    this.#cluster = scope.cluster;
    this.#endpoint = endpoint;
  }

  /** Adds the records of the cluster, its nodes and its storages. */
  addCluster(source: FleetSource): void {
    const { key, name, mode, quorum } = this.#cluster;
    const nodes = source.records.nodes.filter((node) => node.cluster === key);
    const extras = source.extras.get(key);
    const completeKinds = (
      [
        ['backup', extras?.hasAllBackups === true],
        ['replication', extras?.replications != null],
        ['backupJob', extras?.backupJobs != null],
      ] as const
    ).flatMap(([kind, isComplete]) => (isComplete ? [kind] : []));
    const cluster = this.#add(
      'pluginCluster',
      '',
      name,
      this.#scope.ref,
      {
        endpoint: this.#endpoint,
        name,
        netbox_cluster: this.#scope.ref,
        mode: mode === 'standalone' ? 'standalone' : 'cluster',
        nodes_count: nodes.length,
        // The plugin has no unknown state, and an unknown quorum must not appear healthy.
        quorate: quorum.state === 'quorate' || quorum.state === 'standalone',
      },
      completeKinds,
    );
    this.#add('clusterState', '', name, this.#scope.ref, {
      cluster: this.#scope.ref,
      proxmox_cluster: cluster,
      proxmox_cluster_name: name,
    });
    for (const node of nodes) {
      if (Array.isArray(source.nodes.get(node.id))) this.#nodesWithInterfaces.add(node.name);
      const device = this.#scope.devices.get(node.name);
      // The plugin requires an address for each node.
      if (device === undefined || node.ip === null) continue;
      const ref = this.#add('pluginNode', node.name, node.name, device, {
        endpoint: this.#endpoint,
        name: node.name,
        proxmox_cluster: cluster,
        netbox_device: device,
        ip_address: node.ip,
        online: node.online === true,
        max_cpu: node.maxCpu ?? undefined,
        max_memory: node.maxMemoryBytes ?? undefined,
      });
      this.#nodes.set(node.name, ref);
      this.#add('deviceState', node.name, node.name, device, {
        device,
        proxmox_node: ref,
        proxmox_node_name: node.name,
        proxmox_cluster_name: name,
      });
    }
    for (const { name: storage, ...config } of extras?.storages ?? [])
      this.#storages.set(
        storage,
        this.#add('pluginStorage', storage, storage, this.#scope.ref, {
          cluster: this.#scope.ref,
          name: storage,
          ...config,
        }),
      );
  }

  /** Adds a VM's sync state, the records of its parts, and its snapshots. */
  addGuest(guest: Guest, vm: Ref, parts: GuestParts | null): void {
    const { vmid, node, kind, status } = guest;
    const name = parts?.name ?? guest.name;
    this.#guests.set(vmid, { ref: vm, guest });
    this.#add(
      'vmState',
      String(vmid),
      name ?? String(vmid),
      vm,
      {
        virtual_machine: vm,
        proxmox_node: this.#nodes.get(node ?? '') ?? null,
        proxmox_node_name: node ?? '',
        proxmox_cluster_name: this.#cluster.name,
        proxmox_vm_id: vmid,
        proxmox_vm_type: kind,
        proxmox_vm_name: name ?? '',
        proxmox_start_at_boot: parts?.startsOnBoot,
        proxmox_qemu_agent: kind === 'qemu' ? parts?.hasAgent : undefined,
        proxmox_unprivileged_container: kind === 'lxc' ? parts?.isUnprivileged : undefined,
        proxmox_status: status ?? '',
        proxmox_search_domain: parts === null ? undefined : (parts.searchDomain ?? ''),
        proxmox_link: this.#webUiLink(guest),
      },
      [
        ...(parts?.snapshots == null ? [] : ['snapshot' as const]),
        ...(parts?.agentInterfaces == null ? [] : ['guestInterface' as const]),
        // A stopped guest has no addresses, and their records would prevent deleting its VM.
        ...(parts?.agentInterfaces != null || status === 'stopped' ? ['guestAddress' as const] : []),
      ],
    );
    if (parts === null) return;
    const records = new GuestRecords(guest, vm, parts, this.#objects);
    records.addCloudInit(this.#overwrite);
    if (this.#storages.size > 0) records.addStorages(this.#storages);
    if (this.#nodesWithInterfaces.has(node)) records.addBridges(this.#overwrite);
    records.addAgentInterfaces();
    // The plugin finds the snapshots of a cluster by their storage.
    const storage = this.#storages.get(parts.disks?.[0]?.storage ?? '');
    for (const snapshot of parts.snapshots ?? [])
      this.#add('snapshot', `${vmid}/${snapshot.name}`, `${name ?? vmid} ${snapshot.name}`, vm, {
        virtual_machine: vm,
        proxmox_storage: storage,
        name: snapshot.name,
        vmid,
        node: node ?? '',
        description: snapshot.description ?? '',
        snaptime: toIsoTime(snapshot.timeSeconds),
        parent: snapshot.parent ?? '',
        subtype: kind,
        status: 'active',
      });
  }

  /** Adds backups, finished tasks and jobs. Call this after adding all guests. */
  addJobs({ storages, backups, tasks, replications, backupJobs }: ClusterExtras): void {
    for (const {
      volume,
      storage,
      vmid,
      timeSeconds,
      sizeBytes,
      format,
      subtype,
      notes,
      verification,
    } of backups) {
      const owner = this.#guests.get(vmid);
      if (owner === undefined) continue;
      this.#add('backup', volume, `${labelOf(owner.guest)} ${volume}`, owner.ref, {
        virtual_machine: owner.ref,
        proxmox_storage: this.#storages.get(storage) ?? null,
        storage,
        volume_id: volume,
        vmid,
        creation_time: toIsoTime(timeSeconds),
        size: sizeBytes,
        format: backupFormats.get(format ?? '') ?? 'undefined',
        subtype: subtype ?? owner.guest.kind,
        notes: notes ?? '',
        verification_state: verification,
      });
    }
    for (const { upid, node, type, vmid, user, startSeconds, endSeconds, result } of tasks ?? []) {
      const owner = this.#guests.get(vmid);
      if (owner === undefined) continue;
      this.#add('task', upid, `${labelOf(owner.guest)} ${type}`, owner.ref, {
        virtual_machine: owner.ref,
        vm_type: owner.guest.kind,
        upid,
        node,
        task_id: String(vmid),
        task_type: type,
        username: user,
        start_time: toIsoTime(startSeconds),
        end_time: toIsoTime(endSeconds),
        description: `${owner.guest.kind === 'lxc' ? 'CT' : 'VM'} ${vmid} - ${type}`,
        status: result,
        task_state: 'stopped',
        exitstatus: result,
      });
    }
    for (const { id, vmid, number, target, source, schedule, comment, isDisabled } of replications ?? []) {
      const owner = this.#guests.get(vmid);
      if (owner === undefined) continue;
      this.#add(
        'replication',
        id,
        netboxChangeMessages.replication({ guest: labelOf(owner.guest), target }),
        owner.ref,
        {
          endpoint: this.#endpoint,
          replication_id: id,
          virtual_machine: owner.ref,
          proxmox_node: this.#nodes.get(target) ?? null,
          guest: vmid,
          target,
          jobnum: number,
          source,
          schedule: schedule ?? defaultReplicationSchedule,
          comment: comment ?? '',
          disable: isDisabled,
          status: 'active',
        },
      );
    }
    for (const { id, isEnabled, schedule, storage, node, selection, comment } of backupJobs ?? [])
      this.#add('backupJob', id, id, this.#scope.ref, {
        endpoint: this.#endpoint,
        job_id: id,
        enabled: isEnabled,
        schedule: schedule ?? '',
        node: this.#nodes.get(node ?? '') ?? null,
        // The storage cannot be resolved if the storage list was not read.
        storage: this.#storages.get(storage ?? '') ?? (storages === null ? undefined : null),
        // This list is never empty, because the plugin would reject that.
        selection,
        comment: comment ?? '',
        status: 'active',
      });
  }

  /** Returns the guest's URL in the Proxmox web interface. NetBox rejects links to host names without a domain. */
  #webUiLink({ kind, vmid }: Guest): string | undefined {
    const endpoint = this.#cluster.endpoints.find(({ url }) =>
      /\/\/(?:[\d.]+|\[[\da-f:]+\]|(?:[a-z\d-]+\.)+[a-z]{2,})(?::\d+)?$/i.test(url),
    );
    return endpoint === undefined ? undefined : `${endpoint.url}/#v1:0:=${kind}%2F${vmid}`;
  }

  /** Adds a record. An `undefined` value leaves its field unchanged, and `null` clears it. */
  #add(
    kind: NetBoxKind,
    name: string,
    label: string,
    parent: Ref,
    values: Readonly<Record<string, FieldValue | undefined>>,
    completeKinds: readonly NetBoxKind[] = [],
  ): Ref {
    const { key } = this.#cluster;
    return this.#objects.add({
      kind,
      key: `${kind}:${key}${name === '' ? '' : `/${name}`}`,
      cluster: key,
      parent: parent.ref,
      label,
      completeKinds,
      ...(kind === 'pluginStorage'
        ? { tags: [syncTag], tagUpdatePolicy: this.#overwrite.storage_tags ? 'always' : 'once' }
        : {}),
      fields: Object.fromEntries(
        Object.entries(values).flatMap(([field, value]): [string, DesiredField][] =>
          value === undefined ? [] : [[field, toField(kind, field, value, this.#overwrite)]],
        ),
      ),
    });
  }
}

/** The plugin's backup formats by Proxmox format. The plugin rejects any other value. */
const backupFormats: ReadonlyMap<string, string> = new Map([
  ...['pbs-vm', 'pbs-ct', 'tar', 'tgz'].map((format) => [format, format] as const),
  ['vma.zst', 'zst'],
  ['tar.zst', 'tzst'],
  ['tar.gz', 'tgz'],
  ['tar.bz2', 'tbz'],
]);

function toField(kind: NetBoxKind, name: string, value: FieldValue, overwrite: OverwriteFlags): DesiredField {
  // The link is set only once, because two aggregators may reach the same cluster at different addresses.
  if (name === 'proxmox_link') return createOnlyField(value);
  if (optionalGuestFields.includes(name) && !overwrite.vm_custom_fields) return createOnlyField(value);
  const flag =
    kind === 'deviceState'
      ? 'device_custom_fields'
      : kind === 'clusterState'
        ? 'cluster_custom_fields'
        : null;
  if (flag !== null && !overwrite[flag] && name.endsWith('_name')) return createOnlyField(value);
  // NetBox trims text, and Proxmox ends descriptions with a line break.
  return authoritativeField(typeof value === 'string' ? value.trim() : value);
}

function labelOf({ vmid, name }: Guest): string {
  return name ?? String(vmid);
}

/** Formats epoch seconds as NetBox formats times. */
function toIsoTime(seconds: EpochSeconds): string | undefined {
  return seconds === null ? undefined : `${new Date(seconds * 1000).toISOString().slice(0, 19)}Z`;
}
