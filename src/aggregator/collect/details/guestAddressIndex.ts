import { isIP } from 'node:net';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { parseGuestHardware, sizesByStorage } from '../../../pve/guestHardware.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';
import type { GuestReadThrottle } from '../guestConfigs/guestReadThrottle.ts';
import { onlineNodesOf } from '../model/onlineNodes.ts';
import { allInterfaces, readGuestRuntimeInfo } from './guestRuntimeInfo.ts';

/** Indexes the network addresses and disks of one cluster's guests. */

/** The indexed data of one guest. */
interface IndexEntry {
  /** IP addresses without prefix length and MAC addresses, normalized and in lowercase. */
  readonly addresses: readonly string[];
  /** Total disk size in bytes per storage. `null` if the size of a disk is unknown. */
  readonly disks: ReadonlyMap<string, number | null>;
}

/** How long the index keeps updating after the last search, and how long it is retained afterward. */
const idleTimeoutMs = 60_000;
const retentionMs = 60 * 60_000;

const refreshAfterMs = 30 * 60_000;

/** Indexes the addresses and disks of a cluster's guests. It reads guests only while searches keep arriving. */
export class GuestAddressIndex implements Disposable {
  readonly #cache: GuestConfigCache;
  readonly #view: GuestConfigView<IndexEntry>;
  readonly #onExpired: () => void;
  /** The last seen status of each guest. */
  readonly #statuses = new Map<number, string | null>();
  #lastGuests: readonly Guest[] | null = null;
  #idleTimer: Disposable | null = null;

  /** @param onExpired called when the retention time is over. The owner then disposes of the index. */
  constructor(cache: GuestConfigCache, throttle: GuestReadThrottle, onExpired: () => void) {
    this.#cache = cache;
    this.#onExpired = onExpired;
    this.#view = cache.onDemandView(
      {
        currentOnly: true,
        refreshAfterMs,
        derive: (config, guest) => this.#toEntry(config, guest),
      },
      throttle,
    );
  }

  /** The guests indexed so far, by VMID. */
  get entries(): ReadonlyMap<number, { readonly value: IndexEntry }> {
    return this.#view.entries;
  }

  /** Keeps the index updating, starting with guests that are new, were changed by this process, or have started or stopped. */
  touch(records: FleetRecords): void {
    if (records.guests !== this.#lastGuests) this.#update(records);
    this.#view.invalidate(this.#cache.takeChangedConfigs());
    this.#view.setEnabled(true);
    this.#idleTimer?.dispose();
    const { clock } = this.#cache;
    this.#idleTimer = clock.setTimeout(() => {
      this.#view.setEnabled(false);
      this.#idleTimer = clock.setTimeout(() => this.#onExpired(), retentionMs);
    }, idleTimeoutMs);
  }

  /** Resolves when every read has succeeded or failed, or when the timeout expires. */
  waitUntilIdle(timeoutMs: number): Promise<void> {
    return this.#view.waitUntilIdle(timeoutMs);
  }

  dispose(): void {
    this.#idleTimer?.dispose();
    this.#view.dispose();
  }

  #update(records: FleetRecords): void {
    const { clusters, guests } = records;
    this.#lastGuests = guests;
    const locatedGuests = guests.filter(
      (guest): guest is Guest & GuestLocation => guest.kind !== 'unknown' && guest.node !== null,
    );
    const changed: number[] = [];
    for (const { vmid, status } of locatedGuests) {
      if (this.#statuses.get(vmid) === status) continue;
      this.#statuses.set(vmid, status);
      if (this.entries.has(vmid)) changed.push(vmid);
    }
    this.#view.setGuests(locatedGuests, {
      onlineNodes: onlineNodesOf(records),
      isReadable: clusters[0]?.freshness.error === null,
    });
    this.#view.invalidate(changed);
  }

  async #toEntry(config: unknown, guest: GuestLocation): Promise<IndexEntry | null> {
    const { kind, vmid } = guest;
    const hardware = parseGuestHardware(kind, config);
    if (hardware === null) return null;
    const isRunning = this.#statuses.get(vmid) === 'running';
    const runtime = await readGuestRuntimeInfo(guest, hardware, isRunning, this.#cache.getImmediately);
    // A guest takes its configured address at its next start, whatever it reports now.
    const configured = hardware.nics.map(({ mac, staticAddresses }) => ({ mac, addresses: staticAddresses }));
    return {
      disks: sizesByStorage(kind, config),
      addresses: [
        ...new Set(
          [...allInterfaces(runtime), ...configured].flatMap(({ mac, addresses }) => [
            ...(addresses ?? []).map((address) => normalizeAddress(address.replace(/\/\d+$/, ''))),
            ...(mac === null ? [] : [mac.toLowerCase()]),
          ]),
        ),
      ],
    };
  }
}

/** Returns the canonical form of a complete IPv6 address. Any other text is only converted to lowercase. */
export function normalizeAddress(address: string): string {
  return isIP(address) === 6 ? new URL(`http://[${address}]`).hostname.slice(1, -1) : address.toLowerCase();
}
