import { isRedacted } from '../../../../base/redactFreeText.ts';
import type { DocumentRule } from '../../../../contract/intent/haEntries.ts';
import { haComment } from '../../../../contract/operate/haSchemas.ts';

/** Marks a rule that an apply disables for a moment, so that the next apply enables it if the first one fails. */

/** It is stored in Proxmox, and must not change. */
const marker = '(disabled during a Proxbox apply)';

/** Returns a rule as disabled. It is not marked if its comment is too long, or has a secret that an edit would overwrite. */
export function suspendRule(rule: DocumentRule): DocumentRule {
  const comment = `${rule.comment ?? ''} ${marker}`.trim();
  const canMark = haComment.safeParse(comment).success && !isRedacted(comment);
  return { ...rule, disabled: true, ...(canMark && { comment }) };
}

/** Returns the settings that undo {@link suspendRule}; none for a rule that is not marked. */
export function settingsBeforeSuspension(comment = ''): Pick<DocumentRule, 'disabled' | 'comment'> {
  return comment.endsWith(marker)
    ? { disabled: false, comment: comment.slice(0, -marker.length).trim() }
    : {};
}
