import type { ReplayResult } from './replay.ts';

/** Returns everything about a replay's alarms, notifications and states that does not depend on names. */
export function withoutNames({ alarms, sent, fleet, missingPaths }: ReplayResult) {
  return {
    alarms: alarms
      .map(
        ({ kind, severity, sinceMs, guests }) =>
          `${kind} ${severity} ${sinceMs} ${guests.map(({ vmid }) => vmid).sort()}`,
      )
      .sort(),
    sentCount: sent.length,
    missingCount: missingPaths.length,
    nodes: fleet.nodes.map(({ online }) => online),
    guests: fleet.guests.map(({ vmid, status }) => `${vmid} ${status}`),
  };
}
