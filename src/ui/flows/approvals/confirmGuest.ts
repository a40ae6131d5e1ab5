import { plainText } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { requestPreviewSchema } from '../../../contract/intent/approvalRequest.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import { confirmGuestMessages as messages } from '../../../domain/alarms/rules/confirmGuestMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess, confirmOnCluster, readAccessTo } from '../operations/clusterAccess.ts';
import { callServer } from '../pickServer.ts';
import { submitDraft } from './submitRequest.ts';

/** Confirms that a guest is the one in its VMID's earlier backups, through a request if that permits pruning. */
export async function confirmGuest(context: FlowContext, guestId: string): Promise<void> {
  const { model, host } = context;
  const entry = model.entryOf(guestId);
  const vmid = model.guest(guestId)?.vmid;
  if (entry === undefined || vmid === undefined) return;
  const { active, cluster } = readAccessTo(context, entry);
  const timeoutMs = longTimeoutMs;
  const preview = await host.progress(messages.checking(), () =>
    callServer(active, ({ call }) =>
      call(intentRoutes.previewGuestConfirmation, { body: { cluster, vmid }, timeoutMs }),
    ),
  );
  const title = messages.title();
  const body = { cluster, vmid, fingerprint: preview.fingerprint };
  if (!preview.needs_approval) {
    const lines = preview.notes.map((note) => plainText(note, 400));
    if ((await confirmOnCluster(context, entry.id, { title, lines }, { confirm: title })) === undefined)
      return;
    await callServer(active, ({ call }) => call(intentRoutes.confirmGuest, { body, timeoutMs }));
    void host.notify('info', messages.confirmed({ guest: guestLabel(preview) }));
    return;
  }
  const access = await checkClusterAccess(context, entry.id, title, 'manage_jobs');
  if (access === null) return;
  const subject = { action: 'confirm_guest', cluster, vmid: 0, kind: 'unknown', name: String(vmid) };
  await submitDraft(context, access, title, {
    hasSameSubject: ({ action, name }) => action === subject.action && name === subject.name,
    preview: async () => requestPreviewSchema.parse({ ...subject, blocker: null, confirmation: preview }),
    create: ({ call }, reason) =>
      call(intentRoutes.createConfirmationRequest, { body: { ...body, reason }, timeoutMs }),
  });
}
