import * as vscode from 'vscode';
import { asFleetConnection } from '../../../ui/asFleetConnection.ts';
import { newIntentDefaults, newIntentText, updateIntentText } from '../../../ui/documents/newIntent.ts';
import type { IntentDocumentManager } from '../../intent/intentDocumentManager.ts';
import type { IntentWorkbench } from '../../intent/intentWorkbench.ts';
import type { Services } from '../../services.ts';
import { pickClusterId } from '../pickCluster.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** The commands that open a new, untitled intent document. */

/** Opens an untitled intent document with an example of each kind of change. */
export async function newDocument({ model }: Services, { documents }: IntentWorkbench): Promise<void> {
  const clusterId = await pickClusterId(model, undefined, intentCommandMessages.selectClusterForDocument());
  if (clusterId === undefined && model.clusters().length > 0) return;
  const entry = clusterId === undefined ? undefined : model.clusterEntry(clusterId);
  const text = newIntentText(newIntentDefaults(entry?.record.key ?? 'lab', entry));
  await documents.openNew(await unusedUri(documents), text, entry?.connection.id);
}

/** Opens an untitled intent document that updates one guest, prefilled with its current configuration. */
export async function changeGuest(
  { model }: Services,
  { documents }: IntentWorkbench,
  guestId: string,
): Promise<void> {
  const guest = model.guest(guestId);
  if (guest === undefined) return;
  const modelConnection = model.entryOf(guestId)?.connection;
  const connection = modelConnection === undefined ? undefined : asFleetConnection(modelConnection);
  // If the request fails, the document contains example values instead.
  const detail = await connection?.guestDetail(guest.cluster, guest.vmid, 'hour').catch(() => null);
  await documents.openNew(
    await unusedUri(documents),
    updateIntentText(guest, detail?.config ?? null),
    modelConnection?.id,
  );
}

/** Returns an unused URI for an untitled document, in the first workspace folder if there is one. */
export async function unusedUri(documents: IntentDocumentManager): Promise<vscode.Uri> {
  const folder = vscode.workspace.workspaceFolders?.[0]?.uri;
  for (let number = 1; ; number += 1) {
    const name = `${number === 1 ? 'new' : `new-${number}`}.proxbox-intent.yaml`;
    const target =
      folder === undefined
        ? vscode.Uri.from({ scheme: 'untitled', path: name })
        : vscode.Uri.joinPath(folder, name);
    // After a reload, VS Code looks the document up by its remote authority, and opens it twice if it had none.
    const authority = folder === undefined ? '' : (vscode.env.remoteName ?? target.authority);
    const uri = target.with({ scheme: 'untitled', authority });
    // Include sessions, because the page of a plan or run outlives its document.
    const isOpen = [...vscode.workspace.textDocuments, ...documents.all].some(
      (open) => open.uri.path === uri.path,
    );
    if (!isOpen && (folder === undefined || !(await exists(target)))) return uri;
  }
}

async function exists(uri: vscode.Uri): Promise<boolean> {
  try {
    await vscode.workspace.fs.stat(uri);
    return true;
  } catch {
    return false;
  }
}
