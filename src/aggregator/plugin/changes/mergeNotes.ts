import { redactFreeText } from '../../../base/redactFreeText.ts';
import type { Scalar } from '../../../netbox/desired/desired.ts';
import {
  isPlaceholderDescription,
  isTitleLossy,
  notesOf,
  splitNotes,
} from '../../../netbox/desired/notes.ts';
import { fingerprintOf } from '../../../netbox/reconcile/valueFingerprint.ts';
import { type CheckResult, warning } from '../../changes/checks/findings/checkResult.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';

/** Applies a NetBox description to a guest's notes without losing text that was written in Proxmox. */

/** A VM's description as the plugin sends it. */
export interface DescriptionChange {
  /** The new description, or an empty string if it is unchanged. */
  readonly text: string;
  readonly metadata: string | null;
  /** Fingerprint of the description before the change. */
  readonly previous: Scalar;
}

/**
 * Returns the payload field that sets the notes. The description replaces their first line only if NetBox had that
 * line, and is otherwise inserted above it. The notes end with at most one metadata block.
 */
export function mergeNotes(
  { text, metadata, previous }: DescriptionChange,
  liveNotes: string,
): { readonly fields: { notes_title?: string; description?: string }; readonly warnings: CheckResult[] } {
  const live = splitNotes(liveNotes);
  // The title in NetBox is redacted, unless an earlier release synced it.
  const titles = [liveNotes, redactFreeText(liveNotes)].map((notes) => fingerprintOf(notesOf(notes).title));
  const isNew =
    text !== '' && !isPlaceholderDescription(text) && ![previous, ...titles].includes(fingerprintOf(text));
  const keepsFirstLine = isNew && live.text !== '' && !titles.includes(previous);
  // The planner protects a first line that NetBox has only in part.
  if (isNew && isTitleLossy(liveNotes)) {
    const isBlockChanged = metadata !== null && metadata !== live.metadata;
    return {
      fields: { notes_title: text },
      warnings: isBlockChanged
        ? [warning('not_applied', branchChangeMessages.metadataNotWritten.finding())]
        : [],
    };
  }
  const block = metadata ?? live.metadata;
  if (!isNew && block === live.metadata) return { fields: {}, warnings: [] };
  if (!keepsFirstLine && block === null) return { fields: { notes_title: text }, warnings: [] };
  const body = isNew ? [text, ...live.text.split('\n').slice(keepsFirstLine ? 0 : 1)].join('\n') : live.text;
  return {
    fields: {
      description: block === null ? body : `${body}\n\n\`\`\`netbox-metadata\n${block}\n\`\`\``.trimStart(),
    },
    warnings: keepsFirstLine ? [warning('changed_in_proxmox', branchChangeMessages.notesKept.finding())] : [],
  };
}
