import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { startBackedUpCluster } from '../size/backedUpCluster.ts';

/** The highest acceptable ratios of this build, by measure and by the program that it is compared with. */
export type Goals = Readonly<Record<string, Readonly<Record<string, number>>>>;

export interface Site {
  readonly title: string;
  readonly start: () => Promise<Simulator>;
  /** The programs that watch the site besides the aggregators. */
  readonly peers: readonly ('the floor' | 'the exporter')[];
  readonly goals: Goals;
  /** The goal for the mean age of the data, in configured poll intervals. */
  readonly maxMeanAge?: number;
  /** Whether the site needs so much CPU that it runs after the others. */
  readonly runsAlone?: true;
}

const calm = { latencyMs: 5, noActivity: true, healthy: true };

const sites: Record<string, Site> = {
  small: {
    title: '50 guests',
    start: () => startSimulator({ ...calm, clusters: 1, nodes: 3, guests: 50, ha: 10 }),
    peers: ['the floor', 'the exporter'],
    goals: {
      CPU: { 'the exporter': 1, 'the floor': 4 },
      memory: { '0.8.0': 0.9 },
      'written to the store': { '0.8.0': 0.1 },
    },
  },
  backups: {
    title: '1,000 guests with 30 backups each',
    start: () => startBackedUpCluster(1_000),
    peers: ['the floor', 'the exporter'],
    goals: { CPU: { 'the floor': 5 } },
  },
  fleet: {
    title: '12 clusters of 1,000 guests',
    start: () => startSimulator({ ...calm, clusters: 12, nodes: 5, guests: 1_000, ha: 200 }),
    peers: ['the floor'],
    goals: { CPU: { '0.8.0': 0.7 } },
  },
  large: {
    title: '100 clusters of 1,000 guests',
    start: () => startSimulator({ ...calm, clusters: 100, nodes: 5, guests: 1_000, ha: 200 }),
    peers: [],
    goals: { CPU: { '0.8.0': 0.65 }, memory: { '0.8.0': 0.8 } },
    maxMeanAge: 0.8,
    runsAlone: true,
  },
};

/** Returns whether `BENCH_SITES` names a site, or is not set. */
export function isSelected(name: string): boolean {
  return process.env.BENCH_SITES?.split(',').includes(name) !== false;
}

/** Returns the simulated sites that `BENCH_SITES` names, or else all of them. */
export function selectedSites(): Site[] {
  return Object.entries(sites).flatMap(([name, site]) => (isSelected(name) ? site : []));
}
