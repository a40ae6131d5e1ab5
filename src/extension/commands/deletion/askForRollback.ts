import { plainText } from '../../../base/text.ts';
import { parseConsoleId } from '../../../domain/model/fleetIds.ts';
import { errorSentence } from '../../../domain/text/errorText.ts';
import { aboutDeletion } from '../../../ui/approvals/deletionPage.ts';
import { snapshotChoices } from '../../../ui/approvals/snapshotChoices.ts';
import { guestLabel } from '../../../ui/changes/guestLabel.ts';
import { intentSentence } from '../../../ui/changes/intentErrors.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { askLine, showInfo } from '../../messages.ts';
import { chooseOne } from '../../pick.ts';
import type { ConsolePages } from '../../webviews/consolePages.ts';
import { OperatorError } from '../commandRegistry.ts';

/** Asks a second person to agree to rolling a guest back; the snapshot is chosen from those it has now. */
export async function askForRollback(views: WriteViews, pages: ConsolePages, guestId: string): Promise<void> {
  const { model, registry } = views.services;
  const guest = model.guest(guestId);
  const active = registry.active.get(parseConsoleId(guestId)?.connectionId ?? '');
  if (guest === undefined || active === undefined)
    throw new OperatorError('The connection of this guest is off. Switch it on first.');
  const { intent, setting, connection } = active;
  const { cluster, vmid, node, kind, name } = guest;
  const who = `${cluster}/${kind === 'lxc' ? 'ct' : 'vm'} ${vmid} ${plainText(name ?? '', 60)}`.trim();
  const me = await intent.me().catch((error: unknown) => {
    throw new OperatorError(intentSentence(error, setting.name));
  });
  if (!me.guarded_actions.includes('rollback'))
    throw new OperatorError(`${setting.name}: this server offers no rollbacks. Update it, or use Proxmox.`);
  const { snapshots, snapshotsError, serverTimeMs } = await connection.guestDetail(cluster, vmid, 'hour');
  if (snapshots === null || node === null || kind === 'unknown')
    throw new OperatorError(
      snapshotsError === null
        ? `${who}: its snapshots were not reported. Try again.`
        : errorSentence(snapshotsError, { connectionName: setting.name }),
    );
  if (snapshots.length === 0) throw new OperatorError(`${who} has no snapshots to go back to.`);
  const chosen = await chooseOne(snapshotChoices(snapshots, serverTimeMs), {
    placeHolder: `Roll ${who} back to which snapshot?`,
  });
  if (chosen === undefined) return;
  const reason = await askLine({
    title: `Ask to Roll Back ${who} to ${chosen.label}`,
    prompt:
      'Why? The second person reads this, and it stays in the journal. Nothing happens until they approve.',
    validateInput: (text) => (text.trim().length <= 255 ? null : 'Enter at most 255 characters.'),
  });
  if (reason === undefined) return;
  try {
    const request = await intent.askFor({
      cluster,
      vmid,
      node,
      kind,
      action: 'rollback',
      snapshot: chosen.name,
      ...(reason.trim() === '' ? {} : { reason: reason.trim() }),
    });
    // The editor names the frame of a page once, so the page has to know what it is about.
    await views.desk.refresh();
    void showInfo(`${guestLabel(request)}: requested. Somebody else has to approve it.`);
    await pages.open('proxbox.deletion', aboutDeletion({ connectionId: setting.id, requestId: request.id }));
  } catch (error) {
    throw new OperatorError(intentSentence(error, setting.name));
  }
}
