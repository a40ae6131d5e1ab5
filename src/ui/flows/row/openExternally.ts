import { UserFacingError } from '../../host/userFacingError.ts';
import { proxmoxPageMessages } from '../../proxmoxPageMessages.ts';
import { hasWebInterface, type ProxmoxPage, proxmoxPages, proxmoxUrl } from '../../proxmoxUrl.ts';
import { argumentText, knownRecordId } from '../commandArguments.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';

/** Opens an object in the Proxmox web interface, at the address that the aggregator uses for its cluster. */
export function openInProxmox(context: FlowContext, argument: unknown): Promise<void> {
  return open(context, argument, async (pages) => ({
    page: pages.find((page) => page === argumentText(argument, 'page')),
  }));
}

/** Prompts for a task that Proxbox leaves to Proxmox, and opens its page. */
export function manageInProxmox(context: FlowContext, argument: unknown): Promise<void> {
  return open(context, argument, (pages) =>
    context.host.pick(
      pages.map((page) => ({ page, label: proxmoxPageMessages[page]() })),
      { placeHolder: proxmoxPageMessages.select() },
    ),
  );
}

async function open(
  context: FlowContext,
  argument: unknown,
  choosePage: (pages: readonly ProxmoxPage[]) => Promise<{ readonly page?: ProxmoxPage } | undefined>,
): Promise<void> {
  const id =
    knownRecordId(context.model, argument) ??
    (await pickBySearch(context, 'is:console', commandMessages.selectObjectToOpen()))?.id;
  if (id === undefined) return;
  if (!hasWebInterface(context.model, id))
    throw new UserFacingError(commandMessages.noWebUiForSimulatedCluster());
  const chosen = await choosePage(proxmoxPages(context.model, id));
  if (chosen === undefined) return;
  const url = proxmoxUrl(context.model, id, chosen.page);
  if (url === null) throw new UserFacingError(commandMessages.proxmoxAddressUnknown());
  await context.host.openExternal(url);
}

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
