import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';

/** Searches all clusters and opens the page of the selected object, or reveals it in the tree if it has no page. */
export async function searchEverything(context: FlowContext): Promise<void> {
  const hit = await pickBySearch(context, '', commandMessages.searchPlaceholder());
  if (hit === undefined) return;
  if (hit.target.kind === 'guest') await context.host.runCommand('proxbox.guest.open', hit.target.guestId);
  else await context.host.runCommand(hit.target.command, hit.target.argument);
}
