import { formatBytes } from '../../base/format.ts';
import type { LoadPoint } from '../../contract/model/guests/guestDetail.ts';
import type { ChartBlock, PageBlock, Tile } from '../../contract/pages/page.ts';
import { tiles } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { GuestPageModel } from './guestModel.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Builds the charts of a guest's CPU, memory, network and disk usage for the guest page. */

interface Metric {
  readonly label: string;
  readonly read: (point: LoadPoint) => number | null;
  readonly format: (value: number) => string;
}

const percentMetric = (label: string, ratioOf: Metric['read']): Metric => ({
  label,
  read: (point) => {
    const ratio = ratioOf(point);
    return ratio === null ? null : Math.round(ratio * 1000) / 10;
  },
  format: (value) => `${value}%`,
});

const rateMetric = (label: string, key: Extract<keyof LoadPoint, `${string}PerSecond`>): Metric => ({
  label,
  read: (point) => point[key] ?? null,
  format: (value) => messages.rate({ size: formatBytes(Math.round(value)) }),
});

const cpu = percentMetric(commonMessages.cpu(), ({ cpuRatio }) => cpuRatio);
const memory = percentMetric(commonMessages.memory(), ({ memoryBytes, maxMemoryBytes }) =>
  memoryBytes === null || !maxMemoryBytes ? null : memoryBytes / maxMemoryBytes,
);
const network = [
  rateMetric(messages.networkIn(), 'netInBytesPerSecond'),
  rateMetric(messages.networkOut(), 'netOutBytesPerSecond'),
];
const disk = [
  rateMetric(messages.diskRead(), 'diskReadBytesPerSecond'),
  rateMetric(messages.diskWrite(), 'diskWriteBytesPerSecond'),
];

/** Returns the four charts, each with its current value. A chart without data is omitted rather than drawn as zero. */
export function chartTiles({ guest, load }: Pick<GuestPageModel, 'guest' | 'load'>): PageBlock {
  const { points, current } = load;
  const tile = (label: string, value: string, metrics: readonly Metric[], unit: ChartBlock['unit']): Tile => {
    const series = metrics.map((metric) => ({ label: metric.label, values: points.map(metric.read) }));
    const headline = { label, value: guest.isStopped ? messages.notRunning() : value };
    if (series.every(({ values }) => values.every((each) => each === null))) return headline;
    const timesSeconds = points.map(({ timeSeconds }) => timeSeconds);
    return { ...headline, chart: { kind: 'chart', unit: unit ?? 'percent', timesSeconds, series } };
  };
  const rates = (metrics: readonly Metric[]): string => {
    const [first, second] = metrics.map(({ read, format }) => {
      const value = current === null ? average(points.map(read)) : read(current);
      return value === null ? undefined : format(value);
    });
    if (first === undefined || second === undefined)
      return load.isLoading ? commonMessages.checking() : commonMessages.unknown();
    return (current === null ? messages.averageRates : messages.rates)({ first, second });
  };
  return tiles(
    'load',
    tile(commonMessages.cpu(), guest.cpu, [cpu], 'percent'),
    tile(commonMessages.memory(), guest.memory, [memory], 'percent'),
    tile(messages.networkRates(), rates(network), network, 'bytesPerSecond'),
    tile(messages.diskRates(), rates(disk), disk, 'bytesPerSecond'),
  );
}

function average(values: readonly (number | null)[]): number | null {
  const presentValues = values.filter((value) => value !== null);
  return presentValues.length === 0
    ? null
    : presentValues.reduce((sum, value) => sum + value, 0) / presentValues.length;
}

const maxTableRows = 30;

/** Returns an accessible alternative to the charts, with a sample of their points. */
export function loadTable(points: readonly LoadPoint[]): PageBlock {
  const step = Math.max(1, Math.ceil(points.length / maxTableRows));
  const metrics = [cpu, memory, ...network, ...disk];
  const cellsOf = (point: LoadPoint): string[] =>
    metrics.map(({ read, format }) => {
      const value = read(point);
      return value === null ? commonMessages.unknown() : format(value);
    });
  return {
    id: 'loadTable',
    kind: 'section',
    title: messages.chartData(),
    isCollapsed: true,
    blocks: [
      {
        kind: 'list',
        caption: messages.loadTitle(),
        isDense: true,
        columns: [
          { title: messages.time() },
          ...metrics.map(({ label }) => ({ title: label, isTitleRequired: true })),
        ],
        rows: points
          .filter((_point, index) => index % step === 0)
          .map((point) => ({ cells: [[{ atMs: point.timeSeconds * 1000 }], ...cellsOf(point)] })),
      },
    ],
  };
}
