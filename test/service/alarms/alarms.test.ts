import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { createFleetConnection } from '../../../src/client/fleetConnection.ts';
import { createHttpTransport } from '../../../src/client/httpTransport.ts';
import { alarmRoutes } from '../../../src/contract/alarms/alarmRoutes.ts';
import { type FleetAlarm, fleetAlarmSchema } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { severityOf } from '../../../src/domain/alarms/alarm.ts';
import { isListedAlarm } from '../../../src/domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../../src/domain/alarms/alarmText.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { configFor, eventually, type Service, serviceKey, startService, until } from '../harness.ts';

async function readAlarms(service: Service, query = ''): Promise<FleetAlarm[]> {
  const { status, body } = await service.request(`/fleet/alarms${query}`);
  assert.equal(status, 200);
  return parseResponse(alarmRoutes.alarms.reply, body).alarms;
}

/** Connects the extension's model to the stream. It runs no predictions, so some alarms can come only from the server. */
function openClient({ url }: Service, key: string) {
  const common = { clock: systemClock, logger: nullLogger };
  const tls = { verify: true, fingerprint: null, caFile: null };
  const http = createHttpTransport({ ...common, baseUrl: url, apiKey: async () => key, tls });
  const connection = createFleetConnection({
    ...common,
    client: async () => http,
    random: Math.random,
    pollIntervalMs: () => 5_000,
  });
  const model = new FleetModel(systemClock);
  model.setConnections([{ id: 'office', name: 'office', kind: 'aggregator', tls: null, connection }]);
  connection.watch();
  return {
    model,
    store: connection.store,
    close(): void {
      for (const part of [model, connection, http]) part.dispose();
    },
  };
}

describe('the alarms of an aggregator', () => {
  let service: Service;
  afterEach(() => service.stop());

  it('name an offline node and its guests, and can be filtered', async () => {
    service = await startService();
    service.simulator.world.command('lab', (behavior, nowMs) => behavior.setNodePower('pve3', false, nowMs));
    const isLost = ({ kind }: FleetAlarm): boolean => kind === 'nodeLost';
    const alarms = await eventually(
      () => readAlarms(service, '?cluster=lab&severity=critical'),
      (list) => list.some((alarm) => isLost(alarm) && alarm.guests.length > 0),
    );
    assert.ok(alarms.every(({ cluster, severity }) => cluster === 'lab' && severity === 'critical'));
    assert.partialDeepStrictEqual(alarms.find(isLost), {
      id: 'nodeLost node:lab/pve3',
      subject: 'pve3',
      acknowledgement: null,
    });
    assert.equal((await readAlarms(service, '?severity=warning')).some(isLost), false);
    assert.equal((await readAlarms(service, '?minSeverity=warning')).some(isLost), true);
    assert.equal((await service.request('/fleet/alarms?cluster=missing')).status, 404);
    assert.equal((await service.request('/fleet/alarms?severity=red')).status, 422);

    const history = await service.request('/fleet/alarms/history?cluster=lab&severity=critical');
    assert.partialDeepStrictEqual(history.body, {
      persistence: 'memory',
      alarms: [{ id: 'nodeLost node:lab/pve3', endedMs: null }],
      next: null,
    });
    const first = parseResponse(
      alarmRoutes.alarmHistory.reply,
      (await service.request('/fleet/alarms/history?limit=1')).body,
    );
    const older = await service.request(`/fleet/alarms/history?limit=1&before=${first.next}`);
    assert.notDeepEqual(parseResponse(alarmRoutes.alarmHistory.reply, older.body).alarms, first.alarms);
    assert.equal((await service.request('/fleet/alarms/history?before=x')).status, 422);
  });

  it('reach the extension unchanged, but only for the clusters of its key', async () => {
    const labKey = 'a-key-that-is-limited-to-the-lab-cluster';
    service = await startService({
      config: (clusters) =>
        configFor(clusters, { apiKeys: [{ key: serviceKey }, { key: labKey, clusters: ['lab'] }] }),
    });
    const all = openClient(service, serviceKey);
    const lab = openClient(service, labKey);
    const raised = () => {
      const { model } = all;
      const ofServer = model.alarms.all().filter(({ clusterId }) => clusterId === null);
      return [...ofServer, ...model.clusters().flatMap(({ id }) => model.alarms.raised(id))].filter(
        (alarm) => alarm.advisory === undefined && isListedAlarm(alarm),
      );
    };
    try {
      const own = {
        id: 'diskFull self',
        kind: 'diskFull',
        cluster: null,
        subject: 'aggregator',
        summary: 'Disk full',
      };
      service.alarms.setServerAlarms('test', [
        parseResponse(fleetAlarmSchema, { ...own, severity: 'warning', sinceMs: 1 }),
      ]);
      await until(() => raised().some(({ kind }) => kind === 'noFailureTolerance'));
      await eventually(
        () => readAlarms(service),
        (served) =>
          isDeepStrictEqual(
            served
              .flatMap(({ advisory, severity, summary }) => (advisory ? [] : `${severity} ${summary}`))
              .sort(),
            raised()
              .map((alarm) => `${severityOf(alarm)} ${staticHeadline(alarm)}`)
              .sort(),
          ),
      );
      await until(() => lab.store.alarmsOf('lab') !== undefined);
      assert.equal(all.store.alarmsOf(null)?.alarms.length, 1);
      assert.equal(lab.store.alarmsOf(null), undefined);
    } finally {
      all.close();
      lab.close();
    }
  });
});
