import { resolveConfig } from '../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import type { SyncArguments } from '../../../src/cli/syncArguments.ts';
import { runSync } from '../../../src/cli/syncCommand.ts';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import type { NetBoxReport } from '../../../src/contract/netbox/netboxReport.ts';
import type { SimulatedCluster } from '../../../src/simulator/simulator.ts';

const defaultArguments: SyncArguments = {
  config: 'test.yaml',
  isDryRun: false,
  clusters: [],
  adopt: [],
  sweepCode: null,
  shouldDelete: false,
  branch: null,
  shouldWait: false,
  timeoutMs: 600_000,
  isJson: true,
};

/** Runs `aggregator sync` in this process over the given clusters and NetBox. */
export function syncOnce(
  clusters: readonly SimulatedCluster[],
  netbox: AggregatorConfigInput['netbox'],
  args: Partial<SyncArguments> = {},
): Promise<NetBoxReport> {
  const config = resolveConfig(
    parseConfig({
      clusters: clusters.map((cluster) => ({
        name: cluster.name,
        endpoints: cluster.endpoints.map(({ url, fingerprint }) => ({
          url,
          token: cluster.token,
          ...(fingerprint === null ? {} : { fingerprint }),
        })),
      })),
      callDeadlineMs: 20_000,
      netbox,
    }),
    {},
  );
  return runSync(
    { ...defaultArguments, ...args },
    { config, clock: systemClock, logger: nullLogger, onProgress: () => undefined },
  );
}
