import { deepEqual } from '../../../../base/deepEqual.ts';
import type { Guest } from '../../../../contract/model/guests/guest.ts';
import type { GuestLocalResources } from '../../../../contract/model/guests/guestLocalResources.ts';
import type { HaResource } from '../../../../contract/model/placement.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { parseLocalResources } from '../../../../pve/localResources.ts';
import { withSharedFlags } from '../../../collect/model/localResourceRecords.ts';
import { guestSize } from '../settings/guestChanges.ts';
import type { GuestSetup, GuestTransition } from './guestTransitions.ts';

/** Writes guest transitions into the records that predictions read. */

/** Returns whether a guest is new, starts, or gets more memory or vCPUs. */
export function isGrowing({ kind, isTemplate, powerChange, before, after }: GuestTransition): boolean {
  if (isTemplate || after.config === null) return false;
  if (before?.config == null || powerChange === 'start') return true;
  const old = guestSize(kind, before.config);
  const next = guestSize(kind, after.config);
  return next.memoryBytes > old.memoryBytes || (next.vcpus ?? 0) > (old.vcpus ?? 0);
}

/** Returns whether an existing guest ends on another node. */
export function isMoving({ before, after }: GuestTransition): boolean {
  return before !== null && before.node !== after.node;
}

/** Returns whether a guest gains or loses a replication job. */
export function changesReplicas({ before, after }: GuestTransition): boolean {
  return before !== null && before.replicas?.length !== after.replicas?.length;
}

/** Returns whether a guest will need other storages, bridges or devices from a node. */
export function changesRequirements({ kind, before, after }: GuestTransition): boolean {
  return !deepEqual(requirementsOf(kind, before?.config), requirementsOf(kind, after.config));
}

/** The parser takes a configuration without a digest for an incomplete response. */
function requirementsOf(kind: 'qemu' | 'lxc', config: GuestSetup['config'] | undefined, vmid?: number) {
  return config == null ? null : parseLocalResources(kind, { ...config, digest: '' }, vmid);
}

/** Returns the snapshot with the guests as they are before or after their changes. New guests are stopped. */
export function withGuests(
  snapshot: ClusterSnapshot,
  transitions: readonly GuestTransition[],
  side: 'before' | 'after',
): ClusterSnapshot {
  const guests = new Map(snapshot.guests.map((guest) => [guest.vmid, guest]));
  const nodeByVmid = new Map<number | null, string>();
  const shared = new Map(
    snapshot.nodes.flatMap(({ storages }) => storages ?? []).map(({ name, shared }) => [name, shared]),
  );
  for (const transition of transitions) {
    const { vmid, kind } = transition;
    const setup = transition[side];
    if (setup === null) continue;
    const guest = guests.get(vmid) ?? emptyRecord(snapshot.cluster.key, transition);
    const size = setup.config && guestSize(kind, setup.config);
    nodeByVmid.set(vmid, setup.node);
    guests.set(vmid, {
      ...guest,
      node: setup.node,
      status: side === 'after' && transition.powerChange === 'stop' ? 'stopped' : guest.status,
      maxMemoryBytes: size?.memoryBytes ?? guest.maxMemoryBytes,
      maxCpu: size?.vcpus ?? guest.maxCpu,
      localResources: localResourcesOf(guest, transition, setup, shared),
    });
  }
  return {
    ...snapshot,
    guests: [...guests.values()],
    resources: snapshot.resources.map((resource) => ({
      ...resource,
      node: nodeByVmid.get(resource.vmid) ?? resource.node,
    })),
  };
}

function emptyRecord(cluster: string, { vmid, kind, name, isRunning, isTemplate }: GuestTransition): Guest {
  return {
    id: `guest:${cluster}/${vmid}`,
    cluster,
    vmid,
    kind,
    name,
    node: null,
    status: isRunning ? 'running' : 'stopped',
    haManaged: 'notManaged',
    haState: null,
    template: isTemplate,
    lock: null,
    tags: [],
    pool: null,
    cpuRatio: 0,
    maxCpu: 1,
    memoryBytes: null,
    maxMemoryBytes: null,
    maxDiskBytes: null,
    localResources: null,
  };
}

