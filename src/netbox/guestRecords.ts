import type { Guest } from '../contract/model/guest.ts';
import type { OverwriteFlags } from '../contract/netboxConfig.ts';
import { hostOf } from './addressObjects.ts';
import type { NetBoxKind } from './kinds.ts';
import type { GuestParts } from './source.ts';
import { atFirst, fact, type Ref, overwritable, type DesiredObject, type DesiredObjects } from './wanted.ts';

/** Maximum length of the plugin's SSH key field, in characters. */
const maxKeysLength = 10_240;

/** Builds the plugin's records for a guest's cloud-init settings, disks and interfaces. */
export class GuestRecords {
  readonly #guest: Guest;
  readonly #vm: Ref;
  readonly #parts: GuestParts;
  readonly #objects: DesiredObjects;
  /** Cluster and VMID, such as `prod/105`. */
  readonly #id: string;

  constructor(guest: Guest, vm: Ref, parts: GuestParts, objects: DesiredObjects) {
    this.#guest = guest;
    this.#vm = vm;
    this.#parts = parts;
    this.#objects = objects;
    this.#id = `${guest.cluster}/${guest.vmid}`;
  }

  /**
   * Adds the cloud-init record. An obsolete record is emptied instead of deleted, because the plugin stores other
   * data in it.
   */
  addCloudInit({ vm_cloudinit: overwrites }: OverwriteFlags): void {
    if (this.#guest.kind !== 'qemu') return;
    const { cloudInit } = this.#parts;
    const keys = cloudInit?.sshKeys?.trim() ?? '';
    const isCut = keys.length > maxKeysLength;
    const wholeKeys = isCut ? keys.slice(0, Math.max(0, keys.lastIndexOf('\n', maxKeysLength))).trim() : keys;
    this.#add('cloudInit', '', {
      isSupport: cloudInit === null,
      fields: {
        virtual_machine: fact(this.#vm),
        ciuser: overwritable(overwrites, cloudInit?.user?.trim() ?? ''),
        sshkeys: overwritable(overwrites, wholeKeys),
        sshkeys_truncated: overwritable(overwrites, isCut),
        ipconfig0: overwritable(overwrites, cloudInit?.ipConfig?.trim() ?? ''),
      },
    });
  }

  /**
   * Links each disk to its storage.
   *
   * @param storages the storage records by name
   */
  addStorages(storages: ReadonlyMap<string, Ref>): void {
    for (const { key, storage } of this.#parts.disks ?? []) {
      const disk = { ref: `disk:${this.#id}/${key}` };
      const record = storages.get(storage ?? '') ?? null;
      this.#add('diskState', key, {
        parent: disk.ref,
        isSupport: record === null,
        fields: { virtual_disk: fact(disk), proxbox_storage: fact(record) },
      });
    }
  }

  /** Links each NIC to its bridge. Only the name is stored for a bridge that the node does not list, such as a VNet. */
  addBridges({ vm_interface_custom_fields: overwrites }: OverwriteFlags): void {
    const { cluster, node } = this.#guest;
    for (const { name, bridge } of this.#parts.nics) {
      const card = this.#cardOf(name);
      const ref = `deviceInterface:${cluster}/${node}/${bridge}`;
      const isListed = this.#objects.has(ref);
      this.#add('vmInterfaceState', name, {
        parent: card.ref,
        isSupport: bridge === null,
        fields: {
          vm_interface: fact(card),
          proxbox_bridge: overwritable(overwrites, isListed ? { ref } : null),
          proxbox_bridge_raw_value: overwritable(overwrites, isListed ? '' : (bridge ?? '')),
        },
      });
    }
  }

  /**
   * Adds the interfaces that the guest agent reports. The first one with a NIC's MAC address is linked to that NIC;
   * later ones are bridges or VLANs on it. Interfaces with neither a NIC nor an address, such as loopback and
   * short-lived veth devices, are not created.
   */
  addInside(): void {
    const claimed = new Set<string>();
    for (const { name, mac, addresses } of this.#parts.inside ?? []) {
      const nic = this.#parts.nics.find((card) => mac !== null && card.mac === mac);
      const card = nic === undefined ? null : this.#cardOf(nic.name);
      const own = card === null || claimed.has(card.ref) ? null : card;
      if (own !== null) claimed.add(own.ref);
      const inside = this.#add('guestInterface', name, {
        parent: own?.ref ?? this.#vm.ref,
        isSupport: card === null && addresses.length === 0,
        fields: {
          virtual_machine: fact(this.#vm),
          name: atFirst(name.slice(0, 128).trim()),
          vm_interface: fact(own),
          ...(card === null && addresses.length === 0 ? {} : { mac_address: fact(mac ?? '') }),
        },
      });
      // NetBox has only the addresses of virtual NICs.
      for (const host of card === null
        ? []
        : addresses.map(hostOf).filter((one) => !this.#objects.isExcluded(one))) {
        const address = { ref: `ipAddress:${host}@${card?.ref}` };
        this.#add('guestAddress', `${name}/${host}`, {
          parent: address.ref,
          fields: { guest_interface: fact(inside), ip_address: fact(address) },
        });
      }
    }
  }

  #cardOf(name: string): Ref {
    return { ref: `vmInterface:${this.#id}/${name}` };
  }

  #add(kind: NetBoxKind, name: string, object: Pick<DesiredObject, 'fields'> & Partial<DesiredObject>): Ref {
    return this.#objects.add({
      kind,
      key: `${kind}:${this.#id}${name === '' ? '' : `/${name}`}`,
      cluster: this.#guest.cluster,
      parent: this.#vm.ref,
      label: `${this.#objects.get(this.#vm.ref)?.label} ${name.replace('/', ' ')}`.trim(),
      ...object,
    });
  }
}
