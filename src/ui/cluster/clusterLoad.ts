import { formatPercent } from '../../base/format.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { NodeLoadPoint } from '../../contract/model/nodeDetail.ts';
import type { PageBlock, Tile } from '../../contract/pages/page.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import type { PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { clusterPageMessages as messages } from './clusterPageMessages.ts';

/** Charts a cluster's CPU and memory usage. Proxmox keeps a history only for each node. */

/** One node's load, and its current number of cores. */
export interface NodeHistory {
  readonly cores: number | null;
  readonly points: readonly NodeLoadPoint[];
}

type Sample = { readonly used: number; readonly max: number };

const intervalMs = 120_000;

/** Polls the history of a cluster's online nodes while it is visible. */
export class ClusterLoad implements Disposable {
  readonly #services: PageServices;
  readonly #clusterId: string;
  readonly #poller: PagePoller<PageBlock[]>;
  /** Switching between tabs reuses a recent read, because each costs a request per node. */
  #latest: { readonly atMs: number; readonly blocks: Promise<PageBlock[]> } | null = null;
  #isDisposed = false;

  constructor(services: PageServices, clusterId: string, onChange: () => void) {
    const { clock } = services;
    this.#services = services;
    this.#clusterId = clusterId;
    const read = (): Promise<PageBlock[]> => {
      if (this.#latest === null || Math.abs(clock.now() - this.#latest.atMs) > intervalMs / 2)
        this.#latest = { atMs: clock.now(), blocks: this.#read() };
      return this.#latest.blocks;
    };
    this.#poller = new PagePoller({ clock, read, intervalMs: () => intervalMs, onChange });
  }

  /** The charts, or nothing if no node has returned its history. */
  get blocks(): readonly PageBlock[] {
    return this.#poller.value ?? [];
  }

  setVisible(isVisible: boolean): void {
    this.#poller.setVisible(isVisible);
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#poller.dispose();
  }

  async #read(): Promise<PageBlock[]> {
    const { model } = this.#services;
    const entry = model.clusterEntry(this.#clusterId);
    if (entry === undefined || entry.connection.connection.capabilities?.fleet === false) return [];
    const histories: NodeHistory[] = [];
    const nodes = [...model.index(entry.id).ids.node].flatMap((id) => model.node(id) ?? []);
    for (const { name: node, maxCpu: cores } of nodes) {
      const reply =
        this.#isDisposed || model.isOffline(entry.id, node)
          ? null
          : await asFleetConnection(entry.connection)
              .read(routes.nodeDetail, {
                params: { cluster: entry.record.key, node },
                query: { parts: 'load', timeframe: 'hour' },
              })
              .catch(() => null);
      histories.push({ cores, points: reply?.load?.data ?? [] });
    }
    const tiles = clusterLoadTiles(histories, model.clockOffsetMs(entry.connection.id));
    return tiles.length === 0 ? [] : [{ id: 'load', kind: 'tiles', tiles }];
  }
}

/** Charts the usage of the nodes together, weighted by their size. Each chart says if it lacks nodes. */
export function clusterLoadTiles(nodes: readonly NodeHistory[], clockOffsetMs: number): Tile[] {
  const times = [
    ...new Set(nodes.flatMap(({ points }) => points.map(({ timeSeconds }) => timeSeconds))),
  ].sort((a, b) => a - b);
  const tile = (
    metric: string,
    sampleOf: (point: NodeLoadPoint, node: NodeHistory) => Sample | null,
  ): Tile[] => {
    const reporting = nodes
      .map((node) => new Map(node.points.map((point) => [point.timeSeconds, sampleOf(point, node)])))
      .filter((byTime) => [...byTime.values()].some((sample) => sample !== null));
    if (reporting.length === 0) return [];
    const samples = times.map((time) => reporting.flatMap((byTime) => byTime.get(time) ?? []));
    const series = (label: string, ratioOf: (at: readonly Sample[]) => number) => ({
      label,
      values: samples.map((at) => (at.length === 0 ? null : Math.round(ratioOf(at) * 1000) / 10)),
    });
    const average = series(messages.loadAverage(), (at) => sumOf(at, 'used') / sumOf(at, 'max'));
    const busiest = series(messages.busiestNode(), (at) =>
      Math.max(...at.map(({ used, max }) => used / max)),
    );
    const count = reporting.length;
    const total = nodes.length;
    return [
      {
        label:
          count === total
            ? messages.loadTitle({ metric })
            : messages.partialLoadTitle({ metric, count, total }),
        value: messages.loadPeak({
          percent: formatPercent(Math.max(...average.values.map((value) => value ?? 0)) / 100),
        }),
        chart: {
          kind: 'chart',
          timesSeconds: times.map((time) => time + clockOffsetMs / 1000),
          series: total === 1 ? [average] : [average, busiest],
        },
      },
    ];
  };
  return [
    ...tile(commonMessages.cpu(), ({ cpuRatio }, { cores }) =>
      cpuRatio === null || !cores ? null : { used: cpuRatio * cores, max: cores },
    ),
    ...tile(commonMessages.memory(), ({ memoryBytes: used, maxMemoryBytes: max }) =>
      used === null || !max ? null : { used, max },
    ),
  ];
}

function sumOf(samples: readonly Sample[], field: keyof Sample): number {
  return samples.reduce((sum, sample) => sum + sample[field], 0);
}
