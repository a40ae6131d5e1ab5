import assert from 'node:assert/strict';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { capacityAlarmMessages } from '../../../../src/domain/alarms/rules/capacityAlarmMessages.ts';
import { dataProtectionAlarmMessages } from '../../../../src/domain/alarms/rules/dataProtectionAlarmMessages.ts';
import { notificationMessages } from '../../../../src/domain/notifications/notificationMessages.ts';
import { labelMessages } from '../../../../src/domain/text/labelMessages.ts';
import { buildGuest, buildLocalResources, buildStorage } from '../../../support/fleetBuilders.ts';
import { headline } from '../expectedText.ts';
import { notificationPattern, openNotificationFixture } from './support.ts';

const upid = 'UPID:pve1:1:1:1:vzdump:101:root@pam:';

describe('backup, replication and storage notifications', () => {
  it('link to the log of a failed backup and to a full storage', async () => {
    const fixture = await openNotificationFixture();
    const endMs = fixture.clock.now();
    fixture.change(
      {
        failedBackups: [
          {
            upid,
            node: 'pve1',
            vmid: 101,
            endMs,
            status: 'job errors',
            hasFailed: true,
            guests: null,
            isUpperBound: false,
          },
        ],
      },
      { storages: [buildStorage('local-lvm', { usedRatio: 0.97 })] },
    );
    await fixture.advance(30_000);
    const buttons = fixture
      .takeNotifications()
      .flatMap(({ buttons: list }) => list.map(({ label, argument }) => [label, argument]));
    assert.deepEqual(
      buttons.filter(([label]) => label !== notificationMessages.showAlarms()),
      [
        [alarmMessages.openTaskLog(), { connectionId: 'c0', cluster: 'prod', upid }],
        [alarmMessages.openStorage(), 'storage:c0.prod/local-lvm@pve1'],
      ],
    );
    fixture.close();
  });

  it('list two full storages with their own usage and impact', async () => {
    const fixture = await openNotificationFixture();
    const localResources = buildLocalResources({ storages: [{ name: 'fast', shared: false, use: 'disk' }] });
    fixture.change(
      {},
      {
        storages: [buildStorage('fast', { usedRatio: 0.97 }), buildStorage('slow', { usedRatio: 0.91 })],
        guests: [buildGuest(101, { localResources })],
      },
    );
    await fixture.advance(30_000);
    const item = (storage: string, percent: string, impact: string) =>
      notificationMessages.withImpact({
        headline: headline(
          capacityAlarmMessages.storage({ storage: labelMessages.localStorage({ storage, node: 'pve1' }) }),
          capacityAlarmMessages.storageFull({ percent }),
        ),
        impact,
      });
    assert.match(
      fixture.texts()[0] ?? '',
      notificationPattern(
        'prod',
        `${item('fast', '97%', capacityAlarmMessages.guestsAboutToStop({ count: 1 }))}, ${item('slow', '91%', capacityAlarmMessages.writesAtRisk())}`,
      ),
    );
    fixture.close();
  });

  it('report a failed replication', async () => {
    const fixture = await openNotificationFixture();
    fixture.change({
      failedReplications: [{ id: '101-0', vmid: 101, target: 'pve2', error: 'no route', lastSyncMs: null }],
    });
    await fixture.advance(10_000);
    assert.match(
      fixture.texts()[0] ?? '',
      notificationPattern(
        'prod',
        headline(
          dataProtectionAlarmMessages.replication({ node: 'pve2' }),
          dataProtectionAlarmMessages.failed(),
          dataProtectionAlarmMessages.notReplicated({ count: 1 }),
        ),
      ),
    );
    fixture.close();
  });
});
