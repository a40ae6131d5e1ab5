import assert from 'node:assert/strict';
import { waitUntil } from '../../../scripts/lib/processes.ts';
import { channelAlarm } from '../../../src/aggregator/alarms/notifications/deliveryAlarms.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { createFleetConnection } from '../../../src/client/fleetConnection.ts';
import { createHttpTransport } from '../../../src/client/httpTransport.ts';
import { createIntentClient } from '../../../src/client/intentClient.ts';
import type { Alarm } from '../../../src/domain/alarms/alarm.ts';
import { toSharedAlarm } from '../../../src/domain/alarms/suppression/sharedAcknowledgements.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { suppressionRows } from '../../../src/ui/silences/suppressionRows.ts';
import { type IntentService, type Person, people, startIntentService } from '../intentHarness.ts';

const waitMs = 30_000;

/** Connects a client for one person. Each client has its own connection name. */
function openConsole({ urls: [baseUrl = ''] }: IntentService, person: Person) {
  const http = createHttpTransport({
    baseUrl,
    apiKey: () => Promise.resolve(people[person]),
    tls: { verify: true, fingerprint: null, caFile: null },
    clock: systemClock,
    logger: nullLogger,
  });
  const client = () => Promise.resolve(http);
  const connection = createFleetConnection({
    client,
    clock: systemClock,
    logger: nullLogger,
    random: Math.random,
    pollIntervalMs: () => 5_000,
  });
  const intent = createIntentClient(client);
  const model = new FleetModel(systemClock);
  model.setConnections([{ id: `of-${person}`, name: person, kind: 'aggregator', tls: null, connection }]);
  const subscription = connection.watch();
  return {
    intent,
    lost: (): Alarm | undefined => model.alarms.all().find(({ kind }) => kind === 'nodeLost'),
    own: (): Alarm | undefined => model.alarms.all().find(({ kind }) => kind === 'aggregator'),
    suppressions: () => suppressionRows(model, null, systemClock.now()),
    acknowledgements: () => model.clusters()[0]?.record.acknowledgements,
    close(): void {
      subscription.dispose();
      model.dispose();
      connection.dispose();
      http.dispose();
    },
  };
}

describe('an acknowledged alarm', () => {
  it('is shown as acknowledged to other users until it ends', async () => {
    const service = await startIntentService();
    const mira = openConsole(service, 'mira');
    const tom = openConsole(service, 'tom');
    const power = (isOn: boolean): void =>
      service.simulator.world.command('lab', (behavior, nowMs) => behavior.setNodePower('pve3', isOn, nowMs));
    try {
      await waitUntil(
        'both to see the cluster',
        () => mira.acknowledgements() !== undefined && tom.acknowledgements() !== undefined,
        waitMs,
      );
      power(false);
      await waitUntil(
        'both to see the alarm',
        () => mira.lost() !== undefined && tom.lost() !== undefined,
        waitMs,
      );
      assert.equal(tom.lost()?.acknowledged, null);
      const alarm = 'nodeLost node:lab/pve3';
      await mira.intent.acknowledge('lab', { alarm, comment: 'PSU ordered' });
      const { body } = await service.request('tom', 'GET', '/fleet/alarms?cluster=lab');
      assert.partialDeepStrictEqual(body, {
        alarms: [
          { id: alarm, severity: 'critical', acknowledgement: { by: 'mira', comment: 'PSU ordered' } },
        ],
      });
      await waitUntil('tom to see it', () => tom.lost()?.acknowledged?.by === 'mira', waitMs);
      power(true);
      await waitUntil(
        'the alarm to end',
        () => tom.lost() === undefined && mira.lost() === undefined,
        waitMs,
      );
      await waitUntil(
        'the acknowledgement to be removed',
        () => tom.acknowledgements()?.length === 0,
        waitMs,
      );
    } finally {
      mira.close();
      tom.close();
      await service.stop();
    }
  });

  it('about the aggregator is shown to other users, who can remove the acknowledgement', async () => {
    const service = await startIntentService();
    const mira = openConsole(service, 'mira');
    const tom = openConsole(service, 'tom');
    try {
      service.opened[0]?.alarms.setServerAlarms('test', [
        channelAlarm('chat', { sinceMs: 1, reason: 'down' }),
      ]);
      const alarm = await waitUntil('mira to see the alarm', mira.own, waitMs);
      await mira.intent.acknowledge(null, { ...toSharedAlarm(alarm), comment: 'Chat is being moved' });
      await waitUntil('tom to see it', () => tom.own()?.acknowledged?.by === 'mira', waitMs);
      assert.partialDeepStrictEqual((await service.request('tom', 'GET', '/fleet/alarms')).body, {
        alarms: [{ cluster: null, acknowledgement: { by: 'mira', comment: 'Chat is being moved' } }],
      });
      const target = tom.suppressions()[0]?.target;
      assert.ok(target?.type === 'aggregator');
      await tom.intent.removeAcknowledgement(null, target.item);
      await waitUntil('mira to see the removal', () => mira.own()?.acknowledged === null, waitMs);
    } finally {
      mira.close();
      tom.close();
      await service.stop();
    }
  });

  it('keeps only existing guests, and must exist unless the request lists guests', async () => {
    const service = await startIntentService();
    try {
      await service.request('mira', 'POST', '/fleet/refresh');
      const sent = { alarm: 'nodeLost node:lab/pve3', guests: [104, 104, 777_777] };
      const { body } = await service.request('mira', 'POST', '/fleet/clusters/lab/acknowledgements', sent);
      assert.deepEqual(body.guests, [104]);
      const unknown = await service.request('mira', 'POST', '/fleet/clusters/lab/acknowledgements', {
        alarm: sent.alarm,
      });
      assert.deepEqual([unknown.status, unknown.body.reason], [404, 'unknown_alarm']);
    } finally {
      await service.stop();
    }
  });
});
