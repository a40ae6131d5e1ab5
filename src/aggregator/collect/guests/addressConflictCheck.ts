import { groupBy } from '../../../base/groupBy.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { AddressConflict } from '../../../contract/model/healthChecks.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import {
  isLocalBridge,
  type NetworkAddress,
  networkAddressesOf,
  StaticAddressIndex,
} from '../guestConfigs/staticAddressIndex.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

interface CurrentAddresses {
  readonly addresses: readonly NetworkAddress[];
  /** The keys of those on a bridge that does not leave the guest's node. */
  readonly localKeys: readonly string[];
  readonly atMs: number;
}

const intervalMs = 60_000;

/** Finds the running guests that have one static address on one network. */
export class AddressConflictCheck implements BackgroundCheck {
  readonly index: StaticAddressIndex;
  conflicts: AddressConflict[] = [];
  readonly #options: CheckOptions;
  /** Reads the addresses that suspects use now, by VMID. The index may be old, and includes pending changes. */
  readonly #poller: KeyedPoller<CurrentAddresses>;
  #guests: ReadonlyMap<number, Guest> = new Map();

  constructor(options: CheckOptions) {
    this.#options = options;
    this.index = new StaticAddressIndex(options.clock);
    this.#poller = new KeyedPoller({
      ...options,
      intervalMs: () => intervalMs,
      read: (vmid) => this.#read(Number(vmid)),
    });
  }

  update({ records }: CheckInput): Promise<void> | undefined {
    if (this.index.sharedKeys.size === 0 && this.conflicts.length === 0) return undefined;
    const guests = new Map(records.guests.map((guest) => [guest.vmid, guest]));
    const unlisted = unlistedVmids(records.clusters[0]);
    this.#guests = guests;
    const isRunning = (vmid: number): boolean => guests.get(vmid)?.status === 'running';
    const isOff = (vmid: number): boolean =>
      guests.has(vmid) ? guests.get(vmid)?.status === 'stopped' : !unlisted.has(vmid);
    const earlier = new Map(this.conflicts.map((conflict) => [conflict.key, conflict]));
    const suspects = new Set<number>();
    this.conflicts = [...new Set([...earlier.keys(), ...this.index.sharedKeys])].sort().flatMap((key) => {
      const reported = earlier.get(key)?.vmids ?? [];
      const candidates = [...new Set([...reported, ...this.index.usersOf(key).filter(isRunning)])].filter(
        (vmid) => !isOff(vmid),
      );
      if (candidates.length < 2) return [];
      for (const vmid of candidates.filter(isRunning)) suspects.add(vmid);
      const used = new Map(candidates.map((vmid) => [vmid, this.#findCurrent(vmid, key)]));
      // A guest stays in a conflict until its configuration disproves that.
      const users = candidates.filter((vmid) => used.get(vmid) ?? reported.includes(vmid));
      const networkOf = (vmid: number) =>
        this.#poller.value(String(vmid))?.localKeys.includes(key) ? guests.get(vmid)?.node : '';
      const vmids = [...groupBy(users, networkOf).values()].filter((group) => group.length > 1).flat();
      const found = earlier.get(key) ?? [...used.values()].find(Boolean);
      return found && vmids.length > 1 ? { ...found, vmids: vmids.sort((a, b) => a - b) } : [];
    });
    return this.#poller.readDue([...suspects].map(String));
  }

  /** Returns none, because a finding stays until a configuration disproves it. */
  gaps(): CheckGap[] {
    return [];
  }

  /** Returns the address if a guest uses it, `false` if not, and `undefined` without a recent read. */
  #findCurrent(vmid: number, key: string): NetworkAddress | false | undefined {
    const read = this.#poller.value(String(vmid));
    if (read === null || this.#options.clock.monotonicMs() - read.atMs > 2 * intervalMs) return undefined;
    return read.addresses.find((address) => address.key === key) ?? false;
  }

  async #read(vmid: number): Promise<CurrentAddresses | null> {
    const { get, clock } = this.#options;
    const { node, kind } = this.#guests.get(vmid) ?? {};
    if (node == null || (kind !== 'qemu' && kind !== 'lxc')) return null;
    const config = await pveApi.guestConfig.read(get, { node, kind, vmid, current: 1 });
    if (!('digest' in config)) return null;
    this.index.record({ vmid, kind }, config);
    const addresses = networkAddressesOf(kind, config);
    const localKeys: string[] = [];
    for (const { key, bridge } of addresses)
      if (this.index.sharedKeys.has(key) && (await isLocalBridge(get, node, bridge))) localKeys.push(key);
    return { addresses, localKeys, atMs: clock.monotonicMs() };
  }
}
