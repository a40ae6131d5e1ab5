import type { Step } from '../alarmLifecycle/scenario.ts';
import { command, minuteMs, powerOff, wait } from '../alarmLifecycle/steps.ts';

/** Stages the loss of the default site's last node, which has VMs 102 and 105 on shared storage. */

export const lostNode = 'sim-n03';
export const moveGuests = { source: 'sim', target: 'sim', source_node: lostNode, use_shared_disks: true };

export const manage = (vmid: number): Step => [
  (site) => site.operatorApi.write('POST', '/cluster/ha/resources', { sid: `vm:${vmid}`, state: 'started' }),
  wait(minuteMs),
];

/** The node does not return from a reboot, so HA keeps its guests frozen. */
export const freezeLastNode: Step = [
  command((world, nowMs) => world.shutDownNode(lostNode, 'reboot', nowMs)),
  async (site) => {
    while (site.node(2).power === 'on') await site.clock.advance(1_000);
  },
  powerOff(2),
  wait(6 * minuteMs),
];
