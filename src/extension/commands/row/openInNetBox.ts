import * as vscode from 'vscode';
import type { NetBoxViews } from '../../netbox/netboxViews.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { knownRecordId } from '../knownRecord.ts';

/** Opens a cluster, node or guest in the NetBox web interface. */
export async function openInNetBox(views: NetBoxViews, argument: unknown): Promise<void> {
  const { model } = views.services;
  const recordId = knownRecordId(model, argument);
  if (recordId === null) return;
  const guest = model.guestOf(recordId);
  const clusterId = model.clusterIdOf(recordId);
  const id = guest === undefined || clusterId === undefined ? recordId : model.guestId(clusterId, guest.vmid);
  if ((model.netbox(id)?.object ?? null) === null) await views.poller.refreshObjects();
  const object = model.netbox(id)?.object ?? null;
  if (object === null) throw new UserFacingError(editorCommandMessages.notInNetBox());
  await vscode.env.openExternal(vscode.Uri.parse(object.url, true));
}
