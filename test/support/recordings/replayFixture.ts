import { apiKeyHeader } from '../../../src/contract/http/routeDefinition.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { servedGuests } from '../alarmSimulation/surfaces.ts';
import { replay, replayKey } from './replay.ts';

/** What the aggregator reported at one time of a replay. */
interface Moment {
  readonly alarms: readonly FleetAlarm[];
  /** The state of each guest, by VMID. */
  readonly guests: Readonly<Record<number, string>>;
}

/**
 * Replays a compressed recording from the fixtures, and keeps what was reported along the way.
 *
 * @param urls the routes to read, by the seconds since the start. Their bodies are returned as `responses`.
 */
export async function replayFixture<Body>(name: string, urls: Readonly<Record<number, string>> = {}) {
  const responses: Promise<Body>[] = [];
  const moments = new Map<number, Moment>();
  const result = await replay(
    new URL(`../fixtures/recordings/${name}.json.br`, import.meta.url),
    ({ alarms, app }, elapsedMs, clock) => {
      const url = urls[elapsedMs / 1000];
      if (url !== undefined)
        responses.push(
          app
            .inject({ method: 'GET', url, headers: { [apiKeyHeader]: replayKey } })
            .then(({ body }) => JSON.parse(body)),
        );
      const states = servedGuests({ engine: alarms, clock }).map(({ vmid, state }) => [vmid, state]);
      moments.set(elapsedMs / 1000, { alarms: alarms.all(), guests: Object.fromEntries(states) });
    },
  );
  const sent = result.sent.filter(({ incident }) => incident.alarm.severity !== 'info');
  return {
    ...result,
    responses: await Promise.all(responses),
    /** By the seconds since the start, in steps of five. */
    moments,
    raisedKinds: new Set([...moments.values()].flatMap(({ alarms }) => alarms.map(({ kind }) => kind))),
    /** What a channel for warnings has received, such as `started nodeLost`. */
    messages: sent.map(({ change, incident }) => `${change} ${incident.alarm.kind}`),
    /** Returns the first message about a kind of alarm. */
    firstSent: (kind: string) => sent.find(({ incident }) => incident.alarm.kind === kind)?.incident.alarm,
  };
}
