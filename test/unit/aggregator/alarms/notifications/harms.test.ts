import assert from 'node:assert/strict';
import { webhookBody } from '../../../../../src/aggregator/alarms/notifications/channels/formats/webhook.ts';
import { notificationText } from '../../../../../src/aggregator/alarms/notifications/notificationText.ts';
import { notificationTextMessages as texts } from '../../../../../src/aggregator/alarms/notifications/notificationTextMessages.ts';
import { notificationLevel } from '../../../../../src/aggregator/store/records/incident.ts';
import type { FleetAlarm } from '../../../../../src/contract/model/alarms/fleetAlarm.ts';
import { ChannelTrial } from '../../../../support/notifications/channelTrial.ts';
import { clusterWideAlarm, nodeAlarm } from '../../../../support/notifications/fakeFleet.ts';

describe('an alarm that is not repaired', () => {
  let trial: ChannelTrial;
  beforeEach(async () => {
    trial = new ChannelTrial();
    await trial.start({ type: 'webhook' });
  });
  const about = (kind: string, ...vmids: number[]): FleetAlarm =>
    clusterWideAlarm(kind, {
      severity: 'warning',
      sinceMs: trial.clock.now(),
      guests: vmids.map((vmid) => ({ vmid, name: `g${vmid}` })),
    });
  const end = () => trial.channel.messages.findLast(({ status }) => status === 'resolved') ?? assert.fail();
  const changes = () => trial.channel.messages.flatMap(({ events }) => events.map(({ change }) => change));

  for (const [threat, harm] of [
    ['backupsExposed', 'backupsPruned'],
    ['backupStalled', 'backupFailed'],
    ['zfsPoolUnhealthy', 'storageUnavailable'],
    ['thinMetadataFull', 'storageUnavailable'],
    ['cephDegraded', 'cephBlocked'],
  ] as const) {
    it(`reports ${harm} at the end of ${threat}`, async () => {
      await trial.show(900, about(threat, 100));
      await trial.show(120, about(harm, 100));
      const { title } = notificationText(end());
      assert.ok(title.includes(harm) && !title.includes(texts.resolved()), title);
      assert.equal(notificationLevel(end()), 'warning');
      assert.deepEqual(webhookBody(end()).harms, [{ id: about(threat).id, summary: harm }]);
    });

    it(`resolves ${threat} beside ${harm} of another guest`, async () => {
      await trial.show(900, about(threat, 100));
      await trial.show(120, about(harm, 101));
      assert.equal(notificationLevel(end()), 'resolved');
    });
  }

  it('announces each further pruning', async () => {
    const first = about('backupsPruned', 100);
    await trial.show(900, first);
    await trial.show(900, first);
    await trial.show(900, about('backupsPruned', 100));
    assert.deepEqual(changes(), ['started', 'worsened']);
  });

  for (const wasRunning of [true, false])
    it(`${wasRunning ? 'reports the stop of a guest' : 'resolves a stopped guest'} without its disk`, async () => {
      const alarm = about('guestDiskMissing', 100);
      const stopped = { ...alarm, guests: alarm.guests.map((guest) => ({ ...guest, isDown: true })) };
      await trial.show(900, wasRunning ? alarm : stopped);
      await trial.show(900, stopped);
      await trial.show(900);
      assert.deepEqual(changes(), ['started', ...(wasRunning ? ['worsened'] : []), 'resolved']);
      assert.equal(notificationLevel(end()), wasRunning ? 'warning' : 'resolved');
    });

  for (const [wasIsolated, wasReset] of [
    [true, true],
    [true, false],
    [false, true],
  ])
    it(`${wasIsolated && wasReset ? 'reports the reset of' : 'resolves'} an ${wasIsolated ? 'isolated' : 'offline'} node that returns ${wasReset ? 'with' : 'without'} a boot`, async () => {
      trial.fleet.respondingNodes = wasIsolated ? ['pve3'] : [];
      await trial.show(60, nodeAlarm('pve3'));
      trial.fleet.restartedNodes = wasReset ? ['pve3'] : [];
      await trial.show(60);
      assert.equal(notificationLevel(end()), wasIsolated && wasReset ? 'warning' : 'resolved');
    });

  for (const kind of ['backupsExposed', 'backupCorrupt', 'backupMissing', 'backupTooOld', 'replicationStale'])
    it(`announces a further guest in ${kind}, but not one that leaves`, async () => {
      await trial.show(900, about(kind, 100));
      await trial.show(900, about(kind, 100, 101));
      await trial.show(900, about(kind, 101));
      assert.deepEqual(changes(), ['started', 'worsened']);
    });

  for (const hadGuests of [true, false])
    it(`repeats nothing for an incident that 0.9.0 stored ${hadGuests ? 'with' : 'without'} its guests`, async () => {
      await trial.show(60, about('backupsExposed', 100));
      await trial.start(
        { type: 'webhook' },
        {
          ...trial.store,
          async claim(...args) {
            const state = (await trial.store.claim(...args)) ?? assert.fail();
            const incidents = state.incidents.map(({ alarm, baseline, ...incident }) => ({
              ...incident,
              alarm: hadGuests ? alarm : { ...alarm, guests: [] },
              baseline: { ...baseline, vmids: [] },
            }));
            return { ...state, incidents };
          },
        },
      );
      await trial.show(120, about('backupsExposed', 100));
      assert.deepEqual(changes(), ['started']);
      await trial.show(120, about('backupsExposed', 100, 101));
      assert.deepEqual(changes(), ['started', 'worsened']);
    });
});
