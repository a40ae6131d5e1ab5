import { storageCapabilities } from '../../../base/storageCapabilities.ts';
import { plainText } from '../../../base/text.ts';
import { parseVolumeId, storageOfVolume, type VolumeId } from '../../../base/volumeId.ts';
import type { GuestObstacle } from '../../../contract/model/guests/startObstacle.ts';
import { mappingKindOf } from '../../../contract/model/nodeCapabilities.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { orNull } from '../../../http/orNull.ts';
import type { GuestAddress } from '../../../pve/api/paths.ts';
import type { StartNeed } from '../../../pve/startNeeds.ts';
import { takesVolume } from '../../../pve/storageContent.ts';
import type { ListedStorage, NeededContent } from '../startMonitor.ts';
import type { EvidenceReader } from './startEvidence.ts';

/**
 * Decides which of a guest's needs its node lacks, for monitoring and for the checks of changes. Proxmox silently omits
 * what the token may not see, so an absence counts only with the privilege to see the object.
 */

export interface ObstacleSearch {
  readonly guest: GuestAddress;
  readonly needs: readonly StartNeed[];
  readonly storages: readonly ListedStorage[];
  /** The number of CPUs of the guest's node. */
  readonly cpuCount: number | null;
  readonly read: EvidenceReader;
  /** Asks the node about a storage that cannot be listed. Without it, the resource list decides. */
  readonly isStorageActive?: (storage: string) => Promise<boolean | null>;
  /** Each is kept if its need cannot be checked. */
  readonly known: readonly GuestObstacle[];
  /** Returns `false` only if the token is known to lack a privilege. It saves listings that would be empty. */
  readonly mayHave?: (path: string, privilege: string) => boolean;
}

export interface SearchResult {
  readonly obstacles: GuestObstacle[];
  /** The privileges without which a need was not checked. */
  readonly missingPrivileges: string[];
  /** The needs that were found neither present nor missing. */
  readonly unchecked: StartNeed[];
  /** The first read that failed. */
  readonly failure: HttpFailure | null;
}

/** `unknown` with a privilege if the token lacks it, and without one if the API cannot show the object. */
type Verdict =
  | { readonly is: 'present' }
  | { readonly is: 'unknown'; readonly privilege?: string; readonly failure?: HttpFailure }
  | ({ readonly is: 'missing' } & Omit<GuestObstacle, 'key'>);

type Contents = readonly [NeededContent, ...NeededContent[]];

const guestContents: Contents = ['images', 'rootdir'];
const present: Verdict = { is: 'present' };
const unknown: Verdict = { is: 'unknown' };

/** Checks each need of a guest on its node. A failed read leaves a need unchecked. */
export async function findObstacles(search: ObstacleSearch): Promise<SearchResult> {
  const obstacles: GuestObstacle[] = [];
  const missingPrivileges: string[] = [];
  const unchecked: StartNeed[] = [];
  let failure: HttpFailure | null = null;
  for (const need of search.needs) {
    const verdict = await checkNeed(need, search).catch((error: unknown): Verdict => {
      if (error instanceof HttpFailure) return { is: 'unknown', failure: error };
      throw error;
    });
    if (verdict.is === 'missing') {
      const { is: _, ...obstacle } = verdict;
      obstacles.push({ ...obstacle, key: need.key });
    }
    if (verdict.is !== 'unknown') continue;
    unchecked.push(need);
    obstacles.push(...search.known.filter((known) => concerns(known, need, search.guest.node)));
    if (verdict.privilege !== undefined) missingPrivileges.push(verdict.privilege);
    failure ??= verdict.failure ?? null;
  }
  return { obstacles, missingPrivileges, unchecked, failure };
}

/**
 * Returns whether a guest has a hookscript that can enable a storage, mount it or create a bridge in time. A container's
 * start reads its bridges and activates its volumes before it runs the script.
 */
export function runsHookFirst(kind: GuestAddress['kind'], needs: readonly StartNeed[]): boolean {
  return kind === 'qemu' && needs.some(({ key }) => key === 'hookscript');
}

/**
 * Returns whether the guest's hookscript may remove an obstacle. For a running guest it has already run, so a volume or
 * storage that is missing now stays missing.
 */
export function mayHookResolve(
  { cause, key }: GuestObstacle,
  kind: GuestAddress['kind'],
  needs: readonly StartNeed[],
  isRunning: boolean,
): boolean {
  // Cloud-init snippets are read before the hookscript runs.
  if (cause === 'script' || cause === 'vcpus' || key === 'hookscript' || !runsHookFirst(kind, needs))
    return false;
  return !(isRunning && (cause === 'disk' || cause === 'image' || cause === 'storageMissing'));
}

