import assert from 'node:assert/strict';
import { perform, type Step } from '../../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  clearEdits,
  minuteMs,
  nodeOf,
  operate,
  restartAggregator,
  runBackups,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';

describe('a disk that changed after its backup', () => {
  let site: Site;
  const configure = (params: Record<string, string>) => operate(100, 'config', params);
  const write = (params: Record<string, string>) => () =>
    site.operatorApi.write('PUT', '/nodes/sim-n01/qemu/100/config', params);
  const detach = configure({ delete: 'scsi1' });
  const free = configure({ delete: 'unused0' });
  const move = operate(100, 'move_disk', { disk: 'scsi1', storage: 'nas', format: 'qcow2', delete: 1 });
  const volume = () => site.guest(100).config.get('scsi1')?.split(',')[0] ?? assert.fail();
  beforeEach(async () => {
    site = new Site({ nodes: 1, guests: 1 });
    await site.start();
    await perform(site, [
      operate(100, 'status/stop'),
      configure({ scsi1: 'nas:1' }),
      wait(minuteMs),
      runBackups(),
      wait(minuteMs),
    ]);
  });
  afterEach(() => site.dispose());

  /** Returns whether the report and What If say that no backup has the disk. */
  async function isUnsavedAfter(steps: Step[]): Promise<boolean> {
    await perform(site, [...steps, wait(2 * minuteMs)]);
    const report = JSON.stringify(await site.request('GET', '/fleet/backups'));
    const loss = JSON.stringify(await site.request('GET', '/fleet/clusters/sim/data-loss?storage=nas'));
    const isUnsaved = report.includes('"unsavedDisks"');
    assert.equal(loss.includes('"lostDisks":[{"key":"scsi1"'), isUnsaved);
    return isUnsaved;
  }

  for (const gib of [1, 5])
    it(`is in no backup after its replacement with ${gib} GiB, until the next backup`, async () => {
      const old = volume();
      assert.equal(await isUnsavedAfter([detach, free, configure({ scsi1: `nas:${gib}` })]), true);
      assert.equal(volume(), old);
      assert.equal(await isUnsavedAfter([restartAggregator]), true);
      assert.equal(await isUnsavedAfter([move]), true);
      assert.equal(await isUnsavedAfter([runBackups()]), false);
    });

  it('is in no backup after a replacement between two reads', async () => {
    assert.equal(
      await isUnsavedAfter([
        write({ delete: 'scsi1' }),
        write({ delete: 'unused0' }),
        write({ scsi1: 'nas:5' }),
        restartAggregator,
      ]),
      true,
    );
  });

  it('is still in no backup after a restart at which the log is read before the guests', async () => {
    assert.equal(await isUnsavedAfter([detach, free, configure({ scsi1: 'nas:5' })]), true);
    site.responseEdits.set('resources', () => 'unreadable');
    assert.equal(await isUnsavedAfter([restartAggregator, wait(minuteMs), clearEdits]), true);
  });

  it('is in no backup if the old one was kept as an unused disk', async () => {
    assert.equal(await isUnsavedAfter([configure({ scsi1: 'nas:1' })]), true);
  });

  it('is in no backup if it was seen to be gone, although nothing was logged', async () => {
    site.responseEdits.set('clusterLog', () => []);
    const look = () => site.request('GET', '/fleet/history?vmid=100');
    assert.equal(
      await isUnsavedAfter([
        detach,
        free,
        wait(minuteMs),
        look,
        configure({ scsi1: 'nas:5' }),
        wait(minuteMs),
        look,
      ]),
      true,
    );
  });

  it('is in no backup if it has grown without a task, although nothing was logged', async () => {
    site.responseEdits.set('clusterLog', () => []);
    const look = () => site.request('GET', '/fleet/history?vmid=100');
    const replace = [write({ delete: 'scsi1' }), write({ delete: 'unused0' }), write({ scsi1: 'nas:5' })];
    assert.equal(await isUnsavedAfter([look, replace, wait(minuteMs), look]), true);
  });

  it('stays backed up when it is reattached, moved or enlarged', async () => {
    const attach = configure({ scsi1: volume() });
    for (const steps of [
      [detach, attach],
      [detach, wait(2 * minuteMs), attach],
      [move],
      [operate(100, 'move_disk', { disk: 'scsi1', storage: 'nas', format: 'raw', delete: 1 })],
      [() => site.operatorApi.write('PUT', '/nodes/sim-n01/qemu/100/resize', { disk: 'scsi1', size: '5G' })],
    ])
      assert.equal(await isUnsavedAfter(steps), false);
  });
});

