import { formatGuestTitle } from '../../changes/planText.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess } from '../operations/clusterAccess.ts';
import { approvalCommandMessages as messages } from './approvalCommandMessages.ts';
import { submitRequest } from './submitRequest.ts';

/** Deletes guests, or requests their deletion. Each guest is confirmed separately, and canceling skips the rest. */
export async function deleteGuests(context: FlowContext, guestIds: readonly string[]): Promise<void> {
  const { model } = context;
  for (const id of guestIds) {
    const guest = model.guest(id);
    const clusterId = model.clusterIdOf(id);
    if (guest?.node == null || guest.kind === 'unknown' || clusterId === undefined)
      throw new UserFacingError(messages.guestUnknown());
    const { vmid, node, kind } = guest;
    const access = await checkClusterAccess(
      context,
      clusterId,
      messages.deleteOperation(),
      kind === 'lxc' ? 'intent_delete_lxc' : 'intent_delete_vm',
    );
    if (access === null) return;
    const title = messages.deleteTitle({ guest: formatGuestTitle(guest) });
    if (!(await submitRequest(context, access, { cluster: access.cluster, vmid, node, kind }, title))) return;
  }
}
