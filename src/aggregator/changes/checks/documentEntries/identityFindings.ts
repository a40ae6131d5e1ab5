import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { requiredIdentity } from '../../../../contract/intent/guestPayload.ts';
import { fieldValue, type GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { hasIdentity, identityFieldOf } from '../settings/entryIdentity.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';

/** Reports an update after which its entry would not match the guest. Only the removal of the device is refused. */
export function identityFindings(
  { kind, payload }: ParsedDiff,
  before: GuestConfigValues,
  after: GuestConfigValues,
): CheckResult[] {
  // An entry that renames its guest also matches the new name.
  const identity = requiredIdentity(payload);
  if (identity === undefined || identity.startsWith('name=') || hasIdentity(after, identity)) return [];
  const device = parseNics(before).find(({ key }) => hasIdentity({ [key]: before[key] }, identity));
  if (device === undefined || device.key in after)
    return [
      warning(
        'identity_changed',
        optionFindingMessages.identityChanged.finding({ identity, replacement: identityFieldOf(after) }),
        'identity',
      ),
    ];
  const replacement = `name=${fieldValue(kind, 'name', before) ?? ''}`;
  return [
    blocked('identity_lost', optionFindingMessages.identityLost({ identity, replacement }), 'identity'),
  ];
}
