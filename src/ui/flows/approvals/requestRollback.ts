import { parseFleetId } from '../../../domain/model/fleetIds.ts';
import { formatFleetError } from '../../../domain/text/errorText.ts';
import { requestPageKey } from '../../approvals/requestPage.ts';
import { snapshotChoices } from '../../approvals/snapshotChoices.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { requestGuestLabel } from '../../changes/requestGuestLabel.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { approvalCommandMessages } from './approvalCommandMessages.ts';

/** Prompts for a snapshot and a reason, then creates an approval request to roll the guest back. */
export async function requestRollback(context: FlowContext, guestId: string): Promise<void> {
  const { model } = context;
  const guest = model.guest(guestId);
  const active = context.server(parseFleetId(guestId)?.connectionId ?? '');
  if (guest === undefined || active === undefined)
    throw new UserFacingError(hostMessages.guestConnectionDisabled());
  const { intent, connection } = active;
  const { cluster, vmid, node, kind } = guest;
  const label = approvalCommandMessages.guestOnCluster({ guest: formatGuestLabel(guest), cluster });
  const me = await intent.me().catch((error: unknown) => {
    throw new UserFacingError(formatIntentError(error, active.name));
  });
  if (!me.guarded_actions.includes('rollback'))
    throw new UserFacingError(approvalCommandMessages.rollbackUnsupported({ name: active.name }));
  const { snapshots, snapshotsError, serverTimeMs } = await connection.guestDetail(cluster, vmid, 'hour');
  if (snapshots === null || node === null || kind === 'unknown')
    throw new UserFacingError(
      snapshotsError === null
        ? approvalCommandMessages.snapshotsNotReported({ guest: label })
        : formatFleetError(snapshotsError, { connectionName: active.name }),
    );
  if (snapshots.length === 0)
    throw new UserFacingError(approvalCommandMessages.noSnapshots({ guest: label }));
  const chosen = await context.host.pick(snapshotChoices(snapshots, serverTimeMs), {
    placeHolder: approvalCommandMessages.selectSnapshot({ guest: label }),
  });
  if (chosen === undefined) return;
  const reason = await context.host.input({
    title: approvalCommandMessages.rollbackTitle({ guest: label, snapshot: chosen.label }),
    prompt: approvalCommandMessages.rollbackReasonPrompt(),
    validateInput: (text) => (text.trim().length <= 255 ? null : hostMessages.maxLength({ max: 255 })),
  });
  if (reason === undefined) return;
  try {
    const request = await intent.requestApproval({
      cluster,
      vmid,
      node,
      kind,
      action: 'rollback',
      snapshot: chosen.name,
      ...(reason.trim() === '' ? {} : { reason: reason.trim() }),
    });
    // VS Code sets a webview's accessible name only once, so load the request before opening its page.
    await context.poller.refresh();
    void context.host.notify(
      'info',
      approvalCommandMessages.rollbackRequested({ guest: requestGuestLabel(request) }),
    );
    await context.host.openPage(
      'proxbox.deletion',
      requestPageKey({ connectionId: active.id, requestId: request.id }),
    );
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, active.name));
  }
}
