import type { Clock } from '../../../../base/clock.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { waitWithTimeout } from '../../../../base/waitWithTimeout.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveGet, PveSource } from '../../../../pve/api/reader.ts';
import { backupReadTimeoutMs, parseBackupName } from '../../../collect/backups/backupListing.ts';
import { lifecycleTaskTypes } from '../../../collect/tasks/lifecycleTasks.ts';
import { describeTasks } from '../../../store/records/taskEvents.ts';
import type { BackupLocations } from '../clusterAccess.ts';

/** How long a plan waits for a list. After that, the previous one applies. */
const waitMs = 3_000;
/** A list is reused for this multiple of the time that it took, because a form makes a plan for each edit. */
const reuseFactor = 10;
const maxDeletions = 500;

interface StorageList {
  vmids: ReadonlySet<number>;
  expiresAtMs: number;
  readonly ready: Promise<void>;
}

/** Lists the VMIDs that have backups in one cluster. Retention goes by VMID, so a new guest's backups would replace them. */
export class BackedUpVmids {
  readonly #get: PveGet;
  readonly #clock: Clock;
  readonly #lists = new Map<string, StorageList>();

  constructor(get: PveGet, clock: Clock) {
    this.#get = get;
    this.#clock = clock;
  }

  /** Returns the storage of each VMID that has backups. A storage that cannot be read has those that it had before. */
  async read({ nodes, storages }: BackupLocations): Promise<ReadonlyMap<number, string>> {
    const online = new Set(nodes.flatMap((node) => (node.online === true ? node.name : [])));
    const locations = groupBy(
      storages.filter(({ content }) => content.includes('backup')),
      ({ shared, node, storage }) => (shared ? storage : `${node}/${storage}`),
    );
    const found = new Map<number, string>();
    await Promise.all(
      [...locations].map(async ([key, rows]) => {
        const row = rows.find(({ node, available }) => available && online.has(node));
        if (row !== undefined) await this.#refresh(key, row);
        for (const vmid of this.#lists.get(key)?.vmids ?? []) found.set(vmid, rows[0]?.storage ?? key);
      }),
    );
    return found;
  }

  async #refresh(key: string, { node, storage }: BackupLocations['storages'][number]): Promise<void> {
    let list = this.#lists.get(key);
    if (list === undefined || this.#clock.monotonicMs() >= list.expiresAtMs) {
      list = this.#startRead(node, storage, list?.vmids ?? new Set());
      this.#lists.set(key, list);
    }
    await list.ready;
  }

  #startRead(node: string, storage: string, vmids: ReadonlySet<number>): StorageList {
    const clock = this.#clock;
    const read = async (): Promise<void> => {
      const startedMs = clock.monotonicMs();
      const content = await orNull(
        pveApi.storageContent.read(this.#get, { node, storage, content: 'backup' }, backupReadTimeoutMs),
      );
      if (content !== null)
        list.vmids = new Set(
          content.rows.flatMap(({ vmid, volid }) => vmid ?? parseBackupName(volid)?.vmid ?? []),
        );
      list.expiresAtMs = startedMs + reuseFactor * (clock.monotonicMs() - startedMs);
    };
    const list: StorageList = {
      vmids,
      expiresAtMs: Number.POSITIVE_INFINITY,
      ready: waitWithTimeout(read(), clock, waitMs),
    };
    return list;
  }
}

/** Returns the VMIDs of recently deleted guests if a backup storage is off, because it may have their backups. */
export async function readUnconfirmedVmids(
  source: PveSource,
  { nodes, storages }: BackupLocations,
): Promise<Set<number>> {
  const vmids = new Set<number>();
  if (!storages.some(({ content, available }) => content.includes('backup') && !available)) return vmids;
  const readNode = async (node: string): Promise<void> => {
    for (const typefilter of lifecycleTaskTypes('destroy')) {
      const tasks = await orNull(
        pveApi.nodeTasks.read(source, { node, typefilter, limit: maxDeletions }, waitMs),
      );
      for (const { vmid } of describeTasks(tasks?.rows ?? [])) if (vmid !== null) vmids.add(vmid);
    }
  };
  await Promise.all(nodes.flatMap(({ name, online }) => (online === true ? readNode(name) : [])));
  return vmids;
}
