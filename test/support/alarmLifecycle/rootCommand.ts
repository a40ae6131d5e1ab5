import { operationRoutes, type RootCommand } from '../../../src/contract/operate/operationRoutes.ts';
import { clusterKey } from '../alarmSimulation/simulatedCluster.ts';
import type { Site } from './site.ts';

/** Asks for the command with which `root` replaces steps. A refused step has its code in `results[].reason`. */
export function rootCommandFor(
  site: Site,
  steps: readonly object[],
  cluster = clusterKey,
  key = site.apiKey,
): Promise<RootCommand> {
  return site.request('POST', operationRoutes.rootCommand.path, { cluster, steps }, key);
}
