import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the failover list and the votes on the HA tab. */
export const failoverMessages = defineMessages('failover', {
  title: 'Affected guests',
  guest: 'Guest',
  stage: 'Stage',
  from: 'From',
  to: 'To',
  restart: 'Restart',
  nodeLost: 'Node lost',
  fencing: 'Fencing',
  restarting: 'Restarting',
  running: 'Running',
  step: 'Step {step} of {total}',
  unmanaged: 'Not in HA',
  unmanagedExplanation: 'HA does not manage this guest, so it will stay down.',
  staysDown: 'Stays down',
  approximateTime: 'about {time}',
  latestTime: 'by {time}',
  dataLoss: 'loses {age}',
  dataLossExplanation:
    'The guest will start from a replica of this age. Data written since then will be lost.',
  due: 'due',
  showAll: 'Show All {count}',
  showFewer: 'Show Fewer',
  details: 'Cluster status',

  requiredVotes: '{count} required',
  votePresent: 'Vote present',
  voteMissing: 'Vote missing',

  ifNodeFails: 'Failover to',
  probably: 'probably',
  noTarget: 'The guest is not running under HA, or its node is already offline.',
});