function concerns({ key, name, node }: GuestObstacle, need: StartNeed, guestNode: string): boolean {
  return (
    key === need.key &&
    (node ?? guestNode) === guestNode &&
    [need.name, storageOfVolume(need.name)].includes(name)
  );
}

async function checkNeed(need: StartNeed, search: ObstacleSearch): Promise<Verdict> {
  if (need.type === 'bridge') return checkBridge(need.name, search);
  if (need.type === 'mapping') return checkMapping(need, search);
  if (need.type === 'vcpus') return checkVcpus(need, search);
  const volume = parseVolumeId(need.name);
  if (volume === null) return unknown;
  const { guest, storages } = search;
  const storage = storages.find((row) => row.node === guest.node && row.storage === volume.storage);
  if (storage === undefined) return checkUnlistedStorage(volume.storage, search);
  const content = contentOf(need, guest);
  if (storage.content.length === 0) return unknown;
  if (!takesVolume(storage.content, content, need.key))
    // Proxmox lists no volume of a type that is not allowed.
    return isContentEnforced(need, volume, guest)
      ? { is: 'missing', cause: 'storageContent', name: storage.storage, node: null, detail: content }
      : unknown;
  const inactive: Verdict = {
    is: 'missing',
    cause: 'storageInactive',
    name: storage.storage,
    node: guest.node,
  };
  const isInactive = async (): Promise<boolean> =>
    (await search.isStorageActive?.(storage.storage)) === false;
  // Listing an inactive storage can block the node.
  if (!storage.available && (await isInactive())) return inactive;
  if (need.type === 'cloudInit') return present;
  if (!storage.available) return isBlockedByOutage(need, search) ? inactive : unknown;
  const check = need.type === 'disk' ? checkDisk : checkFile;
  // The resource list shows an outage some time after it has begun.
  const verdict = await check(volume, storage, content, search).catch(async (error: unknown) => {
    if (error instanceof HttpFailure && (await isInactive())) return inactive;
    throw error;
  });
  const node = storage.shared === true ? null : guest.node;
  return verdict === 'absent' ? { is: 'missing', cause: need.type, name: need.name, node } : verdict;
}

/**
 * Returns whether monitoring reports an unavailable storage as the obstacle of a need. The storage's own alarm already
 * names the guests with disks on it. A node that reports no storage at all says nothing about this one.
 */
function isBlockedByOutage(
  need: StartNeed,
  { guest: { node }, storages, known, isStorageActive }: ObstacleSearch,
): boolean {
  return (
    isStorageActive === undefined &&
    need.type !== 'disk' &&
    storages.some((other) => other.node === node && other.available) &&
    // A file that was missing before the outage is still missing.
    !known.some(({ key, name }) => key === need.key && name === need.name)
  );
}

/** Returns whether a start fails if the storage does not allow a volume's type. A container's subvolume is exempt. */
function isContentEnforced({ type }: StartNeed, { name, owner }: VolumeId, { kind }: GuestAddress): boolean {
  if (type === 'script' || (type === 'disk' && owner === null)) return false;
  return kind === 'qemu' || !/(?:^|\/)(?:subvol|basevol)-/.test(name);
}

function checkVcpus({ name }: StartNeed, { guest: { node }, cpuCount }: ObstacleSearch): Verdict {
  if (!cpuCount) return unknown;
  return Number(name) > cpuCount
    ? { is: 'missing', cause: 'vcpus', name, node, detail: String(cpuCount) }
    : present;
}

function contentOf({ type }: StartNeed, { kind }: GuestAddress): NeededContent {
  if (type === 'image') return 'iso';
  if (type === 'script') return 'snippets';
  return kind === 'lxc' ? 'rootdir' : 'images';
}

/** The resource list omits a storage that is disabled, restricted to other nodes, hidden, or of a type that failed to load. */
async function checkUnlistedStorage(
  name: string,
  { guest: { node }, read }: ObstacleSearch,
): Promise<Verdict> {
  const mayAudit = await read.holds(`/storage/${name}`, 'Datastore.Audit');
  const config = (await read.storageConfigs()).find((storage) => storage.name === name);
  if (config?.disable === true) return { is: 'missing', cause: 'storageDisabled', name, node: null };
  const missing: Verdict = { is: 'missing', cause: 'storageMissing', name, node };
  if (config !== undefined) return config.nodes?.split(',').includes(node) === false ? missing : unknown;
  if (!mayAudit) return { is: 'unknown', privilege: 'Datastore.Audit' };
  // The plugin may be missing only on the node that has responded.
  return (await read.nodeStorages(node)).includes(name) ? unknown : missing;
}

