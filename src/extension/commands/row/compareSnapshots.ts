import * as vscode from 'vscode';
import * as z from 'zod';
import type { Guest } from '../../../contract/model/guest.ts';
import { parseConsoleId } from '../../../domain/model/fleetIds.ts';
import { snapshotChoices } from '../../../ui/approvals/snapshotChoices.ts';
import { changeLabel } from '../../../ui/changes/planWords.ts';
import { sideName } from '../../../ui/guest/snapshotComparison.ts';
import type { ActiveConnection } from '../../connections/connectionRegistry.ts';
import type { WriteFeature } from '../../deletion/writeFeature.ts';
import { chooseOne } from '../../pick.ts';
import type { Services } from '../../services.ts';
import { snapshotUri } from '../../snapshots/snapshotDocument.ts';
import { OperatorError } from '../commandRegistry.ts';

/** The snapshot that a page names beside the guest; `undefined` when it leaves the choice to the operator. */
export function snapshotOf(argument: unknown): string | undefined {
  const { data } = z.object({ snapshot: z.string().min(1) }).safeParse(argument);
  return data?.snapshot;
}

/**
 * Shows how the configuration of a guest differs between a snapshot and now, or between two snapshots.
 *
 * @param wanted name of the snapshot that is compared with now; without it both sides are asked for.
 */
export async function compareSnapshots(
  { model, registry }: Services,
  write: WriteFeature,
  guestId: string,
  wanted: string | undefined,
): Promise<void> {
  const guest = model.guest(guestId);
  const active = registry.active.get(parseConsoleId(guestId)?.connectionId ?? '');
  if (guest === undefined || active === undefined)
    throw new OperatorError('The connection of this guest is off. Switch it on first.');
  const { cluster, vmid } = guest;
  const who = changeLabel(guest);
  const sides = wanted === undefined ? await pickSides(active.connection, guest, who) : [wanted, null];
  if (sides === undefined) return;
  const [left, right] = sides.map((snapshot) => ({
    connectionId: active.setting.id,
    cluster,
    vmid,
    snapshot,
  }));
  if (left === undefined || right === undefined) return;
  const uris = [snapshotUri(left), snapshotUri(right)];
  // What is open already is read anew.
  for (const uri of uris) write.renew(uri);
  await vscode.commands.executeCommand(
    'vscode.diff',
    ...uris,
    `${who}: ${sideName(left)} ↔ ${sideName(right)}`,
    { preview: true },
  );
}

/** The older side first; `undefined` when the choice was closed. */
async function pickSides(
  connection: ActiveConnection['connection'],
  { cluster, vmid }: Guest,
  who: string,
): Promise<readonly (string | null)[] | undefined> {
  const { snapshots, serverTimeMs } = await connection.guestDetail(cluster, vmid, 'hour');
  if (snapshots === null)
    throw new OperatorError(`${who}: its snapshots were not reported. Open its page to see why.`);
  const choices = snapshotChoices(snapshots, serverTimeMs).map(({ detail: _loss, ...choice }) => choice);
  const [only] = choices;
  if (only === undefined) throw new OperatorError(`${who} has no snapshots to compare.`);
  if (choices.length === 1) return [only.name, null];
  const ask = (placeHolder: string, items: readonly Side[]) => chooseOne(items, { placeHolder });
  const first = await ask(`Compare which snapshot of ${who}?`, choices);
  if (first === undefined) return undefined;
  const now = { label: 'Now', description: 'the guest as it is', name: null };
  const second = await ask(`Compare ${first.label} with what?`, [
    now,
    ...choices.filter(({ name }) => name !== first.name),
  ]);
  if (second === undefined) return undefined;
  const names = snapshots.map(({ name }) => name);
  const isOlder = second.name !== null && names.indexOf(second.name) < names.indexOf(first.name ?? '');
  return isOlder ? [second.name, first.name] : [first.name, second.name];
}

interface Side extends vscode.QuickPickItem {
  readonly name: string | null;
}
