import type { lostNodeRules } from '../../../../../src/aggregator/changes/checks/guards/duplicates/lostNodeRules.ts';
import { moveConfiguration } from '../../../../../src/simulator/world/disasters.ts';
import type { Step } from '../../../../support/alarmLifecycle/scenario.ts';
import { isolate, minuteMs, powerOff, powerOn, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { lostNode, moveGuests } from '../../../../support/recovery/sharedDisks.ts';
import { checkStep } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import { planGuest, saveGuests } from '../../../../support/refusals/recoveredGuests.ts';

const loseNode: Step = [saveGuests, powerOff(2), wait(minuteMs)];
const planned = { stage: loseNode, attempt: planGuest(moveGuests, 105, true) };
const moved = {
  stage: [
    loseNode,
    ({ actualState }) => moveConfiguration(actualState, 105, 'sim-n01'),
    wait(30_000),
  ] satisfies Step,
  attempt: checkStep({ verb: 'start_moved', vmid: 105, options: { from: lostNode } }),
};

const noQuorum = {
  hazards: { 'the cluster has lost quorum': [powerOff(1), wait(30_000)] },
  code: 'no_quorum',
};
const responds = {
  hazards: { 'the node runs outside the cluster': [isolate(2), powerOn(2), wait(3 * minuteMs)] },
  code: 'node_responds',
};

describeRefusals<typeof lostNodeRules>('using the shared disks of a lost node', {
  noQuorum: [
    { ...planned, ...noQuorum },
    { ...moved, ...noQuorum },
  ],
  member: {
    ...moved,
    hazards: { 'the node is back': [powerOn(2), wait(3 * minuteMs)] },
    code: 'node_online',
  },
  responds: [
    { ...planned, ...responds, site: { addressing: 'everyNode' } },
    { ...moved, ...responds, site: { addressing: 'everyNode' } },
  ],
});
