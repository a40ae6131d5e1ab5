import assert from 'node:assert/strict';
import { DeliveryError } from '../../../../../src/aggregator/alarms/notifications/channels/channel.ts';
import type { FleetAlarm } from '../../../../../src/contract/model/alarms/fleetAlarm.ts';
import { ChannelTrial } from '../../../../support/notifications/channelTrial.ts';
import { nodeAlarm } from '../../../../support/notifications/fakeFleet.ts';

const acknowledgement = { by: 'anna', atMs: 0, comment: null, expiresAtMs: null };
const lost = nodeAlarm('pve3');

describe('the delivery status of an alarm', () => {
  let trial: ChannelTrial;
  const statusOf = async (alarm: FleetAlarm) => {
    const delivery = await trial.explain(alarm);
    return `${delivery?.status} ${delivery?.reason}`;
  };
  beforeEach(() => {
    trial = new ChannelTrial();
  });

  for (const [reason, settings, fields] of [
    ['cluster', { clusters: ['lab'] }, {}],
    ['severity', { minSeverity: 'critical' }, { severity: 'warning' }],
    [
      'advisory',
      { minSeverity: 'info' },
      { kind: 'rebootPending', severity: 'info', advisory: { subjects: [] as string[] } },
    ],
    ['acknowledged', {}, { acknowledgement }],
    ['silenced', {}, { acknowledgement: { ...acknowledgement, silenceId: 's' } }],
    ['unreachable', { notifyWhenUnreachable: false }, { kind: 'heartbeatFailing', cluster: null }],
  ] as const)
    it(`is ${reason} if that is why nothing was sent`, async () => {
      await trial.start(settings);
      const alarm = nodeAlarm('pve3', fields);
      await trial.show(120, alarm);
      assert.deepEqual([await statusOf(alarm), trial.channel.lines], [`notSent ${reason}`, []]);
    });

  it('follows a message from its delay through a retry to its confirmation, and survives a restart', async () => {
    await trial.start();
    const full = nodeAlarm('nas', { kind: 'storageFull', sinceMs: trial.clock.now() });
    trial.channel.response = new DeliveryError('temporary', 'down');
    await trial.show(5, full);
    assert.equal(await statusOf(full), 'waiting settling');
    await trial.show(11, full);
    assert.partialDeepStrictEqual(await trial.explain(full), {
      status: 'waiting',
      reason: 'retrying',
      error: 'down',
      sentAtMs: null,
    });
    assert.doesNotMatch(JSON.stringify(await trial.explain(full, (cluster) => cluster === 'prod')), /down/);
    trial.channel.response = 'confirm';
    const beforeMs = trial.clock.now();
    await trial.show(5, full);
    const sent = await trial.explain(full);
    assert.ok(sent?.status === 'sent' && (sent.sentAtMs ?? 0) > beforeMs);
    await trial.start();
    assert.deepEqual(await trial.explain(full), sent);
  });

  it('is not "sent" for a message that was dropped', async () => {
    await trial.start();
    trial.channel.response = new DeliveryError('invalid', 'too long');
    await trial.show(5, lost);
    await trial.show(30, lost, nodeAlarm('pve4'));
    assert.equal(await statusOf(lost), 'notSent dropped');
  });

  it('names the alarm that it belongs to, unless the caller may not see that', async () => {
    await trial.start();
    const cause = nodeAlarm('zebra', { kind: 'backupServerUnreachable', cluster: null, explains: [lost.id] });
    await trial.show(30, cause, lost);
    assert.partialDeepStrictEqual(await trial.explain(lost), { status: 'notSent', partOf: { id: cause.id } });
    assert.doesNotMatch(JSON.stringify(await trial.explain(lost, (cluster) => cluster === 'prod')), /zebra/);
  });

  it('names the rate limit for an alarm that has returned without a message', async () => {
    await trial.start();
    let alarm = lost;
    for (let round = 0; round < 6; round += 1) {
      await trial.show(10);
      alarm = { ...lost, sinceMs: trial.clock.now() };
      await trial.show(5, alarm);
    }
    assert.equal(await statusOf(alarm), 'notSent rateLimit');
  });

  it("comes from the sender's stored state on a standby, and is unknown without the store", async () => {
    await trial.start();
    await trial.show(5, lost);
    const standby = { ...trial.store, claim: async () => null };
    await trial.start({}, standby);
    const later = nodeAlarm('pve4');
    await trial.show(5, lost, later);
    assert.deepEqual([await statusOf(lost), await statusOf(later)], ['sent null', 'waiting otherSender']);
    await trial.start({}, { ...standby, readRecords: () => Promise.reject(new Error('down')) });
    assert.equal(await statusOf(lost), 'unknown storeFailed');
  });
});
