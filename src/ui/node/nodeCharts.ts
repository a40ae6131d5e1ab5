import { formatBytes, formatPercent } from '../../base/format.ts';
import { usedMemoryBytes } from '../../contract/model/nodeMemory.ts';
import type { UsageLevels } from '../../contract/model/thresholds.ts';
import { levelsOf } from '../../contract/model/usageLevel.ts';
import type { ChartBlock, Line, Tile } from '../../contract/pages/page.ts';
import { memoryRatio } from '../../domain/states/slownessEvidence.ts';
import { usageTone } from '../pages/usageSpans.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { type NodeContext, notReported, usageText } from './nodeContext.ts';
import { nodePageMessages as messages } from './nodePageMessages.ts';

type Values = readonly (number | null)[];

/** Returns the node's CPU, memory and network tiles, each with its current value and its history. */
export function loadTiles({ model, entry, node, isLoadOutdated, partResult }: NodeContext): Tile[] {
  const { data, errorText, readAtMs } = partResult('load');
  const points = (data ?? []).toSorted((a, b) => a.timeSeconds - b.timeSeconds);
  const offsetSeconds = model.clockOffsetMs(entry.connection.id) / 1000;
  const timesSeconds = points.map(({ timeSeconds }) => timeSeconds + offsetSeconds);
  const chart = (
    unit: NonNullable<ChartBlock['unit']>,
    ...series: [string, Values][]
  ): Pick<Tile, 'chart'> =>
    series.every(([, values]) => values.every((value) => value === null))
      ? {}
      : {
          chart: {
            kind: 'chart',
            unit,
            timesSeconds,
            series: series.map(([label, values]) => ({ label, values })),
          },
        };
  const cpu = points.map(({ cpuRatio }) => cpuRatio);
  const memory = points.map(memoryRatio);
  const incoming = points.map(({ netInBytesPerSecond }) => netInBytesPerSecond);
  const outgoing = points.map(({ netOutBytesPerSecond }) => netOutBytesPerSecond);
  const { cpuRatio, maxCpu, memoryBytes, maxMemoryBytes } = node;
  const { thresholds } = entry.record;
  // Network traffic is available only from the history. In a long time range, a point is an average over hours and
  // cannot be shown as the current value.
  const latest = points.findLast(({ netInBytesPerSecond }) => netInBytesPerSecond !== null);
  const isRecent = latest !== undefined && (readAtMs ?? 0) / 1000 - offsetSeconds - latest.timeSeconds < 300;
  const hasTraffic = isRecent && !isLoadOutdated && errorText === null;
  const rates = (bytesIn: number | null, bytesOut: number | null) =>
    bytesIn === null || bytesOut === null
      ? null
      : { incoming: formatBytes(Math.round(bytesIn)), outgoing: formatBytes(Math.round(bytesOut)) };
  const current = hasTraffic ? rates(latest.netInBytesPerSecond, latest.netOutBytesPerSecond) : null;
  const peak = rates(peakOf(incoming), peakOf(outgoing));
  return [
    {
      label: commonMessages.cpu(),
      value:
        isLoadOutdated || cpuRatio === null || maxCpu === null
          ? notReported
          : coloredUsage(
              messages.cpuUsage({ percent: formatPercent(cpuRatio), count: maxCpu }),
              cpuRatio,
              levelsOf(node, 'cpu', thresholds),
            ),
      ...historySummary(cpu, isLoadOutdated ? null : cpuRatio),
      ...chart(
        'percent',
        [commonMessages.cpu(), toPercent(cpu)],
        [messages.ioDelay(), toPercent(points.map(({ ioWaitRatio }) => ioWaitRatio))],
      ),
    },
    {
      label: commonMessages.memory(),
      value:
        isLoadOutdated || memoryBytes === null || !maxMemoryBytes
          ? notReported
          : coloredUsage(
              usageText(memoryBytes, maxMemoryBytes),
              (usedMemoryBytes(node) ?? 0) / maxMemoryBytes,
              levelsOf(node, 'memory', thresholds),
            ),
      ...historySummary(
        memory,
        isLoadOutdated || memoryBytes === null || !maxMemoryBytes ? null : memoryBytes / maxMemoryBytes,
      ),
      ...chart('percent', [messages.used(), toPercent(memory)]),
    },
    {
      label: messages.traffic(),
      value:
        current === null
          ? peak === null || isLoadOutdated
            ? notReported
            : '–'
          : messages.trafficRates(current),
      ...(peak === null ? {} : { detail: messages.peakRates(peak) }),
      ...chart('bytesPerSecond', [messages.incoming(), incoming], [messages.outgoing(), outgoing]),
    },
  ];
}

function coloredUsage(label: string, ratio: number, levels: UsageLevels): Line {
  const tone = usageTone(ratio, levels);
  return tone === null ? label : [{ coloredText: label, tone }];
}

/** Summarizes a chart as its average and peak. The points are averages, so the current value can be the peak. */
function historySummary(ratios: Values, current: number | null): Pick<Tile, 'detail'> {
  const presentValues = ratios.filter((ratio) => ratio !== null);
  if (presentValues.length === 0) return {};
  const average = presentValues.reduce((sum, ratio) => sum + ratio, 0) / presentValues.length;
  return {
    detail: messages.history({
      average: formatPercent(average),
      peak: formatPercent(Math.max(...presentValues, current ?? 0)),
    }),
  };
}

function peakOf(values: Values): number | null {
  const presentValues = values.filter((value) => value !== null);
  return presentValues.length === 0 ? null : Math.max(...presentValues);
}

function toPercent(ratios: Values): Values {
  return ratios.map((ratio) => (ratio === null ? null : Math.round(ratio * 1000) / 10));
}
