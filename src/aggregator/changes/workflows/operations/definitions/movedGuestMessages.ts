import { defineFindings, informs } from '../../../../../contract/operate/findingCatalog.ts';

/** Texts of the steps for a guest whose configuration is moved away from an offline node. */
export const movedGuestMessages = defineFindings('movedGuest', {
  awaitsMove: informs('Configuration', 'Must be moved by root'),
  unfreezes: informs('HA', 'Will manage it on its new node'),
  notMoved: 'Its configuration is still on {node}. Run the block for root.',
  moved: 'Its configuration has been moved.',
  nodeIsBack: '{node} is back in the cluster, and keeps this guest. Do not run the block for root.',
  notFrozen: 'HA has not frozen {guest}, but reports it as {state}. Check it on the HA page.',
  resourceGone: 'The guest was removed from HA in the meantime.',
  unfrozen: 'HA manages it on its new node.',
  leftIgnored:
    'HA still ignores this guest. {reason} Then run "ha-manager set {sid} --state {state}" as root.',
});
