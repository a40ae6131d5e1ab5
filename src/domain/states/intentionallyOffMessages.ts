import { defineMessages } from '../../base/messageCatalog.ts';

/** States of nodes and storages that are marked as intentionally off. */
export const intentionallyOffMessages = defineMessages('intentionallyOff', {
  label: 'Intentionally off',
  condition: 'intentionally off',
  nodeExplanation:
    'The node is offline and marked as intentionally off. Its votes do not count toward quorum.',
  storageExplanation: 'The storage is unavailable and marked as intentionally off.',
  storageNodesExplanation: 'The storage is available only on nodes that are intentionally off.',
  unknownGuestsExplanation:
    'The node is marked as intentionally off. Proxmox does not report whether its guests ({names}) were stopped first.',
  unknownGuestsNextStep: 'If these guests should be running, power on the node.',
});
