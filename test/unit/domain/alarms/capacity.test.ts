import assert from 'node:assert/strict';
import { buildGuest, buildNode, buildStorage, buildTies } from '../../../support/fleetBuilders.ts';
import { openAlarms } from './support.ts';

const onLocal = buildTies({ storages: [{ name: 'local-zfs', shared: false, use: 'disk' }] });

describe('alarms of what runs full', () => {
  it('name a storage with the guests that lie on it, one that nodes share once', async () => {
    const bench = await openAlarms();
    const storages = [
      buildStorage('ceph', { node: null, usedRatio: 0.91 }),
      buildStorage('local-zfs', { usedRatio: 0.4 }),
      buildStorage('local-zfs', { node: 'pve3', usedRatio: 0.99 }),
    ];
    const guests = [102, 103].map((vmid) => buildGuest(vmid, { node: 'pve3', ties: onLocal }));
    await bench.change({}, { storages, guests });
    assert.deepEqual(bench.news(), [
      'storage local-zfs on pve3 99 % full · 2 guests about to stop',
      'storage ceph 91 % full · writes at risk',
    ]);
    assert.deepEqual(
      bench.alarms().map(({ tone }) => tone),
      ['fail', 'warn'],
    );
    assert.deepEqual(
      bench.alarms().map(({ actions }) => actions.map(({ label }) => label)),
      [['Move a Disk…', 'Open Storage'], ['Open Storage']],
    );
    bench.close();
  });

  it('count the running guests of a storage, also those whose disks are not known yet', async () => {
    const bench = await openAlarms();
    const guest = (vmid: number, over: object) => buildGuest(vmid, { node: 'pve3', ties: onLocal, ...over });
    await bench.change(
      {},
      {
        storages: [buildStorage('local-zfs', { node: 'pve3', usedRatio: 0.91 })],
        guests: [guest(102, {}), guest(103, { template: true, status: null }), guest(105, { ties: null })],
      },
    );
    assert.equal(bench.news()[0], 'storage local-zfs on pve3 91 % full · up to 2 guests at risk');
    assert.match(
      bench.alarms()[0]?.meaning ?? '',
      / 1 running guest has disks on it\. 1 more guest may use it; that is not known yet\./,
    );
    await bench.change({}, { guests: [guest(105, {})] });
    assert.equal(bench.news()[0], 'storage local-zfs on pve3 91 % full · 2 guests at risk');
    await bench.change({}, { guests: [guest(105, { status: 'stopped', haManaged: 'notManaged' })] });
    assert.equal(bench.news()[0], 'storage local-zfs on pve3 91 % full · 1 guest at risk');
    bench.close();
  });

  it('name the storages of a guest that an I/O error has paused, the worst first', async () => {
    const bench = await openAlarms();
    const ties = buildTies({ storages: [{ name: 'ceph', shared: true, use: 'disk' }, ...onLocal.storages] });
    await bench.change(
      {},
      {
        storages: [
          buildStorage('ceph', { node: null }),
          buildStorage('local-zfs'),
          buildStorage('local-zfs', { node: 'pve3', usedRatio: 1 }),
        ],
        guests: [buildGuest(102, { node: 'pve3', status: 'io-error', ties })],
      },
    );
    assert.match(
      bench.alarms()[0]?.meaning ?? '',
      /Its disks are on local-zfs on pve3 \(100 % full\), ceph \(40 % used\)\./,
    );
    bench.close();
  });

  it('are none for a storage of which nobody tells how full it is', async () => {
    const bench = await openAlarms();
    await bench.change({}, { storages: [buildStorage('nas', { node: null, usedRatio: null })] });
    assert.deepEqual(bench.news(), []);
    bench.close();
  });

  it('name a storage that nodes cannot reach, once they had time to look at it', async () => {
    const bench = await openAlarms();
    const nas = buildStorage('nas', { node: null, silentNodes: ['pve2', 'pve3'] });
    const node = (name: string, over: object) => buildNode(name, over);
    await bench.change(
      {},
      { storages: [nas], nodes: [node('pve2', { uptimeS: 60 }), node('pve3', { status: 'unknown' })] },
    );
    assert.doesNotMatch(bench.news().join(), /nas/);
    await bench.change({}, { nodes: [node('pve2', { uptimeS: 700 })] });
    await bench.clock.advance(5_000);
    assert.match(bench.news().join('\n'), /^storage nas not available on pve2 · writes at risk$/m);
    assert.equal(bench.alarms().find(({ about }) => about.endsWith('/nas'))?.kind, 'storageAway');
    bench.close();
  });

  it('tell a node without memory once it lasts, and no peak', async () => {
    const bench = await openAlarms();
    const full = buildNode('pve2', { memoryBytes: 97 * 2 ** 30 });
    const pass = async (node: typeof full, minutes: number) => {
      for (let at = 0; at < minutes * 6; at += 1) {
        await bench.change({}, { nodes: [node] });
        await bench.clock.advance(9_000);
      }
    };
    await pass(full, 1);
    await pass(buildNode('pve2'), 1);
    await pass(full, 1);
    assert.doesNotMatch(bench.news().join(), /out of memory/);
    await bench.change(
      {},
      { guests: [buildGuest(300, { node: 'pve2', status: 'stopped', haManaged: 'notManaged' })] },
    );
    await pass(full, 2);
    assert.match(bench.news()[0] ?? '', /^pve2 out of memory 2 min \d+ s · 1 guest on it$/);
    assert.deepEqual(
      bench.alarms()[0]?.guests.map(({ label }) => label),
      ['104 web-2'],
    );
    bench.clock.set(-3_600_000);
    await pass(full, 3);
    assert.match(bench.news()[0] ?? '', /^pve2 out of memory 2 min \d+ s · 1 guest on it$/);
    bench.close();
  });
});
