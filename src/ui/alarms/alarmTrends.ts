import { formatPercent } from '../../base/format.ts';
import { hourMs, minuteMs } from '../../base/units.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { Block } from '../../contract/pages/page.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { capacityAlarmMessages } from '../../domain/alarms/rules/capacityAlarmMessages.ts';
import { nameText, storageLabel } from '../../domain/text/labels.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import type { PageServices } from '../pages/pageController.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';

/** Times are on the server's clock. A point without a value is a gap. */
interface Point {
  readonly timeSeconds: number;
  readonly used: number | null;
  readonly total: number | null;
}

interface Subject {
  readonly label: string;
  /** When the event happened, on the server's clock. A lasting condition has none, and shows the last hour. */
  readonly atMs?: number;
  read(timeframe: 'hour' | 'day'): Promise<Point[]>;
}

/** The chart also shows what followed an event. */
const afterEventMs = 10 * minuteMs;
const minPoints = 3;

/** Reads the hour before an alarm about memory or space, for its chart. It reads only when the details are shown. */
export class AlarmTrends {
  readonly #services: Pick<PageServices, 'model' | 'clock'>;
  readonly #onChange: () => void;
  readonly #charts = new Map<string, { readonly readAtMs: number; block: Block | null }>();

  constructor(services: Pick<PageServices, 'model' | 'clock'>, onChange: () => void) {
    this.#services = services;
    this.#onChange = onChange;
  }

  /** Returns `null` for other alarms, while it is loading, and if the history cannot be read. */
  chartOf(alarm: Alarm): Block | null {
    const subject = this.#subjectOf(alarm);
    if (subject === null) return null;
    const { model, clock } = this.#services;
    const known = this.#charts.get(alarm.id);
    if (known !== undefined && clock.now() - known.readAtMs < minuteMs) return known.block;
    const chart = { readAtMs: clock.now(), block: known?.block ?? null };
    this.#charts.set(alarm.id, chart);
    const offsetMs = model.clockOffsetMs(alarm.connectionId);
    const nowMs = clock.now() - offsetMs;
    const fromMs = (subject.atMs ?? nowMs) - hourMs;
    const untilMs = (subject.atMs ?? nowMs) + afterEventMs;
    subject.read(nowMs - fromMs <= hourMs + afterEventMs ? 'hour' : 'day').then(
      (points) => {
        const shown = points.filter(
          ({ timeSeconds }) => timeSeconds * 1000 >= fromMs && timeSeconds * 1000 <= untilMs,
        );
        chart.block = toChart(subject.label, shown, offsetMs);
        this.#onChange();
      },
      // The alarm is complete without its chart.
      () => undefined,
    );
    return chart.block;
  }

  #subjectOf({ kind, code, recordId, clusterId, evidence }: Alarm): Subject | null {
    const { model } = this.#services;
    const entry = model.clusterEntry(clusterId ?? '');
    if (entry === undefined || entry.connection.connection.capabilities?.fleet === false) return null;
    const connection = asFleetConnection(entry.connection);
    const cluster = entry.record.key;
    const storage = kind === 'storageFull' ? model.storage(recordId) : undefined;
    if (storage !== undefined)
      return {
        label: messages.spaceTrend({ storage: storageLabel(storage) }),
        read: async (timeframe) => {
          const query = { timeframe, ...(storage.node !== null && { node: storage.node }) };
          const detail = await connection.read(routes.storageDetail, {
            params: { cluster, storage: storage.name },
            query,
          });
          // The history lags by a minute or more, in which a storage can fill.
          const nowMs = this.#services.clock.now() - model.clockOffsetMs(entry.connection.id);
          const current = { ...detail, timeSeconds: Math.floor(nowMs / 1000) };
          return [...detail.growth, current].map(({ timeSeconds, usedBytes, totalBytes }) => ({
            timeSeconds,
            used: usedBytes,
            total: totalBytes,
          }));
        },
      };
    const kill = evidence?.subjects.find(({ cause }) => cause?.code === 'outOfMemory');
    const node =
      kill?.node ??
      (code === capacityAlarmMessages.outOfMemory.code ? model.node(recordId)?.name : undefined);
    if (node === undefined) return null;
    return {
      label: messages.memoryTrend({ node: nameText(node) }),
      ...(kill && { atMs: kill.atMs }),
      async read(timeframe) {
        const { load } = await connection.read(routes.nodeDetail, {
          params: { cluster, node },
          query: { parts: 'load', timeframe },
        });
        return (load?.data ?? []).map(({ timeSeconds, memoryBytes, maxMemoryBytes }) => ({
          timeSeconds,
          used: memoryBytes,
          total: maxMemoryBytes,
        }));
      },
    };
  }
}

function toChart(label: string, points: readonly Point[], clockOffsetMs: number): Block | null {
  const ratios = points.map(({ used, total }) => (used === null || !total ? null : used / total));
  const known = ratios.filter((ratio) => ratio !== null);
  if (known.length < minPoints) return null;
  const value = messages.trendPeak({ percent: formatPercent(Math.max(...known)) });
  const chart = {
    kind: 'chart',
    timesSeconds: points.map(({ timeSeconds }) => timeSeconds + clockOffsetMs / 1000),
    series: [
      { label, values: ratios.map((ratio) => (ratio === null ? null : Math.round(ratio * 1000) / 10)) },
    ],
  } as const;
  return { kind: 'tiles', tiles: [{ label, value, chart }] };
}
