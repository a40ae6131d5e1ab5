import type { GuestSettings } from '../../../contract/intent/guidedChanges.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { editableSettings } from '../guest/editableSettings.ts';
import { planFindingMessages } from '../plan/planFindingMessages.ts';
import { hasArmCpu } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { findGuest, readGuestState, readGuestStatus } from '../probe/guestState.ts';
import { describeHardware } from './describeHardware.ts';

/** Reads a guest's editable settings. Rejects with `HttpFailure`, or with a 404 if the guest is not listed. */
export async function readGuestSettings(api: ClusterApi, vmid: number): Promise<GuestSettings> {
  const guest = await findGuest(api, vmid);
  if (guest?.node == null)
    throw new ChangeRejectedError(404, 'guest_missing', planFindingMessages.guestMissing({ vmid }));
  const [state, { status }, facts] = await Promise.all([
    readGuestState(api, guest.node, guest.type, vmid),
    readGuestStatus(api, guest.node, guest.type, vmid),
    new ClusterProbe(api).facts(),
  ]);
  const hardware = describeHardware(guest.type, state, hasArmCpu(facts, guest.node));
  return { ...editableSettings(guest.type, state.next), status, hardware };
}
