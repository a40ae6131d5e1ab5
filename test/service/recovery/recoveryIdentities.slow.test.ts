import assert from 'node:assert/strict';
import {
  doubtLabels,
  guestRecoveryMessages,
} from '../../../src/aggregator/changes/workflows/recovery/guestRecoveryMessages.ts';
import type { RecoveryPlan } from '../../../src/contract/operate/recovery.ts';
import type { PveParams } from '../../../src/pve/pveClient.ts';
import { storeBackup } from '../../../src/simulator/world/backups.ts';
import { reinstall } from '../../../src/simulator/world/disasters.ts';
import { stopGuest } from '../../../src/simulator/world/guestJobs.ts';
import type { SimGuest } from '../../../src/simulator/world/model.ts';
import { parsePlanFile, toPlanFile } from '../../../src/ui/recovery/planFile.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';
import { putGuest } from '../../support/putGuest.ts';
import { planFor, recover, watchSite } from '../../support/recovery/recover.ts';

const inPlace = { source: 'sim', target: 'sim' };
const fromBackups = { ...inPlace, from_storage: 'pbs' };
const node = 'sim-n01';

describe('the guests of a recovery', function () {
  this.timeout(300_000);
  let site: Site;
  let macCount = 0;
  beforeEach(() => {
    site = new Site({ nodes: 1, guests: 0, storage: 'local-zfs' });
  });
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  function backUp(guest: SimGuest, agesInDays: readonly number[], notes: string | null = null): string[] {
    return agesInDays.map((days) => {
      const startedMs = site.clock.now() - 10_000 - days * 86_400_000;
      return storeBackup(site.actualState, {
        guest,
        node,
        storage: 'pbs',
        startedMs,
        sizeBytes: 1024 ** 2,
        notes,
        isProtected: false,
      }).volid;
    });
  }
  function add(vmid: number, name: string, type: 'qemu' | 'lxc' = 'lxc'): SimGuest {
    const guest = putGuest(site.actualState, { vmid, name, node, type, storage: 'local-zfs' });
    macCount += 1;
    guest.config.set(
      'net0',
      (guest.config.get('net0') ?? '').replace(/BC:24:11:../, `BC:24:11:${10 + macCount}`),
    );
    guest.config.set('onboot', '1');
    return guest;
  }
  /** Leaves only the backups of a guest. */
  function addLost(vmid: number, name: string, agesInDays: readonly number[], notes: string | null = null) {
    const guest = add(vmid, name);
    backUp(guest, agesInDays, notes);
    reinstall(site.actualState);
    return guest;
  }
  async function loseHost(): Promise<void> {
    await watchSite(site);
    reinstall(site.actualState);
    await site.run(90_000);
  }
  const rowsOf = ({ guests }: RecoveryPlan) =>
    guests.map(({ name, status, start }) => `${name} ${status}${start ? '' : ' off'}`).sort();
  const running = () => site.guests.flatMap(({ name, status }) => (status === 'running' ? name : [])).sort();

  for (const hasRecords of [false, true])
    it(`include those whose VMIDs new guests have taken and backed up, ${hasRecords ? 'with' : 'without'} records`, async () => {
      const [vmBackup] = backUp(add(100, 'gorgonha', 'qemu'), [0.1, 0.2, 0.3]);
      const [ctBackup] = backUp(add(102, 'plumdock'), [0.1, 0.2, 0.3, 0.4]);
      if (hasRecords) await loseHost();
      else reinstall(site.actualState);
      for (const vmid of [100, 102]) backUp(add(vmid, `new-${vmid}`), [0, 0.01, 0.02, 0.03]);
      await (hasRecords ? site.run(90_000) : watchSite(site));
      const plan = await planFor(site, fromBackups);
      assert.deepEqual(rowsOf(plan), ['gorgonha ready', 'plumdock ready']);
      assert.deepEqual(
        plan.guests.map(({ backup }) => backup),
        [vmBackup, ctBackup],
      );
      assert.deepEqual(rowsOf(await planFor(site, { ...fromBackups, only: [100] })), ['gorgonha ready']);
      await recover(site, fromBackups);
      assert.deepEqual(running(), ['gorgonha', 'new-100', 'new-102', 'plumdock']);
      assert.deepEqual(rowsOf(await planFor(site, fromBackups)), [
        'gorgonha recovered',
        'plumdock recovered',
      ]);
    });

  it('include one that was set up anew under its VMID and name, and leave it off', async () => {
    backUp(add(100, 'dns'), [1]);
    await loseHost();
    add(100, 'dns');
    const { tasks } = site.actualState;
    tasks.finish(tasks.start(node, 'vzcreate', '100', site.clock.now()), site.clock.now(), 'OK');
    await site.run(90_000);
    assert.deepEqual(rowsOf(await planFor(site, inPlace)), ['dns ready off']);
    await recover(site, { ...inPlace, guests: [{ vmid: 100, start: true }] });
    assert.deepEqual(running(), ['dns', 'dns']);
  });

  it('come back from the backups of their former VMID after a second loss', async () => {
    const [backup] = backUp(add(100, 'dns'), [1]);
    await loseHost();
    await recover(site, { ...inPlace, guests: [{ vmid: 100, new_vmid: 300 }] });
    await site.run(180_000);
    await loseHost();
    const { guests } = await planFor(site, inPlace);
    assert.deepEqual(
      guests.map((guest) => [guest.vmid, guest.backup, guest.start]),
      [[300, backup, true]],
    );
  });

  it('can share a VMID, and are then chosen by key, by backup or as the latest', async () => {
    addLost(100, 'first', [3, 4]);
    addLost(100, 'second', [1, 2]);
    await watchSite(site);
    const plan = await planFor(site, fromBackups);
    assert.deepEqual(rowsOf(plan), ['first ready off', 'second ready']);
    const { key, backup } = plan.guests.find(({ name }) => name === 'first') ?? assert.fail();
    const choose = async (entry: object) =>
      rowsOf(await planFor(site, { ...fromBackups, guests: [{ vmid: 100, ...entry }] }));
    assert.deepEqual(await choose({ start: false }), ['first ready off', 'second ready off']);
    assert.deepEqual(await choose({ skip: true }), ['first skipped off', 'second skipped off']);
    for (const address of [{ key }, { backup }])
      assert.deepEqual(await choose({ ...address, start: true }), ['first ready', 'second ready']);
    await assert.rejects(choose({ key: 'other' }), /guest_unknown/);
    const saved = parsePlanFile('plan.yaml', toPlanFile(plan, fromBackups));
    assert.ok(!Array.isArray(saved));
    await recover(site, saved);
    assert.deepEqual(rowsOf(await planFor(site, saved)), ['first recovered off', 'second recovered']);
    assert.deepEqual([site.guests.length, site.guest(100).name, running()], [2, 'second', ['second']]);
  });

  it('are listed once with the backups of all their VMIDs', async () => {
    const guest = addLost(100, 'moved', [2, 3]);
    const [newest] = backUp({ ...guest, vmid: 300 }, [1]);
    await watchSite(site);
    for (const only of [undefined, [100], [300]]) {
      const { guests } = await planFor(site, { ...fromBackups, only });
      assert.deepEqual(
        guests.map(({ vmid, backup, backups }) => [vmid, backup, backups.length]),
        [[300, newest, 3]],
      );
    }
  });

  it('get their newest backup on a share where another cluster writes the same VMID', async () => {
    addLost(100, 'foreign', [0.1, 0.2, 0.3, 0.4, 0.6, 2]);
    const [newest] = backUp(add(100, 'own'), [0.5, 1.5]);
    await loseHost();
    const { guests } = await planFor(site, inPlace);
    assert.deepEqual(
      guests.map(({ backup, new_vmid: vmid }) => [backup, vmid]),
      [[newest, 101]],
    );
    assert.deepEqual(rowsOf(await planFor(site, fromBackups)), ['foreign ready off', 'own ready']);
  });

  it('stay off if their backups ended early or name another host, until the user starts them', async () => {
    addLost(100, 'daily', [1, 2, 3], `daily on ${node}`);
    addLost(101, 'weekly', [7, 14, 21]);
    addLost(102, 'monthly', [30, 58]);
    addLost(103, 'deleted', [6, 7, 8]);
    addLost(104, 'remote', [1, 2, 3], 'remote on attic');
    await watchSite(site);
    await recover(site, fromBackups);
    assert.deepEqual([site.guests.length, running()], [5, ['daily', 'monthly', 'weekly']]);
    await site.run(90_000);
    await recover(site, { ...fromBackups, only: [103], guests: [{ vmid: 103, start: true }] });
    assert.deepEqual([site.guests.length, running()], [5, ['daily', 'deleted', 'monthly', 'weekly']]);
  });

  const doubtsOf = ({ guests }: RecoveryPlan) =>
    guests
      .flatMap(({ vmid, start, findings }) =>
        start ? [] : `${vmid} ${findings.find(({ doubt }) => doubt)?.doubt}`,
      )
      .sort();

  it('stay off, with the reason in their row, if the last run omitted them or they were renumbered', async () => {
    // A missed run does not count on a weekend.
    while (new Date(site.clock.now()).getUTCDay() !== 5) site.clock.sleep(86_400_000);
    addLost(100, 'first', [0.5, 1.5, 2.5]);
    addLost(101, 'deleted', [1.5, 2.5, 3.5]);
    addLost(102, 'moved', [1.5, 2.5]);
    addLost(103, 'weekly', [2.5, 9.5]);
    addLost(104, 'third', [0.5, 1.5, 2.5]);
    addLost(105, 'fourth', [0.1, 0.5, 1.5, 2.5]);
    addLost(202, 'moved', [0.5]);
    await watchSite(site);
    assert.deepEqual(doubtsOf(await planFor(site, fromBackups)), [
      `101 ${doubtLabels.missedRun()}`,
      `102 ${doubtLabels.mayBeRenumbered({ vmid: 202 })}`,
    ]);
  });

  it('start if the loss has interrupted the last run, or if two have one name', async () => {
    while (new Date(site.clock.now()).getUTCDay() !== 5) site.clock.sleep(86_400_000);
    for (const vmid of [100, 101, 102]) addLost(vmid, 'web', [0.51, 1.51, 2.51]);
    for (const vmid of [103, 104]) addLost(vmid, 'web', [1.5, 2.5]);
    await watchSite(site);
    assert.deepEqual(doubtsOf(await planFor(site, fromBackups)), []);
  });

  it('stay off if another monitored cluster has them, although they are stopped there', async () => {
    site.addSpare({ nodes: 1, guests: 0, storage: 'local-zfs' });
    const { config } = addLost(100, 'remote', [1]);
    const place = {
      vmid: 100,
      name: 'remote',
      node: site.spare.node(0).name,
      type: 'lxc',
      storage: 'local-zfs',
    } as const;
    const original = putGuest(site.spare.actualState, place);
    original.config.set('net0', config.get('net0') ?? '');
    original.config.delete('onboot');
    stopGuest(original);
    addLost(101, 'lost', [1]);
    await watchSite(site);
    assert.deepEqual(doubtsOf(await planFor(site, fromBackups)), [`100 ${doubtLabels.onOtherCluster()}`]);
  });

  it('get a warning about the settings that are newer than their backups', async () => {
    for (const vmid of [100, 101]) backUp(add(vmid, `ct-${vmid}`), [1]);
    await watchSite(site);
    const edit = (params: PveParams) =>
      site.waitFor(site.operatorApi.write('PUT', `/nodes/${node}/lxc/100/config`, params));
    await edit({
      net0: 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:AB:CD:EF',
      startup: 'order=2',
      memory: 777,
      onboot: 0,
    });
    await site.run(3_700_000);
    await site.request('GET', '/fleet/backups');
    reinstall(site.actualState);
    await site.run(90_000);
    const { guests } = await planFor(site, inPlace);
    const settings = [
      guestRecoveryMessages.macSetting({ key: 'net0', value: 'BC:24:11:AB:CD:EF' }),
      guestRecoveryMessages.startupSetting({ value: 'order=2' }),
      'memory',
    ].join(', ');
    assert.deepEqual(
      guests.flatMap(({ vmid, findings }) =>
        findings.flatMap(({ code, message }) => (code === 'settings_lost' ? [vmid, message] : [])),
      ),
      [100, guestRecoveryMessages.settingsLost({ settings })],
    );
  });

  it('stay off if they were backed up while the new host ran, but not by it', async () => {
    const remote = addLost(100, 'remote', [1]);
    addLost(101, 'lost', [1, 2]);
    addLost(102, 'deleted', [20, 21]);
    add(200, 'new');
    await watchSite(site);
    await site.operatorApi.write('POST', `/nodes/${node}/lxc/200/status/stop`, {});
    await site.run(30_000);
    backUp(remote, [0]);
    assert.deepEqual(rowsOf(await planFor(site, fromBackups)), [
      'deleted ready off',
      'lost ready',
      'remote ready off',
    ]);
  });
});
