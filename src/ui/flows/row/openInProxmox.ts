import { UserFacingError } from '../../host/userFacingError.ts';
import { hasWebInterface, proxmoxUrl } from '../../proxmoxUrl.ts';
import { knownRecordId } from '../commandArguments.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';

/** Opens an object in the Proxmox web interface, at the address that the aggregator uses for its cluster. */
export async function openInProxmox(context: FlowContext, argument: unknown): Promise<void> {
  const id =
    knownRecordId(context.model, argument) ??
    (await pickBySearch(context, 'is:console', commandMessages.selectObjectToOpen()))?.id;
  if (id === undefined) return;
  if (!hasWebInterface(context.model, id))
    throw new UserFacingError(commandMessages.noWebUiForSimulatedCluster());
  const url = proxmoxUrl(context.model, id);
  if (url === null) throw new UserFacingError(commandMessages.proxmoxAddressUnknown());
  await context.host.openExternal(url);
}
