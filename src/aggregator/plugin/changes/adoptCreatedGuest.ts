import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import { isSyncTag, ownershipField } from '../../../netbox/desired/sharedObjects.ts';
import { kindDefinitions, type NetBoxKind } from '../../../netbox/kinds.ts';
import type { Ownership } from '../../../netbox/reconcile/ownershipRecord.ts';
import { fingerprintOf } from '../../../netbox/reconcile/valueFingerprint.ts';
import { slugOf } from '../../../netbox/slug.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import { diskKeys, nicKeys } from './completeCreation.ts';
import type { NetBoxVm } from './netboxVms.ts';
import { type NetBoxInterface, readVmParts } from './vmParts.ts';

/** Hands the NetBox objects from which a guest was built over to the sync. */

type Adoption = { readonly id: number; readonly part?: string | undefined } & Pick<
  Ownership,
  'fields' | 'tags'
>;

/**
 * Adopts a VM with its disks and interfaces. The values that went to Proxmox are recorded as the sync's, so that they
 * follow Proxmox from now on. Rejects if NetBox does not accept a write.
 */
export async function adoptCreatedGuest(client: NetBoxClient, vm: NetBoxVm, kind: GuestKind): Promise<void> {
  const { disks, interfaces, intent } = (await readVmParts(client, [vm.id], [vm.id]))(vm.id);
  const adopt = async (objectKind: NetBoxKind, adoptions: readonly Adoption[]): Promise<void> => {
    const rows = adoptions.map(({ id, ...record }) => ({
      id,
      custom_fields: { [ownershipField]: { origin: 'adopted', ...record } },
    }));
    if (rows.length > 0) await client.send('PATCH', kindDefinitions[objectKind].path, rows);
  };
  // A clone's devices have the keys and settings of its template.
  const isClone = intent?.template_vmid != null;
  const keys = kind === 'qemu' && !isClone ? { disks: diskKeys(disks), nics: nicKeys(interfaces) } : null;
  await adopt(
    'disk',
    disks.map(({ id }, index) => ({ id, fields: {}, part: keys?.disks[index] })),
  );
  await adopt(
    'vmInterface',
    interfaces.map((nic, index) => ({
      id: nic.id,
      fields: isClone ? {} : appliedValues(nic),
      part: keys?.nics[index],
    })),
  );
  const tags = vm.tags.map(({ name }) => slugOf(name)).filter((slug) => !isSyncTag(slug));
  // Owning the empty comments lets the sync fill them, and leaves any that a user enters alone.
  await adopt('vm', [
    { id: vm.id, fields: { description: fingerprintOf(vm.description ?? ''), comments: '' }, tags },
  ]);
}

function appliedValues({
  untagged_vlan: vlan,
  primary_mac_address: mac,
}: NetBoxInterface): Ownership['fields'] {
  return {
    ...(vlan === null ? {} : { untagged_vlan: vlan.vid, mode: 'access' }),
    ...(mac === null ? {} : { primary_mac_address: mac.mac_address }),
  };
}
