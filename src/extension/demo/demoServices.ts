import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as z from 'zod';
import { backupServerListSchema } from '../../contract/config/backupServerConfig.ts';
import { formatPveToken } from '../../contract/config/pveToken.ts';
import { dedicatedTokenId, setupPrivileges } from '../../contract/config/pveumCommands.ts';
import { demoActors, tourCluster } from '../../ui/demo/demoSetup.ts';
import { type AggregatorHostOptions, readyTimeoutMs, startEmbeddedAggregator } from '../aggregatorHost.ts';
import { startChildService } from '../childService.ts';
import { childServiceMessages } from '../childServiceMessages.ts';
import { callSimulator } from '../commands/demo/simulatorAdmin.ts';
import type { DemoAccess } from './demoProtocol.ts';
import { prepareTour } from './prepareTour.ts';

/** The running simulator and aggregator processes of a demo. */
export interface DemoServices {
  readonly access: DemoAccess;
  /** Resolves when either process exits, for any reason. */
  readonly ended: Promise<void>;
  /** Stops both processes and removes their files. */
  stop(): Promise<void>;
}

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
  backupServers: backupServerListSchema,
  admin: z.object({ url: z.url(), token: z.string() }),
});

/** Starts the simulator and an aggregator for its clusters, with a temporary store. */
export async function startDemoServices(options: AggregatorHostOptions): Promise<DemoServices> {
  const simulator = await startChildService({
    script: `${options.programFolder}/simulator.js`,
    // Give every node a listener, so that a cluster stays reachable when any one of them is powered off.
    args: ['--exit-with-parent', '--healthy', '--calm', '--backup-servers', '--listeners-per-cluster', '5'],
    input: undefined,
    logger: options.logger,
    label: 'simulator',
    readyTimeoutMs,
  });
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-demo-store-'));
  const stopSimulator = async (): Promise<void> => {
    simulator.dispose();
    await simulator.exited;
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    const ready = simulatorReadySchema.safeParse(simulator.ready);
    if (!ready.success) throw new Error(childServiceMessages.unexpectedOutput({ name: 'simulator' }));
    // This lets prod recover the guests of the tour's cluster. The rest of the demo works without it.
    await callSimulator(ready.data.admin, 'POST', '/clusters/prod/attach-backups', {
      from: tourCluster,
      storage: 'pbs',
    }).catch((error: unknown) => options.logger.debug(`Failed to attach the backups: ${error}`));
    const { admin } = ready.data;
    const clusters = await Promise.all(
      ready.data.clusters.map(async (cluster) => ({
        ...cluster,
        token: await createSetupToken(admin, cluster.name),
      })),
    );
    const aggregator = await startEmbeddedAggregator(
      {
        clusters: clusters.map(({ name, token, endpoints }) => ({
          name,
          endpoints: endpoints.map(({ url, fingerprint }) => ({
            url,
            token,
            ...(fingerprint === null ? {} : { fingerprint }),
          })),
        })),
        backupServers: ready.data.backupServers,
        pollIntervalMs: 2_000,
        store: { sqlite: path.join(folder, 'store.db') },
      },
      demoActors,
      { ...options, isDemo: true },
    );
    // The rest of the demo works without it. The demo host forwards only debug lines to the windows.
    await prepareTour(aggregator, options.logger).catch((error: unknown) =>
      options.logger.debug(`Failed to prepare the tour: ${error}`),
    );
    return {
      access: { url: aggregator.url, identities: aggregator.identities, simulatorAdmin: ready.data.admin },
      ended: Promise.race([aggregator.exited, simulator.exited]),
      async stop() {
        aggregator.dispose();
        await aggregator.exited;
        await stopSimulator();
      },
    };
  } catch (error) {
    await stopSimulator();
    throw error;
  }
}

/** Creates a token with exactly the privileges that the setup grants for full access, so that the demo promises no more. */
async function createSetupToken(admin: DemoAccess['simulatorAdmin'], cluster: string): Promise<string> {
  const token = { id: dedicatedTokenId('editor', randomUUID()), secret: randomUUID() };
  const permissions = setupPrivileges({ level: 'full', readsLogs: true }).map((entry) => ({
    ...entry,
    replacesInherited: true,
  }));
  await callSimulator(admin, 'POST', `/clusters/${cluster}/tokens`, { action: 'set', ...token, permissions });
  return formatPveToken(token);
}
