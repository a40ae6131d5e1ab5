// Runs the benchmarks, prints the results as a table and writes them to bench-results.json. Nothing is asserted.
// Every figure depends on the machine's speed, so compare only figures from the same run.
import { statSync, writeFileSync } from 'node:fs';
import { measureActivation } from './activationBench.ts';
import { measureAggregator } from './aggregatorBench.ts';
import { measureAlarmAccuracy } from './alarmAccuracyBench.ts';
import { measureAlarms } from './alarmBench.ts';
import { measureConnections } from './connectionBench.ts';
import { measureConsole } from './consoleBench.ts';
import { measureDelivery } from './deliveryBench.ts';
import { measureEventLoop } from './eventLoopBench.ts';
import { measureFailover } from './failoverBench.ts';
import type { Figure } from './figure.ts';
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
  foresight: measurePredictions,
  restart: measureRestart,
  findings: measureFindings,
  console: measureConsole,
  alarms: measureAlarms,
  notifications: measureNotifications,
  delivery: measureDelivery,
  quiet: measureAlarmAccuracy,
  storage: measureStorageRequestRate,
  page: measurePage,
  guests: measureGuestTable,
  'event-loop': measureEventLoop,
  overview: measureOverview,
  activation: measureActivation,
  fleet: measureFleetSize,
  'fleet-alarms': measureFleetAlarms,
};
const selected = process.argv.slice(2);
const unknown = selected.filter((name) => !Object.hasOwn(benchmarks, name));
if (unknown.length > 0) {
  console.error(
    `bench: no ${unknown.join(', ')}. There are ${Object.keys(benchmarks).join(', ')}; none named: all.`,
  );
  process.exit(2);
}
const figures: Figure[] = [];
for (const [name, measure] of Object.entries(benchmarks))
  if (selected.length === 0 || selected.includes(name)) figures.push(...(await measure()));
for (const { name, value, unit, goal } of figures) {
  const shown = `${Number(value.toFixed(value < 10 ? 2 : 0))} ${unit}`;
  console.log(
    `${name.padEnd(72)} ${shown.padStart(12)}${goal === undefined ? '' : `   goal ≤ ${goal} ${unit}${value > goal ? '   MISSED' : ''}`}`,
  );
}
const file = new URL('../../bench-results.json', import.meta.url);
writeFileSync(file, `${JSON.stringify({ node: process.version, figures }, null, 2)}\n`);
console.log(`written: bench-results.json, ${statSync(file).size} B`);
process.exit(0);