function localResourcesOf(
  { localResources }: Guest,
  { kind, vmid, before, hostDevices = localResources?.hostDevices }: GuestTransition,
  { config, replicas }: GuestSetup,
  shared: ReadonlyMap<string, boolean | null>,
): GuestLocalResources | null {
  // A live state lacks what the cluster's list knows about the volumes, which holds until the next sync.
  const withVolumes = replicas?.map((live) => ({
    ...localResources?.replicas?.find(
      ({ target, lastSyncMs }) => target === live.target && lastSyncMs === live.lastSyncMs,
    ),
    ...live,
  }));
  const replication = { replicas: withVolumes ?? null, replicatedTo: null };
  if (config === null) return localResources && { ...localResources, ...replication };
  // The planned disks of a clone or a restored guest still have their old names.
  const parsed = requirementsOf(kind, config, before === null ? undefined : vmid);
  if (parsed === null) return null;
  return {
    ...parsed,
    ...replication,
    readAtMs: localResources?.readAtMs ?? 0,
    foreignVolumes: localResources?.foreignVolumes,
    // A plan's configuration has no raw LXC options, which can pass devices through.
    hostDevices: [...parsed.hostDevices, ...(hostDevices?.filter(({ key }) => key.startsWith('lxc.')) ?? [])],
    storages: withSharedFlags(parsed.storages, (name) => shared.get(name) ?? null),
  };
}

/** Returns the changed cluster with the memory that its guests will use. New and enlarged guests count as running. */
export function withPlannedLoad(
  before: ClusterSnapshot,
  after: ClusterSnapshot,
  transitions: readonly GuestTransition[],
): ClusterSnapshot {
  const growing = new Set<number | null>(transitions.filter(isGrowing).map(({ vmid }) => vmid));
  const stopping = new Set<number | null>(
    transitions.flatMap(({ vmid, powerChange }) => (powerChange === 'stop' ? vmid : [])),
  );
  const previous = new Map(before.guests.map((guest) => [guest.vmid, guest]));
  const addedBytes = new Map<string | null, number>();
  const add = (node: string | null, bytes: number) =>
    addedBytes.set(node, (addedBytes.get(node) ?? 0) + bytes);
  const guests = after.guests.map((guest): Guest => {
    const old = previous.get(guest.vmid);
    if (old === guest) return guest;
    const wasRunning = old !== undefined && old.status !== 'stopped';
    const usedBytes = wasRunning ? (old.memoryBytes ?? old.maxMemoryBytes ?? 0) : 0;
    if (wasRunning) add(old.node, -usedBytes);
    if (guest.status === 'stopped' && !growing.has(guest.vmid)) return guest;
    // Count only increases, because lowering a running guest's limit may not reduce its memory usage.
    const oldLimitBytes = wasRunning ? (old.maxMemoryBytes ?? 0) : 0;
    const memoryBytes = usedBytes + Math.max(0, (guest.maxMemoryBytes ?? 0) - oldLimitBytes);
    add(guest.node, memoryBytes);
    return { ...guest, memoryBytes, status: guest.status === 'stopped' ? 'running' : guest.status };
  });
  return {
    ...after,
    guests,
    nodes: after.nodes.map((node) =>
      node.memoryBytes === null
        ? node
        : { ...node, memoryBytes: node.memoryBytes + (addedBytes.get(node.name) ?? 0) },
    ),
    resources: after.resources.map((resource) => {
      const { vmid, requestState } = resource;
      if (growing.has(vmid)) return requestState === 'stopped' ? inState(resource, 'started') : resource;
      return stopping.has(vmid) && requestState === 'started' ? inState(resource, 'stopped') : resource;
    }),
  };
}

function inState(resource: HaResource, state: 'started' | 'stopped'): HaResource {
  return { ...resource, requestState: state, crmState: state, state };
}
