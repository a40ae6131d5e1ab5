import * as vscode from 'vscode';
import { hasWebInterface, proxmoxUrl } from '../../../ui/proxmoxUrl.ts';
import type { Services } from '../../services.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickBySearch } from '../searchPick.ts';

/** Opens an object in the Proxmox web interface, at the address that the aggregator uses for its cluster. */
export async function openInProxmox(services: Services, argument: unknown): Promise<void> {
  const id =
    knownRecordId(services.model, argument) ??
    (await pickBySearch(services.model, 'is:console', editorCommandMessages.selectObjectToOpen()))?.id;
  if (id === undefined) return;
  if (!hasWebInterface(services.model, id))
    throw new UserFacingError(editorCommandMessages.noWebUiForSimulatedCluster());
  const url = proxmoxUrl(services.model, id);
  if (url === null) throw new UserFacingError(editorCommandMessages.proxmoxAddressUnknown());
  await vscode.env.openExternal(vscode.Uri.parse(url, true));
}