async function checkDisk(
  volume: VolumeId,
  storage: ListedStorage,
  content: NeededContent,
  search: ObstacleSearch,
): Promise<Verdict | 'absent'> {
  const { name, owner, base } = volume;
  // Proxmox lists a volume by the type of the guest that has its VMID.
  const contents: Contents = owner === search.guest.vmid ? [content] : guestContents;
  const verdict = await checkVolume({ name, owner }, storage, contents, search);
  // Only a file system allows deleting the base of a linked clone.
  if (verdict !== present || base === null || !base.name.includes('/')) return verdict;
  return (await checkVolume(base, storage, contents, search)) === 'absent' ? 'absent' : present;
}

async function checkVolume(
  { name, owner }: Pick<VolumeId, 'name' | 'owner'>,
  storage: ListedStorage,
  contents: Contents,
  { read, mayHave = () => true }: ObstacleSearch,
): Promise<Verdict | 'absent'> {
  if (owner === null) return unknown;
  const path = `/storage/${storage.storage}`;
  const ownerPath = `/vms/${owner}`;
  const hidden: Verdict = { is: 'unknown', privilege: 'VM.Config.Disk' };
  if (!mayHave(path, 'Datastore.Allocate') && !mayHave(ownerPath, 'VM.Config.Disk')) return hidden;
  const isListed = async (filter?: number): Promise<boolean> => {
    for (const type of contents) if ((await read.volumes(storage, type, filter)).has(name)) return true;
    return false;
  };
  if (await isListed(owner)) return present;
  const maySee =
    (await read.holds(path, 'Datastore.Allocate')) ||
    ((await read.holds(path, 'Datastore.Audit')) && (await read.holds(ownerPath, 'VM.Config.Disk')));
  if (!maySee) return hidden;
  if (await isListed()) return present;
  const isComplete = contents.every((type) => storage.content.includes(type));
  if (!isComplete) return unknown;
  if (!(await isMounted(storage, read))) return unknown;
  if (storageCapabilities(storage).listsEveryDisk) return 'absent';
  return (await read.hasUnlisted(storage, contents[0], name)) ? present : 'absent';
}

/** Any volume shows that a storage is mounted. */
async function isMounted(storage: ListedStorage, read: EvidenceReader): Promise<boolean> {
  const allowed = guestContents.filter((type) => storage.content.includes(type));
  if (allowed.some((type) => read.hasListed(storage, type))) return true;
  for (const type of allowed) if ((await read.volumes(storage, type)).size > 0) return true;
  return false;
}

async function checkFile(
  { name }: VolumeId,
  storage: ListedStorage,
  content: NeededContent,
  { read, mayHave = () => true }: ObstacleSearch,
): Promise<Verdict | 'absent'> {
  // Proxmox lists neither hidden files nor subfolders.
  if (!/^(?:iso|snippets)\/[^./][^/]*$/.test(name)) return unknown;
  const path = `/storage/${storage.storage}`;
  // Any token that can list a storage sees its images.
  const needsPrivilege = content === 'snippets';
  const hidden: Verdict = { is: 'unknown', privilege: 'Datastore.Allocate' };
  if (needsPrivilege && !mayHave(path, 'Datastore.Allocate')) return hidden;
  if ((await read.volumes(storage, content)).has(name)) return present;
  if (needsPrivilege && !(await read.holds(path, 'Datastore.Allocate'))) return hidden;
  const isPlugin = storageCapabilities(storage).snapshots === 'unknown';
  return isPlugin && !read.hasListed(storage, content) ? unknown : 'absent';
}

async function checkBridge(
  name: string,
  { guest: { node }, storages, read }: ObstacleSearch,
): Promise<Verdict> {
  const bridges = await read.bridges(node);
  if (bridges.includes(name)) return present;
  const reportingNodes = new Set(storages.flatMap((storage) => (storage.available ? storage.node : [])));
  const lists = await Promise.all([...reportingNodes].map((other) => orNull(read.bridges(other))));
  // The name can be that of a bridge, or of a vnet in any zone.
  if (!lists.some((list) => list?.includes(name)))
    for (const path of [`/sdn/zones/localnetwork/${name}`, '/sdn/zones'])
      if (!(await read.holds(path, 'SDN.Audit', 'SDN.Use'))) return { is: 'unknown', privilege: 'SDN.Audit' };
  // A node without any bridge configures its network in another way.
  return bridges.length === 0 ? unknown : { is: 'missing', cause: 'bridge', name, node };
}

async function checkMapping(
  { key, name }: StartNeed,
  { guest: { node }, read }: ObstacleSearch,
): Promise<Verdict> {
  const kind = mappingKindOf(key);
  const error = (await read.mappings(node, kind)).get(name);
  if (error === null) return present;
  const missing = { is: 'missing', cause: 'mapping', name, node } as const;
  if (error !== undefined) return { ...missing, detail: plainText(error.trim(), 300) };
  return (await read.holds(`/mapping/${kind}/${name}`, 'Mapping.Audit', 'Mapping.Use'))
    ? missing
    : { is: 'unknown', privilege: 'Mapping.Audit' };
}
