import { redactFreeText } from '../../../base/redactFreeText.ts';
import { maxNotesLength } from '../../../contract/intent/options/valueSchemas.ts';
import { formatGuestTitle } from '../../changes/planText.ts';
import { editMessages as messages } from '../../drafts/editMessages.ts';
import type { EditableText } from '../../host/host.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { escapeIcons } from '../../text/markdown.ts';
import type { FlowContext } from '../flowContext.ts';
import type { EditedGuest } from './editedGuest.ts';
import { beginEdit, finishEdit, readSettings } from './editedGuest.ts';

/** Opens the notes of a guest for editing, and plans the change whenever the user applies them. */
export function editNotes(context: FlowContext, guestId: string): Promise<void> {
  return context.host.editText(guestId, async () => {
    const edited = await beginEdit(context, guestId, messages.notesTitle());
    return edited && editableNotes(context, edited);
  });
}

function editableNotes(context: FlowContext, edited: EditedGuest): EditableText {
  const guest = formatGuestTitle(edited.guest);
  // The version that the user last saw, which is used to detect concurrent edits.
  let baseline = edited.settings.description;
  return {
    name: messages.notesFile({ guest }),
    text: baseline,
    applyLabel: messages.applyNotes({ guest: escapeIcons(guest) }),
    applyTooltip: messages.applyNotesTooltip(),
    isModified: (text) => redactFreeText(normalize(text)) !== normalize(baseline),
    async apply(text, compareWith) {
      const description = normalize(text);
      if (description.length > maxNotesLength)
        throw new UserFacingError(messages.notesTooLong({ length: description.length, max: maxNotesLength }));
      const summary = [description === '' ? messages.notesRemoved() : messages.notesReplaced()];
      const result = await finishEdit(
        context,
        edited,
        { description, expect: { description: baseline } },
        (codes) =>
          codes.includes('changed_since_edit')
            ? { summary, reviseButton: messages.compareNotes() }
            : { summary, isConfirmed: description !== '' && codes.length === 0 },
      );
      if (result === 'applied') baseline = redactFreeText(description);
      if (result !== 'revise') return;
      const current = (await readSettings(context, edited.access, edited.guest)).description;
      await compareWith(current, messages.notesDiffTitle({ guest }));
      baseline = current;
    },
  };
}

function normalize(text: string): string {
  return text.replaceAll('\r\n', '\n').trimEnd();
}
