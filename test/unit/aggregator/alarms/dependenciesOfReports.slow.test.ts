import assert from 'node:assert/strict';
import type { OpenedAggregator } from '../../../../src/aggregator/openAggregator.ts';
import { queryRoutes } from '../../../../src/contract/fleet/queryRoutes.ts';
import { apiKeyHeader, routePath } from '../../../../src/contract/http/routeDefinition.ts';
import type { FleetAlarm } from '../../../../src/contract/model/alarms/fleetAlarm.ts';
import { nodeStopCheckSchema } from '../../../../src/contract/model/fleetQueries.ts';
import { whatIfSchema } from '../../../../src/contract/model/whatIf.ts';
import { parseWire } from '../../../../src/contract/wireNames.ts';
import { backupAlarmMessages } from '../../../../src/domain/alarms/rules/backupAlarmMessages.ts';
import { lostMountMessages } from '../../../../src/domain/alarms/rules/lostMountMessages.ts';
import { type FieldDescription, playFieldReport } from '../../../support/recordings/playFieldReport.ts';
import { replayKey } from '../../../support/recordings/replay.ts';
import { itWith, referenceData } from '../../../support/referenceData.ts';

const folder = referenceData('findings/0.8.0/field/');
const it = itWith(folder);

type Variation = (description: FieldDescription) => unknown;
const withStorage =
  (name: string, fields: object): Variation =>
  ({ storages }) => {
    storages[name] = { ...storages[name], ...fields };
  };

describe('a NAS in a guest', function () {
  this.timeout(60_000);

  /** Returns what the aggregator predicts for the node of the NAS. */
  async function predict(vary?: Variation) {
    let replies: Promise<{ body: string }[]> | undefined;
    const ask = ({ app, collector }: OpenedAggregator, elapsedMs: number) => {
      if (elapsedMs !== 120_000) return;
      const cluster = collector.snapshot().clusters[0]?.key ?? '';
      const headers = { [apiKeyHeader]: replayKey };
      const stopPath = routePath(queryRoutes.okToStop.path, { cluster, node: 'pve1' });
      replies = Promise.all([
        app.inject({ method: 'POST', url: '/fleet/what-if', headers, payload: { cluster, nodes: ['pve1'] } }),
        app.inject({ url: `${stopPath}?ignoreGuests=true`, headers }),
      ]);
    };
    const { sent } = await playFieldReport('nas-in-a-guest', ask, folder, vary);
    const [whatIf, stop] = ((await replies) ?? []).map(({ body }) => JSON.parse(body));
    const { resources, frozen } = parseWire(whatIfSchema, whatIf).data ?? assert.fail('no prediction');
    return {
      outcomes: resources.map(({ sid, outcome }) => `${sid} ${outcome}`),
      frozen: frozen.map(({ sid, storage, servedBy }) => [sid, storage, servedBy]),
      verdict: nodeStopCheckSchema.parse(stop).verdict,
      sent: sent.map(({ incident: { alarm } }) => alarm.kind),
    };
  }

  it('takes its users down with its node', async () => {
    assert.deepEqual(await predict(), {
      outcomes: ['vm:101 fails'],
      frozen: [['vm:102', 'tank', 'VM 100 (nas)']],
      verdict: 'unsafe',
      sent: ['noFailureTolerance'],
    });
  });

  it('does not matter if another machine serves the storage', async () => {
    assert.deepEqual(await predict(withStorage('tank', { server: '192.0.2.60' })), {
      outcomes: ['vm:101 recovers'],
      frozen: [],
      verdict: 'safe',
      sent: [],
    });
  });
});

describe('a directory storage on the system disk', function () {
  this.timeout(60_000);

  const alarmsOf = async (name: string, vary?: Variation) =>
    (await playFieldReport(name, undefined, folder, vary)).alarms.filter(
      ({ advisory }) => advisory === undefined,
    );
  const offersBackup = ({ remedies = [] }: FleetAlarm): boolean =>
    remedies.some(({ verb }) => verb === 'backup');

  it('explains the backups that its lost mount hides', async () => {
    const alarms = await alarmsOf('mount-lost');
    assert.deepEqual(
      alarms.map(({ kind }) => kind),
      ['storageNotMounted', 'backupMissing'],
    );
    assert.equal(alarms[1]?.nextStep, lostMountMessages.mountFirst({ storage: 'vault' }));
    assert.match(JSON.stringify(alarms[0]), /mount \/mnt\/vault && pvesm set vault --is_mountpoint yes/);
    assert.ok(!alarms.some(offersBackup));
  });

  it('does not get is_mountpoint if other nodes have their own directory', async () => {
    const alarms = await alarmsOf('mount-lost-for-days', (description) =>
      Object.assign(description, { nodes: { pve1: {}, pve2: {}, pve3: {} } }),
    );
    const commands = alarms.flatMap(({ kind, remedies = [] }) =>
      kind === 'storageNotMounted' ? remedies.map(({ command }) => command) : [],
    );
    assert.deepEqual([...new Set(commands)], ['mount /mnt/vault']);
  });

  it('is still reported after jobs have written to it', async () => {
    const alarms = await alarmsOf('mount-lost-for-days');
    assert.deepEqual(
      alarms.map(({ kind }) => kind),
      ['storageNotMounted'],
    );
  });

  it('is no problem if it has always been there', async () => {
    const alarms = await alarmsOf('mount-lost-for-days', withStorage('vault', { mountLostHoursAgo: 10_000 }));
    assert.deepEqual(alarms, []);
  });

  it('is not assumed if backups were deleted from a mounted storage', async () => {
    const alarms = await alarmsOf(
      'mount-lost',
      withStorage('vault', { mountLostHoursAgo: undefined, listsNothing: true }),
    );
    assert.deepEqual(
      alarms.map(({ kind, nextStep }) => [kind, nextStep]),
      [['backupMissing', backupAlarmMessages.missingNextStep()]],
    );
    assert.ok(alarms.every(offersBackup));
  });
});
