import { type GuestVolume, isOnStorage, parseDisks } from '../../../../base/guestDisk.ts';
import { mappingId } from '../../../../contract/model/nodeCapabilities.ts';
import type { Replica } from '../../../../contract/model/storage/replication.ts';
import { isLocalDisk } from '../../../../ha/localResources/checkReplicas.ts';
import { expectedMemoryBytes } from '../../../../ha/localResources/expectedMemory.ts';
import type {
  GuestRequirements,
  PlacementNode,
  PlacementQuery,
  PlacementStorage,
} from '../../../../ha/localResources/placementQuery.ts';
import { parseLocalResources } from '../../../../pve/localResources.ts';
import type { MigrationCheck } from '../../../../pve/migrationPreconditions.ts';
import { isJsonObject } from '../../../../pve/values.ts';
import { withSharedFlags } from '../../../collect/model/localResourceRecords.ts';
import type { ClusterFacts, NodeFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readObstacles } from '../../facts/cluster/readObstacles.ts';
import { toPlacementNode } from '../../facts/cluster/toPlacementNode.ts';
import type { GuestSubject } from './guestSubject.ts';

/** Reads the inputs of the placement check for a migration from the live cluster. */

export type MigratingGuest = Pick<GuestSubject, 'node' | 'kind' | 'vmid' | 'status'>;

/** Reads the configuration that a guest will run with on its target. Rejects with `HttpFailure`. */
export function readMigratingConfig(
  probe: ClusterProbe,
  { node, kind, vmid, status }: MigratingGuest,
): Promise<unknown> {
  // Pending changes take effect on the target, except in a live migration.
  return probe.rawGuestConfig(node, kind, vmid, kind === 'qemu' && status !== 'stopped');
}

/**
 * Returns one placement query for each target node. Rejects with `HttpFailure`.
 *
 * @param check Proxmox's migration check, which reports mapped devices without extra privileges; `null` ignores them.
 * @param targetStorage the storage that receives the local volumes, if it is another one.
 */
export async function readMigrationQueries(
  probe: ClusterProbe,
  guest: MigratingGuest,
  targets: readonly string[],
  check: MigrationCheck | null,
  targetStorage?: string,
): Promise<PlacementQuery[]> {
  const facts = await probe.facts();
  const current = await readRequirements(probe, guest, facts, check);
  const requirements =
    current === null || targetStorage === undefined
      ? current
      : withTargetStorage(current, targetStorage, facts);
  const nodes = await Promise.all(
    facts.nodes.map((node) =>
      node.online !== false && (node.name === guest.node || targets.includes(node.name))
        ? readNode(probe, facts, node, requirements, guest)
        : withState(toPlacementNode(facts, node.name), node),
    ),
  ).then((found) => found.map((node) => withMappings(node, guest, requirements, check)));
  const { memoryBytes = null, memoryUsedBytes = null, template = false } = facts.guests.get(guest.vmid) ?? {};
  const isStopped = guest.status === 'stopped';
  const { certain } = await readObstacles(probe, guest, {
    isRunning: !isStopped,
    config: await readMigratingConfig(probe, guest),
    includes: ({ type }) => type === 'disk' || type === 'image' || type === 'script',
  });
  const shared = {
    mode: isStopped ? 'migrateStopped' : 'migrate',
    guest: {
      kind: guest.kind,
      isTemplate: template,
      isHung: await probe.isHung(guest.vmid),
      requirements,
      // The checks of the target report a disabled storage themselves.
      obstacles: certain.filter(({ cause }) => cause !== 'storageDisabled'),
      running:
        guest.kind === 'qemu' && !isStopped ? await probe.runningVersions(guest.node, guest.vmid) : null,
      memoryBytes: isStopped
        ? 0
        : expectedMemoryBytes({ ...guest, memoryBytes: memoryUsedBytes, maxMemoryBytes: memoryBytes }),
    },
    source: nodes.find(({ name }) => name === guest.node) ?? null,
    nodes,
    ...(targetStorage !== undefined && {
      storageChange: {
        target: targetStorage,
        sources: current?.storages ?? [],
        volumes: await readLocalVolumes(probe, guest),
      },
    }),
  } as const;
  const queries = nodes
    .filter(({ name }) => targets.includes(name))
    .map(async (node) => {
      const outage = node.isOnline === false ? null : await probe.pendingOutage(node.name);
      const keepsStorage = targetStorage === undefined && node.isOnline !== false && node.name !== guest.node;
      const leftoverCloudInit = keepsStorage ? await findLeftoverCloudInit(probe, guest, node.name) : null;
      return { ...shared, target: { ...node, outage, leftoverCloudInit } };
    });
  return Promise.all(queries);
}

async function findLeftoverCloudInit(
  probe: ClusterProbe,
  guest: MigratingGuest,
  target: string,
): Promise<string | null> {
  for (const { role, storage, volume } of await readLocalVolumes(probe, guest))
    if (role === 'cloudInit' && (await probe.hasVolume(target, storage, volume))) return volume;
  return null;
}

async function readLocalVolumes(probe: ClusterProbe, guest: MigratingGuest): Promise<GuestVolume[]> {
  const config = await readMigratingConfig(probe, guest);
  const local = localStorageNames(await probe.facts());
  return parseDisks(isJsonObject(config) ? config : {})
    .filter(isOnStorage)
    .filter(({ role, storage }) => role !== 'cdrom' && local.includes(storage));
}