describe("a container's volume that changed after its backup", () => {
  let site: Site;
  const put = (action: string, params: Record<string, string>) => () =>
    site.operatorApi.write('PUT', `/nodes/${nodeOf(site, 103)}/lxc/103/${action}`, params);
  const add = (gib: number) => put('config', { mp0: `nas:${gib},mp=/data,backup=1` });
  const remove = [put('config', { delete: 'mp0' }), put('config', { delete: 'unused0' })];
  const resize = (disk: string) => [put('resize', { disk, size: '+2G' }), wait(10_000)];
  const migrateTo = (target: string) => [operate(103, 'migrate', { target }), wait(minuteMs)];
  const look = () => site.request('GET', '/fleet/history?vmid=103');
  const restore = () =>
    site.operatorApi.write('POST', `/nodes/${nodeOf(site, 103)}/lxc`, {
      vmid: 103,
      ostemplate: backupVolume(),
      restore: 1,
      force: 1,
      unprivileged: 1,
      storage: 'nas',
    });
  const backupVolume = () =>
    [...site.actualState.volumes.listByGuest(103)].findLast(({ content }) => content === 'backup')?.volid ??
    assert.fail();
  beforeEach(async () => {
    site = new Site({ nodes: 3, guests: 4 });
    await site.start();
    await perform(site, [
      operate(103, 'status/stop'),
      wait(minuteMs),
      add(1),
      look,
      wait(10_000),
      runBackups(),
    ]);
    assert.equal(await isUnsavedAfter([]), false);
  });
  afterEach(() => site.dispose());

  async function isUnsavedAfter(steps: Step[]): Promise<boolean> {
    await perform(site, [...steps, wait(minuteMs), look, wait(2 * minuteMs)]);
    return JSON.stringify(await site.request('GET', '/fleet/backups')).includes('"unsavedDisks"');
  }

  it('is in no backup if it was replaced while another disk was enlarged', async () => {
    assert.equal(await isUnsavedAfter([remove, add(5), resize('rootfs')]), true);
  });

  it('is in no backup if it was replaced just before a migration', async () => {
    assert.equal(await isUnsavedAfter([remove, add(5), migrateTo('sim-n02')]), true);
  });

  it('stays backed up if a migration swaps the names of two volumes', async () => {
    const swap = () => {
      const { config } = site.guest(103);
      const [root, data] = ['rootfs', 'mp0'].map((key) => config.get(key)?.split(',')[0]);
      config.set('rootfs', config.get('rootfs')?.replace(/^[^,]+/, `${data}`) ?? assert.fail());
      config.set('mp0', config.get('mp0')?.replace(/^[^,]+/, `${root}`) ?? assert.fail());
    };
    assert.equal(await isUnsavedAfter([migrateTo('sim-n02'), swap]), false);
  });

  it('stays backed up if only a task shows that it was enlarged', async () => {
    site.responseEdits.set('clusterLog', () => []);
    assert.equal(await isUnsavedAfter([resize('mp0')]), false);
  });

  it('stays backed up if only the log shows that it was enlarged', async () => {
    site.responseEdits.set('nodeTasks', () => []);
    assert.equal(await isUnsavedAfter([resize('mp0')]), false);
  });

  it('is backed up again after a restore has undone its replacement', async () => {
    assert.equal(await isUnsavedAfter([remove, add(5)]), true);
    assert.equal(await isUnsavedAfter([restore]), false);
    assert.equal(await isUnsavedAfter([restartAggregator]), false);
  });
});
