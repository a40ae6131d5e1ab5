import type { OverwriteFlags } from '../../contract/config/netboxConfig.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { NetBoxKind } from '../kinds.ts';
import type { GuestParts } from '../source.ts';
import { hostOf } from './addressObjects.ts';
import {
  authoritativeField,
  createOnlyField,
  type DesiredObject,
  type DesiredObjects,
  overwritableField,
  type Ref,
} from './desired.ts';

/** Builds the NetBox plugin's records for a guest's cloud-init settings, disks and interfaces. */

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
  addCloudInit({ vm_cloudinit: shouldOverwrite }: OverwriteFlags): void {
    if (this.#guest.kind !== 'qemu') return;
    const { cloudInit } = this.#parts;
    const keys = cloudInit?.sshKeys?.trim() ?? '';
    const isTruncated = keys.length > maxKeysLength;
    const completeKeys = isTruncated
      ? keys.slice(0, Math.max(0, keys.lastIndexOf('\n', maxKeysLength))).trim()
      : keys;
    this.#addRecord('cloudInit', '', {
      isCreatedOnDemand: cloudInit === null,
      fields: {
        virtual_machine: authoritativeField(this.#vm),
        ciuser: overwritableField(shouldOverwrite, cloudInit?.user?.trim() ?? ''),
        sshkeys: overwritableField(shouldOverwrite, completeKeys),
        sshkeys_truncated: overwritableField(shouldOverwrite, isTruncated),
        ipconfig0: overwritableField(shouldOverwrite, cloudInit?.ipConfig?.trim() ?? ''),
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
      this.#addRecord('diskState', key, {
        parent: disk.ref,
        isCreatedOnDemand: record === null,
        fields: { virtual_disk: authoritativeField(disk), proxbox_storage: authoritativeField(record) },
      });
    }
  }

  /** Links each NIC to its bridge. Only the name is stored for a bridge that the node does not list, such as a VNet. */
  addBridges({ vm_interface_custom_fields: shouldOverwrite }: OverwriteFlags): void {
    const { cluster, node } = this.#guest;
    for (const { name, bridge } of this.#parts.nics) {
      const nicRef = this.#interfaceRef(name);
      const ref = `deviceInterface:${cluster}/${node}/${bridge}`;
      const isListed = this.#objects.has(ref);
      this.#addRecord('vmInterfaceState', name, {
        parent: nicRef.ref,
        isCreatedOnDemand: bridge === null,
        fields: {
          vm_interface: authoritativeField(nicRef),
          proxbox_bridge: overwritableField(shouldOverwrite, isListed ? { ref } : null),
          proxbox_bridge_raw_value: overwritableField(shouldOverwrite, isListed ? '' : (bridge ?? '')),
        },
      });
    }
  }

  /**
   * Adds the interfaces that the guest agent reports. The first one with a NIC's MAC address is linked to that NIC;
   * later ones are bridges or VLANs on it. Interfaces with neither a NIC nor an address, such as loopback and
   * short-lived veth devices, are not created.
   */
  addAgentInterfaces(): void {
    const claimed = new Set<string>();
    for (const { name, mac, addresses } of this.#parts.agentInterfaces ?? []) {
      const nic = this.#parts.nics.find((candidate) => mac !== null && candidate.mac === mac);
      const nicRef = nic === undefined ? null : this.#interfaceRef(nic.name);
      const linkedNic = nicRef === null || claimed.has(nicRef.ref) ? null : nicRef;
      if (linkedNic !== null) claimed.add(linkedNic.ref);
      const agentInterface = this.#addRecord('guestInterface', name, {
        parent: linkedNic?.ref ?? this.#vm.ref,
        isCreatedOnDemand: nicRef === null && addresses.length === 0,
        fields: {
          virtual_machine: authoritativeField(this.#vm),
          name: createOnlyField(name.slice(0, 128).trim()),
          vm_interface: authoritativeField(linkedNic),
          ...(nicRef === null && addresses.length === 0
            ? {}
            : { mac_address: authoritativeField(mac ?? '') }),
        },
      });
      // Addresses are synced to NetBox only for interfaces that belong to a virtual NIC.
      for (const host of nicRef === null
        ? []
        : addresses.map(hostOf).filter((candidate) => !this.#objects.isExcluded(candidate))) {
        const address = { ref: `ipAddress:${host}@${nicRef?.ref}` };
        this.#addRecord('guestAddress', `${name}/${host}`, {
          parent: address.ref,
          fields: {
            guest_interface: authoritativeField(agentInterface),
            ip_address: authoritativeField(address),
          },
        });
      }
    }
  }

  #interfaceRef(name: string): Ref {
    return { ref: `vmInterface:${this.#id}/${name}` };
  }

  #addRecord(
    kind: NetBoxKind,
    name: string,
    object: Pick<DesiredObject, 'fields'> & Partial<DesiredObject>,
  ): Ref {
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
