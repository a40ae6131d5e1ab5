// Runs the benchmarks, prints the results as a table and writes them to bench-results.json. Nothing is asserted.
// Every figure depends on the machine's speed, so compare only figures from the same run.
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { editorNodeOption } from '../../scripts/lib/editorServer.ts';
import { measureActivation } from './activationBench.ts';
import { measureAggregator } from './aggregatorBench.ts';
import { measureAlarmAccuracy } from './alarmAccuracyBench.ts';
import { measureAlarms } from './alarmBench.ts';
import { measureConnections } from './connectionBench.ts';
import { measureConsole } from './consoleBench.ts';
import { measureDelivery } from './deliveryBench.ts';
import { measureEventLoop } from './eventLoopBench.ts';
import { measureFailover } from './failoverBench.ts';
import { combineRuns, type Figure, formatFigure } from './figure.ts';
import { measureFindings } from './findingsBench.ts';
import { measureFleetAlarms } from './fleetAlarmsBench.ts';
import { measureFleetSize } from './fleetSizeBench.ts';
import { measureGuestTable } from './guestTableBench.ts';
import { measureHaEngine } from './haBench.ts';
import { measureIntent } from './intentBench.ts';
import { measureLimits } from './limitsBench.ts';
import { measureNetBox } from './netboxBench.ts';
import { measureNotifications } from './notificationBench.ts';
import { measureOperate } from './operateBench.ts';
import { measureOverview } from './overviewBench.ts';
import { measurePage } from './pageBench.ts';
import { measurePredictions } from './predictionBench.ts';
import { measureRestart } from './restartBench.ts';
import { measureRollingUpdates } from './rollingBench.ts';
import { measureSizes } from './sizeBench.ts';
import { measureStorageRequestRate } from './storageRequestBench.ts';

const benchmarks = {
  sizes: measureSizes,
  aggregator: measureAggregator,
  failover: measureFailover,
  connections: measureConnections,
  intent: measureIntent,
  operate: measureOperate,
  rolling: measureRollingUpdates,
  limits: measureLimits,
  netbox: measureNetBox,
  ha: measureHaEngine,
  prediction: measurePredictions,
  restart: measureRestart,
  findings: measureFindings,
  console: measureConsole,
  alarms: measureAlarms,
  notifications: measureNotifications,
  delivery: measureDelivery,
  quiet: measureAlarmAccuracy,
  storage: measureStorageRequestRate,
  page: measurePage,
  guests: () => asExtensionHost('guests', measureGuestTable),
  'event-loop': () => asExtensionHost('event-loop', measureEventLoop),
  overview: measureOverview,
  activation: measureActivation,
  fleet: measureFleetSize,
  'fleet-alarms': measureFleetAlarms,
};
/** Former names that a release has documented. */
const aliases = new Map([['foresight', 'prediction']]);
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: 'string', default: '1' } },
});
const selected = positionals.map((name) => aliases.get(name) ?? name);
const runs = Number(values.runs);
const unknown = selected.filter((name) => !Object.hasOwn(benchmarks, name));
if (unknown.length > 0 || !Number.isInteger(runs) || runs < 1) {
  console.error(
    `Usage: npm run bench -- [--runs COUNT] [NAME…]\nNames: ${Object.keys(benchmarks).join(', ')}`,
  );
  process.exit(2);
}
const file = new URL('../../bench-results.json', import.meta.url);

/** Runs the benchmarks in a new process, so that no run inherits the heap or compiled code of another. */
function runInChild(names: readonly string[], nodeOptions = process.execArgv): Figure[] {
  execFileSync(process.execPath, [...nodeOptions, import.meta.filename, ...names], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return JSON.parse(readFileSync(file, 'utf8')).figures;
}

/** Runs a benchmark with the thread pool of the workbench's extension host, unless a size was given. */
async function asExtensionHost(name: string, measure: () => Promise<Figure[]>): Promise<Figure[]> {
  const hasPoolSize = process.execArgv.some((option) => option.startsWith('--v8-pool-size'));
  return hasPoolSize ? measure() : runInChild([name], [editorNodeOption]);
}

const figures: Figure[] = [];
if (runs > 1) figures.push(...combineRuns(Array.from({ length: runs }, () => runInChild(selected))));
else
  for (const [name, measure] of Object.entries(benchmarks))
    if (selected.length === 0 || selected.includes(name)) figures.push(...(await measure()));
for (const figure of figures) console.log(formatFigure(figure));
writeFileSync(file, `${JSON.stringify({ node: process.version, runs, figures }, null, 2)}\n`);
console.log(`written: bench-results.json, ${statSync(file).size} B`);
process.exit(0);
