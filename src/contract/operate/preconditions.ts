import { plainText } from '../../base/text.ts';
import { declarationOf, isGuestVerb } from './guest/guestVerbs.ts';
import type { VerbName } from './verbs.ts';

/** The state of a guest as far as it can block an operation. `null` means not reported, which never blocks. */
export interface GuestConditions {
  /** The guest's node if that is offline, otherwise `null`. */
  readonly offlineNode: string | null;
  readonly lock: string | null;
  readonly isHaManaged: boolean | null;
  readonly haState: string | null;
}

/** The state of a cluster, and of the guest if there is one, as far as it can block an operation. */
export interface OperationConditions {
  readonly isQuorate: boolean | null;
  /** Present while HA is disarming or disarmed. */
  readonly disarmed?: { readonly state: string; readonly mode: string | null } | null;
  readonly guest?: GuestConditions;
}

/** Why an operation cannot work now. The code is also the `reason` of a refused step. */
export type OperationBlocker =
  | { readonly code: 'no_quorum' }
  | { readonly code: 'node_offline'; readonly node: string }
  | { readonly code: 'ha_disarmed'; readonly state: string; readonly mode: string | null }
  | { readonly code: 'ha_error' }
  | { readonly code: 'guest_locked'; readonly lock: string };

interface Requirements {
  /** `ofHa`: only for an HA guest. */
  readonly quorum: 'always' | 'ofHa' | 'never';
  readonly needsNode?: boolean;
  /** `always`: HA does the work. `ifManaged`: Proxmox hands it to HA for an HA guest, unless HA is told to ignore its guests. */
  readonly needsHa?: 'always' | 'ifManaged';
  readonly isRefusedInHaError?: boolean;
  /** Locks that do not block it. */
  readonly despiteLock: string | undefined;
}

const haConfiguration: Requirements = { quorum: 'always', despiteLock: 'any' };
const haMove: Requirements = {
  quorum: 'always',
  needsNode: true,
  needsHa: 'always',
  isRefusedInHaError: true,
  despiteLock: undefined,
};
const nodePower: Requirements = { quorum: 'never', despiteLock: 'any' };

const requirementsByVerb: Readonly<Partial<Record<VerbName, Requirements>>> = {
  add_to_ha: { ...haConfiguration, needsHa: 'always' },
  // Whether the error state blocks it depends on the requested state.
  set_ha_state: { ...haConfiguration, needsHa: 'always' },
  change_ha_resource: { ...haConfiguration, isRefusedInHaError: true },
  migrate_with_ha: haMove,
  relocate_with_ha: haMove,
  reboot_node: nodePower,
  shut_down_node: nodePower,
  wake_node: nodePower,
};

function requirementsOf(verb: VerbName): Requirements {
  if (!isGuestVerb(verb)) return requirementsByVerb[verb] ?? haConfiguration;
  const { needsQuorum = 'always', isHandedToHa, despiteLock } = declarationOf(verb);
  const throughHa =
    isHandedToHa === true ? ({ needsHa: 'ifManaged', isRefusedInHaError: true } as const) : {};
  return { quorum: needsQuorum, needsNode: true, despiteLock, ...throughHa };
}

/**
 * Returns what blocks an operation, or `null`. The aggregator applies this to the live cluster before each step, and the extension
 * to the latest snapshot for its menus and pages.
 */
export function operationBlocker(
  verb: VerbName,
  { isQuorate, disarmed, guest }: OperationConditions,
): OperationBlocker | null {
  const { quorum, needsNode, needsHa, isRefusedInHaError, despiteLock } = requirementsOf(verb);
  const isHaInControl = guest?.isHaManaged === true && disarmed?.mode !== 'ignore';
  if (needsNode === true && guest?.offlineNode != null)
    return { code: 'node_offline', node: guest.offlineNode };
  if (isQuorate === false && (quorum === 'always' || (quorum === 'ofHa' && isHaInControl)))
    return { code: 'no_quorum' };
  if (isRefusedInHaError === true && guest?.haState === 'error' && disarmed?.mode !== 'ignore')
    return { code: 'ha_error' };
  if (disarmed != null && (needsHa === 'always' || (needsHa === 'ifManaged' && isHaInControl)))
    return { code: 'ha_disarmed', ...disarmed };
  const lock = guest?.lock ?? null;
  return lock === null || despiteLock === 'any' || despiteLock === lock
    ? null
    : { code: 'guest_locked', lock };
}

/** Explains a blocker and names the next step. */
export function blockerMessage(blocker: OperationBlocker, vmid: number | null): string {
  const guest = vmid === null ? 'The guest' : `Guest ${vmid}`;
  switch (blocker.code) {
    case 'no_quorum':
      return 'The cluster has no quorum. Bring nodes back first.';
    case 'node_offline':
      return `${guest} is on ${plainText(blocker.node, 63)}, which is offline. Try again when the node is back or HA has moved the guest.`;
    case 'ha_disarmed':
      return `HA is ${blocker.state}${blocker.mode === null ? '' : ` (${blocker.mode})`} and would not act. Arm it first.`;
    case 'ha_error':
      return `${guest} is in the HA error state. Fix the cause, then run Recover.`;
    case 'guest_locked':
      return `${guest} is locked (${plainText(blocker.lock, 40)}). Wait until that has ended, or unlock it in Proxmox.`;
  }
}
