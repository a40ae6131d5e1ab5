import { stringify } from 'yaml';
import { redactFreeText } from '../../base/redactFreeText.ts';
import type { DocumentGuest, IntentDocument } from '../../contract/intent/intentDocument.ts';
import { draftMessages } from './draftMessages.ts';

/** Generates the YAML intent document for a command that creates or edits guests. */

/** Returns the YAML text of a document. Fields that are `undefined` are left out. */
export function draftText(cluster: string, guests: readonly DocumentGuest[]): string {
  return stringify({ version: 1, cluster, guests }, { lineWidth: 0, aliasDuplicateObjects: false });
}

/**
 * Returns the YAML for saving a draft to a file, or `null` if its notes contain a secret. `expect` is omitted, because
 * its values become stale.
 *
 * @param hasPassword whether the draft's plan has a root password, which is never part of a document
 */
export function draftTextForSaving({ cluster, guests }: IntentDocument, hasPassword: boolean): string | null {
  const notes = guests.map((guest) => (guest.op === 'delete' ? '' : (guest.description ?? '')));
  if (notes.some((text) => redactFreeText(text) !== text)) return null;
  const comments = [draftMessages.savedComment(), ...(hasPassword ? [draftMessages.passwordOmitted()] : [])];
  const withoutExpectations = guests.map((guest) =>
    guest.op === 'update' ? { ...guest, expect: undefined } : guest,
  );
  return `${comments.map((comment) => `# ${comment}\n`).join('')}${draftText(cluster, withoutExpectations)}`;
}
