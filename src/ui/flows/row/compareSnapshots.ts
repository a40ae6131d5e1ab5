import type { Guest } from '../../../contract/model/guests/guest.ts';
import { parseFleetId } from '../../../domain/model/fleetIds.ts';
import { snapshotChoices } from '../../approvals/snapshotChoices.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { snapshotDisplayName } from '../../guest/snapshotComparison.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import type { PickItem } from '../../host/prompts.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import type { Server } from '../flowServices.ts';

/** The command that compares a guest's configuration at a snapshot with another snapshot or the current one. */

/**
 * Opens a diff of a guest's configuration between a snapshot and now, or between two snapshots.
 *
 * @param snapshotName the snapshot to compare with the current configuration. If omitted, the user picks both sides.
 */
export async function compareSnapshots(
  context: FlowContext,
  guestId: string,
  snapshotName: string | undefined,
): Promise<void> {
  const { model } = context;
  const guest = model.guest(guestId);
  const active = context.server(parseFleetId(guestId)?.connectionId ?? '');
  if (guest === undefined || active === undefined)
    throw new UserFacingError(hostMessages.guestConnectionDisabled());
  const { cluster, vmid } = guest;
  const guestName = formatGuestLabel(guest);
  const sides =
    snapshotName === undefined
      ? await pickSides(context, active.connection, guest, guestName)
      : [snapshotName, null];
  if (sides === undefined) return;
  const [left, right] = sides.map((snapshot) => ({
    connectionId: active.id,
    cluster,
    vmid,
    snapshot,
  }));
  if (left === undefined || right === undefined) return;
  await context.host.compareText(
    { kind: 'snapshot', ...left },
    { kind: 'snapshot', ...right },
    `${guestName}: ${snapshotDisplayName(left)} ↔ ${snapshotDisplayName(right)}`,
  );
}

/** Prompts for both sides and returns the older one first, or `undefined` if the user cancels. */
async function pickSides(
  context: FlowContext,
  connection: Server['connection'],
  { cluster, vmid }: Guest,
  guestName: string,
): Promise<readonly (string | null)[] | undefined> {
  const { snapshots, serverTimeMs } = await connection.guestDetail(cluster, vmid, 'hour');
  if (snapshots === null)
    throw new UserFacingError(commandMessages.snapshotsNotReported({ guest: guestName }));
  const choices = snapshotChoices(snapshots, serverTimeMs).map(({ detail: _detail, ...choice }) => choice);
  const [only] = choices;
  if (only === undefined)
    throw new UserFacingError(commandMessages.noSnapshotsToCompare({ guest: guestName }));
  if (choices.length === 1) return [only.name, null];
  const pick = (placeHolder: string, items: readonly SnapshotItem[]) =>
    context.host.pick(items, { placeHolder });
  const first = await pick(commandMessages.selectFirstSnapshot({ guest: guestName }), choices);
  if (first === undefined) return undefined;
  const now = {
    label: commandMessages.currentConfigLabel(),
    description: commandMessages.currentConfigDescription(),
    name: null,
  };
  const second = await pick(commandMessages.selectSecondSnapshot({ snapshot: first.label }), [
    now,
    ...choices.filter(({ name }) => name !== first.name),
  ]);
  if (second === undefined) return undefined;
  const names = snapshots.map(({ name }) => name);
  const isOlder = second.name !== null && names.indexOf(second.name) < names.indexOf(first.name ?? '');
  return isOlder ? [second.name, first.name] : [first.name, second.name];
}

interface SnapshotItem extends PickItem {
  readonly name: string | null;
}
