import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { servedGuests } from '../alarmSimulation/surfaces.ts';
import { replay } from './replay.ts';

/** What the aggregator reported at one time of a replay. */
interface Moment {
  readonly alarms: readonly FleetAlarm[];
  /** The state of each guest, by VMID. */
  readonly guests: Readonly<Record<number, string>>;
}

/** Replays a compressed recording from the fixtures, and keeps what was reported along the way. */
export async function replayFixture(name: string) {
  const moments = new Map<number, Moment>();
  const result = await replay(
    new URL(`../fixtures/recordings/${name}.json.br`, import.meta.url),
    ({ alarms }, elapsedMs, clock) => {
      const states = servedGuests({ engine: alarms, clock }).map(({ vmid, state }) => [vmid, state]);
      moments.set(elapsedMs / 1000, { alarms: alarms.all(), guests: Object.fromEntries(states) });
    },
  );
  const sent = result.sent.filter(({ incident }) => incident.alarm.severity !== 'info');
  return {
    ...result,
    /** By the seconds since the start, in steps of five. */
    moments,
    raisedKinds: new Set([...moments.values()].flatMap(({ alarms }) => alarms.map(({ kind }) => kind))),
    /** What a channel for warnings has received, such as `started nodeLost`. */
    messages: sent.map(({ change, incident }) => `${change} ${incident.alarm.kind}`),
    /** Returns the first message about a kind of alarm. */
    firstSent: (kind: string) => sent.find(({ incident }) => incident.alarm.kind === kind)?.incident.alarm,
  };
}
