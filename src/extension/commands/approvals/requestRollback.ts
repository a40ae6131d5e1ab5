import { parseFleetId } from '../../../domain/model/fleetIds.ts';
import { formatFleetError } from '../../../domain/text/errorText.ts';
import { requestPageKey } from '../../../ui/approvals/requestPage.ts';
import { snapshotChoices } from '../../../ui/approvals/snapshotChoices.ts';
import { formatIntentError } from '../../../ui/changes/intentErrors.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { requestGuestLabel } from '../../../ui/changes/requestGuestLabel.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { promptForText, showInfo } from '../../dialogs.ts';
import { extensionMessages } from '../../extensionMessages.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { PageManager } from '../../webviews/pageManager.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { approvalCommandMessages } from './approvalCommandMessages.ts';

/** Prompts for a snapshot and a reason, then creates an approval request to roll the guest back. */
export async function requestRollback(
  views: ChangeViews,
  pages: PageManager,
  guestId: string,
): Promise<void> {
  const { model, registry } = views.services;
  const guest = model.guest(guestId);
  const active = registry.active.get(parseFleetId(guestId)?.connectionId ?? '');
  if (guest === undefined || active === undefined)
    throw new UserFacingError(extensionMessages.guestConnectionDisabled());
  const { intent, setting, connection } = active;
  const { cluster, vmid, node, kind } = guest;
  const label = approvalCommandMessages.guestOnCluster({ guest: formatGuestLabel(guest), cluster });
  const me = await intent.me().catch((error: unknown) => {
    throw new UserFacingError(formatIntentError(error, setting.name));
  });
  if (!me.guarded_actions.includes('rollback'))
    throw new UserFacingError(approvalCommandMessages.rollbackUnsupported({ name: setting.name }));
  const { snapshots, snapshotsError, serverTimeMs } = await connection.guestDetail(cluster, vmid, 'hour');
  if (snapshots === null || node === null || kind === 'unknown')
    throw new UserFacingError(
      snapshotsError === null
        ? approvalCommandMessages.snapshotsNotReported({ guest: label })
        : formatFleetError(snapshotsError, { connectionName: setting.name }),
    );
  if (snapshots.length === 0)
    throw new UserFacingError(approvalCommandMessages.noSnapshots({ guest: label }));
  const chosen = await showQuickPick(snapshotChoices(snapshots, serverTimeMs), {
    placeHolder: approvalCommandMessages.selectSnapshot({ guest: label }),
  });
  if (chosen === undefined) return;
  const reason = await promptForText({
    title: approvalCommandMessages.rollbackTitle({ guest: label, snapshot: chosen.label }),
    prompt: approvalCommandMessages.rollbackReasonPrompt(),
    validateInput: (text) => (text.trim().length <= 255 ? null : extensionMessages.maxLength({ max: 255 })),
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
    await views.poller.refresh();
    void showInfo(approvalCommandMessages.rollbackRequested({ guest: requestGuestLabel(request) }));
    await pages.open('proxbox.deletion', requestPageKey({ connectionId: setting.id, requestId: request.id }));
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, setting.name));
  }
}
