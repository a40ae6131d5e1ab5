import assert from 'node:assert/strict';
import type { PlanReply } from '../../../../src/contract/intent/plan.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { watchSite } from '../../../support/recovery/recover.ts';

describe('a change to a mount point of a running container', () => {
  let site: Site;
  afterEach(() => site.dispose());

  for (const [release, options, needsStop] of [
    ['9.3', { backup: true }, false],
    ['9.3', { backup: true, ro: true }, true],
    ['9.2', { backup: true }, true],
  ] as const)
    it(`${needsStop ? 'needs a' : 'needs no'} stop for ${Object.keys(options)} on ${release}`, async () => {
      site = new Site({ nodes: 1, guests: 0, storage: 'local-zfs', release });
      await guestLives(site, site, 'local-zfs').create('lxc', 100, 'wiki', { mp0: 'local-zfs:1,mp=/data' });
      await watchSite(site);
      await operate(site, [{ verb: 'start', vmid: 100 }]);
      const payload = { vmid: 100, node: 'sim-n01', disks: [{ key: 'mp0', ...options }] };
      const { verdicts } = await site.request<PlanReply>('POST', '/intent/plan', {
        cluster: 'sim',
        diffs: [{ op: 'update', kind: 'lxc', payload }],
      });
      assert.deepEqual(
        [verdicts[0]?.verdict === 'blocked', verdicts[0]?.reason === 'update_requires_vm_stop'],
        [needsStop, needsStop],
        JSON.stringify(verdicts),
      );
    });
});
