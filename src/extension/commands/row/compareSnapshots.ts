import * as vscode from 'vscode';
import * as z from 'zod';
import type { Guest } from '../../../contract/model/guest.ts';
import { parseFleetId } from '../../../domain/model/fleetIds.ts';
import { snapshotChoices } from '../../../ui/approvals/snapshotChoices.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { snapshotDisplayName } from '../../../ui/guest/snapshotComparison.ts';
import type { ChangesFeature } from '../../changes/changesFeature.ts';
import type { ActiveConnection } from '../../connections/connectionRegistry.ts';
import { extensionMessages } from '../../extensionMessages.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { snapshotUri } from '../../snapshots/snapshotDocument.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';

/** The command that compares a guest's configuration at a snapshot with another snapshot or the current one. */

/** Returns the snapshot name that a page passed with the guest, or `undefined` if the user should choose. */
export function requestedSnapshot(argument: unknown): string | undefined {
  const { data } = z.object({ snapshot: z.string().min(1) }).safeParse(argument);
  return data?.snapshot;
}

/**
 * Opens a diff of a guest's configuration between a snapshot and now, or between two snapshots.
 *
 * @param snapshotName the snapshot to compare with the current configuration. If omitted, the user picks both sides.
 */
export async function compareSnapshots(
  { model, registry }: Services,
  changes: ChangesFeature,
  guestId: string,
  snapshotName: string | undefined,
): Promise<void> {
  const guest = model.guest(guestId);
  const active = registry.active.get(parseFleetId(guestId)?.connectionId ?? '');
  if (guest === undefined || active === undefined)
    throw new UserFacingError(extensionMessages.guestConnectionDisabled());
  const { cluster, vmid } = guest;
  const guestName = formatGuestLabel(guest);
  const sides =
    snapshotName === undefined ? await pickSides(active.connection, guest, guestName) : [snapshotName, null];
  if (sides === undefined) return;
  const [left, right] = sides.map((snapshot) => ({
    connectionId: active.setting.id,
    cluster,
    vmid,
    snapshot,
  }));
  if (left === undefined || right === undefined) return;
  const uris = [snapshotUri(left), snapshotUri(right)];
  // Reload any documents that are already open.
  for (const uri of uris) changes.refreshDocument(uri);
  await vscode.commands.executeCommand(
    'vscode.diff',
    ...uris,
    `${guestName}: ${snapshotDisplayName(left)} ↔ ${snapshotDisplayName(right)}`,
    { preview: true },
  );
}

/** Prompts for both sides and returns the older one first, or `undefined` if the user cancels. */
async function pickSides(
  connection: ActiveConnection['connection'],
  { cluster, vmid }: Guest,
  guestName: string,
): Promise<readonly (string | null)[] | undefined> {
  const { snapshots, serverTimeMs } = await connection.guestDetail(cluster, vmid, 'hour');
  if (snapshots === null)
    throw new UserFacingError(editorCommandMessages.snapshotsNotReported({ guest: guestName }));
  const choices = snapshotChoices(snapshots, serverTimeMs).map(({ detail: _detail, ...choice }) => choice);
  const [only] = choices;
  if (only === undefined)
    throw new UserFacingError(editorCommandMessages.noSnapshotsToCompare({ guest: guestName }));
  if (choices.length === 1) return [only.name, null];
  const pick = (placeHolder: string, items: readonly SnapshotItem[]) => showQuickPick(items, { placeHolder });
  const first = await pick(editorCommandMessages.selectFirstSnapshot({ guest: guestName }), choices);
  if (first === undefined) return undefined;
  const now = {
    label: editorCommandMessages.currentConfigLabel(),
    description: editorCommandMessages.currentConfigDescription(),
    name: null,
  };
  const second = await pick(editorCommandMessages.selectSecondSnapshot({ snapshot: first.label }), [
    now,
    ...choices.filter(({ name }) => name !== first.name),
  ]);
  if (second === undefined) return undefined;
  const names = snapshots.map(({ name }) => name);
  const isOlder = second.name !== null && names.indexOf(second.name) < names.indexOf(first.name ?? '');
  return isOlder ? [second.name, first.name] : [first.name, second.name];
}

interface SnapshotItem extends vscode.QuickPickItem {
  readonly name: string | null;
}
