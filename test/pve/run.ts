// Runs the acceptance suite. Usage: node run.ts (cluster | simulator) [--grep TEXT] [--clean] [TEST FILES…]

import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import JsonLinesReporter from '../../scripts/lib/reporter.mjs';
import { enableWritesPhrase } from '../../src/contract/intent/settings.ts';
import { operationNames } from '../../src/contract/operate/operations.ts';
import { armHa, findLeftoverTags, removeRun } from './support/cleanup.ts';
import { Lab } from './support/lab.ts';
import { checkUnused, inspectCluster } from './support/preflight.ts';
import { Proxmox } from './support/proxmox.ts';
import { runFile, runFilesConcurrently } from './support/runFiles.ts';
import { RefusedError, readSettings, type Settings } from './support/settings.ts';
import { simulatedSettings, startSimulatedClusters } from './support/simulatedClusters.ts';
import {
  type Launcher,
  launchAccelerated,
  launchCommand,
  startAggregator,
} from './support/startAggregator.ts';

interface Target {
  readonly settings: Settings;
  readonly timing: { readonly pollMs: number; readonly waitMs: number };
  readonly launch: Launcher;
  /** Names of test files that do not apply. */
  readonly excludedFiles?: readonly string[];
}

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { grep: { type: 'string', short: 'g' }, clean: { type: 'boolean' } },
});
const [mode, ...namedFiles] = positionals;
const selected = namedFiles.map((file) => path.resolve(file));

// Each of the concurrent mocha instances listens for uncaught errors.
process.setMaxListeners(100);
const results = new EventEmitter();
new JsonLinesReporter(results);
const abortController = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => abortController.abort());

function filesIn(folder: 'guests' | 'cluster'): string[] {
  const directory = path.join(import.meta.dirname, folder);
  return readdirSync(directory)
    .filter((name) => name.endsWith('.test.ts'))
    .sort()
    .map((name) => path.join(directory, name));
}

/** Reports a step outside the test files like a test. */
async function check(title: string, body: () => Promise<void> | void): Promise<void> {
  const startedAt = performance.now();
  const test = () => ({ titlePath: () => [title], duration: performance.now() - startedAt });
  try {
    await body();
    results.emit('pass', test());
  } catch (error) {
    results.emit('fail', test(), error);
  }
}

/** Runs the selected tests on one cluster, and then removes what they created, whatever happened. */
async function testCluster({ settings, timing, launch, excludedFiles = [] }: Target): Promise<Lab> {
  const { signal } = abortController;
  const pve = new Proxmox({ ...settings, ...timing, signal });
  const layout = await inspectCluster(pve, settings);
  await checkUnused(pve, settings, layout);
  const aggregator = await startAggregator(settings, launch);
  const lab = new Lab({ pve, settings, layout }, aggregator, signal);
  const options = { results, signal, grep: flags.grep, title: `PVE ${layout.version}` };
  const isSelected = (file: string): boolean =>
    (selected.length === 0 || selected.includes(file)) &&
    !excludedFiles.includes(path.basename(file, '.test.ts'));
  try {
    await lab.aggregator.ok('PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: settings.clusterName, allow_writes: true }],
    });
    await runFilesConcurrently(filesIn('guests').filter(isSelected), lab, options);
    const clusterWide = filesIn('cluster').filter(isSelected);
    if (mode === 'cluster' && clusterWide.length > 0 && !signal.aborted)
      process.stdout.write('  Starting the cluster-wide tests\n');
    for (const file of clusterWide) await runFile(file, lab, options);
  } finally {
    await aggregator.stop();
    // This client ignores the interruption.
    const cleaner = new Proxmox({ ...settings, ...timing });
    try {
      if (lab.mustArmHa) await armHa(cleaner);
      await removeRun({ pve: cleaner, settings, layout }, lab.tag);
    } catch (error) {
      results.emit('fail', { titlePath: () => [options.title, 'cleanup'] }, error);
    }
  }
  return lab;
}

/** These follow a move of a configuration file, which no token can make. */
const needRootShell = ['await_move', 'start_moved', 'unfreeze'];

async function checkCoverage(labs: readonly Lab[]): Promise<void> {
  if (selected.length > 0 || flags.grep !== undefined || abortController.signal.aborted) return;
  await check('every operation has succeeded in a test, or its test was skipped', () => {
    const isCovered = (operation: string): boolean =>
      labs.some((lab) => lab.aggregator.succeeded.has(operation) || lab.skippedOperations.has(operation));
    assert.deepEqual(
      operationNames.filter((operation) => !isCovered(operation) && !needRootShell.includes(operation)),
      [],
    );
  });
}

async function testRealCluster(): Promise<void> {
  const settings = readSettings(process.env);
  const timing = { pollMs: 1_500, waitMs: 10 * 60_000 };
  if (flags.clean !== true)
    return checkCoverage([await testCluster({ settings, timing, launch: launchCommand })]);
  const pve = new Proxmox({ ...settings, ...timing, signal: abortController.signal });
  const target = { pve, settings, layout: await inspectCluster(pve, settings) };
  await check('removes what earlier runs left behind', async () => {
    for (const tag of await findLeftoverTags(target)) await removeRun(target, tag);
  });
}

async function testSimulator(): Promise<void> {
  const simulator = await startSimulatedClusters(['9.3', '9.2', '8.4']);
  try {
    const labs = simulator.clusters.map((cluster) =>
      testCluster({
        settings: simulatedSettings(cluster),
        timing: { pollMs: 100, waitMs: 150_000 },
        launch: launchAccelerated,
        excludedFiles: cluster.version === '8.4' ? ['haRules', 'disarm'] : ['haGroups'],
      }),
    );
    await checkCoverage(await Promise.all(labs));
  } finally {
    await simulator.close();
  }
}

try {
  const known = [...filesIn('guests'), ...filesIn('cluster')];
  const unknown = selected.find((file) => !known.includes(file));
  if (unknown !== undefined) throw new RefusedError(`${unknown} is not a test file of this suite.`);
  await (mode === 'cluster' ? testRealCluster() : testSimulator());
} catch (error) {
  const reportedError = error instanceof RefusedError ? { message: error.message } : error;
  results.emit('fail', { titlePath: () => ['the acceptance suite did not start'] }, reportedError);
}
results.emit('end');
