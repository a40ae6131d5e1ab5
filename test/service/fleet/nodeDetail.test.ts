import assert from 'node:assert/strict';
import { failedTasksSchema } from '../../../src/contract/model/failedTasks.ts';
import { guestDetailSchema } from '../../../src/contract/model/guests/guestDetail.ts';
import { nodeDetailSchema, nodePartNames } from '../../../src/contract/model/nodeDetail.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { serviceKey } from '../harness.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

describe('node details and tasks', () => {
  let service: TwoClusterService;
  before(async () => {
    service = await startTwoClusters();
  });
  after(() => service.stop());

  const get = (path: string) => service.request(serviceKey, 'GET', path);
  const nodePath = (cluster: string): string =>
    `/fleet/clusters/${cluster}/nodes/${service.opened.collector.records(cluster)?.nodes[1]?.name}`;
  const readAll = async (cluster: string) =>
    parseResponse(nodeDetailSchema, (await get(`${nodePath(cluster)}?parts=${nodePartNames.join()}`)).json());

  it('has every part, including the journal that Proxmox always compresses', async () => {
    const detail = await readAll('ours');
    for (const name of nodePartNames)
      assert.deepEqual([name, detail[name]?.error, detail[name]?.omittedRows], [name, null, 0]);
    assert.match(detail.status?.data?.kernel ?? '', /^\d+\.\d+.*-pve$/);
    assert.deepEqual(detail.network?.data?.find(({ name }) => name === 'vmbr0')?.ports, ['eno1']);
    assert.equal(detail.packages?.data?.[1]?.installedVersion, detail.status?.data?.managerVersion);
    assert.match(detail.log?.data?.[0] ?? '', /^\w{3} \d\d \d\d:\d\d:\d\d \S+ \S+: /);
  });

  it('rejects unknown nodes and invalid queries', async () => {
    assert.equal((await get('/fleet/clusters/ours/nodes/ghost')).status, 404);
    for (const query of [
      'parts=',
      'parts=log,',
      'parts=shadow',
      'lines=0',
      'lines=2001',
      'timeframe=century',
    ])
      assert.deepEqual([query, (await get(`${nodePath('ours')}?${query}`)).status], [query, 422]);
  });

  it('loses only the log if the token lacks Sys.Syslog', async () => {
    const { admin, clusters } = service.simulator;
    const [id, secret] = clusters.find(({ name }) => name === 'zebra')?.token.split('=') ?? [];
    const permissions = [{ path: '/', privileges: ['Sys.Audit', 'VM.Audit'] }];
    const changed = await fetch(`${admin.url}/clusters/zebra/tokens`, {
      method: 'POST',
      headers: { authorization: `Bearer ${admin.token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ action: 'set', id, secret, permissions }),
    });
    assert.equal(changed.status, 200);
    const detail = await readAll('zebra');
    assert.deepEqual(
      nodePartNames.filter((name) => detail[name]?.data === null),
      ['log'],
    );
    assert.equal(detail.log?.missingPrivilege, 'Sys.Syslog');
  });

  it('has the load history of an offline node, because every node keeps a copy', async () => {
    const path = `/fleet/clusters/zebra/nodes/${service.powerOffNode('zebra')}?parts=load`;
    const { load } = parseResponse(nodeDetailSchema, (await get(path)).json());
    assert.equal(load?.error, null);
    assert.ok(load.data?.some(({ cpuRatio }) => cpuRatio !== null));
  });

  it('names the person who started a task through the aggregator', async () => {
    const { vmid, node } =
      service.opened.collector
        .records('ours')
        ?.guests.find(({ kind, haManaged }) => kind === 'qemu' && haManaged !== 'managed') ?? assert.fail();
    const steps = [{ verb: 'snapshot', vmid, options: { name: 'before' } }];
    await service.request(serviceKey, 'POST', '/operate', { cluster: 'ours', run_uuid: 'run-1', steps });
    await service.opened.waitForRuns();
    const ofNode = parseResponse(
      failedTasksSchema,
      (await get(`/fleet/tasks?cluster=ours&node=${node}`)).json(),
    );
    const ofGuest = parseResponse(
      guestDetailSchema,
      (await get(`/fleet/clusters/ours/guests/${vmid}`)).json(),
    );
    for (const { tasks } of [ofNode, ofGuest])
      assert.deepEqual(
        tasks.flatMap(({ type, actor }) => (actor === undefined ? [] : [`${type} ${actor}`])),
        ['qmsnapshot root'],
      );
  });
});
