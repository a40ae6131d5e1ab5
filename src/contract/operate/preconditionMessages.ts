import { defineMessages } from '../../base/messageCatalog.ts';

/** Explanations of the cluster and guest states that block an operation. */
export const preconditionMessages = defineMessages('precondition', {
  guest: 'Guest {vmid}',
  unidentifiedGuest: 'The guest',
  noQuorum: 'The cluster has no quorum. Restore quorum first.',
  nodeOffline:
    '{guest} is on {node}, which is offline. Try again when the node is back online or HA has recovered the guest.',
  haDisarmed: 'HA is {state} and will not act on requests. Arm HA first.',
  haDisarmedInMode: 'HA is {state} ({mode}) and will not act on requests. Arm HA first.',
  haError: '{guest} is in the HA error state. Fix the cause, then run Recover.',
  guestLocked:
    '{guest} is locked ({lock}). Wait for the lock to be released, or unlock the guest in Proxmox.',
});
