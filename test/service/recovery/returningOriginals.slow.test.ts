import assert from 'node:assert/strict';
import { attachBackups } from '../../../src/simulator/world/disasters.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';
import {
  finishRecovery,
  planFor,
  recover,
  returnReadOnly,
  setPower,
  startPlan,
  watchSite,
} from '../../support/recovery/recover.ts';

const toSpare = { source: 'sim', target: 'spare' };
const stepMs = 5_000;

describe('the originals on a host that returns', function () {
  this.timeout(300_000);
  let site: Site;
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  async function loseSingleHost(): Promise<void> {
    site = new Site({ nodes: 1, guests: 2, ha: 0, storage: 'local-zfs' });
    site.addSpare({ nodes: 1, guests: 0 });
    attachBackups(site.spare.actualState, site.actualState, 'pbs');
    await watchSite(site);
    await setPower(site, false);
  }
  const stateOf = (vmid: number) => [site.guest(vmid).status, site.guest(vmid).onboot];
  const sentKinds = () => site.sent.map(({ incident }) => incident.alarm.kind);
  /** Powers nodes on, and returns for how long an original ran in the next five minutes. */
  async function returnAndMeasure(vmid: number, nodes = site.nodes): Promise<number> {
    await setPower(site, true, nodes, 0);
    // A simulated guest keeps its last status until its node has booted.
    while (site.guest(vmid).status === 'running') await site.run(1_000);
    let runningMs = 0;
    for (let elapsedMs = 0; elapsedMs < 300_000; elapsedMs += stepMs) {
      await site.run(stepMs);
      if (site.guest(vmid).status === 'running') runningMs += stepMs;
    }
    return runningMs;
  }

  it('are turned off within a minute and announced, but only once', async () => {
    await loseSingleHost();
    await recover(site, toSpare);
    site.loadsOnDemand = true;
    await site.start();
    assert.ok((await returnAndMeasure(100)) <= 60_000);
    assert.deepEqual([100, 101].map(stateOf), Array(2).fill(['stopped', false]));
    assert.equal(sentKinds().filter((kind) => kind === 'originalsKeptOff').length, 1);
    assert.ok(site.actualState.backupJobs.every(({ excludedVmids }) => !excludedVmids?.length));

    await site.run(360_000);
    await site.operatorApi.write('POST', '/nodes/sim-n01/qemu/100/status/start', {});
    await site.run(180_000);
    assert.equal(site.guest(100).status, 'running');
  });

  it('are turned off if their host fails again just after its return', async () => {
    await loseSingleHost();
    await recover(site, toSpare);
    await setPower(site, true, site.nodes, 65_000);
    await setPower(site, false, site.nodes, 900_000);
    assert.equal(site.guest(100).onboot, true);
    assert.ok((await returnAndMeasure(100)) <= 60_000);
  });

  it('are stopped within a minute if they ignore the shutdown', async () => {
    await loseSingleHost();
    await recover(site, toSpare);
    site.guest(100).config.set('acpi', '0');
    site.guest(100).config.delete('agent');
    assert.ok((await returnAndMeasure(100)) <= 60_000);
    assert.deepEqual(stateOf(100), ['stopped', false]);
  });

  it('are turned off once a long backup has released them', async () => {
    await loseSingleHost();
    await recover(site, toSpare);
    await site.stop();
    await setPower(site, true, site.nodes, 120_000);
    site.guest(100).lock = 'backup';
    await site.start();
    await site.run(900_000);
    site.guest(100).lock = null;
    await site.refresh();
    await site.run(60_000);
    assert.deepEqual(stateOf(100), ['stopped', false]);
  });

  it('are turned off on a node that rejoins its cluster', async () => {
    site = new Site({ nodes: 3, guests: 3, ha: 0, storage: 'local-zfs' });
    await watchSite(site);
    await setPower(site, false, ['sim-n02']);
    await recover(site, { source: 'sim', target: 'sim', source_node: 'sim-n02' });
    assert.ok((await returnAndMeasure(101, ['sim-n02'])) <= 60_000);
    assert.deepEqual([100, 101].map(stateOf), [
      ['running', true],
      ['stopped', false],
    ]);
  });

  it('keep running if their copy was stopped, also when that copy is started later', async () => {
    await loseSingleHost();
    await recover(site, toSpare);
    await site.spare.operatorApi.write('POST', '/nodes/spare-n01/qemu/100/status/stop', {});
    await setPower(site, true, site.nodes, 900_000);
    await site.spare.operatorApi.write('POST', '/nodes/spare-n01/qemu/100/status/start', {});
    await site.run(180_000);
    assert.deepEqual([100, 101].map(stateOf), [
      ['running', true],
      ['stopped', false],
    ]);
  });

  it('keep running if their copy runs without a network', async () => {
    await loseSingleHost();
    await recover(site, toSpare);
    const { config } = site.spare.guest(100);
    config.set('net0', `${config.get('net0')},link_down=1`);
    await setPower(site, true, site.nodes, 300_000);
    assert.deepEqual([100, 101].map(stateOf), [
      ['running', true],
      ['stopped', false],
    ]);
  });

  it('are turned off once their cluster has quorum, however long that takes', async () => {
    site = new Site({ nodes: 3, guests: 3, ha: 0, storage: 'local-zfs' });
    site.addSpare({ nodes: 1, guests: 0 });
    attachBackups(site.spare.actualState, site.actualState, 'pbs');
    await watchSite(site);
    await setPower(site, false);
    await recover(site, toSpare);
    await setPower(site, true, ['sim-n01'], 900_000);
    await setPower(site, true, ['sim-n02'], 300_000);
    assert.deepEqual(stateOf(100), ['stopped', false]);
  });

  it('keep running if write access was off at the return', async () => {
    await loseSingleHost();
    await recover(site, toSpare);
    await returnReadOnly(site);
    await site.run(120_000);
    assert.deepEqual(stateOf(100), ['running', true]);
  });

  it('keep running after a drill', async () => {
    await loseSingleHost();
    await finishRecovery(site, await startPlan(site, await planFor(site, toSpare, true), true));
    await setPower(site, true, site.nodes, 300_000);
    assert.deepEqual(stateOf(100), ['running', true]);
    assert.ok(!sentKinds().includes('originalsKeptOff'));
  });
});
