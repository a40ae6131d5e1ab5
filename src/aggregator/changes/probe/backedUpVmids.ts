import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { backupReadTimeoutMs, parseBackupName } from '../../collect/backups/backupListing.ts';

/** How long a plan waits for a list. After that, the previous one applies. */
const waitMs = 3_000;
/** A list is reused for this multiple of the time that it took, because a form makes a plan for each edit. */
const reuseFactor = 10;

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

  /** Returns the VMIDs on one storage. One that cannot be read has those that it had before. */
  async read(node: string, storage: string): Promise<ReadonlySet<number>> {
    const key = `${node}/${storage}`;
    let list = this.#lists.get(key);
    if (list === undefined || this.#clock.monotonicMs() >= list.expiresAtMs) {
      list = this.#startRead(node, storage, list?.vmids ?? new Set());
      this.#lists.set(key, list);
    }
    await list.ready;
    return list.vmids;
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
