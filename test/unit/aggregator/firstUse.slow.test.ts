import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from '../../../scripts/lib/base.mjs';
// The fake clock would pass its deadlines while these modules are compiled.
import '../../../src/aggregator/openChangeServices.ts';
import '../../../src/aggregator/registerOnDemandRoutes.ts';
import '../../../src/aggregator/serve/metrics/sendMetrics.ts';
import type { OpenedAggregator } from '../../../src/aggregator/openAggregator.ts';
import { apiKeyHeader } from '../../../src/contract/http/routeDefinition.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';
import { minuteMs } from '../../support/alarmLifecycle/steps.ts';

/** Returns the files and packages that are evaluated together with a file. */
function staticImportsOf(entry: string): string[] {
  const found = new Set([entry]);
  for (const file of found) {
    if (!file.startsWith('src/')) continue;
    const text = readFileSync(path.join(rootDir, file), 'utf8');
    for (const [, target = ''] of text.matchAll(/^(?:import|export) (?!type )(?:[^;']* from )?'(.+)';$/gm))
      found.add(target.startsWith('.') ? path.posix.join(file, '..', target) : target);
  }
  return [...found];
}

describe('the start of an aggregator', () => {
  it('evaluates no code for changes, NetBox, the plugin, MCP, OpenAPI or other commands', () => {
    const onFirstUse = [
      /\/changes\/workflows\/(?:operations\/(?:definitions|operation)|documents|guestPlans|uploads|consoleProxy|intentService)/,
      /\/changes\/(?:execution\/(?:irreversible|tasks\/taskRunner)|checks\/guards\/guardEffects)/,
      /\/rolling\/rollingService/,
      /^src\/netbox\/|\/netbox\/netbox(?:SyncService|Client)/,
      /\/aggregator\/plugin\/(?!backendLog)|\/contract\/plugin\/pluginRoutes/,
      /\/serve\/(?:mcp\/|openApi)/,
      /^src\/cli\/.*(?<!serve)Command\.ts$/,
      /^(?:ws|prom-client)$/,
    ];
    const files = staticImportsOf('src/cli/aggregator.ts');
    assert.ok(files.includes('src/aggregator/collect/clusterCollector.ts'));
    assert.deepEqual(
      files.filter((file) => onFirstUse.some((pattern) => pattern.test(file))),
      [],
    );
  });
});

describe('an aggregator that loads changes on first use', () => {
  let site: Site;
  let other: OpenedAggregator | undefined;
  beforeEach(async () => {
    site = new Site({ nodes: 1, guests: 2 });
    site.loadsOnDemand = true;
    await site.start();
    await site.request('PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'sim', allow_writes: true }],
    });
  });
  afterEach(async () => {
    if (other !== undefined) await site.waitFor(other.dispose());
    other = undefined;
    await site.dispose();
  });

  /** Starts a run with two steps, and stops its aggregator before the run has ended. */
  async function interruptRun(aggregator: OpenedAggregator, stop: () => Promise<void>): Promise<void> {
    const steps = [100, 101].map((vmid) => ({ verb: 'shutdown', vmid }));
    await aggregator.app.ready();
    const reply = await site.waitFor(
      aggregator.app.inject({
        method: 'POST',
        url: '/operate',
        headers: { [apiKeyHeader]: site.apiKey },
        payload: { run_uuid: 'run', cluster: 'sim', steps },
      }),
    );
    assert.equal(reply.statusCode, 202, reply.body);
    await stop();
  }
  const runState = async () => (await site.store.runs.find('run'))?.run.state;

  it('does not load them for the requests of a watching client', async () => {
    const lists = ['/intent/deletion-requests', '/intent/runs', '/audit', '/rolling-updates'];
    for (const url of ['/health', '/version', '/me', '/fleet', '/fleet/alarms', ...lists])
      await site.request('GET', url);
    assert.equal((await site.send('GET', '/metrics')).statusCode, 200);
    for (const url of ['/netbox', '/favicon.ico'])
      assert.equal((await site.send('GET', url)).statusCode, 404);
    await site.run(15 * minuteMs);
    assert.equal(site.aggregator.changes, null);
  });

  it('rejects a first request without a key, or with the wrong method', async () => {
    assert.equal((await site.send('POST', '/operate', {}, 'wrong')).statusCode, 401);
    for (const url of ['/operate', '/fleet']) assert.equal((await site.send('DELETE', url)).statusCode, 405);
    assert.equal((await site.send('GET', '/unknown')).statusCode, 404);
  });

  it('hides no route behind a parameter of another', async () => {
    const { paths } = await site.request<{ paths: Record<string, object> }>('GET', '/openapi.json');
    const { app } = site.aggregator;
    assert.ok('/fleet' in paths && '/operate' in paths);
    for (const [template, operations] of Object.entries(paths))
      for (const method of Object.keys(operations).map((name) => name.toUpperCase())) {
        const isOwn = app.hasRoute({
          method,
          url: template.replace(/\{(\w+)\}/g, ':$1').replace(/(.)\/$/, '$1'),
        });
        const isMatched = app.findRoute({ method, url: template.replace(/\{\w+\}/g, '1') }) !== null;
        assert.equal(isMatched, isOwn, `${method} ${template}`);
      }
  });

  it('finishes an interrupted run after a restart, without a request', async () => {
    await interruptRun(site.aggregator, () => site.start());
    assert.equal(await runState(), 'running');
    await site.run(3 * minuteMs);
    assert.equal(await runState(), 'done');
  });

  it('takes over the run of another process', async () => {
    const starter = await site.waitFor(site.openAggregator());
    await interruptRun(starter, () => site.waitFor(starter.dispose()));
    assert.equal(await runState(), 'running');
    await site.run(3 * minuteMs);
    assert.equal(await runState(), 'done');
  });

  it('loads them at the start if an approval request is open', async () => {
    await site.run(minuteMs);
    const { node, kind } =
      site.aggregator.collector.records('sim')?.guests.find(({ vmid }) => vmid === 100) ?? assert.fail();
    await site.request('POST', '/intent/deletion-requests', {
      cluster: 'sim',
      vmid: 100,
      node,
      kind,
    });
    await site.start();
    assert.notEqual(site.aggregator.changes, null);
  });

  it('loads them when the plugin registers a cluster with another process', async () => {
    other = await site.waitFor(site.openAggregator());
    const fields = { name: 'sim', ip_address: '192.0.2.1' };
    await other.writeServices?.store.plugin.save(
      { kind: 'proxmox', id: 1, cluster: 'sim', isAdded: false, fields, sealed: null },
      { actor: 'netbox', keyId: null },
    );
    await site.run(minuteMs);
    assert.notEqual(site.aggregator.changes, null);
  });
});
