import assert from 'node:assert/strict';
import { formatUtcOffset, utcOffsetMinutes } from '../../../../src/base/formatTime.ts';
import { alarmUpdateSchema } from '../../../../src/contract/model/alarms/alarmUpdate.ts';
import { type Alarm, severityOf } from '../../../../src/domain/alarms/alarm.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { toAlarmDisplay, toFleetAlarm } from '../../../../src/domain/alarms/fleetAlarms.ts';
import { allClusters } from '../../../../src/domain/fleet/clusterNames.ts';
import { headerBanners } from '../../../../src/ui/banners/headerBanners.ts';
import { buildError, buildOfflineNode, buildSnapshot } from '../../../support/fleetBuilders.ts';
import { onlyConnection } from '../../ui/support.ts';
import { fleet, openAlarmFixture } from './support.ts';

const newerAlarm = {
  id: 'fanFailed node:prod/pve2',
  kind: 'fanFailed',
  severity: 'critical',
  cluster: 'prod',
  subject: 'pve2',
  summary: 'A fan of pve2 has failed',
  explanation: 'It stopped at 04:57.',
  sinceMs: 1,
};

describe('alarms that a server reports', () => {
  let fixture: Awaited<ReturnType<typeof openAlarmFixture>>;
  const report = (cluster: string | null, alarms: readonly object[], offset: number | null = null): void =>
    onlyConnection(fixture).store.setAlarms(
      cluster,
      alarmUpdateSchema.parse(JSON.parse(JSON.stringify({ cluster, alarms, utcOffsetMinutes: offset }))),
    );

  beforeEach(async () => {
    fixture = await openAlarmFixture();
  });
  afterEach(() => fixture.close());

  it('are displayed like the result of the local rule', async () => {
    await fixture.change({}, { nodes: [buildOfflineNode('pve3', fixture.clock.now())] });
    const [local] = fixture.alarms();
    const entry = fixture.model.clusterEntry(fixture.clusterId);
    assert.ok(local?.kind === 'nodeLost' && entry !== undefined);
    report('prod', [
      { ...toFleetAlarm(local, entry, fixture.clock.now()), display: toAlarmDisplay(local, true) },
    ]);
    const shown = ({
      id,
      recordId,
      subject,
      condition,
      impact,
      sinceMs,
      guests,
      actions,
    }: Alarm): unknown => ({
      id,
      recordId,
      subject,
      condition,
      impact,
      sinceMs,
      guests,
      actions: actions.map(({ label, action }) => [label, action]),
    });
    assert.equal(fixture.alarms()[0]?.reportedSeverity, 'critical');
    assert.deepEqual(fixture.alarms().map(shown), [shown(local)]);
  });

  it('replace the local rules, including for kinds that this version does not know', async () => {
    await fixture.change({}, { nodes: [buildOfflineNode('pve3', fixture.clock.now())] });
    report('prod', [newerAlarm, { ...newerAlarm, id: 'dust cluster:prod', kind: 'dust', severity: 'info' }]);
    assert.deepEqual(fixture.alarms().map(severityOf), ['critical', 'info']);
    assert.equal(fixture.alarms()[0]?.condition, newerAlarm.summary);
    assert.partialDeepStrictEqual(fixture.alarms()[0], { sinceMs: null, firstSeenMs: newerAlarm.sinceMs });
  });

  it("include the server's own alarms until it reports their end", () => {
    report(null, [{ ...newerAlarm, id: 'channelFailing ops', cluster: null, severity: 'warning' }]);
    assert.partialDeepStrictEqual(fixture.model.alarms.all(), [{ clusterId: null, connectionId: 'c0' }]);
    for (const page of [allClusters, fixture.clusterId])
      assert.deepEqual(
        headerBanners(fixture.model, page).map(({ tone }) => tone),
        ['warn'],
      );
    report(null, []);
    assert.deepEqual(fixture.model.alarms.all(), []);
  });

  it('do not hide a lost connection or stale data', async () => {
    report('prod', []);
    await fixture.clock.advance(70_000);
    assert.deepEqual(fixture.kinds(), ['unreachable']);

    await fixture.change({});
    report('prod', [newerAlarm]);
    const error = buildError({ code: 'connectionRefused', sinceMs: fixture.clock.now() });
    onlyConnection(fixture).setState({ kind: 'waiting', error, retryAtMs: 0 });
    await fixture.clock.advance(15_000);
    assert.deepEqual(fixture.kinds(), ['unreachable']);
  });

  it('are discarded when the server restarts, because it may be an older version', () => {
    report('prod', []);
    const nowMs = fixture.clock.now();
    const records = { ...fleet(), nodes: [buildOfflineNode('pve3', nowMs)] };
    onlyConnection(fixture).store.applySnapshot(
      buildSnapshot(records, { epoch: 'restarted', serverTimeMs: nowMs }),
      nowMs,
    );
    assert.ok(fixture.kinds().includes('nodeLost'));
  });

  it("cannot offer buttons that change the client's connection", () => {
    const action = { kind: 'connection', connectionId: 'c0', command: 'disableVerify' };
    const condition = { code: 'x', params: {}, text: 'x' };
    const display = {
      recordId: 'cluster:prod',
      condition,
      impact: null,
      actions: [{ label: 'Fix', action }],
    };
    report('prod', [{ ...newerAlarm, display: { ...display, timedCondition: null } }]);
    assert.partialDeepStrictEqual(fixture.alarms()[0], { condition: 'x' });
    assert.deepEqual(fixture.alarms()[0]?.actions, []);
  });

  it("name the server's time zone only if it differs", () => {
    const offset = utcOffsetMinutes(newerAlarm.sinceMs);
    report('prod', [newerAlarm], offset);
    assert.equal(fixture.alarms()[0]?.explanation, newerAlarm.explanation);
    report('prod', [newerAlarm], offset + 90);
    const note = alarmMessages.serverTimeZone({ zone: formatUtcOffset(offset + 90) });
    assert.equal(fixture.alarms()[0]?.explanation, `${newerAlarm.explanation} ${note}`);
  });
});
