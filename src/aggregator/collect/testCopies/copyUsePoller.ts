import type { Clock } from '../../../base/clock.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { testCopyTag } from '../../../contract/model/guests/testCopy.ts';
import { maxAgentTimeoutSeconds } from '../../../contract/operate/testRestore.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import { hasCopySettings } from './copyMark.ts';

/** No test runs its copy for longer. */
const maxUptimeSeconds = maxAgentTimeoutSeconds + 300;
const intervalsMs = { running: 15_000, other: 5 * 60_000 };

export interface CopyUsePollerOptions {
  readonly get: PveGet;
  readonly clock: Clock;
  readonly records: () => FleetRecords;
  readonly changed: () => void;
}

/** Finds the guests that have the tag of a test restore, but are not unused copies. */
export class CopyUsePoller {
  readonly #options: CopyUsePollerOptions;
  readonly #poller: KeyedPoller<{ readonly isInUse: boolean }>;
  #tagged = new Map<string, Guest>();
  #inUse: ReadonlySet<number> = new Set();

  constructor(options: CopyUsePollerOptions) {
    this.#options = options;
    this.#poller = new KeyedPoller({
      clock: options.clock,
      read: (key) => this.#read(this.#tagged.get(key)),
      intervalMs: ({ isInUse }, key) =>
        !isInUse && this.#tagged.get(key)?.status === 'running' ? intervalsMs.running : intervalsMs.other,
      changed: () => this.#publish(),
    });
  }

  /** Their VMIDs. The same set is returned until it changes. */
  get inUse(): ReadonlySet<number> {
    return this.#inUse;
  }

  /** Reads the tagged guests that are due or have changed. Never rejects. */
  async readDue(): Promise<void> {
    const before = this.#tagged;
    const guests = this.#options.records().guests.filter(({ tags }) => tags.includes(testCopyTag));
    this.#tagged = new Map(guests.map((guest) => [String(guest.vmid), guest]));
    for (const [key, { name, status, lock }] of this.#tagged) {
      const previous = before.get(key);
      if (previous?.name !== name || previous.status !== status || previous.lock !== lock)
        this.#poller.invalidate(key);
    }
    await this.#poller.readDue([...this.#tagged.keys()]);
    this.#publish();
  }

  /** Reads all tagged guests again. Never rejects. */
  readNow(): Promise<void> {
    this.#poller.invalidate();
    return this.readDue();
  }

  async #read(guest: Guest | undefined): Promise<{ readonly isInUse: boolean } | null> {
    if (guest?.node == null || guest.kind === 'unknown') return null;
    const { get } = this.#options;
    const address = { node: guest.node, kind: guest.kind, vmid: guest.vmid };
    const { values } = parseGuestConfig(await pveApi.guestConfig.read(get, address));
    if (!hasCopySettings(guest.vmid, values)) return { isInUse: true };
    // A stopped VM has a process during its backup.
    if (guest.status !== 'running' || values.lock === 'backup') return { isInUse: false };
    const { uptime } = await pveApi.guestStatus.read(get, address);
    return uptime === null ? null : { isInUse: uptime > maxUptimeSeconds };
  }

  #publish(): void {
    // A guest that could never be read is monitored.
    const vmids = [...this.#tagged]
      .filter(
        ([key, { haManaged }]) =>
          haManaged === 'managed' || (this.#poller.value(key)?.isInUse ?? this.#poller.failureCount(key) > 0),
      )
      .map(([, { vmid }]) => vmid);
    if (vmids.length === this.#inUse.size && vmids.every((vmid) => this.#inUse.has(vmid))) return;
    this.#inUse = new Set(vmids);
    this.#options.changed();
  }
}
