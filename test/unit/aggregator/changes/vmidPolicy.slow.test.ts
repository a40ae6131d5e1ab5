import assert from 'node:assert/strict';
import { planFindingMessages } from '../../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { findVmid } from '../../../../src/aggregator/changes/facts/cluster/vmidAvailability.ts';
import type { PlanReply } from '../../../../src/contract/intent/plan.ts';
import type { RestorePreview } from '../../../../src/contract/operate/restore.ts';
import { backupServer, local, nfs } from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { attachBackups } from '../../../../src/simulator/world/disasters.ts';
import type { SimCluster } from '../../../../src/simulator/world/model.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { minuteMs } from '../../../support/alarmLifecycle/steps.ts';
import {
  finishRecovery,
  planFor,
  recover,
  setPower,
  startPlan,
  watchSite,
} from '../../../support/recovery/recover.ts';

const unique = { unique: 1, enforce: 1 };
const node = 'sim-n01';

describe('a datacenter with the option next-id', function () {
  this.timeout(120_000);
  let site: Site;
  beforeEach(() => {
    site = new Site({ release: '9.3', nodes: 1, guests: 4 });
  });
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  async function watch(nextId: SimCluster['nextId']): Promise<void> {
    site.actualState.nextId = nextId;
    await watchSite(site);
  }
  const alarmKinds = () => site.aggregator.alarms.all().map(({ kind }) => kind);
  const reasonOf = async (step: object) =>
    (
      await site.request<{ results: { reason: string | null }[] }>('POST', '/operate/check', {
        cluster: 'sim',
        steps: [step],
      })
    ).results[0]?.reason;
  const clone = (options = {}) => ({ verb: 'clone', vmid: 100, options: { name: 'copy', ...options } });
  async function planCreation(payload: object) {
    const diffs = [{ op: 'create', kind: 'qemu', payload: { node, name: 'new', ...payload } }];
    const { verdicts } = await site.request<PlanReply>('POST', '/intent/plan', { cluster: 'sim', diffs });
    return verdicts[0] ?? assert.fail();
  }

  for (const nextId of [unique, { lower: 5_000, enforce: 1 }]) {
    it(`takes a deleted guest as deleted with ${JSON.stringify(nextId)}`, async () => {
      await watch(nextId);
      await guestLives(site).destroy(101);
      await site.run(3 * minuteMs);
      assert.deepEqual(
        alarmKinds().filter((kind) => ['accessReduced', 'guestsLost'].includes(kind)),
        [],
      );
    });

    it(`reports a lost guest with ${JSON.stringify(nextId)}`, async () => {
      await watch(nextId);
      guestLives(site).lose(101);
      site.actualState.formerVmids.add(101);
      await site.run(5 * minuteMs);
      assert.ok(alarmKinds().includes('guestsLost'), alarmKinds().join());
    });
  }

  it('still reports a guest that the token can no longer see', async () => {
    await watch(unique);
    site.setPermissions([
      { path: '/', privileges: ['Sys.Audit', 'Datastore.Audit'] },
      { path: '/vms/100', privileges: ['VM.Audit'] },
    ]);
    await site.run(3 * minuteMs);
    assert.ok(alarmKinds().includes('accessReduced'));
  });

  for (const [title, nextId, isAllowed] of [
    ['enforces unique VMIDs', unique, false],
    ['enforces a range', { lower: 5_000, enforce: 1 }, false],
    ['only proposes unique VMIDs', { unique: 1 }, true],
  ] as const)
    it(`${isAllowed ? 'accepts' : 'refuses'} a deleted guest's VMID if it ${title}, and restores that guest`, async () => {
      await watch(nextId);
      const backup = await guestLives(site).backUp(101);
      await guestLives(site).destroy(101);
      const restore = (vmid: number) => ({
        verb: 'restore',
        vmid,
        node,
        options: { backup, storage: 'nas' },
      });
      const reasons = [
        await reasonOf(clone({ newid: '101' })),
        await reasonOf(restore(101)),
        (await planCreation({ vmid: 101 })).reason,
      ];
      assert.deepEqual(
        reasons.map((reason) => reason === 'vmid_not_allowed'),
        Array(3).fill(!isAllowed),
        reasons.join(),
      );
      const { vmid } = await site.request<RestorePreview>('POST', '/operate/restore-preview', {
        cluster: 'sim',
        backup,
      });
      assert.equal(vmid === 101, isAllowed);
      assert.equal((await operate(site, [restore(vmid)])).overall, 'succeeded');
    });

  for (const [title, nextId, isReplacement] of [
    ['keeps', unique, true],
    ['does not keep', { unique: 1 }, false],
  ] as const)
    it(`${title} the addresses of a deleted guest under another VMID with ${JSON.stringify(nextId)}`, async () => {
      await watch(nextId);
      const net0 = site.guest(101).config.get('net0') ?? assert.fail();
      const backup = await guestLives(site).backUp(101);
      await guestLives(site).destroy(101);
      await site.run(3 * minuteMs);
      const outcomes: unknown[] = [];
      // The first restore has the addresses by the time of the second.
      for (const vmid of [201, 202]) {
        const preview = await site.request<RestorePreview>('POST', '/operate/restore-preview', {
          cluster: 'sim',
          backup,
          vmid,
        });
        await operate(site, [{ verb: 'restore', vmid, node, options: { backup, storage: 'nas' } }]);
        outcomes.push([preview.replaces_original === true, site.guest(vmid).config.get('net0') === net0]);
      }
      assert.deepEqual(outcomes, [
        [isReplacement, isReplacement],
        [false, false],
      ]);
    });

  it('does not advise the entry of a deleted guest to use its VMID again', async () => {
    await watch(unique);
    await guestLives(site).destroy(101);
    const plan = async (fields: object) => {
      const diffs = [{ op: 'ensure', kind: 'qemu', payload: { vmid: 101, ...fields } }];
      return (await site.request<PlanReply>('POST', '/intent/plan', { cluster: 'sim', diffs })).verdicts[0];
    };
    assert.equal(
      (await plan({ identity: 'name=old' }))?.message,
      planFindingMessages.guestVanishedForGood({ vmid: 101 }),
    );
    assert.equal((await plan({ name: 'new' }))?.reason, 'vmid_not_allowed');
  });

  it('gives clones, test restores and documents a VMID beyond a long run of used ones', async () => {
    for (let vmid = 105; vmid < 3_000; vmid += 1) site.actualState.formerVmids.add(vmid);
    await watch(unique);
    assert.equal(
      (await operate(site, [clone(), { ...clone({ name: 'other' }), vmid: 101 }])).overall,
      'succeeded',
    );
    assert.deepEqual([site.guest(104).name, site.guest(3_000).name].sort(), ['copy', 'other']);
    const backup = await guestLives(site).backUp(101);
    for (const expected of [3_001, 3_002]) {
      const vmid = await site.waitFor(new ClusterProbe(site.operatorApi).nextVmid());
      const { overall } = await operate(site, [{ verb: 'test_restore', vmid, node, options: { backup } }]);
      assert.deepEqual([vmid, overall], [expected, 'succeeded']);
    }
    site.actualState.formerVmids.add(4_000);
    assert.equal((await planCreation({ min_vmid: 4_000 })).vmid, 4_001);
  });

  it("does not suggest a VMID that has another installation's disk for a restore", async () => {
    await watch(unique);
    const backup = await guestLives(site).backUp(101);
    const suggest = async () =>
      (await site.request<RestorePreview>('POST', '/operate/restore-preview', { cluster: 'sim', backup }))
        .vmid;
    assert.equal(await suggest(), 104);
    await guestLives(site).create('qemu', 104, 'foreign');
    site.actualState.guests.delete(104);
    site.actualState.store.guestNodes.delete(104);
    site.actualState.formerVmids.delete(104);
    await site.run(minuteMs);
    assert.equal(await suggest(), 105);
  });

  it('names the range as the obstacle once Proxmox finds no VMID in it', async () => {
    await watch({ ...unique, lower: 100, upper: 104 });
    const backup = await guestLives(site).backUp(101);
    const { findings } = await site.request<RestorePreview>('POST', '/operate/restore-preview', {
      cluster: 'sim',
      backup,
    });
    assert.ok(
      findings.some(({ code }) => code === 'vmid_not_allowed'),
      JSON.stringify(findings),
    );
    assert.equal(await reasonOf(clone()), 'vmid_not_allowed');
  });

  it('fails a clone for which the enforced range has no VMID left', async () => {
    await watch({ lower: 100, upper: 105, enforce: 1 });
    const backup = await guestLives(site).backUp(101);
    await guestLives(site).restore(backup, 104);
    await guestLives(site).backUp(104);
    await guestLives(site).destroy(104);
    await site.run(3 * minuteMs);
    await site.request('GET', '/fleet/backups');
    const run = await operate(site, [clone()]);
    assert.match(JSON.stringify(run), /VMID 105 /);
    assert.equal(site.guests.length, 4);
  });

  for (const [title, isFormer, storage, outcome] of [
    ['puts it back', true, 'nas', 'included'],
    ['says that another job replaces it', true, 'pbs', 'job_merged'],
    ['says that the guest leaves it', false, 'nas', 'job_left'],
  ] as const)
    it(`${title} if a job lists the former VMID of a recovered guest`, async () => {
      await site.dispose();
      const share = { ...nfs, content: 'images,rootdir,backup' };
      site = new Site({
        release: '9.3',
        nodes: 1,
        guests: 2,
        spec: { storages: [local, share, backupServer] },
      });
      const nextRunMs = site.clock.now() + 600 * minuteMs;
      site.actualState.backupJobs = [
        { id: 'night', storage: 'pbs', nextRunMs, excludedVmids: [101] },
        { id: 'own', storage, nextRunMs, vmids: [101] },
      ];
      await guestLives(site).backUp(101);
      await watch(unique);
      guestLives(site).lose(101);
      site.actualState.formerVmids.add(101);
      await site.run(5 * minuteMs);
      const plan = await planFor(site, { source: 'sim', target: 'sim', former_jobs: isFormer });
      const { new_vmid: vmid, findings } = plan.guests[0] ?? assert.fail();
      await finishRecovery(site, await startPlan(site, plan));
      const isIncluded = site.actualState.backupJobs.some(({ vmids }) => vmids?.includes(vmid ?? 0));
      const codes = findings.map(({ code }) => code).filter((code) => /^job_(?:merged|left)$/.test(code));
      assert.deepEqual([...(isIncluded ? ['included'] : []), ...codes], [outcome]);
    });

  it('recovers each guest under its own VMID only if the target allows that', async () => {
    site.addSpare({ release: '9.3', nodes: 1, guests: 0 });
    const target = site.spare.actualState;
    target.nextId = { ...unique, lower: 101 };
    target.formerVmids.add(102);
    attachBackups(target, site.actualState, 'pbs');
    await watchSite(site);
    await setPower(site, false);
    const { state } = await recover(site, { source: 'sim', target: 'spare' });
    const kept = site.spare.guests.filter(
      ({ vmid, name }) => site.actualState.guests.get(vmid)?.name === name,
    );
    assert.deepEqual([state, site.spare.guests.length], ['succeeded', 4]);
    assert.deepEqual(kept.map(({ vmid }) => vmid).sort(), [101, 103]);
  });
});

describe('the search for a VMID', () => {
  it('passes a run of used VMIDs with few requests', async () => {
    let requests = 0;
    const found = await findVmid(
      100,
      (vmid) => vmid === 50_000,
      async (vmid) => {
        requests += 1;
        return vmid < 50_000 ? 'usedBefore' : 'available';
      },
    );
    assert.equal(found, 50_001);
    assert.ok(requests < 40, String(requests));
  });
});
