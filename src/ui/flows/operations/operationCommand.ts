import { formatBytes } from '../../../base/format.ts';
import { plainText } from '../../../base/text.ts';
import { guestTitle } from '../../../contract/guestName.ts';
import {
  declarationOf,
  type GuestOperation,
  isGuestOperation,
} from '../../../contract/operate/guest/guestOperations.ts';
import { actsOn, operations } from '../../../contract/operate/operations.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { checkWriteAccess, isHaOperation } from '../../operations/operationChecks.ts';
import { chooseGuests } from '../chooseGuests.ts';
import { argumentText, presetOptionsOf } from '../commandArguments.ts';
import { downloadFile } from '../downloads/downloadFile.ts';
import { createGuest } from '../drafts/createGuest.ts';
import type { FlowContext } from '../flowContext.ts';
import { restoreBackup } from '../restore/restoreBackup.ts';
import { testRestore } from '../restore/testRestore.ts';
import { runGuestOperation } from './guestOperations.ts';
import { runHaConfigOperation } from './haConfigOperations.ts';
import { runHaStackOperation } from './haStackOperations.ts';
import { runNodeOperation } from './nodeOperations.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { pickSharedSnapshot } from './pickSharedSnapshot.ts';

/** Dispatches an operation's command to the handler for its kind of target: guests, nodes or HA configuration. */
export async function runOperationCommand(
  context: FlowContext,
  operation: string,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  if (isGuestOperation(operation) || isHaOperation(operation)) {
    const placeholder = operationCommandMessages.selectGuest({ operation: operations[operation].title });
    const ids = await chooseGuests(context, [argument, selection], 'is:guest', placeholder, operation);
    const targets = isGuestOperation(operation) ? await narrowTargets(context, operation, ids) : ids;
    if (targets.length === 0) return;
    const presets = presetOptionsOf(argument);
    if (operation === 'delete_snapshot')
      await deleteSnapshot(context, targets, presets?.name ?? argumentText(argument, 'snapshot'));
    else if (operation === 'clone') await cloneGuest(context, targets);
    else await runGuestOperation(context, operation, targets, presets, argumentText(argument, 'followUp'));
  } else if (operation === 'restore') {
    await restoreBackup(context, argument);
  } else if (operation === 'test_restore') {
    await testRestore(context, argument, selection);
  } else if (operation === 'download_iso' || operation === 'download_template') {
    await downloadFile(context, operation, argument);
  } else if (actsOn(operation, 'node')) {
    await runNodeOperation(context, operation, argument, selection);
  } else if (actsOn(operation, 'cluster')) {
    await runHaStackOperation(context, operation, argument);
  } else if (actsOn(operation, 'group', 'rule')) {
    await runHaConfigOperation(context, operation, argument, selection);
  }
}

/** A template is cloned with the form that creates guests, if the user may, because it offers more settings. */
function cloneGuest(context: FlowContext, ids: readonly string[]): Promise<void> {
  const { model, poller } = context;
  const [id = ''] = ids;
  const guest = model.guest(id);
  const entry = model.entryOf(id);
  const isVm = guest?.kind !== 'lxc';
  const mayCreate =
    entry !== undefined &&
    checkWriteAccess(
      poller.snapshot(entry.connection.id),
      entry.record.key,
      isVm ? 'intent_create_vm' : 'intent_create_lxc',
    )?.remedy !== null;
  return guest?.template === true && mayCreate
    ? createGuest(context, isVm ? 'qemu' : 'lxc', id)
    : runGuestOperation(context, 'clone', ids);
}

async function deleteSnapshot(
  context: FlowContext,
  ids: readonly string[],
  name: string | undefined,
): Promise<void> {
  if (name === undefined && ids.length === 1) return runGuestOperation(context, 'delete_snapshot', ids);
  const chosen = name === undefined ? await pickSharedSnapshot(context, ids) : { name, ids };
  if (chosen === undefined) return;
  const guests = ids
    .filter((id) => !chosen.ids.includes(id))
    .flatMap((id) => context.model.guest(id) ?? [])
    .map(formatGuestLabel)
    .join(', ');
  if (guests !== '')
    void context.host.notify(
      'info',
      operationCommandMessages.withoutSnapshot({ name: plainText(chosen.name, 100), guests }),
    );
  await runGuestOperation(context, 'delete_snapshot', chosen.ids, { name: chosen.name });
}

/** Returns the guests to operate on. Prompts for one of them if the operation handles one guest at a time. */
async function narrowTargets(
  context: FlowContext,
  operation: GuestOperation,
  ids: readonly string[],
): Promise<readonly string[]> {
  const { model } = context;
  const { title, singleGuestReason } = declarationOf(operation);
  if (ids.length < 2 || singleGuestReason === undefined) return ids;
  const rows = ids.flatMap((id) => {
    const guest = model.guest(id);
    if (guest === undefined) return [];
    const sizeBytes = guest.maxDiskBytes ?? 0;
    const description =
      sizeBytes === 0 ? '' : operationCommandMessages.diskSize({ size: formatBytes(sizeBytes) });
    return { id, sizeBytes, label: guestTitle(guest), description };
  });
  const chosen = await context.host.pick(
    rows.sort((a, b) => b.sizeBytes - a.sizeBytes),
    { title, placeHolder: operationCommandMessages.selectSingleGuest({ reason: singleGuestReason }) },
  );
  return chosen === undefined ? [] : [chosen.id];
}
