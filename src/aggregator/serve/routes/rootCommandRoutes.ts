import type { Clock } from '../../../base/clock.ts';
import { operationRoutes } from '../../../contract/operate/operationRoutes.ts';
import type { RemedyAttempts } from '../../alarms/engine/remedyAttempts.ts';
import type { IntentCluster } from '../../changes/facts/clusterAccess.ts';
import { selectCluster } from '../../changes/facts/selectCluster.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';
import { listChoices } from '../../changes/workflows/operations/listChoices.ts';
import { mapReadErrors } from '../../changes/workflows/operations/operationService.ts';
import { asRoot, planRootCommand } from '../../changes/workflows/operations/rootCommand/planRootCommand.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { resolveCluster, translateErrors } from './changeRequests.ts';

/** Registers the routes that a command for `root` needs. They work without a store. */
export function registerRootCommandRoutes(
  registrar: RouteRegistrar,
  clusters: readonly IntentCluster[],
  intent: IntentService | undefined,
  clock: Clock,
  attempts: RemedyAttempts | undefined,
): void {
  const lookup = { resolveCluster: selectCluster.bind(null, clusters) };
  registrar.route(
    operationRoutes.rootCommand,
    translateErrors(async ({ body }, request) => {
      const cluster = resolveCluster(lookup, body, request);
      const planned = await mapReadErrors(
        cluster,
        planRootCommand(cluster, body.steps, clock, intent?.predict.bind(intent)),
      );
      attempts?.recordRootChecks(cluster.key, body.steps, planned.results);
      return planned;
    }),
  );
  registrar.route(
    operationRoutes.optionChoices,
    translateErrors(async ({ params, query }, request) => {
      const cluster = resolveCluster(lookup, params, request);
      const option = { ...params, operation: params.verb, chosen: query };
      const choices = await listChoices(
        query.as_root === 'true' ? asRoot(cluster) : cluster,
        option,
        clock.now(),
      );
      attempts?.recordChoices(cluster.key, params.verb, params.vmid, choices);
      return choices;
    }),
  );
}
