import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import {
  compareIdentities,
  type GuestIdentity,
  isSameIdentity,
  toGuestIdentity,
} from '../../../pve/guestIdentity.ts';
import { type RawRow, readFlag } from '../../../pve/values.ts';

/** A guest in one of the fleet's clusters. */
export interface FleetGuest {
  readonly cluster: string;
  readonly vmid: number;
}

/** A guest's identity, with only the MAC addresses of connected devices. */
interface IdentifiedGuest extends FleetGuest {
  readonly identity: GuestIdentity;
  readonly readAtMs: number;
}

/** The same guest in two clusters. */
export interface GuestPair {
  readonly own: IdentifiedGuest;
  readonly other: IdentifiedGuest;
  readonly mac: string;
}

/** How long a node may take to start its guests. */
const bootMs = 5 * 60_000;

/** Indexes the guests of all clusters by MAC address, from configurations that were read for any purpose. */
export class FleetIdentities {
  readonly #recordsOf: (cluster: string) => FleetRecords | null;
  readonly #guests = new Map<string, IdentifiedGuest>();
  readonly #byMac = new Map<string, readonly IdentifiedGuest[]>();
  readonly #sharedMacs = new Set<string>();

  constructor(recordsOf: (cluster: string) => FleetRecords | null = () => null) {
    this.#recordsOf = recordsOf;
  }

  /** Whether a guest's configuration has been read. */
  has(guest: FleetGuest): boolean {
    return this.#guests.has(keyOf(guest));
  }

  /** Whether a VMID is known to belong to another guest than the expected one. */
  isOtherGuest(guest: FleetGuest, expected: GuestIdentity): boolean {
    const known = this.#guests.get(keyOf(guest));
    return known !== undefined && compareIdentities(known.identity, expected) === 'different';
  }

  /** Processes a configuration, unless it is incomplete. */
  record(guest: FleetGuest, config: RawRow, readAtMs: number): void {
    if (!('digest' in config) || config.lock === 'create' || config.lock === 'clone') return;
    const parsed = parseGuestConfig(config);
    const nics = parsed.nics.filter(({ options }) => readFlag(options.get('link_down')) !== true);
    const entry = { ...guest, readAtMs, identity: toGuestIdentity({ ...parsed, nics }) };
    const previous = this.#guests.get(keyOf(guest));
    this.#guests.set(keyOf(guest), entry);
    for (const mac of new Set([...(previous?.identity.macs ?? []), ...entry.identity.macs])) {
      const users = (this.#byMac.get(mac) ?? []).filter((user) => user !== previous);
      if (entry.identity.macs.includes(mac)) users.push(entry);
      if (users.length === 0) this.#byMac.delete(mac);
      else this.#byMac.set(mac, users);
      if (users.some(({ cluster }) => cluster !== users[0]?.cluster)) this.#sharedMacs.add(mac);
      else this.#sharedMacs.delete(mac);
    }
  }

  /** Returns the guests of a cluster that another cluster has too. Different VMs with one address are left out. */
  pairsOf(cluster: string): GuestPair[] {
    if (this.#monitoredRecordsOf(cluster) === null) return [];
    return [...this.#sharedMacs].flatMap((mac) => {
      const users = this.#byMac.get(mac) ?? [];
      return users
        .filter((own) => own.cluster === cluster)
        .flatMap((own) =>
          users
            .filter((other) => other.cluster !== cluster && isSameIdentity(own.identity, other.identity))
            .map((other) => ({ own, other, mac })),
        );
    });
  }

  /** Whether a guest's cluster lists its VMID. */
  isListed({ cluster, vmid }: FleetGuest): boolean {
    return this.#monitoredRecordsOf(cluster)?.guests.some((guest) => guest.vmid === vmid) === true;
  }

  /** Returns whether a guest runs, or `null` if that is not known. A lost cluster still lists its guests as running. */
  isRunning({ cluster, vmid }: FleetGuest): boolean | null {
    const records = this.#monitoredRecordsOf(cluster);
    if (records === null) return false;
    const [record] = records.clusters;
    if (record?.freshness.error !== null || record.sections.resources.state !== 'read') return null;
    const guest = records.guests.find((other) => other.vmid === vmid);
    if (guest === undefined) return unlistedVmids(record).has(vmid) ? null : false;
    if (!records.nodes.some(({ name, online }) => name === guest.node && online === true)) return null;
    if (guest.status === 'stopped') return false;
    // Both sides of a live migration have a process.
    return guest.status === 'running' && guest.lock !== 'migrate' ? true : null;
  }

  /** Returns whether a guest ran at the last successful poll of its cluster, or `null` if that did not show it. */
  wasLastRunning({ cluster, vmid }: FleetGuest): boolean | null {
    const status = this.#monitoredRecordsOf(cluster)?.guests.find((guest) => guest.vmid === vmid)?.status;
    return status === 'running' || status === 'stopped' ? status === 'running' : null;
  }

  /** Whether a guest's node is away, or has booted too recently to have started its guests. */
  isInOutage({ cluster, vmid }: FleetGuest, nowMs: number): boolean {
    const records = this.#monitoredRecordsOf(cluster);
    const guest = records?.guests.find((other) => other.vmid === vmid);
    const node = records?.nodes.find(({ name }) => name === guest?.node);
    if (node === undefined) return false;
    return node.online !== true || nowMs - Math.max(node.bootedAtMs ?? 0, node.returnedAtMs ?? 0) < bootMs;
  }

  #monitoredRecordsOf(cluster: string): FleetRecords | null {
    const records = this.#recordsOf(cluster);
    return records?.clusters[0]?.duplicateOf == null ? records : null;
  }
}

function keyOf({ cluster, vmid }: FleetGuest): string {
  return `${cluster}/${vmid}`;
}
