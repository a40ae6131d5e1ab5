import { defineMessages } from '../../base/messageCatalog.ts';

/** States of an HA resource whose node is offline but which HA still reports as started. */
export const downResourceMessages = defineMessages('downResource', {
  restartPending: 'Down, HA will restart it',
  restartPendingShort: 'Failover',
  restartPendingExplanation:
    "The guest's node is offline. After fencing that node, HA will probably restart the guest on {node}.",
  staysDown: 'Down, HA cannot restart it',
  nodeOffline: 'Its node is offline.',
});
