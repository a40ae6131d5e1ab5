import { defineMessages } from '../../base/messageCatalog.ts';

/** The names of the kinds of object that NetBox deletes with their owner. */
export const dependentMessages = defineMessages('netboxDependent', {
  service: 'service',
  journalEntry: 'journal entry',
  contactAssignment: 'contact assignment',
  image: 'image',
  fhrpGroupAssignment: 'FHRP group assignment',
  tunnelTermination: 'tunnel termination',
  l2vpnTermination: 'L2VPN termination',
});
