import { type ActualObject, type ActualObjects, fieldOf, macsOf, textOf } from '../actual.ts';
import { kindDefinitions, pluginKinds } from '../kinds.ts';
import type { Matching } from '../matching/matching.ts';
import { MultiMap } from '../multiMap.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { addressesByInterface, hasUnloadedAddresses } from './obsoleteParts.ts';
import type { DeletionPreview } from './plan.ts';

/** Lists the objects that NetBox deletes along with a VM, and the addresses that must be unassigned first to be kept. */
export class DeletionPreviews {
  readonly #actual: ActualObjects;
  readonly #matching: Matching;
  readonly #addresses: MultiMap<unknown, ActualObject>;
  /** Parts and plugin records by kind and ID of their VM. */
  readonly #parts = new MultiMap<string, ActualObject>();

  constructor(actual: ActualObjects, matching: Matching) {
    this.#actual = actual;
    this.#matching = matching;
    this.#addresses = addressesByInterface(actual);
    for (const kind of ['disk', 'vmInterface', ...pluginKinds] as const)
      for (const part of actual.all(kind))
        this.#parts.add(`${kind}:${fieldOf(part, 'virtual_machine')}`, part);
  }

  forVm(vm: ActualObject): DeletionPreview {
    const nics = this.#parts.get(`vmInterface:${vm.id}`);
    const disks = this.#parts.get(`disk:${vm.id}`);
    const addresses = nics.flatMap(({ id }) => this.#addresses.get(id));
    const preserved = addresses.filter(
      (address) =>
        this.#matching.ownership(address).origin !== 'created' || this.#matching.userData(address).length > 0,
    );
    const records = pluginKinds.filter((kind) => this.#parts.get(`${kind}:${vm.id}`).length > 0);
    const isComplete =
      Number(fieldOf(vm, 'interface_count')) <= nics.length &&
      Number(fieldOf(vm, 'virtual_disk_count')) <= disks.length &&
      !nics.some((nic) => hasUnloadedAddresses(nic, this.#addresses.get(nic.id)));
    const unlistedKinds = this.#actual.unlistedKindsOf([vm, ...disks, ...nics, ...addresses]);
    const unchecked =
      unlistedKinds.length === 0
        ? null
        : netboxFindingMessages.deletionUnchecked.message({ kinds: unlistedKinds.join(', ') });
    return {
      deletedObjects: [
        ...[...disks, ...nics].map((part) => this.#describe(part)),
        ...nics.flatMap(macsOf).map((mac) => netboxChangeMessages.macAddress({ address: mac })),
        ...addresses
          .filter((address) => !preserved.includes(address))
          .map((address) => netboxChangeMessages.ipAddress({ address: textOf(address, 'address') })),
        ...this.#actual.dependentsOf(vm),
        ...(records.length === 0 ? [] : [netboxChangeMessages.pluginRecords()]),
        ...unlistedKinds.map((kind) => netboxChangeMessages.unlistedDependents({ kind })),
      ],
      keptAddresses: preserved.map((address) => ({ id: address.id, address: textOf(address, 'address') })),
      primaryIpsToClear: (['primary_ip4', 'primary_ip6'] as const).flatMap((field) =>
        preserved
          .filter(({ id }) => id === fieldOf(vm, field))
          .map(({ id }) => ({ kind: 'vm' as const, id: vm.id, field, addressId: id })),
      ),
      blockedReason: isComplete ? unchecked : netboxFindingMessages.deletionUnsafe.message(),
    };
  }

  #describe(part: ActualObject): string {
    const isManual = this.#matching.ownership(part).origin !== 'created';
    const userData = isManual
      ? [netboxChangeMessages.originManual(), ...this.#actual.dependentsOf(part)]
      : this.#matching.userData(part);
    return `${kindDefinitions[part.kind].displayName} ${textOf(part, 'name')}${userData.length === 0 ? '' : ` (${userData.join(', ')})`}`;
  }
}
