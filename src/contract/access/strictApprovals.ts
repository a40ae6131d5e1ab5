import { defineMessages } from '../../base/messageCatalog.ts';
import type { Permission } from '../intent/permissions.ts';

/** Decides when to offer `approvals.strict`, which only the configuration file can set. */

/** The lines to add to the configuration file. */
export const strictApprovalsSetting = 'approvals:\n  strict: true';

/** The texts of the offer. */
export const strictApprovalsMessages = defineMessages('strictApprovals', {
  offer:
    'Several people have keys, but an administrator could still act as both requester and approver. Set approvals.strict to prevent that.',
  question: 'Require two different people for every approval?',
  instructions: "Add this to the aggregator's configuration file, and restart the aggregator:",
  effect:
    'This turns self-approval off. A key that was not issued on the server must be rotated there, with "proxbox-aggregator keys rotate", before it can request or approve again.',
  showHow: 'Set Up Strict Approvals…',
  copy: 'Copy Setting',
});

interface Key {
  readonly actor: string | null;
  readonly permissions: readonly Permission[];
}

/** Counts the holders of keys. A key that can only view takes no part in approvals, and often belongs to a program. */
export function countKeyHolders(keys: readonly Key[]): number {
  const acting = keys.filter(({ permissions }) => permissions.some((permission) => permission !== 'view'));
  return new Set(acting.map(({ actor }) => actor?.toLowerCase())).size;
}

/** Returns whether a new key adds a person to those who already have one. */
export function addsKeyHolder(key: Key, existing: readonly Key[]): boolean {
  const count = countKeyHolders(existing);
  return count > 0 && countKeyHolders([...existing, key]) > count;
}
