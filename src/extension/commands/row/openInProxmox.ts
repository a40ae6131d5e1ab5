import * as vscode from 'vscode';
import { hasInterface, proxmoxUrl } from '../../../ui/proxmoxUrl.ts';
import type { Services } from '../../services.ts';
import { OperatorError } from '../commandRegistry.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickBySearch } from '../searchPick.ts';

/** Opens an object in Proxmox's own interface, at the address the cluster is read from. */
export async function openInProxmox(services: Services, argument: unknown): Promise<void> {
  const id =
    knownRecordId(services.model, argument) ??
    (await pickBySearch(services.model, 'is:console', 'Open which guest or node in Proxmox?'))?.id;
  if (id === undefined) return;
  if (!hasInterface(services.model, id))
    throw new OperatorError('This cluster is simulated, so there is no Proxmox to open.');
  const url = proxmoxUrl(services.model, id);
  if (url === null)
    throw new OperatorError(
      'This server does not report where its Proxmox nodes are, so none can be opened.',
    );
  await vscode.env.openExternal(vscode.Uri.parse(url, true));
}
