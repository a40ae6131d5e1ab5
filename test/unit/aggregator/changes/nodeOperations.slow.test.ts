import assert from 'node:assert/strict';
import { minuteMs } from '../../../../src/base/units.ts';
import { operate as runSteps } from '../../../support/alarmLifecycle/operate.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { powerOff, wait } from '../../../support/alarmLifecycle/steps.ts';
import { withSite } from '../../../support/refusals/describeRefusals.ts';

const enter = [{ verb: 'enter_maintenance', node: 'sim-n01', options: {} }];

describe('entering maintenance mode', () => {
  const site = { guests: 1, ha: 1, release: '9.3' } as const;
  const stage = wait(minuteMs);

  for (const [title, version, outcome, isMoved] of [
    ['ends once HA has moved the guest', '9.3.1', 'done', true],
    ['warns if no node accepts the guest', '9.2.11', 'done_with_warnings', false],
  ] as const)
    it(title, () =>
      withSite({ site, stage }, async (running) => {
        const { nodes, store } = running.actualState;
        running.guest(100).config.set('meta', 'uid=a54acvad4edoookt63e2');
        for (const name of ['sim-n02', 'sim-n03'])
          Object.assign(nodes.get(name)?.packages.byName.get('pve-manager') ?? {}, { installed: version });
        const { results } = await runSteps(running, enter);
        assert.deepEqual([results[0]?.outcome, store.guestNodes.get(100) !== 'sim-n01'], [outcome, isMoved]);
      }),
    );

  it('is refused while HA is disarmed', () =>
    withSite({ site, stage }, async (running) => {
      running.command((world, nowMs) => world.disarm('freeze', nowMs));
      await perform(running, wait(minuteMs));
      assert.equal((await runSteps(running, enter)).results[0]?.reason, 'ha_disarmed');
    }));
});

describe('waking a node', () => {
  for (const [title, ignoredCount] of [
    ['repeats the packet until the node responds', 2],
    ['succeeds if the first packet arrives', 0],
  ] as const)
    it(title, () =>
      withSite({ site: { guests: 1 }, stage: [powerOff(2), wait(minuteMs)] }, async (site) => {
        const node = Object.assign(site.node(2), { wakeOnLanMac: '02:00:00:00:00:03' });
        const { behavior } = site.live;
        const setNodePower = behavior.setNodePower.bind(behavior);
        let packetCount = 0;
        behavior.setNodePower = (...args) => {
          packetCount += 1;
          if (packetCount > ignoredCount) setNodePower(...args);
        };
        const { results } = await runSteps(site, [{ verb: 'wake_node', node: node.name }]);
        assert.deepEqual([results[0]?.outcome, node.power], ['done', 'on']);
      }),
    );
});
