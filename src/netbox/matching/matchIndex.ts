import {
  type ActualObject,
  type ActualObjects,
  type Assignee,
  assigneeOf,
  hasSyncTag,
  macsOf,
  textOf,
} from '../actual.ts';
import { hostOf } from '../desired/addressObjects.ts';
import { shortName } from '../desired/hostNames.ts';
import { MultiMap } from '../multiMap.ts';

/**
 * Indexes NetBox devices and VMs by name, MAC address and IP address. Disks and interfaces identify their owner even
 * when the token cannot see it.
 */
export class MatchIndex {
  readonly #byShortName = new MultiMap<string, ActualObject>();
  readonly #byMac = new MultiMap<string, Assignee>();
  readonly #byHost = new MultiMap<string, ActualObject>();
  readonly #macs = new MultiMap<number, string>();
  /** Owners of parts that a sync created, by kind and lower-case name. */
  readonly #syncedOwners = new MultiMap<string, Assignee>();

  constructor(actual: ActualObjects) {
    for (const kind of ['cluster', 'device', 'vm'] as const)
      for (const object of actual.all(kind))
        this.#byShortName.add(`${kind}:${shortName(textOf(object, 'name'))}`, object);
    for (const kind of ['vmInterface', 'macAddress', 'disk', 'deviceInterface'] as const)
      for (const part of actual.all(kind)) {
        const owner = assigneeOf(part);
        if (owner === null) continue;
        if (hasSyncTag(part)) this.#syncedOwners.add(`${owner.kind}:${owner.name.toLowerCase()}`, owner);
        if (owner.kind !== 'vm') continue;
        for (const mac of kind === 'macAddress' ? [textOf(part, 'mac_address')] : macsOf(part)) {
          this.#byMac.add(mac, owner);
          this.#macs.add(owner.id, mac);
        }
      }
    for (const address of actual.all('ipAddress'))
      this.#byHost.add(hostOf(textOf(address, 'address')), address);
  }

  /** Returns the objects with this name, ignoring case and domain. */
  findByName(kind: string, name: string): readonly ActualObject[] {
    return this.#byShortName.get(`${kind}:${shortName(name)}`);
  }

  /** VMs that have one of these MAC addresses. */
  findByMacs(macs: readonly string[]): Assignee[] {
    return macs.flatMap((mac) => this.#byMac.get(mac));
  }

  macsOfVm(id: number): readonly string[] {
    return this.#macs.get(id);
  }

  /** IP address objects for a host, in every VRF. */
  addresses(host: string): readonly ActualObject[] {
    return this.#byHost.get(host);
  }

  /** Devices and VMs that have one of these IP addresses. */
  ownersOf(hosts: readonly string[]): Assignee[] {
    return hosts.flatMap((host) => this.addresses(host)).flatMap((address) => assigneeOf(address) ?? []);
  }

  /** Devices or VMs of this name that have a part which a sync created. */
  syncedOwners(kind: string, name: string): readonly Assignee[] {
    return this.#syncedOwners.get(`${kind}:${name.toLowerCase()}`);
  }

  /** Whether an object without source info was created by a sync, rather than by a user who added the `proxbox` tag. */
  wasCreatedBySync(object: ActualObject): boolean {
    return (
      hasSyncTag(object) &&
      (/^(?:Synced from Proxmox|Proxmox (?:node|cluster|standalone))\b/i.test(
        textOf(object, 'description'),
      ) ||
        this.syncedOwners(object.kind, textOf(object, 'name')).some(({ id }) => id === object.id))
    );
  }
}
