import assert from 'node:assert/strict';
import { pruningMessages } from '../../../../src/aggregator/changes/checks/guards/backups/pruningMessages.ts';
import type { StepCheck } from '../../../../src/contract/operate/operationRoutes.ts';
import { local, localZfs, nfs } from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { SimBackupJob } from '../../../../src/simulator/world/model.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs } from '../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { watchSite } from '../../../support/recovery/recover.ts';

describe('enabling a job whose VMIDs another host saves to the same share', () => {
  let site: Site;
  afterEach(() => site.dispose());

  async function open(fields: Partial<SimBackupJob> = {}): Promise<void> {
    const host = { nodes: 1, storage: 'local-zfs', spec: { storages: [local, localZfs, nfs] } } as const;
    site = new Site({ ...host, guests: 4 });
    site.addSpare({ ...host, guests: 2 });
    const job = { storage: 'nas', nextRunMs: site.clock.now() + dayMs, retention: 'keep-last=2' };
    site.spare.actualState.backupJobs = [{ ...job, id: 'other' }];
    site.actualState.backupJobs = [{ ...job, id: 'paused', isDisabled: true, ...fields }];
    if (fields.pool !== undefined) site.actualState.pools.set(fields.pool, '');
    for (const guest of site.guests) guest.pool = fields.pool ?? guest.pool;
    await watchSite(site);
    await site.run(60_000);
  }
  const step = (options = {}) => ({
    verb: 'enable_backup_job',
    vmid: 100,
    options: { job: 'paused', ...options },
  });
  async function check(options = {}): Promise<StepCheck> {
    const body = { cluster: 'sim', steps: [step(options)] };
    return (await site.request<{ results: [StepCheck] }>('POST', '/operate/check', body)).results[0];
  }
  const alarm = () =>
    site.aggregator.alarms.all().find(({ kind }) => kind === 'noBackupJob') ?? assert.fail();

  for (const [selection, fields] of [
    ['a list', { vmids: [100, 101, 102] }],
    ['all guests but one', { excludedVmids: [103] }],
  ] as const)
    it(`is offered without them for ${selection}, and they keep their alarm`, async () => {
      await open(structuredClone(fields) as Partial<SimBackupJob>);
      assert.partialDeepStrictEqual(await check(), {
        reason: 'shared_retention',
        retry_options: { without: '100,101' },
      });
      assert.deepEqual((await check({ without: '100' })).retry_options, { without: '100,101' });
      assert.equal((await operate(site, [step()])).results[0]?.reason, 'shared_retention');
      await site.run(60_000);
      const [remedy] = alarm().remedies ?? [];
      assert.match(remedy?.command ?? '', / --without 100,101/);
      const retry = [step(remedy?.options)];
      assert.equal((await operate(site, retry)).results[0]?.status, 'succeeded');
      assert.equal((await operate(site, retry)).results[0]?.status, 'skipped');
      await site.run(600_000);
      assert.deepEqual(
        site.aggregator.collector.records('sim')?.clusters[0]?.backups?.uncoveredVmids,
        [100, 101, 103],
      );
      assert.ok(alarm());
    });

  it('says how to change the pool of a job for a pool', async () => {
    await open({ pool: 'team' });
    const { message, retry_options: options } = await check();
    assert.match(message ?? '', messagePattern(pruningMessages.leavePool, { pool: 'team' }));
    assert.deepEqual(
      [options, (await check({ without: '100,101' })).reason],
      [undefined, 'job_selects_pool'],
    );
  });

  it('is not offered if the other guests have an obstacle too', async () => {
    await open({ retention: 'keep-last=1' });
    for (let count = 0; count < 2; count += 1) await guestLives(site).backUp(102, { storage: 'nas' });
    const { message, retry_options: options } = await check();
    assert.match(message ?? '', messagePattern(pruningMessages.refusedWithout));
    assert.equal(options, undefined);
  });

  it('neither empties a job, nor takes a guest out of an enabled one', async () => {
    await open({ vmids: [100, 101] });
    assert.equal((await check()).retry_options, undefined);
    assert.equal((await check({ without: '100,101' })).reason, 'job_empty');
    assert.equal((await check({ without: '102' })).reason, 'not_in_job');
    await assert.rejects(check({ without: '100;101' }));
    Object.assign(site.actualState.backupJobs[0] ?? {}, { isDisabled: false });
    assert.equal((await check({ without: '101' })).reason, 'job_enabled');
  });

  it("needs only protection for the other host's backups once its job has left the guest", async () => {
    await open({ vmids: [100, 300] });
    const other = guestLives(site, site.spare);
    await guestLives(site).create('qemu', 300, 'wiki');
    await guestLives(site).backUp(300, { storage: 'nas' });
    await other.create('qemu', 300, 'mail', { net0: 'virtio=BC:24:11:77:00:01,bridge=vmbr0' });
    const volume = site.spare.actualState.volumes.find(
      site.spare.node(0).name,
      await other.backUp(300, { storage: 'nas' }),
    );
    site.actualState.volumes.put({ ...(volume ?? assert.fail()) });
    await site.run(130_000);
    await site.request('GET', '/fleet/backups');
    const reason = async () => (await check({})).reason;
    Object.assign(site.spare.actualState.backupJobs[0] ?? {}, { vmids: [300] });
    assert.equal(await reason(), 'shared_retention');
    Object.assign(site.spare.actualState.backupJobs[0] ?? {}, { vmids: [101] });
    assert.equal(await reason(), 'other_guest_backups');
    await operate(site, [{ verb: 'protect_backups', vmid: 300, options: { storage: 'nas' } }]);
    assert.equal((await check()).verdict, 'ready');
    site.spare.faults.set({ kind: '500', path: '/' });
    await site.run(90_000);
    assert.equal(await reason(), 'shared_retention');
  });
});
