import type { ParsedDiff } from '../../../contract/intent/diff.ts';
import { fieldValue, type GuestConfigValues } from '../../../contract/intent/options/guestOptions.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { hasIdentity } from '../guest/entryIdentity.ts';
import { blocked } from '../preflight/findings.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';

/** Refuses an update after which its entry would not match the guest, so that no version of the document could undo it. */
export function identityFindings(
  { kind, payload: { identity } }: ParsedDiff,
  before: GuestConfigValues,
  after: GuestConfigValues,
): PlanFinding[] {
  // An entry that renames its guest also matches the new name.
  if (identity === undefined || identity.startsWith('name=') || hasIdentity(after, identity)) return [];
  const replacement = `name=${fieldValue(kind, 'name', before) ?? ''}`;
  return [
    blocked('identity_lost', optionFindingMessages.identityLost({ identity, replacement }), 'identity'),
  ];
}
