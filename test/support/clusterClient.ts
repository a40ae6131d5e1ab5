import { systemClock } from '../../src/base/clock.ts';
import { PveClient } from '../../src/pve/pveClient.ts';
import type { SimulatedCluster } from '../../src/simulator/simulator.ts';

/** Creates a client that talks to a simulated cluster directly, bypassing the aggregator. */
export function clusterClient({ url, fingerprint, token }: SimulatedCluster): PveClient {
  return new PveClient({
    origin: url,
    trust: { mode: 'pinned', fingerprint: fingerprint ?? '' },
    credential: { kind: 'token', token },
    clock: systemClock,
    timeoutMs: 20_000,
  });
}
