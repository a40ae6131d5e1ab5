import type { CommandId } from '../../../contract/commandIds.ts';
import { menuFlags } from '../../host/menus/menuConditions.ts';
import { menuMessages } from '../../host/menus/menuMessages.ts';
import { moreActionsOf } from '../../host/menus/pageMenu.ts';
import type { PickItem } from '../../host/prompts.ts';
import { menuTags } from '../../operations/hiddenOperations.ts';
import { hasWebInterface } from '../../proxmoxUrl.ts';
import { pickGuest } from '../chooseGuests.ts';
import { knownRecordId, rowIdsOf } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { contextKeys } from '../offeredCommands.ts';
import { menuSubject } from './menuSubject.ts';

type ActionItem = PickItem & { readonly command?: CommandId };

/** Lists the less common actions on a guest or an HA resource, and runs the chosen one as the row's menu would. */
export async function showMoreActions(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const { model, host } = context;
  const rowId = knownRecordId(model, argument) ?? '';
  const isOnRow = /^(guest|ha):/.test(rowId);
  const id = isOnRow ? rowId : await pickGuest(context, 'is:guest', menuMessages.selectGuest());
  if (id === undefined) return;
  const subject = menuSubject(
    context,
    id,
    isOnRow && Array.isArray(selection) ? rowIdsOf(argument, selection) : undefined,
  );
  const command = (
    await host.pick(actionItems(context, id), { title: menuMessages.moreActions({ subject }) })
  )?.command;
  if (command === undefined) return;
  await (isOnRow ? host.runCommand(command, argument, selection) : host.runCommand(command, id));
}

function actionItems(context: FlowContext, id: string): ActionItem[] {
  const { model, host } = context;
  const keys = contextKeys(context);
  const row = {
    webviewSection: id.slice(0, id.indexOf(':')),
    menuTags: menuTags(model, id),
    hasGuest: model.guestOf(id) !== undefined,
    hasNode: (model.guest(id) ?? model.resource(id))?.node != null,
    isSimulated: !hasWebInterface(model, id),
  };
  return moreActionsOf(
    row,
    menuFlags.filter((flag) => keys[flag]),
  ).flatMap(({ label, commands }) => {
    const items = commands
      .flatMap((command) => host.commands.find((declared) => declared.id === command) ?? [])
      .map((declared) => ({ label: declared.title, command: declared.id }));
    return items.length === 0 ? [] : [{ label, isSeparator: true }, ...items];
  });
}
