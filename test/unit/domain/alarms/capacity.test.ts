import assert from 'node:assert/strict';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { capacityAlarmMessages } from '../../../../src/domain/alarms/rules/capacityAlarmMessages.ts';
import { guestAlarmMessages } from '../../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { storageStateMessages } from '../../../../src/domain/states/storageStateMessages.ts';
import { labelMessages } from '../../../../src/domain/text/labelMessages.ts';
import { operationLabelMessages } from '../../../../src/domain/text/operationLabelMessages.ts';
import { inOrder } from '../../../support/expectedTexts.ts';
import { buildGuest, buildLocalResources, buildNode, buildStorage } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { headline } from '../expectedText.ts';
import { openAlarmFixture } from './support.ts';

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
    const fixture = await openAlarmFixture();
    const storages = [
      buildStorage('ceph', { node: null, usedRatio: 0.91 }),
      buildStorage('local-zfs', { usedRatio: 0.4 }),
      buildStorage('local-zfs', { node: 'pve3', usedRatio: 0.99 }),
      buildStorage('spare', { node: 'pve3', nodes: ['pve3'], content: ['images'], usedRatio: 0.1 }),
    ];
    const guests = [102, 103].map((vmid) => buildGuest(vmid, { node: 'pve3', localResources: onLocal }));
    await fixture.change({}, { storages, guests });
    assert.deepEqual(fixture.headlines(), [
      fullStorage(localZfs, '99%', capacityAlarmMessages.guestsAboutToStop({ count: 2 })),
      fullStorage('ceph', '91%', capacityAlarmMessages.writesAtRisk()),
    ]);
    assert.deepEqual(
      fixture.alarms().map(({ tone }) => tone),
      ['fail', 'warn'],
    );
    assert.deepEqual(
      fixture.alarms().map(({ actions }) => actions.map(({ label }) => label)),
      [
        [
          operationLabelMessages.freeSpace(),
          alarmMessages.moveDisk(),
          alarmMessages.openStorage(),
          alarmMessages.findUsage(),
        ],
        [operationLabelMessages.freeSpace(), alarmMessages.openStorage()],
      ],
    );
    fixture.close();
  });

  it('count running guests whose disks are not known yet as possibly affected', async () => {
    const fixture = await openAlarmFixture();
    const guest = (vmid: number, overrides: object) =>
      buildGuest(vmid, { node: 'pve3', localResources: onLocal, ...overrides });
    await fixture.change(
      {},
      {
        storages: [buildStorage('local-zfs', { node: 'pve3', usedRatio: 0.91 })],
        guests: [
          guest(102, {}),
          guest(103, { template: true, status: null }),
          guest(105, { localResources: null }),
        ],
      },
    );
    assert.equal(
      fixture.headlines()[0],
      fullStorage(localZfs, '91%', capacityAlarmMessages.maxGuestsAtRisk({ count: 2 })),
    );
    assert.match(
      fixture.alarms()[0]?.explanation ?? '',
      inOrder(
        capacityAlarmMessages.guestsWithDisks({ count: 1 }),
        capacityAlarmMessages.morePossibleGuests({ count: 1 }),
      ),
    );
    await fixture.change({}, { guests: [guest(105, {})] });
    assert.equal(
      fixture.headlines()[0],
      fullStorage(localZfs, '91%', alarmMessages.guestsAtRisk({ count: 2 })),
    );
    await fixture.change({}, { guests: [guest(105, { status: 'stopped', haManaged: 'notManaged' })] });
    assert.equal(
      fixture.headlines()[0],
      fullStorage(localZfs, '91%', alarmMessages.guestsAtRisk({ count: 1 })),
    );
    fixture.close();
  });

  it('list the storages of a guest with an I/O error, most severe first', async () => {
    const fixture = await openAlarmFixture();
    const localResources = buildLocalResources({
      storages: [{ name: 'ceph', shared: true, use: 'disk' }, ...onLocal.storages],
    });
    await fixture.change(
      {},
      {
        storages: [
          buildStorage('ceph', { node: null }),
          buildStorage('local-zfs'),
          buildStorage('local-zfs', { node: 'pve3', usedRatio: 1 }),
        ],
        guests: [buildGuest(102, { node: 'pve3', status: 'io-error', localResources })],
      },
    );
    const storages = `${localZfs} (${storageStateMessages.full({ percent: '100%' })}), ceph (${storageStateMessages.used({ percent: '40%' })})`;
    assert.match(
      fixture.alarms()[0]?.explanation ?? '',
      messagePattern(guestAlarmMessages.ioErrorStorages, { storages }),
    );
    fixture.close();
  });

  it('ignore a storage whose usage is not reported', async () => {
    const fixture = await openAlarmFixture();
    await fixture.change({}, { storages: [buildStorage('nas', { node: null, usedRatio: null })] });
    assert.deepEqual(fixture.headlines(), []);
    fixture.close();
  });

  it('report an unreachable storage only after its node has had time to check it', async () => {
    const fixture = await openAlarmFixture();
    const nas = buildStorage('nas', { node: null, unresponsiveNodes: ['pve2', 'pve3'] });
    const node = (name: string, overrides: object) => buildNode(name, overrides);
    await fixture.change(
      {},
      { storages: [nas], nodes: [node('pve2', { uptimeSeconds: 60 }), node('pve3', { status: 'unknown' })] },
    );
    assert.doesNotMatch(fixture.headlines().join(), /nas/);
    await fixture.change({}, { nodes: [node('pve2', { uptimeSeconds: 700 })] });
    await fixture.clock.advance(5_000);
    const alarm = fixture.alarms().find(({ recordId }) => recordId.endsWith('/nas'));
    assert.deepEqual(
      [alarm?.kind, alarm?.code, alarm?.params, alarm?.impactMessage?.code],
      [
        'storageUnavailable',
        capacityAlarmMessages.storageUnavailableOnNodes.code,
        { nodes: 'pve2' },
        capacityAlarmMessages.writesAtRisk.code,
      ],
    );
    fixture.close();
  });

  it('report a node that stays out of memory, but not a brief peak', async () => {
    const fixture = await openAlarmFixture();
    const full = buildNode('pve2', { memoryBytes: 97 * 2 ** 30 });
    const pass = async (node: typeof full, minutes: number) => {
      for (let at = 0; at < minutes * 6; at += 1) {
        await fixture.change({}, { nodes: [node] });
        await fixture.clock.advance(9_000);
      }
    };
    const assertOutOfMemoryForTwoMinutes = () => {
      const [alarm] = fixture.alarms();
      assert.deepEqual(
        [alarm?.subject, alarm?.code, alarm?.impact],
        ['pve2', capacityAlarmMessages.outOfMemory.code, alarmMessages.guestsAffected({ count: 1 })],
      );
      assert.equal(Math.floor((fixture.clock.now() - (alarm?.sinceMs ?? 0)) / 60_000), 2);
    };
    await pass(full, 1);
    await pass(buildNode('pve2'), 1);
    await pass(full, 1);
    assert.ok(!fixture.kinds().includes('nodeExhausted'));
    await fixture.change(
      {},
      { guests: [buildGuest(300, { node: 'pve2', status: 'stopped', haManaged: 'notManaged' })] },
    );
    await pass(full, 2);
    assertOutOfMemoryForTwoMinutes();
    assert.deepEqual(
      fixture.alarms()[0]?.guests.map(({ label }) => label),
      ['VM 104 (web-2)'],
    );
    const named = fixture.model.guest(fixture.alarms()[0]?.guests[0]?.id ?? '');
    assert.ok(named);
    await fixture.change({}, { guests: [{ ...named, name: 'shop' }] });
    assert.equal(fixture.alarms()[0]?.guests[0]?.name, 'shop');
    fixture.clock.shiftWallClock(-3_600_000);
    await pass(full, 3);
    assertOutOfMemoryForTwoMinutes();
    fixture.close();
  });
});
