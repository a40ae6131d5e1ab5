import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as z from 'zod';
import { type AggregatorHostOptions, readyDeadlineMs, startEmbeddedAggregator } from '../aggregatorHost.ts';
import { startChildService } from '../childService.ts';
import type { DemoAccess } from './demoMessages.ts';

/** The simulator and the aggregator of a demo while they run. */
export interface DemoServices {
  readonly access: DemoAccess;
  /** Resolves when one of them ended, expected or not. */
  readonly ended: Promise<void>;
  /** Ends both, and resolves when nothing is left of them. */
  stop(): Promise<void>;
}

/** Two people, so that the whole chain of asking, refusing, approving and executing can be tried. */
const demoActors = ['mira', 'tom'] as const;

const simulatorReadySchema = z.object({
  ready: z.literal(true),
  clusters: z
    .array(
      z.object({
        name: z.string(),
        token: z.string(),
        endpoints: z.array(z.object({ url: z.url(), fingerprint: z.string().nullable() })).min(1),
      }),
    )
    .min(1),
  admin: z.object({ url: z.url(), token: z.string() }),
});

/** Starts the simulated clusters and an aggregator over them, with a store that goes when the demo ends. */
export async function startDemoServices(options: AggregatorHostOptions): Promise<DemoServices> {
  const simulator = await startChildService({
    script: `${options.programFolder}/simulator.js`,
    // Every node answers, so that a cluster stays in sight whichever of them loses its power.
    args: ['--exit-with-parent', '--listeners-per-cluster', '5'],
    input: undefined,
    logger: options.logger,
    label: 'simulator',
    readyDeadlineMs,
  });
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-demo-store-'));
  const stopSimulator = async (): Promise<void> => {
    simulator.dispose();
    await simulator.ended;
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    const ready = simulatorReadySchema.safeParse(simulator.ready);
    if (!ready.success) throw new Error('the simulator said something unexpected when it started');
    const aggregator = await startEmbeddedAggregator(
      {
        clusters: ready.data.clusters.map(({ name, token, endpoints }) => ({
          name,
          endpoints: endpoints.map(({ url, fingerprint }) => ({
            url,
            token,
            ...(fingerprint === null ? {} : { fingerprint }),
          })),
        })),
        pollIntervalMs: 2_000,
        store: { sqlite: path.join(folder, 'store.db') },
      },
      demoActors,
      { ...options, finishesRuns: false },
    );
    return {
      access: { url: aggregator.url, identities: aggregator.identities, simulatorAdmin: ready.data.admin },
      ended: Promise.race([aggregator.ended, simulator.ended]),
      async stop() {
        aggregator.dispose();
        await aggregator.ended;
        await stopSimulator();
      },
    };
  } catch (error) {
    await stopSimulator();
    throw error;
  }
}
