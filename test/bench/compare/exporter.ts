import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { devNull } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, rootDir } from '../../../scripts/lib/base.mjs';
import { minuteMs } from '../../../src/base/units.ts';
import type { SimulatedCluster } from '../../../src/simulator/simulator.ts';
import { freePort, startOwned, waitUntil } from '../../support/processes.ts';
import type { Usage } from '../size/usage.ts';
import { usageOf } from './processUsage.ts';

/** The simulator lacks the routes of these collectors, and one missing route fails a whole scrape. */
const disabledCollectors = ['--no-collector.backup-info', '--no-collector.subscription'];
/** The exporter closes an idle connection after two seconds, which would fail a request that reuses it. */
const headers = { connection: 'close' };
const version = '3.10.2';

/** Returns `BENCH_EXPORTER`, or else installs the exporter once. Returns `null` if that fails. */
export function findExporter(): string | null {
  const folder = path.join(rootDir, '.cache', 'pve-exporter');
  const command = process.env.BENCH_EXPORTER ?? path.join(folder, 'bin', 'pve_exporter');
  if (process.env.BENCH_EXPORTER !== undefined || existsSync(command)) return command;
  try {
    execFileSync('python3', ['-m', 'venv', folder]);
    execFileSync(path.join(folder, 'bin', 'pip'), ['install', `prometheus-pve-exporter==${version}`]);
    return command;
  } catch (error) {
    console.error(`The exporter is omitted, because it could not be installed: ${messageOf(error)}`);
    return null;
  }
}

/** Runs prometheus-pve-exporter, scrapes each cluster and node once a minute, and returns its usage. Needs Linux. */
export async function scrapeExporter(
  command: string,
  clusters: readonly SimulatedCluster[],
  token: string,
  durationMs: number,
): Promise<Usage[]> {
  const address = `127.0.0.1:${await freePort()}`;
  const [user = '', name = '', secret = ''] = token.split(/[!=]/);
  const exporter = startOwned(command, ['--web.listen-address', address, ...disabledCollectors], {
    env: {
      PVE_USER: user,
      PVE_TOKEN_NAME: name,
      PVE_TOKEN_VALUE: secret,
      PVE_VERIFY_SSL: 'false',
      PYTHONWARNINGS: 'ignore',
      // Otherwise, it loads the system's certificates for each connection.
      SSL_CERT_FILE: devNull,
    },
  });
  const scrape = async (url: string, scope: string): Promise<void> => {
    const reply = await fetch(`http://${address}/pve?target=${new URL(url).host}&${scope}`, {
      headers,
      signal: AbortSignal.timeout(minuteMs),
    });
    await reply.arrayBuffer();
    if (!reply.ok) throw new Error(`The exporter could not read ${url}:\n${exporter.output()}`);
  };
  try {
    await waitUntil('the exporter', () => fetch(`http://${address}/`, { headers }), minuteMs);
    const startMs = Date.now();
    const usages = [usageOf(exporter.survivors(), startMs)];
    for (let endMs = startMs + minuteMs; endMs <= startMs + durationMs; endMs += minuteMs) {
      for (const { url, nodes, endpoints } of clusters) {
        await scrape(url, 'cluster=1&node=0');
        for (const index of nodes.keys()) await scrape(endpoints[index]?.url ?? url, 'cluster=0&node=1');
      }
      if (Date.now() > endMs) {
        console.error(
          `The exporter is omitted, because it cannot read ${clusters.length} clusters in a minute.`,
        );
        return [];
      }
      await sleep(endMs - Date.now());
      usages.push(usageOf(exporter.survivors(), endMs));
    }
    return usages;
  } finally {
    await exporter.stop();
  }
}
