import assert from 'node:assert/strict';
import { parseClusterStatus } from '../../../../src/pve/clusterStatus.ts';
import { sendDestroy, toReadOnlyEndpoint } from '../../../../src/pve/pveClient.ts';
import { isolate, powerOff, powerOn, wait } from '../../../support/alarmLifecycle/steps.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { RecordedCluster } from '../../../support/recordings/recordedCluster.ts';
import { RecordedSite } from '../../../support/recordings/recordedSite.ts';

describe('recording a cluster', function () {
  this.timeout(60_000);
  let site: RecordedSite;
  beforeEach(() => {
    site = new RecordedSite({ addressing: 'everyNode' });
  });
  afterEach(() => site.dispose());

  async function recordAndServe(...call: Parameters<RecordedSite['record']>) {
    const clock = new FakeClock(site.clock.now());
    const cluster = new RecordedCluster(await site.record(...call), clock);
    return { clock, get: (endpoint: number, path: string) => cluster.get(endpoint, 'address', path) };
  }

  it('keeps the view of each side of a split', async () => {
    const { clock, get } = await recordAndServe([wait(15_000), isolate(2), wait(40_000)]);
    const readQuorum = () =>
      Promise.all(
        [0, 1, 2].map(async (index) =>
          parseClusterStatus(await get(index, '/cluster/status')).rows.some(({ quorate }) => quorate),
        ),
      );
    assert.deepEqual(await readQuorum(), [true, true, true]);
    clock.sleep(55_000);
    assert.deepEqual(await readQuorum(), [true, true, false]);
  });

  it('asks every address for its guests after the members have changed', async () => {
    const { replies } = await site.record([wait(15_000), isolate(2), wait(40_000)]);
    const lists = replies.filter(
      ({ path, sentAtMs }) => path === '/cluster/resources' && sentAtMs.some((atMs) => atMs > 15_000),
    );
    assert.deepEqual(new Set(lists.map(({ endpoint }) => endpoint)), new Set([0, 1, 2]));
  });

  it('keeps when an address was down, even if the aggregator used another one', async () => {
    const { clock, get } = await recordAndServe([
      wait(15_000),
      powerOff(1),
      wait(30_000),
      powerOn(1),
      wait(120_000),
    ]);
    clock.sleep(30_000);
    await assert.rejects(get(1, '/storage'), { code: 'connectionRefused' });
    clock.sleep(135_000);
    assert.deepEqual(await get(1, '/storage'), await get(0, '/storage'));
  });

  it('ends at the size limit with what it has, and sends no further request', async () => {
    const { durationMs, replies } = await site.record(wait(60_000), { maxBytes: 20_000 });
    assert.ok(durationMs < 60_000 && replies.length > 0);
    const count = site.requests.length;
    await site.run(60_000);
    assert.equal(site.requests.length, count);
  });

  it('uses endpoints that cannot write', async () => {
    const endpoint = toReadOnlyEndpoint(site.operatorApi);
    const guest = `/nodes/${site.nodes[0]}/qemu/100`;
    await assert.rejects(endpoint.write('POST', `${guest}/status/stop`, {}));
    await assert.rejects(endpoint[sendDestroy](guest));
    assert.deepEqual(site.requests, []);
  });
});
