import { isOnRequest } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { AlarmOccurrence, AlarmStore, OccurrenceFilter } from '../../store/records/alarmStore.ts';

/** Creates the alarm history of an aggregator without a store. It keeps no rule state, because it ends with the process. */
export function createMemoryAlarmStore(): AlarmStore {
  /** The occurrences by row number, oldest first. */
  const occurrences = new Map<number, AlarmOccurrence>();
  const versions = new Map<string, unknown>();
  let lastRow = 0;
  const change = (row: number, fields: Partial<AlarmOccurrence>): void => {
    const occurrence = occurrences.get(row);
    if (occurrence?.endedMs === null) occurrences.set(row, { ...occurrence, ...fields });
  };
  return {
    backend: 'memory',
    listOpen: async () => [...occurrences.values()].filter(({ endedMs }) => endedMs === null),
    async open(alarm, observedAtMs) {
      for (const { alarm: other, endedMs } of occurrences.values())
        if (other.id === alarm.id && (endedMs === null || endedMs > observedAtMs)) return;
      lastRow += 1;
      occurrences.set(lastRow, { row: lastRow, alarm, seenMs: observedAtMs, endedMs: null });
    },
    replace: async (row, alarm) => change(row, { alarm }),
    async markSeen(rows, seenMs) {
      for (const row of rows) change(row, { seenMs });
    },
    end: async (row, endedMs) => change(row, { endedMs, seenMs: endedMs }),
    async saveEvidence(row, evidence) {
      const occurrence = occurrences.get(row);
      if (occurrence !== undefined) occurrences.set(row, { ...occurrence, evidence });
    },
    page: async (filter, limit) =>
      [...occurrences.values()]
        .reverse()
        .filter((occurrence) => matches(occurrence, filter))
        .slice(0, limit),
    async prune(beforeMs, maxRows) {
      for (const [index, { row, seenMs, endedMs }] of [...occurrences.values()].reverse().entries())
        if (seenMs < beforeMs || (endedMs !== null && index >= maxRows)) occurrences.delete(row);
    },
    ruleStates: async () => new Map(),
    saveRuleState: async () => undefined,
    nodeVersions: async (cluster, node) => versions.get(`${cluster}/${node}`),
    saveNodeVersions: async (cluster, node, json) =>
      void versions.set(`${cluster}/${node}`, JSON.parse(json)),
  };
}

function matches({ row, alarm, endedMs }: AlarmOccurrence, filter: OccurrenceFilter): boolean {
  const { clusters, severities, sinceMs = 0, untilMs = Infinity, beforeRow = Infinity } = filter;
  return (
    (clusters === null || (alarm.cluster !== null && clusters.includes(alarm.cluster))) &&
    (filter.ids?.includes(alarm.id) ?? true) &&
    (filter.withAdvisories === true || !isOnRequest(alarm)) &&
    severities.includes(alarm.severity) &&
    (endedMs ?? sinceMs) >= sinceMs &&
    alarm.sinceMs <= untilMs &&
    row < beforeRow
  );
}
