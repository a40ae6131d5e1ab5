import { plainText } from '../../base/text.ts';
import { guestLabel, type NamedGuest } from '../guestName.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Guest } from '../model/guests/guest.ts';
import { type OperationName, operations } from './operations.ts';
import { preconditionMessages } from './optionValidationMessages.ts';

/** Determines whether the state of a cluster or guest blocks an operation. */

/** The guest state that can block an operation. `null` means not reported, which never blocks. */
export interface GuestConditions {
  /** The guest's node if that is offline, otherwise `null`. */
  readonly offlineNode: string | null;
  readonly lock: string | null;
  readonly isHaManaged: boolean | null;
  readonly haState: string | null;
}

/** The cluster state, and the guest state if there is a guest, that can block an operation. */
export interface OperationConditions {
  readonly isQuorate: boolean | null;
  /** Present while HA is disarming or disarmed. */
  readonly disarmed?: { readonly state: string; readonly mode: string | null } | null;
  readonly guest?: GuestConditions;
}

/** Returns the conditions of a guest according to the latest records. */
export function toOperationConditions(
  { quorum, fencing }: Pick<Cluster, 'quorum'> & Partial<Pick<Cluster, 'fencing'>>,
  { node, lock, haManaged, haState }: Pick<Guest, 'node' | 'lock' | 'haManaged' | 'haState'>,
  isNodeOffline: boolean,
): OperationConditions {
  const isDisarmed = fencing?.state === 'disarmed' || fencing?.state === 'disarming';
  return {
    isQuorate: quorum.state === 'notQuorate' ? false : null,
    disarmed: isDisarmed ? { state: fencing.state, mode: fencing.resourceMode } : null,
    guest: {
      offlineNode: isNodeOffline ? (node ?? '') : null,
      lock,
      isHaManaged: haManaged === 'managed',
      haState,
    },
  };
}

/** Why an operation cannot work now. The code is also the `reason` of a rejected step. */
export type OperationBlocker =
  | { readonly code: 'no_quorum' }
  | { readonly code: 'node_offline'; readonly node: string }
  | { readonly code: 'ha_disarmed'; readonly state: string; readonly mode: string | null }
  | { readonly code: 'ha_error' }
  | { readonly code: 'guest_locked'; readonly lock: string };

/**
 * Returns what blocks an operation, or `null`. The aggregator applies this to the live cluster before each step, and the extension
 * to the latest snapshot for its menus and pages.
 */
export function operationBlocker(
  operation: OperationName,
  { isQuorate, disarmed, guest }: OperationConditions,
): OperationBlocker | null {
  const { quorum, needsNode, needsHa, isBlockedByHaError, ignoredLocks } =
    operations[operation].preconditions;
  const isHaInControl = guest?.isHaManaged === true && disarmed?.mode !== 'ignore';
  if (needsNode === true && guest?.offlineNode != null)
    return { code: 'node_offline', node: guest.offlineNode };
  if (isQuorate === false && (quorum === 'always' || (quorum === 'ifManaged' && isHaInControl)))
    return { code: 'no_quorum' };
  if (isBlockedByHaError === true && guest?.haState === 'error' && disarmed?.mode !== 'ignore')
    return { code: 'ha_error' };
  if (disarmed != null && (needsHa === 'always' || (needsHa === 'ifManaged' && isHaInControl)))
    return { code: 'ha_disarmed', ...disarmed };
  const lock = guest?.lock ?? null;
  return lock === null || ignoredLocks === 'any' || ignoredLocks === lock
    ? null
    : { code: 'guest_locked', lock };
}

/** Explains a blocker and names the next step. */
export function blockerMessage(
  blocker: OperationBlocker,
  subject: Omit<NamedGuest, 'vmid'> & { readonly vmid: NamedGuest['vmid'] | null },
): string {
  const { vmid } = subject;
  const guest = vmid === null ? preconditionMessages.unidentifiedGuest() : guestLabel({ ...subject, vmid });
  switch (blocker.code) {
    case 'no_quorum':
      return preconditionMessages.noQuorum();
    case 'node_offline':
      return preconditionMessages.nodeOffline({ guest, node: plainText(blocker.node, 63) });
    case 'ha_disarmed':
      return blocker.mode === null
        ? preconditionMessages.haDisarmed({ state: blocker.state })
        : preconditionMessages.haDisarmedInMode({ state: blocker.state, mode: blocker.mode });
    case 'ha_error':
      return preconditionMessages.haError({ guest });
    case 'guest_locked':
      return preconditionMessages.guestLocked({ guest, lock: plainText(blocker.lock, 40) });
  }
}
