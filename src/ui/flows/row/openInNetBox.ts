import { UserFacingError } from '../../host/userFacingError.ts';
import { knownRecordId } from '../commandArguments.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';

/** Opens a cluster, node or guest in the NetBox web interface. */
export async function openInNetBox(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const recordId = knownRecordId(model, argument);
  if (recordId === null) return;
  const guest = model.guestOf(recordId);
  const clusterId = model.clusterIdOf(recordId);
  const id = guest === undefined || clusterId === undefined ? recordId : model.guestId(clusterId, guest.vmid);
  if ((model.netbox(id)?.object ?? null) === null) await context.netbox.refreshObjects();
  const object = model.netbox(id)?.object ?? null;
  if (object === null) throw new UserFacingError(commandMessages.notInNetBox());
  await context.host.openExternal(object.url);
}
