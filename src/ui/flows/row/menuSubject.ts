import { guestTitle } from '../../../contract/guestName.ts';
import { nameText, resourceTitle } from '../../../domain/text/labels.ts';
import { storageTitle } from '../../text/storageTitle.ts';
import type { FlowContext } from '../flowContext.ts';
import { operationCommandMessages } from '../operations/operationCommandMessages.ts';

/** Names what the menu of a row acts on: its record, or the selection that the row belongs to. */
export function menuSubject(
  { model, selections }: FlowContext,
  id: string,
  selected = selections.active(),
): string {
  const guest = model.guest(id);
  const resource = model.resource(id);
  const storage = model.storage(id);
  if (guest !== undefined && selected.length > 1 && selected.includes(id))
    return operationCommandMessages.guestWithSelection({
      guest: guestTitle(guest),
      count: selected.length - 1,
    });
  if (guest !== undefined) return guestTitle(guest);
  if (resource !== undefined) return resourceTitle(resource);
  if (storage !== undefined) return storageTitle(model, id, storage);
  return nameText((model.cluster(id) ?? model.node(id) ?? model.rule(id) ?? model.group(id))?.name ?? id);
}
