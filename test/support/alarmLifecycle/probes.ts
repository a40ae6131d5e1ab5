import { CollectorSource } from '../../../src/aggregator/alarms/engine/collectorSource.ts';
import { incidentKey } from '../../../src/aggregator/store/records/incident.ts';
import type { Attention } from '../../../src/contract/alarms/attentionRoutes.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import type { Probe } from './scenario.ts';

/** The places where the product reports a problem. */

/** Reads the alarm engine, which the history and the channels ask whether an alarm has ended. */
export const alarmProbe: Probe = async (site, kind) => {
  const seen = new Map<string, FleetAlarm>();
  return async () => {
    const { alarms, collector } = site.aggregator;
    const current = alarms.withAdvisories.all().filter((alarm) => alarm.kind === kind);
    for (const alarm of current) seen.set(incidentKey(alarm), alarm);
    if (current.length > 0) return 'raised';
    return [...seen.values()].every((alarm) => collector.readers.length === 0 || alarms.canConfirmEnd(alarm))
      ? 'absent'
      : 'unknown';
  };
};

/** Reads the alarms as a route returns them. Any other problem also keeps the reply from looking healthy. */
export const replyProbe: Probe = async (site, kind) => async () => {
  const alarms = await site.waitFor(site.aggregator.alarms.read());
  if (alarms.some((alarm) => alarm.kind === kind)) return 'raised';
  return alarms.some(({ severity }) => severity !== 'info') ? 'unknown' : 'absent';
};

/** Reads the alarms of a client that has just connected. */
export const clientProbe: Probe = async (site, kind) => async () => {
  const { collector, alarms } = site.aggregator;
  const source = new CollectorSource(collector, site.clock);
  const model = new FleetModel(site.clock);
  source.start();
  for (const update of alarms.updates()) source.store.setAlarms(update.cluster, update);
  model.setConnections([{ id: 'editor', name: 'team', kind: 'aggregator', tls: null, connection: source }]);
  const isRaised = model.alarms.all().some((alarm) => alarm.kind === kind);
  model.dispose();
  source.dispose();
  return isRaised ? 'raised' : 'absent';
};

/**
 * Runs all checks for advisories. One is absent if the engine confirms its end, or if the attention view names no gap
 * that the healthy site did not have.
 */
export const attentionProbe: Probe = async (site, kind) => {
  const read = () => site.request<Attention>('GET', '/fleet/attention?maxAgeSeconds=0');
  const usualGaps = new Set((await read()).notChecked.map(({ reason }) => reason));
  const readEngine = await alarmProbe(site, kind);
  return async () => {
    const { items, notChecked, isLoading } = await read();
    const visibility = await readEngine();
    if (items.some((item) => item.kind === kind)) return 'raised';
    const hasGap = isLoading || notChecked.some(({ reason }) => !usualGaps.has(reason));
    return hasGap && visibility !== 'absent' ? 'unknown' : 'absent';
  };
};