/** Returns the storages whose volumes a migration copies. */
export function localStorageNames({ storages }: ClusterFacts): string[] {
  return storages.filter(({ shared }) => !shared).map(({ storage }) => storage);
}

/** Returns the requirements of a guest whose local volumes all move to one storage. Images in its drives do not move. */
function withTargetStorage(
  requirements: GuestRequirements,
  name: string,
  facts: ClusterFacts,
): GuestRequirements {
  const { storages = [], unusedStorages = [] } = requirements;
  const local = localStorageNames(facts);
  const moved = storages.filter(
    ({ shared, use, hasImage }) => shared === false && use !== 'file' && hasImage !== true,
  );
  const sizeBytes = moved.reduce((sum, storage) => sum + (storage.sizeBytes ?? 0), 0);
  return {
    ...requirements,
    storages: [
      ...storages.filter((storage) => !moved.includes(storage)),
      { name, use: 'disk', shared: false, sizeBytes },
    ],
    unusedStorages: unusedStorages.filter((unused) => !local.includes(unused)),
  };
}

async function readRequirements(
  probe: ClusterProbe,
  guest: MigratingGuest,
  facts: ClusterFacts,
  check: MigrationCheck | null,
): Promise<GuestRequirements | null> {
  const configured = parseLocalResources(guest.kind, await readMigratingConfig(probe, guest), guest.vmid);
  if (configured === null) return null;
  const storages = withSharedFlags(
    configured.storages,
    (name) => facts.storages.find(({ storage }) => storage === name)?.shared ?? null,
  );
  const replicas: Replica[] | null = storages.some(isLocalDisk)
    ? await probe.replicas(guest.node, guest.vmid)
    : [];
  const hostDevices = configured.hostDevices.filter(({ mapping }) => check !== null || mapping === null);
  return { ...configured, storages, hostDevices, replicas };
}

/** Reads a node's placement data, limited to what the guest's requirements depend on. */
async function readNode(
  probe: ClusterProbe,
  facts: ClusterFacts,
  node: NodeFacts,
  guestRequirements: GuestRequirements | null,
  guest: MigratingGuest,
): Promise<PlacementNode> {
  const { name } = node;
  const isTarget = name !== guest.node;
  const usedStorages = facts.storages.filter(
    (row) => row.node === name && guestRequirements?.storages?.some((used) => used.name === row.storage),
  );
  const [bridges, cpu, newestMachineVersion, measuredFacts, cacheBytes, storageStates] = await Promise.all([
    guestRequirements?.bridges === undefined ? null : probe.bridges(name),
    guestRequirements?.cpuType === undefined ? null : probe.cpu(name),
    guest.kind === 'qemu' ? probe.newestMachineVersion(name) : null,
    probe.factsWithFreeSpace(name, (row) => isTarget && !row.shared && usedStorages.includes(row)),
    isTarget ? probe.zfsCacheBytes(name) : null,
    Promise.all(
      usedStorages.map(async (row) => {
        const hasPoolFailed = await probe.hasPoolFailed(row);
        const isInactive =
          hasPoolFailed ||
          (isTarget && !row.available && (await probe.isStorageActive(name, row.storage)) === false);
        return isInactive
          ? { name: row.storage, available: false, hasPoolFailed }
          : { name: row.storage, cephOutage: await probe.cephOutage(row.storage) };
      }),
    ),
  ]);
  const live = toPlacementNode(measuredFacts, name, cacheBytes);
  const storages = live.storages?.map(
    (storage): PlacementStorage => ({
      ...storage,
      ...storageStates.find((state) => state.name === storage.name),
    }),
  );
  storages?.push(...(await findDisabledStorages(probe, facts, guestRequirements)));
  return withState(
    { ...live, storages: storages ?? null, bridges: null, ...bridges, cpu, newestMachineVersion },
    node,
  );
}

/** The resource list omits a disabled storage, just as it omits a hidden one. */
async function findDisabledStorages(
  probe: ClusterProbe,
  facts: ClusterFacts,
  requirements: GuestRequirements | null,
): Promise<PlacementStorage[]> {
  const unlisted = (requirements?.storages ?? [])
    .map(({ name }) => name)
    .filter((name) => !facts.storages.some(({ storage }) => storage === name));
  const configs = unlisted.length === 0 ? null : await probe.storageConfigs();
  return (configs ?? [])
    .filter(({ name, disable }) => disable && unlisted.includes(name))
    .map(({ name, type, shared }) => ({ name, type, shared, available: false }));
}

function withState(node: PlacementNode, { online, maintenance, uptimeSeconds }: NodeFacts): PlacementNode {
  return { ...node, isOnline: online, isInMaintenance: maintenance, uptimeSeconds };
}

function withMappings(
  node: PlacementNode,
  guest: MigratingGuest,
  guestRequirements: GuestRequirements | null,
  check: MigrationCheck | null,
): PlacementNode {
  if (check === null) return node;
  const unavailable =
    node.name === guest.node ? [] : (check.rejections[node.name]?.['unavailable-resources'] ?? []);
  const mappings = (guestRequirements?.hostDevices ?? []).flatMap(({ key, mapping }) =>
    mapping === null || unavailable.includes(key)
      ? []
      : [{ id: mappingId(key, mapping), isLiveMigratable: !check.mappedDevices.includes(key) }],
  );
  return { ...node, mappings };
}
