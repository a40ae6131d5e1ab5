import assert from 'node:assert/strict';
import type { PlanReply } from '../../../../src/contract/intent/plan.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { minuteMs } from '../../../support/alarmLifecycle/steps.ts';
import { watchSite } from '../../../support/recovery/recover.ts';

/** VM 100 and CT 103 are on the first node. */
describe('a storage that allows volume types', function () {
  this.timeout(120_000);
  let site: Site;
  afterEach(() => site.dispose());

  async function watch(content: string): Promise<void> {
    site = new Site({ release: '9.3', guests: 4 });
    Object.assign(site.storage('nas'), { content });
    await watchSite(site);
    await site.run(minuteMs);
  }

  for (const [content, blocked] of [
    ['vm-vol,ct-vol', []],
    ['vm-vol,vm-state', [103]],
    ['vm-state,ct-vol', [100, 101, 102]],
  ] as const)
    it(`keeps only the guests [${blocked}] from starting, and takes only the others' disks, with ${content}`, async () => {
      await watch(content);
      const alarms = site.aggregator.alarms.all().filter(({ kind }) => kind === 'guestCannotStart');
      assert.deepEqual(alarms.flatMap(({ guests }) => guests.map(({ vmid }) => vmid)).sort(), blocked);
      const payload = { vmid: 300, node: 'sim-n01', name: 'new', disks: [{ storage: 'nas', size_gib: 1 }] };
      const { verdicts } = await site.request<PlanReply>('POST', '/intent/plan', {
        cluster: 'sim',
        diffs: [{ op: 'create', kind: 'qemu', payload }],
      });
      assert.equal(verdicts[0]?.verdict === 'blocked', blocked.length > 1, JSON.stringify(verdicts));
    });

  for (const [content, isBlocked] of [
    ['vm-state', false],
    ['ct-vol', true],
  ] as const)
    it(`${isBlocked ? 'cannot' : 'can'} wake a VM whose saved state it holds with ${content}`, async () => {
      site = new Site({ release: '9.3', guests: 4 });
      Object.assign(site.storage('local'), { content });
      site.guest(100).config.set('vmstate', 'local:100/vm-100-state-suspend-2026-01-01.raw');
      await watchSite(site);
      await site.run(minuteMs);
      assert.equal(
        site.aggregator.alarms.all().some(({ kind }) => kind === 'guestCannotStart'),
        isBlocked,
      );
    });

  it('lets its guests reboot, migrate and be cloned', async () => {
    await watch('vm-vol,ct-vol');
    for (const step of [
      { verb: 'reboot', vmid: 103 },
      { verb: 'migrate', vmid: 100, options: { target: 'sim-n02' } },
      { verb: 'clone', vmid: 101, options: { name: 'copy', storage: 'nas' } },
    ]) {
      const run = await operate(site, [step]);
      assert.equal(run.overall, 'succeeded', JSON.stringify(run));
    }
  });
});
