import assert from 'node:assert/strict';
import { alarmRoutes } from '../../src/contract/alarmRoutes.ts';
import type { FleetAlarm } from '../../src/contract/model/fleetAlarm.ts';
import { eventually, type Service, startService } from './harness.ts';

async function readAlarms(service: Service, query = ''): Promise<FleetAlarm[]> {
  const { status, body } = await service.ask(`/fleet/alarms${query}`);
  assert.equal(status, 200);
  return alarmRoutes.alarms.reply.parse(body).alarms;
}

describe('GET /fleet/alarms', function () {
  this.timeout(120_000);
  let service: Service;
  afterEach(() => service.stop());

  it('names an offline node and its guests, and filters by cluster and severity', async () => {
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
    assert.equal((await service.ask('/fleet/alarms?cluster=missing')).status, 404);
    assert.equal((await service.ask('/fleet/alarms?severity=red')).status, 422);

    const history = await service.ask('/fleet/alarms/history?cluster=lab&severity=critical');
    assert.partialDeepStrictEqual(history.body, {
      kept: 'memory',
      alarms: [{ id: 'nodeLost node:lab/pve3', endedMs: null }],
      next: null,
    });
    const first = alarmRoutes.alarmHistory.reply.parse(
      (await service.ask('/fleet/alarms/history?limit=1')).body,
    );
    const older = await service.ask(`/fleet/alarms/history?limit=1&before=${first.next}`);
    assert.notDeepEqual(alarmRoutes.alarmHistory.reply.parse(older.body).alarms, first.alarms);
    assert.equal((await service.ask('/fleet/alarms/history?before=x')).status, 422);
  });
});
