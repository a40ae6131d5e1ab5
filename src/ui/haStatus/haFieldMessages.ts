import { defineMessages } from '../../base/messageCatalog.ts';

/** Labels and hints of the HA fields that both tables and tooltips show. */
export const haFieldMessages = defineMessages('haField', {
  lrm: 'LRM',
  watchdog: 'Watchdog',
  requestState: 'Requested state',
  maxRestart: 'Max restart',
  maxRelocate: 'Max relocate',
  failback: 'Failback',
  constraint: 'Constraint',
  strict: 'Strict',
  group: 'Group',
  restricted: 'Restricted',
  atLeast: 'At least {count}',
  requestStateHint: 'The configured state. The actual state may differ.',
  requestStateDiffers: '{state} (differs from actual state)',
  failbackWithoutGroup: 'The resource is not in a group, so it has no preferred node.',
  droppedRows: '{cluster}: {count} {count:entry|entries} could not be parsed and {count:is|are} not shown.',
  nextStep: 'Next step',
});
