import { defineMessages } from '../../base/messageCatalog.ts';

/** The predicted steps of a failover, and the conditions that limit it. */
export const failoverStepMessages = defineMessages('failoverStep', {
  quorumUnknown: 'The effect on quorum is unknown.',
  insufficientMemory: '{node} will run out of memory if all incoming guests use their full allocation.',
  timelineAlreadyOffline: '{nodes} {count:is|are} already offline.',
  timelineNodesFail: '{nodes} {count:fails|fail}.',
  timelineQuorumLost: 'The cluster loses quorum. HA cannot start or move guests.',
  timelineSelfFence: '{nodes} {count:self-fences|self-fence}.',
  timelineDisarmed: 'HA is disarmed and will not fence nodes or recover guests.',
  timelineNewMaster: 'Another node becomes the HA master.',
  timelineNothingToRecover: 'HA has no resources to recover.',
  timelineFenced: '{nodes} {count:is|are} fenced.',
  timelineRecovered: '{count} {count:resource starts on another node|resources start on other nodes}.',
  timelineReassigned:
    '{count} stopped {count:resource is assigned to another node|resources are assigned to other nodes}.',
  timelineStartFails:
    '{count} {count:resource fails to start on its new node|resources fail to start on their new nodes}.',
  timelineStartUncertain: '{count} {count:resource is|resources are} relocated but might not start.',
  timelineUnpredictable: 'The outcome for {count} {count:resource|resources} is unknown.',
  timelineNoEligibleNode: '{count} {count:resource has|resources have} no eligible node.',
});
