import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { guestAlarmMessages } from '../../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { notificationMessages } from '../../../../src/domain/notifications/notificationMessages.ts';
import type { Notification } from '../../../../src/domain/notifications/notificationTypes.ts';
import { scheduleStartupSummary } from '../../../../src/domain/notifications/startupSummary.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  builtAtMs,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { openModel } from '../../ui/support.ts';
import { headline, noQuorumHeadline, offlineHeadline } from '../expectedText.ts';
import { openNotificationFixture } from './support.ts';

/** Returns the notifications that are shown at startup for one server. */
async function atStart(
  records: Partial<FleetRecords>,
  over: { isOn?: boolean; reported?: string } = {},
): Promise<Notification[]> {
  const { clock, model } = openModel({ c0: records });
  const reported: Notification[] = [];
  scheduleStartupSummary({
    model,
    clock,
    settings: { isEnabled: () => over.isOn !== false },
    hasReported: (id) => id === over.reported,
    notify: (notification) => reported.push(notification),
  });
  await clock.advance(9_999);
  assert.deepEqual(reported, []);
  await clock.advance(60_000);
  model.dispose();
  return reported;
}

/** Schedules the summary beside a fixture's monitor, and returns the list that receives it. */
function recordSummaries({ model, clock, monitor }: Awaited<ReturnType<typeof openNotificationFixture>>) {
  const summaries: Notification[] = [];
  scheduleStartupSummary({
    model,
    clock,
    settings: { isEnabled: () => true },
    hasReported: (id) => monitor.hasReported(id),
    notify: (summary) => summaries.push(summary),
  });
  return summaries;
}

const noQuorum = { quorum: { state: 'notQuorate', votes: 1, margin: -1 } } as const;
const inError = { resources: [buildResource(101, { cluster: 'lab', state: 'error' })] };

describe('startup summary', () => {
  it('leaves an alarm that has just started to its own notification', async () => {
    const fixture = await openNotificationFixture();
    const summaries = recordSummaries(fixture);
    await fixture.advance(8_000);
    fixture.change({}, { guests: [buildGuest(101, { node: 'pve4', status: 'io-error' })] });
    await fixture.advance(60_000);
    assert.deepEqual([summaries.length, fixture.texts().length], [0, 1]);
    fixture.close();
  });

  for (const delayMs of [1_000, 30_000])
    it(`alone reports a guest that was already halted if the guests load after ${delayMs} ms`, async () => {
      const fixture = await openNotificationFixture({
        records: { guests: [], resources: [] },
        cluster: { sections: { resources: { state: 'notLoaded', readAtMs: null } } },
      });
      const summaries = recordSummaries(fixture);
      await fixture.advance(delayMs);
      fixture.change({ sections: {} }, { guests: [buildGuest(101, { node: 'pve4', status: 'io-error' })] });
      await fixture.advance(60_000);
      assert.deepEqual([summaries.length, fixture.texts()], [1, []]);
      fixture.close();
    });

  it('does not wait forever for a cluster that is still loading', async () => {
    const loading = buildFleet('lab', { sections: { resources: { state: 'notLoaded', readAtMs: null } } });
    assert.equal((await atStart(joinFleets(buildFleet('prod', noQuorum), loading))).length, 1);
  });

  it('lists the failing clusters once, most severe first', async () => {
    const lab = { ...buildFleet('lab'), ...inError };
    const [reported, ...none] = await atStart(
      joinFleets(buildFleet('prod', noQuorum), lab, buildFleet('edge')),
    );
    assert.deepEqual(none, []);
    const alarms = [
      alarmMessages.withCluster({ cluster: 'prod', headline: noQuorumHeadline(1, 3, 3) }),
      alarmMessages.withCluster({
        cluster: 'lab',
        headline: headline(
          'guest-101 (VM 101)',
          guestAlarmMessages.inError(),
          guestAlarmMessages.inErrorImpact(),
        ),
      }),
    ].join('; ');
    assert.equal(reported?.text, notificationMessages.startupSummary({ count: 2, alarms }));
    assert.deepEqual(
      reported.buttons.map(({ argument }) => argument),
      ['all'],
    );
  });

  it('reports an offline node without its elapsed time', async () => {
    const [reported] = await atStart({
      clusters: [buildCluster()],
      nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs)],
      resources: [buildResource(101, { node: 'pve2' })],
    });
    assert.equal(
      reported?.text,
      notificationMessages.startupSummary({
        count: 1,
        alarms: alarmMessages.withCluster({ cluster: 'prod', headline: offlineHeadline('pve2', 1) }),
      }),
    );
  });

  it('is not shown for a healthy, small or already reported cluster, or if it is turned off', async () => {
    assert.deepEqual(await atStart(buildFleet('prod')), []);
    const small = { quorum: { votes: 2, expectedVotes: 2, neededVotes: 2, margin: 0 } };
    assert.deepEqual(await atStart(buildFleet('prod', small)), []);
    assert.deepEqual(await atStart(buildFleet('prod', noQuorum), { isOn: false }), []);
    assert.deepEqual(await atStart(buildFleet('prod', noQuorum), { reported: 'cluster:c0.prod' }), []);
  });
});
