import assert from 'node:assert/strict';
import * as z from 'zod';
import { fleetAlarmSchema } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { drainPlanSchema } from '../../../src/contract/operate/drain.ts';
import { cephMessages } from '../../../src/ha/ceph/cephMessages.ts';
import type { SimCeph } from '../../../src/simulator/world/cephModel.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { eventually, type Service, serviceKey, startService } from '../harness.ts';
import { startIntentService } from '../intentHarness.ts';

describe('Ceph through the aggregator', () => {
  let service: Service;
  let ceph: SimCeph;
  before(async () => {
    service = await startService({ simulator: { clusters: ['prod'] } });
    const simulated = service.simulator.world.cluster('prod').world.ceph;
    assert.ok(simulated !== null);
    ceph = simulated;
  });
  after(() => service.stop());

  const stopOsdsOf = (...nodes: string[]): void => {
    for (const osd of ceph.osds) osd.isStopped = nodes.includes(osd.node);
  };
  const refreshAndAsk = async (path: string) => {
    await service.request('/fleet/refresh', { method: 'POST' });
    return service.request(path);
  };
  const cephAlarms = async () =>
    z
      .object({ alarms: z.array(fleetAlarmSchema) })
      .parse((await refreshAndAsk('/fleet/alarms')).body)
      .alarms.filter(({ kind }) => kind.startsWith('ceph'));

  it('names the frozen guests, and resolves the alarm once the OSDs are back', async () => {
    stopOsdsOf('px-03', 'px-04', 'px-05');
    await eventually(cephAlarms, (alarms) =>
      alarms.some(
        ({ kind, severity, guests }) =>
          kind === 'cephBlocked' && severity === 'critical' && guests.some(({ vmid }) => vmid === 1001),
      ),
    );
    const blocked = /^proxbox_ceph_io_blocked\{cluster="prod",storage="ceph-vm"\} 1$/m;
    const metrics = await fetch(`${service.url}/metrics`, { headers: { 'x-proxbox-api-key': serviceKey } });
    assert.match(await metrics.text(), blocked);
    stopOsdsOf();
    await eventually(cephAlarms, (alarms) => alarms.length === 0);
  });
});

describe('the drain plan on Ceph', () => {
  it('warns against powering off a node whose monitor is needed', async () => {
    const service = await startIntentService({ clusters: ['lab', 'prod'] });
    try {
      await service.admin('/ceph', { stoppedMonitors: ['px-04', 'px-05'] }, 'prod');
      const warning = messagePattern(cephMessages.monitorsLoseQuorum, { left: 2, total: 5, needed: 3 });
      await eventually(
        () => service.request('mira', 'GET', '/operate/clusters/prod/nodes/px-01/drain'),
        ({ body }) => parseResponse(drainPlanSchema, body).warnings.some((text) => warning.test(text)),
      );
    } finally {
      await service.stop();
    }
  });
});
