import assert from 'node:assert/strict';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { capacityAlarmMessages } from '../../../../src/domain/alarms/capacityAlarmMessages.ts';
import { guestAlarmMessages } from '../../../../src/domain/alarms/guestAlarmMessages.ts';
import { storageStateMessages } from '../../../../src/domain/states/storageStateMessages.ts';
import { labelMessages } from '../../../../src/domain/text/labelMessages.ts';
import { inOrder } from '../../../support/expectedTexts.ts';
import { buildGuest, buildNode, buildStorage, buildLocalResources } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { headline } from '../expectedText.ts';
import { openAlarms } from './support.ts';

const onLocal = buildLocalResources({ storages: [{ name: 'local-zfs', shared: false, use: 'disk' }] });

const fullStorage = (storage: string, percent: string, impact: string) =>
  headline(
    capacityAlarmMessages.storage({ storage }),
    capacityAlarmMessages.storageFull({ percent }),
    impact,
  );
const localZfs = labelMessages.localStorage({ storage: 'local-zfs', node: 'pve3' });

describe('capacity alarms', () => {
  it('count the guests on a full storage and list a shared storage once', async () => {
    const bench = await openAlarms();
    const storages = [
      buildStorage('ceph', { node: null, usedRatio: 0.91 }),
      buildStorage('local-zfs', { usedRatio: 0.4 }),
      buildStorage('local-zfs', { node: 'pve3', usedRatio: 0.99 }),
    ];
    const guests = [102, 103].map((vmid) => buildGuest(vmid, { node: 'pve3', ties: onLocal }));
    await bench.change({}, { storages, guests });
    assert.deepEqual(bench.headlines(), [
      fullStorage(localZfs, '99%', capacityAlarmMessages.guestsAboutToStop({ count: 2 })),
      fullStorage('ceph', '91%', capacityAlarmMessages.writesAtRisk()),
    ]);
    assert.deepEqual(
      bench.alarms().map(({ tone }) => tone),
      ['fail', 'warn'],
    );
    assert.deepEqual(
      bench.alarms().map(({ actions }) => actions.map(({ label }) => label)),
      [[alarmMessages.moveDisk(), alarmMessages.openStorage()], [alarmMessages.openStorage()]],
    );
    bench.close();
  });

  it('count running guests whose disks are not known yet as possibly affected', async () => {
    const bench = await openAlarms();
    const guest = (vmid: number, over: object) => buildGuest(vmid, { node: 'pve3', ties: onLocal, ...over });
    await bench.change(
      {},
      {
        storages: [buildStorage('local-zfs', { node: 'pve3', usedRatio: 0.91 })],
        guests: [guest(102, {}), guest(103, { template: true, status: null }), guest(105, { ties: null })],
      },
    );
    assert.equal(
      bench.headlines()[0],
      fullStorage(localZfs, '91%', capacityAlarmMessages.maxGuestsAtRisk({ count: 2 })),
    );
    assert.match(
      bench.alarms()[0]?.meaning ?? '',
      inOrder(
        capacityAlarmMessages.guestsWithDisks({ count: 1 }),
        capacityAlarmMessages.morePossibleGuests({ count: 1 }),
      ),
    );
    await bench.change({}, { guests: [guest(105, {})] });
    assert.equal(bench.headlines()[0], fullStorage(localZfs, '91%', alarmMessages.guestsAtRisk({ count: 2 })));
    await bench.change({}, { guests: [guest(105, { status: 'stopped', haManaged: 'notManaged' })] });
    assert.equal(bench.headlines()[0], fullStorage(localZfs, '91%', alarmMessages.guestsAtRisk({ count: 1 })));
    bench.close();
  });

  it('list the storages of a guest with an I/O error, most severe first', async () => {
    const bench = await openAlarms();
    const ties = buildLocalResources({ storages: [{ name: 'ceph', shared: true, use: 'disk' }, ...onLocal.storages] });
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
    const storages = `${localZfs} (${storageStateMessages.full({ percent: '100%' })}), ceph (${storageStateMessages.used({ percent: '40%' })})`;
    assert.match(
      bench.alarms()[0]?.meaning ?? '',
      messagePattern(guestAlarmMessages.ioErrorStorages, { storages }),
    );
    bench.close();
  });

  it('ignore a storage whose usage is not reported', async () => {
    const bench = await openAlarms();
    await bench.change({}, { storages: [buildStorage('nas', { node: null, usedRatio: null })] });
    assert.deepEqual(bench.headlines(), []);
    bench.close();
  });

  it('report an unreachable storage only after its node has had time to check it', async () => {
    const bench = await openAlarms();
    const nas = buildStorage('nas', { node: null, silentNodes: ['pve2', 'pve3'] });
    const node = (name: string, over: object) => buildNode(name, over);
    await bench.change(
      {},
      { storages: [nas], nodes: [node('pve2', { uptimeS: 60 }), node('pve3', { status: 'unknown' })] },
    );
    assert.doesNotMatch(bench.headlines().join(), /nas/);
    await bench.change({}, { nodes: [node('pve2', { uptimeS: 700 })] });
    await bench.clock.advance(5_000);
    const alarm = bench.alarms().find(({ about }) => about.endsWith('/nas'));
    assert.deepEqual(
      [alarm?.kind, alarm?.code, alarm?.params, alarm?.costMessage?.code],
      [
        'storageAway',
        capacityAlarmMessages.storageUnavailableOn.code,
        { nodes: 'pve2' },
        capacityAlarmMessages.writesAtRisk.code,
      ],
    );
    bench.close();
  });

  it('report a node that stays out of memory, but not a brief peak', async () => {
    const bench = await openAlarms();
    const full = buildNode('pve2', { memoryBytes: 97 * 2 ** 30 });
    const pass = async (node: typeof full, minutes: number) => {
      for (let at = 0; at < minutes * 6; at += 1) {
        await bench.change({}, { nodes: [node] });
        await bench.clock.advance(9_000);
      }
    };
    const assertOutOfMemoryForTwoMinutes = () => {
      const [alarm] = bench.alarms();
      assert.deepEqual(
        [alarm?.subject, alarm?.code, alarm?.cost],
        ['pve2', capacityAlarmMessages.outOfMemory.code, alarmMessages.guestsAffected({ count: 1 })],
      );
      assert.equal(Math.floor((bench.clock.now() - (alarm?.sinceMs ?? 0)) / 60_000), 2);
    };
    await pass(full, 1);
    await pass(buildNode('pve2'), 1);
    await pass(full, 1);
    assert.ok(!bench.kinds().includes('nodeExhausted'));
    await bench.change(
      {},
      { guests: [buildGuest(300, { node: 'pve2', status: 'stopped', haManaged: 'notManaged' })] },
    );
    await pass(full, 2);
    assertOutOfMemoryForTwoMinutes();
    assert.deepEqual(
      bench.alarms()[0]?.guests.map(({ label }) => label),
      ['104 web-2'],
    );
    bench.clock.set(-3_600_000);
    await pass(full, 3);
    assertOutOfMemoryForTwoMinutes();
    bench.close();
  });
});
