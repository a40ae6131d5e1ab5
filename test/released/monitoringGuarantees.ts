// Lists what monitoring systems and scripts depend on, in the format of currentGuarantees.ts.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { alarmKinds } from '../../src/domain/alarms/alarmKinds.ts';
import { waitUntil } from '../support/processes.ts';
import { fieldsOf } from './currentGuarantees.ts';
import { type MonitoringStore, switchNode } from './monitoringStore.ts';
import { aggregatorProgram, type RunningStore, runNode } from './runningStore.ts';

/** The simulated clusters have no series of thin pool metadata, and no HA resource in a wrong state. */
const unsimulatedMetrics = ['proxbox_thin_pool_metadata_used_ratio', 'proxbox_ha_resource_mismatch'];
const backupServerMetric = /\bproxbox_(?:backup_server|datastore)_/;

/** Returns the sorted list of guarantees. It powers a node of `prod` off and on. */
export async function monitoringGuarantees(running: MonitoringStore, key: string): Promise<string[]> {
  const lines = [
    ...alarmKinds.map((kind) => `Alarm kind ${kind}`),
    ...(await metricGuarantees(running, key, 'clusters')),
    ...(await outageGuarantees(running)),
  ];
  // This optional field is present only at some moments of an outage. The schema of the alarm routes covers it.
  return [...new Set(lines)].filter((line) => !line.includes('.isStatusUnknown')).sort();
}

/** Lists the names, types and labels of the metrics about clusters, or about backup servers. */
export async function metricGuarantees(
  running: RunningStore,
  key: string,
  subject: 'clusters' | 'backupServers',
): Promise<string[]> {
  const isSelected = (text: string): boolean =>
    backupServerMetric.test(text) === (subject === 'backupServers');
  const reference = readFileSync(path.join(rootDir, 'docs/reference/metrics.md'), 'utf8');
  const names = [...reference.matchAll(/^\| `(\w+)`/gm)].map(([, name = '']) => name);
  const scrape = await waitUntil(
    'a series of every metric',
    async () => {
      const { text } = await running.request(key, 'GET', '/metrics');
      return names
        .filter(isSelected)
        .every((name) => unsimulatedMetrics.includes(name) || text.includes(`# TYPE ${name} `))
        ? text
        : undefined;
    },
    120_000,
  );
  return [
    ...names.map((name) => `Metric ${name}`),
    ...[...scrape.matchAll(/^# TYPE (\w+) (\w+)$/gm)].map(([, name, type]) => `Metric ${name} is a ${type}`),
    ...[...scrape.matchAll(/^(\w+)\{(.*)\}/gm)].flatMap(([, name, labels = '']) =>
      [...labels.matchAll(/(\w+)="/g)].map(([, label]) => `Metric ${name} has the label ${label}`),
    ),
  ].filter(isSelected);
}

/** Lists the fields of the notifications and command outputs during the outage of a node. */
async function outageGuarantees(running: MonitoringStore): Promise<string[]> {
  const describe = (what: string, value: unknown): string[] =>
    fieldsOf(value).map(([field, item]) => `${what} has ${field}${item === null ? '' : ` (${typeof item})`}`);
  const firing = await switchNode(running, 'px-04', false);
  const lines = describe('A firing webhook', firing);
  for (const command of ['status --cluster prod --json', 'check --offline --json']) {
    const { status, stdout } = await runNode([
      aggregatorProgram,
      ...command.split(' '),
      '--config',
      running.configFile,
    ]);
    lines.push(`${command} ends with ${status} during an outage`, ...describe(command, JSON.parse(stdout)));
  }
  const resolved = await switchNode(running, 'px-04', true);
  const alert = running.alertmanager.requests
    .flatMap(({ text }) => JSON.parse(text))
    .find(({ labels }) => labels.kind === 'nodeLost');
  const hasKey = running.webhook.requests.some(({ headers }) => headers['idempotency-key'] === firing.id);
  return [
    ...lines,
    ...describe('A resolved webhook', resolved),
    ...describe('An Alertmanager alert', alert),
    ...(hasKey ? ['A webhook has its ID in Idempotency-Key'] : []),
  ];
}
