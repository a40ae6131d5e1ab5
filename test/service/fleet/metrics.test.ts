import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { findReceiver } from '../../../scripts/lib/receivers.mjs';
import { clusterMetrics } from '../../../src/aggregator/serve/metrics/clusterMetrics.ts';
import { serverMetrics } from '../../../src/aggregator/serve/metrics/serverMetrics.ts';
import { storageMetrics } from '../../../src/aggregator/serve/metrics/storageMetrics.ts';
import { alarmRoutes } from '../../../src/contract/alarms/alarmRoutes.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { configFor, eventually, type Service, serviceKey, startService } from '../harness.ts';

const labKey = 'a-key-that-is-limited-to-the-lab-cluster';

const itWithPromtool = findReceiver('promtool') === undefined ? it.skip : it;

function promtool(args: readonly string[], input = ''): void {
  const { status, stdout, stderr } = spawnSync(findReceiver('promtool') ?? 'promtool', args, {
    input,
    encoding: 'utf8',
  });
  assert.equal(status, 0, `${stdout}${stderr}`);
}

describe('the example alert rules', () => {
  const file = fileURLToPath(new URL('../../../deploy/prometheus-rules.yml', import.meta.url));

  itWithPromtool('are accepted by promtool', () => promtool(['check', 'rules', file]));

  it('use only metrics that exist', () => {
    const known = [...clusterMetrics, ...storageMetrics, ...serverMetrics].map(({ name }) => name);
    const used = readFileSync(file, 'utf8').match(/proxbox_\w+/g) ?? [];
    assert.notEqual(used.length, 0);
    assert.deepEqual(
      used.filter((name) => !known.includes(name)),
      [],
    );
  });
});

describe('GET /metrics', () => {
  let service: Service;
  before(async () => {
    service = await startService({
      simulator: { clusters: ['lab', 'prod'], speed: 50 },
      config: (clusters) =>
        configFor(clusters, {
          apiKeys: [{ key: serviceKey }, { key: labKey, clusters: ['lab'] }],
          callDeadlineMs: 10_000,
        }),
    });
  });
  after(() => service.stop());

  const get = (path: string, key: string) =>
    fetch(`${service.url}${path}`, { headers: { authorization: `Bearer ${key}` } });
  const scrape = async (key = serviceKey) => (await get('/metrics', key)).text();
  const readSeries = async (): Promise<Record<string, number>> =>
    Object.fromEntries(
      [...(await scrape()).matchAll(/^(\w.*) (\S+)$/gm)].map(([, name, value]) => [name, Number(value)]),
    );
  const lab = (name: string, labels = '') => `proxbox_${name}{cluster="lab"${labels}}`;

  it('accepts a key as a bearer token, unlike other routes', async () => {
    const reply = await get('/metrics', serviceKey);
    assert.equal(reply.status, 200);
    assert.match(reply.headers.get('content-type') ?? '', /^text\/plain; version=0\.0\.4/);
    assert.equal((await get('/metrics', `${serviceKey}x`)).status, 401);
    assert.equal((await get('/fleet', serviceKey)).status, 401);
  });

  itWithPromtool('is accepted by promtool', async () => {
    await eventually(readSeries, (all) => lab('guests_down') in all);
    promtool(['check', 'metrics'], await scrape());
  });

  it('gives a limited key only its clusters', async () => {
    const text = await scrape(labKey);
    assert.match(text, /cluster="lab"/);
    assert.doesNotMatch(text, /prod|process_/);
    assert.match(await scrape(), /cluster="prod"[\s\S]*process_resident_memory_bytes \d/);
  });

  it('follows a cluster through a node failure and a loss of quorum', async () => {
    const powerOff = (node: string) =>
      service.simulator.world.command('lab', (behavior, nowMs) => behavior.setNodePower(node, false, nowMs));
    const healthy = await eventually(readSeries, (all) => lab('cluster_tolerates_node_failure') in all);
    assert.partialDeepStrictEqual(healthy, {
      [lab('cluster_quorate')]: 1,
      [lab('cluster_vote_margin')]: 1,
      [lab('nodes_down')]: 0,
      [lab('guests_down')]: 0,
      [lab('alarms', ',severity="critical"')]: 0,
    });

    powerOff('pve3');
    const degraded = await eventually(readSeries, (all) => (all[lab('guests_down')] ?? 0) > 0);
    assert.partialDeepStrictEqual(degraded, {
      [lab('cluster_quorate')]: 1,
      [lab('cluster_vote_margin')]: 0,
      [lab('nodes_down')]: 1,
      [lab('node_online', ',node="pve3"')]: 0,
    });
    await eventually(
      async () => {
        const { body } = await service.request('/fleet/alarms?cluster=lab&severity=critical');
        const listed = parseResponse(alarmRoutes.alarms.reply, body).alarms.length;
        return { listed, counted: (await readSeries())[lab('alarms', ',severity="critical"')] };
      },
      ({ listed, counted }) => listed > 0 && listed === counted,
    );

    powerOff('pve2');
    const inquorate = await eventually(readSeries, (all) => all[lab('cluster_quorate')] === 0);
    assert.equal(inquorate[lab('guests_down')], undefined);
  });

  it('has no quorum value for a cluster that cannot be read', async () => {
    const quorate = 'proxbox_cluster_quorate{cluster="prod"}';
    await eventually(readSeries, (all) => all[quorate] === 1);
    await service.fault('prod', { kind: 'refuse' });
    const unknown = await eventually(readSeries, (all) => all['proxbox_cluster_up{cluster="prod"}'] === 0);
    assert.equal(unknown[quorate], undefined);
    assert.equal(unknown[lab('cluster_up')], 1);
  });
});
