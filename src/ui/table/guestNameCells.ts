import { plainText } from '../../base/text.ts';
import { guestLabel, type NamedGuest, ownName } from '../../contract/guestName.ts';
import type { Span } from '../../contract/pages/page.ts';
import type { Cell } from '../../contract/pages/pageElements.ts';

/** Names a guest in a table: its name, and then "(VM 101)" in gray. */
export function guestNameCell(guest: NamedGuest): Cell {
  const name = ownName(guest);
  return name === null
    ? { text: guestLabel(guest) }
    : { text: plainText(name, 60), detail: `(${guestLabel({ kind: guest.kind, vmid: guest.vmid })})` };
}

/** Like `guestNameCell`, as rich text. With a record ID, the name links to the guest's page. */
export function guestNameLine(guest: NamedGuest, id: string | undefined, tab?: 'backups'): Span[] {
  const { text, detail } = guestNameCell(guest);
  const name: Span =
    id === undefined ? text : { link: text, action: { kind: 'open', id, ...(tab && { tab }) } };
  return detail === undefined ? [name] : [name, ' ', { muted: detail }];
}
