import type { Clock } from '../../../base/clock.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { parseGuestHardware } from '../../../pve/guestHardware.ts';
import type { RawRow } from '../../../pve/values.ts';

/** A static IP address on the network of one bridge and VLAN. */
export interface NetworkAddress {
  /** Equal only for the same address on the same network. */
  readonly key: string;
  readonly address: string;
  readonly bridge: string;
}

/** Returns the static addresses of a guest's connected devices. Those of a VM reach it only through a cloud-init drive. */
export function networkAddressesOf(kind: 'qemu' | 'lxc', config: RawRow): NetworkAddress[] {
  const nics = parseGuestHardware(kind, config)?.nics ?? [];
  const addresses = nics.flatMap(({ enabled, bridge, vlan, staticAddresses }) =>
    !enabled || bridge === null
      ? []
      : staticAddresses.map((cidr) => {
          const address = cidr.replace(/\/\d+$/, '');
          return { key: `${bridge} ${vlan} ${address}`, address, bridge };
        }),
  );
  const applies = (): boolean =>
    kind === 'lxc' || parseGuestConfig(config).disks.some(({ role }) => role === 'cloudInit');
  return addresses.length > 0 && applies() ? addresses : [];
}

/** Indexes a cluster's guests by static address, from configurations that were read for any purpose. */
export class StaticAddressIndex {
  readonly #clock: Clock;
  readonly #reads = new Map<
    number,
    { readonly addresses: readonly NetworkAddress[]; readonly atMs: number }
  >();
  readonly #users = new Map<string, Set<number>>();
  readonly #sharedKeys = new Set<string>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns how long ago a guest's configuration was read; `Infinity` if never. */
  ageMs(vmid: number): number {
    return this.#clock.monotonicMs() - (this.#reads.get(vmid)?.atMs ?? Number.NEGATIVE_INFINITY);
  }

  /** Returns the guests that had an address when they were last read. */
  usersOf(key: string): number[] {
    return [...(this.#users.get(key) ?? [])];
  }

  /** The keys of the addresses that several guests have. */
  get sharedKeys(): ReadonlySet<string> {
    return this.#sharedKeys;
  }

  /** Processes a configuration, unless it is incomplete. */
  record({ vmid, kind }: { readonly vmid: number; readonly kind: 'qemu' | 'lxc' }, config: RawRow): void {
    if (!('digest' in config) || config.lock === 'create' || config.lock === 'clone') return;
    const earlier = this.#reads.get(vmid)?.addresses ?? [];
    const current = networkAddressesOf(kind, config);
    this.#reads.set(vmid, { addresses: current, atMs: this.#clock.monotonicMs() });
    for (const { key } of [...earlier, ...current]) {
      const users = this.#users.get(key) ?? new Set();
      if (current.some((each) => each.key === key)) users.add(vmid);
      else users.delete(vmid);
      if (users.size === 0) this.#users.delete(key);
      else this.#users.set(key, users);
      if (users.size > 1) this.#sharedKeys.add(key);
      else this.#sharedKeys.delete(key);
    }
  }
}

/** Whether a bridge has no port, as with NAT. Then it is another network on each node. One that cannot be read is not. */
export async function isLocalBridge(get: PveSource, node: string, bridge: string): Promise<boolean> {
  const rows = await orNull(pveApi.network.readAll(get, { node, type: 'any_bridge' }));
  const row = rows?.find(({ iface }) => iface === bridge);
  return row?.type === 'bridge' && ['', 'none'].includes(row.bridge_ports?.trim() ?? '');
}
