import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { parseDisk, volumesOf } from '../../../../base/guestDisk.ts';
import type { HostDevice } from '../../../../contract/model/guests/guestLocalResources.ts';
import type { Replica } from '../../../../contract/model/storage/replication.ts';
import { configureOptionsSchema } from '../../../../contract/operate/configure.ts';
import { mayHaveConsequences } from '../../../../contract/operate/consequences.ts';
import { noPool } from '../../../../contract/operate/guest/setPool.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { plannedReplica } from '../../../../domain/prediction/plannedReplica.ts';
import { orNull } from '../../../../http/orNull.ts';
import { parseLocalResources } from '../../../../pve/localResources.ts';
import type { ClusterFacts, GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { mergeNic } from '../settings/mergeDevice.ts';
import type { GuestValues, Proposal, ProposedGuest } from './proposal.ts';

/** Determines each affected guest's state before and after a proposal. */

const maxConcurrentReads = 8;

/** The properties of a guest that its protection depends on. */
export interface GuestSetup {
  readonly node: string;
  readonly pool: string | null;
  /** `null` if it could not be read, or is not needed. */
  readonly config: GuestValues | null;
  /** `null` if they could not be read. */
  readonly replicas: readonly Replica[] | null;
}

/** A guest before and after all changes. */
export interface GuestTransition extends Omit<ProposedGuest, 'node' | 'config'> {
  readonly isTemplate: boolean;
  readonly isRunning: boolean;
  /** Set if a step starts or stops an existing guest. */
  readonly powerChange?: 'start' | 'stop' | undefined;
  /** The current devices of a container that joins HA, including those of its raw LXC options. */
  readonly hostDevices?: readonly HostDevice[] | undefined;
  /** `null` for a new guest. */
  readonly before: GuestSetup | null;
  readonly after: GuestSetup;
}

/** Returns the transitions by VMID. Steps on unknown guests are ignored. Rejects with `HttpFailure`. */
export async function readTransitions(
  { guests, steps }: Proposal,
  probe: ClusterProbe,
  nowMs: number,
): Promise<Map<number, GuestTransition>> {
  const facts = await probe.facts();
  const managingSteps = steps.filter(
    ({ operation }) => operation === 'add_to_ha' || operation === 'set_ha_state',
  );
  const startSteps = steps.filter(({ operation }) => operation === 'start');
  const needsConfig = new Set(
    [...guests, ...managingSteps, ...startSteps, ...steps.filter(editsConfig)].map(({ vmid }) => vmid),
  );
  const relevantSteps = steps.filter((step) => mayHaveConsequences(step) || stopsGuest(step));
  const vmids = new Set([...guests, ...relevantSteps].flatMap(({ vmid }) => vmid ?? []));
  const existing = new Map<number, GuestTransition | null>();
  await forEachBounded(vmids, maxConcurrentReads, async (vmid) => {
    const guest = await readUnchanged(facts.guests.get(vmid), probe, needsConfig.has(vmid));
    const isJoining = managingSteps.some((step) => step.vmid === vmid);
    existing.set(vmid, guest && isJoining ? await withRawOptions(guest, probe) : guest);
  });
  const transitions = new Map<number, GuestTransition>();
  for (const guest of guests) {
    const current = existing.get(guest.vmid) ?? newGuest(guest);
    transitions.set(guest.vmid, {
      ...current,
      replacement: guest.replacement,
      after: { ...current.after, config: guest.config },
    });
  }
  for (const step of steps) {
    const vmid = step.vmid ?? 0;
    const guest = transitions.get(vmid) ?? existing.get(vmid);
    if (guest == null) continue;
    transitions.set(vmid, {
      ...guest,
      powerChange: powerChangeAfter(guest, step),
      after: afterStep(guest, step, facts, nowMs),
    });
  }
  return transitions;
}

function stopsGuest({ operation }: OperationStep): boolean {
  return operation === 'stop' || operation === 'shutdown';
}

function powerChangeAfter(guest: GuestTransition, step: OperationStep): GuestTransition['powerChange'] {
  if (guest.before === null) return undefined;
  if (step.operation === 'start') return guest.isRunning ? undefined : 'start';
  if (stopsGuest(step)) return guest.isRunning ? 'stop' : undefined;
  return guest.powerChange;
}

/** Returns whether a step changes its guest's disks or network devices. */
export function editsConfig({ operation, options }: OperationStep): boolean {
  return (
    operation === 'move_disk' ||
    operation === 'configure' ||
    (operation === 'migrate' && options?.storage !== undefined)
  );
}

async function withRawOptions(guest: GuestTransition, probe: ClusterProbe): Promise<GuestTransition> {
  const { kind, vmid, after } = guest;
  if (kind !== 'lxc' || after.config === null) return guest;
  const raw = parseLocalResources(kind, await probe.rawGuestConfig(after.node, kind, vmid, false));
  return { ...guest, hostDevices: raw?.hostDevices };
}

/** Returns the transition of an existing guest that nothing has changed yet; `null` if its node is unknown. */
export async function readUnchanged(
  guest: GuestFacts | undefined,
  probe: ClusterProbe,
  needsConfig: boolean,
): Promise<GuestTransition | null> {
  if (guest?.node == null) return null;
  const { vmid, kind, name, node, pool } = guest;
  const { nodes } = await probe.facts();
  // A request to an offline node would wait for its timeout.
  const isOnline = nodes.some((candidate) => candidate.name === node && candidate.online !== false);
  const state = needsConfig && isOnline ? await orNull(probe.guestState(node, kind, vmid)) : null;
  const mayBeReplicated = nodes.length > 1 && (await orNull(probe.replicatedVmids()))?.has(vmid) !== false;
  const readReplicas = () => (isOnline ? probe.replicas(node, vmid) : null);
  const setup = {
    node,
    pool,
    config: state?.next ?? null,
    replicas: mayBeReplicated ? await readReplicas() : [],
  };
  return {
    vmid,
    kind,
    name,
    isTemplate: guest.template,
    isRunning: guest.status !== 'stopped',
    before: setup,
    after: setup,
  };
}

/** Returns the transition of a guest that does not exist yet. */
export function newGuest({ node, config, ...identity }: ProposedGuest): GuestTransition {
  return {
    ...identity,
    isTemplate: false,
    isRunning: false,
    before: null,
    after: { node, pool: null, config, replicas: [] },
  };
}

function afterStep(
  { kind, after: setup }: GuestTransition,
  { operation, options = {} }: OperationStep,
  { storages }: ClusterFacts,
  nowMs: number,
): GuestSetup {
  switch (operation) {
    case 'configure': {
      if (setup.config === null) return setup;
      const config = { ...setup.config };
      const { nics, address } = configureOptionsSchema.parse(options);
      if (address !== undefined && kind === 'qemu') config.ipconfig0 = `ip=${address.ip}`;
      if (address !== undefined && kind === 'lxc')
        config.net0 = mergeNic(config.net0 ?? '', `ip=${address.ip}`);
      for (const { key, bridge } of nics)
        if (bridge !== undefined) config[key] = mergeNic(config[key] ?? '', `bridge=${bridge}`);
      return { ...setup, config };
    }
    case 'migrate': {
      const moved = movedTo(setup, String(options.target));
      if (options.storage === undefined || setup.config === null) return moved;
      const local = volumesOf(setup.config).filter((disk) =>
        storages.some(({ storage, shared }) => storage === disk.storage && !shared),
      );
      return {
        ...moved,
        config: withDisksOn(
          setup.config,
          local.map(({ key }) => key),
          String(options.storage),
        ),
      };
    }
    case 'migrate_with_ha':
    case 'relocate_with_ha':
      return movedTo(setup, String(options.target));
    case 'replicate': {
      const target = String(options.target);
      if (setup.replicas === null || setup.replicas.some((job) => job.target === target)) return setup;
      return { ...setup, replicas: [...setup.replicas, plannedReplica(target, nowMs)] };
    }
    case 'remove_replication':
      return {
        ...setup,
        replicas: setup.replicas?.filter(({ target }) => target !== options.target) ?? null,
      };
    case 'set_pool':
      return { ...setup, pool: options.pool === noPool ? null : String(options.pool) };
    case 'move_disk':
      return {
        ...setup,
        config: setup.config && withDisksOn(setup.config, [String(options.disk)], String(options.storage)),
      };
    default:
      return setup;
  }
}

/** Returns a guest's setup on another node. Proxmox reverses the replication job to that node. */
export function movedTo(setup: GuestSetup, node: string): GuestSetup {
  const replicas = setup.replicas?.map((job) => (job.target === node ? { ...job, target: setup.node } : job));
  return { ...setup, node, replicas: replicas ?? null };
}

/** Returns a configuration in which these disks are full copies on a storage. */
export function withDisksOn(config: GuestValues, keys: readonly string[], storage: string): GuestValues {
  const moved = { ...config };
  for (const key of keys) {
    const value = config[key];
    if (value === undefined) continue;
    const { volume } = parseDisk(key, value);
    moved[key] = value.replace(volume, () => `${storage}:${volume.split(/[:/]/).at(-1)}`);
  }
  return moved;
}
