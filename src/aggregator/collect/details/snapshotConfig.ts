import type { Clock } from '../../../base/clock.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { GuestSnapshot } from '../../../contract/model/guests/guestSnapshot.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { redactedConfig } from '../../../pve/guestDetail.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { collectMessages } from '../collectMessages.ts';
import { detailReadMessages } from '../detailReadMessages.ts';
import { toFleetError } from '../toFleetError.ts';

/** Reads the guest configuration stored in a Proxmox snapshot. Proxmox errors are returned in the result. */
export async function readGuestSnapshot(
  { key, get }: ClusterApiClient,
  records: FleetRecords,
  { vmid, snapshot }: { readonly vmid: number; readonly snapshot: string },
  clock: Clock,
): Promise<GuestSnapshot> {
  const reply = (config: GuestSnapshot['config'], error: FleetError | null): GuestSnapshot => ({
    serverTimeMs: clock.now(),
    cluster: key,
    vmid,
    snapshot,
    config,
    error,
  });
  const guest = records.guests.find((candidate) => candidate.vmid === vmid);
  if (guest === undefined || guest.node === null)
    return reply(
      null,
      fleetError('httpError', detailReadMessages.guestNotFound({ cluster: key, vmid }), { httpStatus: 404 }),
    );
  const node = records.nodes.find(({ name }) => name === guest.node);
  if (node?.online === false)
    return reply(
      null,
      fleetError('nodeUnreachable', collectMessages.nodeOffline({ node: node.name }), {
        sinceMs: node.offlineSinceMs,
      }),
    );
  const kind = guest.kind === 'lxc' ? 'lxc' : 'qemu';
  try {
    const config = await pveApi.snapshotConfig.read(get, { node: guest.node, kind, vmid, snapshot });
    return reply(redactedConfig(config), null);
  } catch (error) {
    return reply(null, toFleetError(error, clock.now(), null));
  }
}
