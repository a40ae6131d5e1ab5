import { asFleetConnection } from '../../asFleetConnection.ts';
import { newIntentDefaults, newIntentText, updateIntentText } from '../../documents/newIntent.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** The commands that open a new, untitled intent document. */

/** Opens an untitled intent document with an example of each kind of change. */
export async function newDocument(context: FlowContext): Promise<void> {
  const { model } = context;
  const clusterId = await pickClusterId(context, undefined, intentCommandMessages.selectClusterForDocument());
  if (clusterId === undefined && model.clusters().length > 0) return;
  const entry = clusterId === undefined ? undefined : model.clusterEntry(clusterId);
  const text = newIntentText(newIntentDefaults(entry?.record.key ?? 'lab', entry));
  await openNewDocument(context, text, entry?.connection.id);
}

/** Opens an untitled intent document that updates one guest, prefilled with its current configuration. */
export async function changeGuest(context: FlowContext, guestId: string): Promise<void> {
  const { model } = context;
  const guest = model.guest(guestId);
  if (guest === undefined) return;
  const modelConnection = model.entryOf(guestId)?.connection;
  const connection = modelConnection === undefined ? undefined : asFleetConnection(modelConnection);
  // If the request fails, the document contains example values instead.
  const detail = await connection?.guestDetail(guest.cluster, guest.vmid, 'hour').catch(() => null);
  await openNewDocument(context, updateIntentText(guest, detail?.config ?? null), modelConnection?.id);
}

/** Opens an untitled intent document. A host that cannot edit documents shows the text instead. */
export async function openNewDocument(
  context: FlowContext,
  content: string,
  connectionId: string | undefined,
): Promise<void> {
  const { host } = context;
  await (host.intentDocuments?.create(content, connectionId) ??
    host.showText({ kind: 'text', name: 'new.proxbox-intent.yaml', content }));
}
