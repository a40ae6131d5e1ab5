import assert from 'node:assert/strict';
import type { SimBackupJob } from '../../../../src/simulator/world/model.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs } from '../../../support/alarmLifecycle/steps.ts';
import { planFor, setPower, watchSite } from '../../../support/recovery/recover.ts';

const paths: readonly (readonly [string, object, Partial<SimBackupJob>])[] = [
  ['add_to_backup_job', { job: 'nightly' }, { vmids: [999] }],
  ['enable_backup_job', { job: 'nightly' }, { isDisabled: true }],
  ['set_pool', { pool: 'team' }, { pool: 'team' }],
  ['backup', { storage: 'pbs', job: 'nightly', at_limit: 'exceed' }, {}],
];
/** A manual backup removes nothing. */
const refused = paths.map(([verb]) => (verb === 'backup' ? 'succeeded' : 'other_guest_backups'));
const permitted = paths.map(() => 'succeeded');

describe('a job for a VMID that has older backups', () => {
  let site: Site;
  let admin: ReturnType<typeof guestLives>;
  afterEach(() => site.dispose());

  async function open(kind: 'qemu' | 'lxc', params = {}, nodes = 1): Promise<string> {
    site = new Site({ nodes, guests: nodes - 1 });
    await watchSite(site);
    await site.waitFor(site.operatorApi.write('POST', '/pools', { poolid: 'team' }));
    admin = guestLives(site);
    await admin.create(kind, 300, 'wiki');
    return admin.backUp(300, params);
  }
  function setJob(fields: Partial<SimBackupJob>): void {
    const nextRunMs = site.clock.now() + dayMs;
    site.actualState.backupJobs = [
      { id: 'nightly', storage: 'pbs', nextRunMs, retention: 'keep-last=5', ...fields },
    ];
  }
  async function tryPaths(changes: Partial<SimBackupJob> = {}) {
    const outcomes = [];
    for (const [verb, options, job] of paths) {
      setJob({ ...job, ...changes });
      const [result = assert.fail()] = (await operate(site, [{ verb, vmid: 300, options }])).results;
      if (result.reason === 'other_guest_backups') assert.match(result.message ?? '', /300 \(wiki\)/);
      outcomes.push(result.status === 'failed' ? result.reason : result.status);
    }
    return outcomes;
  }

  for (const kind of ['qemu', 'lxc'] as const) {
    it(`is refused for those of a lost ${kind} guest, unless it keeps everything`, async () => {
      await open(kind);
      admin.lose(300);
      admin.loseTaskLogs();
      await admin.create(kind, 300, 'test');
      await admin.backUp(300);
      assert.deepEqual(await tryPaths(), refused);
      assert.deepEqual(await tryPaths({ retention: 'keep-all=1' }), permitted);
    });

    it(`is refused for those of a renumbered ${kind} guest, until that is deleted`, async () => {
      const backup = await open(kind);
      await admin.restore(backup, 301);
      await admin.destroy(300);
      await admin.create(kind, 300, 'wiki');
      assert.deepEqual(await tryPaths(), refused);
      await admin.destroy(301);
      assert.deepEqual(await tryPaths(), permitted);
    });

    it(`is permitted for the own ones of a recovered and renamed ${kind} guest`, async () => {
      const backup = await open(kind);
      admin.lose(300);
      admin.loseTaskLogs();
      await admin.restore(backup, 300);
      await admin.rename(300, 'docs');
      assert.deepEqual(await tryPaths(), permitted);
    });
  }

  it('is permitted after protecting those of a renumbered guest that has newer ones', async () => {
    const backup = await open('lxc');
    await admin.restore(backup, 301);
    await admin.backUp(301);
    await admin.destroy(300);
    await admin.create('lxc', 300, 'test');
    await site.run(130_000);
    await site.request('GET', '/fleet/backups');
    await operate(site, [{ verb: 'protect_backups', vmid: 300, options: { storage: 'pbs' } }]);
    assert.deepEqual(await tryPaths(), permitted);
  });

  it('is permitted if they are protected', async () => {
    await open('lxc', { protected: 1 });
    admin.lose(300);
    await admin.create('lxc', 300, 'test');
    assert.deepEqual(await tryPaths(), permitted);
  });

  it('is refused if their owner cannot be read, which does not prevent a manual backup', async () => {
    await open('lxc');
    admin.loseTaskLogs();
    site.responseEdits.set('savedConfig', () => null);
    assert.deepEqual(await tryPaths(), [
      'retention_unknown',
      'retention_unknown',
      'retention_unknown',
      'succeeded',
    ]);
  });

  it('is permitted while the node of another of its guests is offline', async () => {
    await open('lxc', {}, 3);
    await setPower(site, false, [site.node(1).name]);
    assert.deepEqual(await tryPaths(), permitted);
  });

  it('blocks the recovery of another guest to that VMID, but not to its own', async () => {
    await open('lxc');
    await admin.create('lxc', 301, 'mail');
    await admin.backUp(301);
    for (const vmid of [300, 301]) admin.lose(vmid);
    await site.run(60_000);
    setJob({});
    const blockersAt = async (vmid: number) => {
      const guests = [{ vmid: 301, new_vmid: vmid }];
      const plan = await planFor(site, {
        source: 'sim',
        target: 'sim',
        from_storage: 'pbs',
        only: [301],
        guests,
      });
      return plan.guests[0]?.findings.flatMap(({ verdict, code }) => (verdict === 'blocked' ? code : []));
    };
    assert.deepEqual([await blockersAt(300), await blockersAt(301)], [['other_guest_backups'], []]);
  });
});
