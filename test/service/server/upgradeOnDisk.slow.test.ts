import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { build } from '../../../esbuild.mjs';
import { apiKeyHeader } from '../../../src/contract/http/routeDefinition.ts';
import { startSimulator } from '../../../src/simulator/simulator.ts';
import { startProgram } from '../../support/processes.ts';

describe('a bundled aggregator whose files have been replaced', () => {
  it('still serves what it loads on first use', async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-upgrade-'));
    const outdir = path.join(folder, 'programs');
    const simulator = await startSimulator({ clusters: ['lab'], noActivity: true });
    const key = 'k'.repeat(32);
    const config = {
      clusters: simulator.clusters.map(({ name, url, token, fingerprint }) => ({
        name,
        endpoints: [{ url, token, fingerprint }],
      })),
      apiKeys: [{ key }],
      store: { sqlite: path.join(folder, 'store.db') },
    };
    const file = path.join(folder, 'config.json');
    try {
      writeFileSync(file, JSON.stringify(config), { mode: 0o600 });
      writeFileSync(path.join(folder, 'package.json'), '{"type":"module"}');
      await build({ only: 'aggregator', production: true, outdir });
      const server = await startProgram(path.join(outdir, 'aggregator.js'), [
        '--config',
        file,
        '--port',
        '0',
      ]);
      try {
        rmSync(outdir, { recursive: true });
        const { url } = server.ready as { readonly url: string };
        for (const route of ['/metrics', '/openapi.json', '/operate/clusters/lab/nodes/pve1/drain']) {
          const reply = await fetch(url + route, { headers: { [apiKeyHeader]: key } });
          assert.equal(reply.status, 200, `${route}: ${await reply.text()}`);
        }
      } finally {
        await server.stop();
      }
    } finally {
      await simulator.close();
      rmSync(folder, { recursive: true });
    }
  });
});
