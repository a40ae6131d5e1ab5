import * as z from 'zod';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import { ClusterProbe } from '../../changes/facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../changes/facts/clusterAccess.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import { listRows, nullIfUnavailable, relationId } from '../../netbox/read/listRows.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import type { ClusterLinks } from './clusterLinks.ts';
import { type NetBoxVm, readVms, readVmsWithVmid, syncStatesPath } from './netboxVms.ts';

/** Allocates VMIDs for guests that are created from NetBox, and links those guests to their VMs. */

/** How many VMIDs to try, starting at the lowest free one. */
const maxCandidates = 1_000;

/**
 * Returns the lowest VMID that is free in Proxmox and has no backups, and adds it to `reserved`. A VMID that NetBox still records for a
 * destroyed guest is skipped, so that the old record is not linked to the new guest.
 *
 * @param reserved VMIDs that other changes are about to use
 * @throws ChangeRejectedError, or the failure of a request
 */
export async function reserveVmid(
  cluster: IntentCluster,
  reserved: Set<number>,
  netbox: { readonly client: NetBoxClient; readonly links: ClusterLinks },
): Promise<number> {
  const probe = new ClusterProbe(cluster.api);
  for (let count = 0, vmid = 0; count < maxCandidates; count += 1) {
    vmid = await probe.nextVmid(reserved, vmid + 1);
    if ((await probe.vmidState(vmid)) !== 'available') break;
    const recorded = (await nullIfUnavailable(readVmsWithVmid(netbox.client, vmid))) ?? [];
    // Another request may have reserved it meanwhile.
    if (reserved.has(vmid) || recorded.some((vm) => netbox.links.candidates(vm)?.includes(cluster.key)))
      continue;
    reserved.add(vmid);
    return vmid;
  }
  throw new ChangeRejectedError(409, 'vmid_taken', branchChangeMessages.noFreeVmid({ cluster: cluster.key }));
}

/** A guest that was created for a NetBox VM. */
export interface CreatedGuest {
  readonly vmid: number;
  readonly kind: GuestKind;
  readonly node: string;
}

const nodeSchema = z.object({ id: z.number(), name: z.string(), endpoint: relationId });

/** Writes the VM's sync state, which the sync, later branches and the plugin's buttons use to find the new guest. */
export async function linkCreatedGuest(
  { client, links }: { readonly client: NetBoxClient; readonly links: ClusterLinks },
  cluster: string,
  { id, name }: NetBoxVm,
  guest: CreatedGuest,
): Promise<void> {
  const [[vm], nodes] = await Promise.all([
    readVms(client, [id]),
    nullIfUnavailable(
      listRows(client, '/plugins/proxbox/proxmox-nodes/', nodeSchema, [['name', guest.node]]),
    ),
  ]);
  const node = nodes?.find(
    (row) =>
      row.name === guest.node &&
      row.endpoint !== null &&
      links.clusterKeyForEndpoint(row.endpoint) === cluster,
  );
  const fields = {
    proxmox_vm_id: guest.vmid,
    proxmox_vm_type: guest.kind,
    proxmox_vm_name: name,
    proxmox_node_name: guest.node,
    ...(node === undefined ? {} : { proxmox_node: node.id }),
  };
  if (vm?.state == null) await client.send('POST', syncStatesPath, [{ virtual_machine: id, ...fields }]);
  else await client.send('PATCH', syncStatesPath, [{ id: vm.state.id, ...fields }]);
}
