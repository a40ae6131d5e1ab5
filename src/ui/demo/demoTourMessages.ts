import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the demo's tour. */
export const demoTourMessages = defineMessages('demoTour', {
  title: 'Try it:',
  failure: 'Fail a node',
  guest: 'Open a VM',
  plan: 'Preview a plan',
  request: 'Review a request',
  planTitle: 'Example',
  requestReason: 'The installer test is finished',
  notRunning: 'The demo is not running yet. Run "Proxbox: Try the Demo", and wait for its clusters.',
});
