import assert from 'node:assert/strict';
import { queryRoutes } from '../../../src/contract/fleet/queryRoutes.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { eventually } from '../harness.ts';
import { type IntentService, startIntentService } from '../intentHarness.ts';

describe('the query routes', () => {
  let service: IntentService;
  before(async () => {
    service = await startIntentService({ hasRack: true, pollIntervalMs: 500 });
  });
  after(() => service.stop());
  const get = (path: string) => service.request('mira', 'GET', path);
  const guests = async (query: Record<string, string>) =>
    parseResponse(
      queryRoutes.guestStates.reply,
      (await get(`/fleet/guest-states?${new URLSearchParams(query)}`)).body,
    );

  it('page through the matches, and state the age of the data', async () => {
    const all = await guests({ cluster: 'lab', q: '!is:template' });
    const page = await guests({ cluster: 'lab', q: '!is:template', offset: '1', limit: '2' });
    assert.deepEqual(
      page.guests.map(({ vmid }) => vmid),
      [all.guests[1]?.vmid, all.guests[2]?.vmid],
    );
    assert.equal(page.total, all.guests.length);
    assert.deepEqual(
      page.clusters.map(({ cluster, error, ageMs }) => [cluster, error, typeof ageMs]),
      [['lab', null, 'number']],
    );
  });

  it('reject an unknown filter or cluster instead of returning nothing', async () => {
    for (const q of ['is:dwon', '!is:dwon', 'status:down', 'is:', 'mem>4', 'is:node'])
      assert.equal((await get(`/fleet/guest-states?q=${q}`)).status, 422, q);
    for (const q of ['vm:101', 'bc:24:11', '"status:down"', 'IS:Down'])
      assert.equal((await get(`/fleet/guest-states?q=${q}`)).status, 200, q);
    assert.equal((await get('/fleet/summary?cluster=other')).status, 404);
  });

  it('reject a node or cluster that does not exist, and list the known names', async () => {
    for (const [q, known] of [
      ['node:gone', /pve1/],
      ['cluster:gone', /lab/],
    ] as const) {
      const { status, body } = await get(`/fleet/guest-states?cluster=lab&q=${q}`);
      assert.equal(status, 422);
      assert.match(JSON.stringify(body), known);
    }
    assert.ok((await guests({ q: 'node:pve1' })).total > 0);
  });

  it('report a guest on blocked Ceph as frozen, although Proxmox lists it as running', async () => {
    await service.admin('/ceph', { stoppedOsds: [0, 1, 2, 3] }, 'rack');
    await service.request('mira', 'POST', '/fleet/refresh');
    const frozen = await eventually(
      () => guests({ q: 'is:frozen' }),
      ({ total }) => total > 0,
    );
    assert.deepEqual(
      frozen.guests.map(({ cluster, state, reportedStatus }) => [cluster, state, reportedStatus]),
      [['rack', 'frozen', 'running']],
    );
    assert.equal((await guests({ cluster: 'rack', q: 'is:running' })).total, 0);
    const [rack] = parseResponse(
      queryRoutes.summary.reply,
      (await get('/fleet/summary?cluster=rack')).body,
    ).clusters;
    assert.deepEqual([rack?.guests.frozen, rack?.guests.running], [1, 0]);
  });
});
