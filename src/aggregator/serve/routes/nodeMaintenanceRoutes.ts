import type { FastifyRequest } from 'fastify';
import type { Clock } from '../../../base/clock.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import { type ExplainedFinding, explanationsOf } from '../../../contract/operate/findingCatalog.ts';
import { operationRoutes, toWireStep } from '../../../contract/operate/operationRoutes.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import {
  activeGuestTerms,
  type Concern,
  guestConcerns,
  judgeNodeStop,
} from '../../../domain/queries/checkNodeStop.ts';
import { dataStatus } from '../../../domain/queries/fleetQueries.ts';
import { knownNodeNames, queryGuests } from '../../../domain/queries/guestQueries.ts';
import { reportedStopWarnings } from '../../../ha/localResources/stopWarning.ts';
import { checkOutage } from '../../../ha/prediction/checkOutage.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { orNull } from '../../../http/orNull.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import { nodeStopWarnings } from '../../changes/checks/feasibility/stopWarnings.ts';
import { nodeUserWarnings } from '../../changes/checks/feasibility/storageUsers.ts';
import { guardEffects } from '../../changes/checks/guards/guardEffects.ts';
import { ClusterProbe } from '../../changes/facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../changes/facts/clusterAccess.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';
import { mapReadErrors } from '../../changes/workflows/operations/operationService.ts';
import {
  afterLeavingMaintenance,
  guestListLagSeconds,
  hasDrainEnteredMaintenance,
  type PolledGuests,
  readRecentRuns,
  returnSteps,
} from '../../changes/workflows/operations/returnSteps.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError, unknownCluster } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { resolveCluster, translateErrors } from './changeRequests.ts';
import type { FleetRoutesOptions } from './fleetRoutes.ts';
import type { IntentRoutesOptions } from './intentRoutes.ts';

export interface NodeMaintenanceRoutesOptions
  extends Pick<FleetRoutesOptions, 'readOutageInputs'>,
    Pick<IntentRoutesOptions, 'readSnapshot'> {
  readonly alarms: AlarmEngine;
  readonly clock: Clock;
  readonly clusters: readonly IntentCluster[];
  /** `null` without a store. */
  readonly intent: IntentService | null;
}

interface Target {
  readonly cluster: string;
  readonly node: string;
}

const toConcerns = (findings: readonly ExplainedFinding[]): Concern[] =>
  explanationsOf(findings).map((text) => ({ certain: true, text }));

/** Registers the routes that a script calls before it powers a node off, and after the node is back. */
export function registerNodeMaintenanceRoutes(
  registrar: RouteRegistrar,
  options: NodeMaintenanceRoutesOptions,
): void {
  const { alarms, clock, intent } = options;

  /** Rejects an unknown node, unless the cluster's nodes have never been read. */
  const loadCluster = async (target: Target): Promise<ClusterEntry> => {
    await alarms.ensureCurrent(target.cluster);
    const entry = alarms.entries().find(({ record }) => record.key === target.cluster);
    if (entry === undefined) throw unknownCluster();
    const names = knownNodeNames(alarms.model, entry);
    if (names.length > 0 && !names.includes(target.node))
      throw ReplyError.application(
        404,
        apiErrorMessages.nodeNotFound(target),
        apiErrorMessages.nodeNotFoundHint(),
      );
    return entry;
  };

  const readGuestConcerns = async (target: Target, request: FastifyRequest): Promise<Concern[]> => {
    const { cluster, node } = target;
    const query = { terms: activeGuestTerms(node), offset: 0, limit: Number.POSITIVE_INFINITY };
    const polled = queryGuests(alarms.model, [await loadCluster(target)], query, clock.now());
    if (intent === null) return guestConcerns(node, polled, []);
    try {
      // A drain plan reads the node itself.
      const snapshot = await options.readSnapshot(cluster, node);
      const { steps } = await intent.operate.drainPlan(
        resolveCluster(intent, { cluster }, request),
        node,
        snapshot,
      );
      return guestConcerns(node, polled, steps);
    } catch (error) {
      const text = error instanceof Error ? error.message : String(error);
      return [...guestConcerns(node, polled, []), { certain: false, text }];
    }
  };

  /** Uses what the alarms report if the cluster cannot be read now. */
  const readStopWarnings = async (
    { cluster, node }: Target,
    entry: ClusterEntry,
  ): Promise<ExplainedFinding[]> => {
    const api = options.clusters.find(({ key }) => key === cluster)?.api;
    const { model } = alarms;
    const guests = [...model.index(entry.id).guestsOn(node)].flatMap((id) => model.guest(id) ?? []);
    return (
      (api && (await orNull(nodeStopWarnings(new ClusterProbe(api), node)))) ??
      reportedStopWarnings(entry.record.checks?.startObstacles, guests)
    );
  };

  const readUserConcerns = async ({ cluster, node }: Target): Promise<Concern[]> => {
    const api = options.clusters.find(({ key }) => key === cluster)?.api;
    if (api === undefined) return [];
    try {
      return toConcerns(await nodeUserWarnings(new ClusterProbe(api), node, true));
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      return [{ certain: false, text: error.message }];
    }
  };

  registrar.route(queryRoutes.okToStop, async ({ params, query }, request) => {
    const entry = await loadCluster(params);
    const inputs = await options.readOutageInputs(params.cluster);
    if (inputs === null) throw unknownCluster();
    const { risks } = checkOutage(inputs, params.node);
    // The guests are read afterward, so that a migration is seen either in progress or by its result.
    const [guests, stopWarnings, users] = await Promise.all([
      query.ignoreGuests === 'true' ? [] : readGuestConcerns(params, request),
      readStopWarnings(params, entry),
      readUserConcerns(params),
    ]);
    return judgeNodeStop([...toConcerns(stopWarnings), ...risks, ...users, ...guests]);
  });

  const polledGuests = (entry: ClusterEntry): PolledGuests | null => {
    const { model } = alarms;
    if (dataStatus(model, entry, clock.now()).error !== null) return null;
    return {
      asOfSeconds: clock.now() / 1000 - guestListLagSeconds,
      find: (vmid) => model.guest(model.guestId(entry.id, vmid)),
    };
  };

  if (intent === null) return;
  registrar.route(
    operationRoutes.maintenanceCheck,
    translateErrors(async ({ params, query }, request) => {
      await loadCluster(params);
      const cluster = resolveCluster(intent, params, request);
      const unchecked: ExplainedFinding[] = [];
      const probe = new ClusterProbe({ ...cluster.api, unchecked, forRoot: { unchecked } });
      const effect = { kind: 'switchMaintenance', action: query.action ?? 'enable' } as const;
      const subject = { kind: null, vmid: null, node: params.node };
      const refusal = await mapReadErrors(cluster, guardEffects([effect], subject, probe));
      return {
        refusal: refusal && { code: refusal.code, message: refusal.message },
        warnings: explanationsOf(unchecked),
        ranked_findings: unchecked,
      };
    }),
  );

  registrar.route(operationRoutes.returnPlan, async ({ params }) => {
    const { cluster, node } = params;
    const entry = await loadCluster(params);
    const runs = await readRecentRuns(intent.store, cluster);
    const served = entry.record.checks?.servedStorages;
    const steps = returnSteps(runs, cluster, node, polledGuests(entry), served);
    const haState = alarms.model.node(alarms.model.nodeId(entry.id, node))?.haState;
    const leaves = haState === 'maintenance' && hasDrainEnteredMaintenance(runs, node);
    return { steps: (leaves ? afterLeavingMaintenance(node, steps) : steps).map(toWireStep) };
  });
}
