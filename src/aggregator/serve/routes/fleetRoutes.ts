import { attentionRoutes } from '../../../contract/alarms/attentionRoutes.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { snapshotHeader, snapshotInParts } from '../../../contract/fleet/stream.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { OutageCheck } from '../../../contract/model/nodeOutage.ts';
import { describeRemedies } from '../../../domain/alarms/remedies.ts';
import { predictionFixes } from '../../../domain/fixes/predictionFixes.ts';
import { managingSteps } from '../../../domain/fixes/unmanagedFixes.ts';
import { downVmids, predictFailure } from '../../../domain/prediction/predictFailure.ts';
import { checkOutage, type OutageInputs } from '../../../ha/prediction/checkOutage.ts';
import { type ClusterSnapshot, offlineNodeNames } from '../../../ha/prediction/clusterSnapshot.ts';
import { explainPlacement } from '../../../ha/prediction/explainPlacement.ts';
import { maintenanceReadiness } from '../../../ha/prediction/maintenance.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { ensureVisibleClustersFresh, visibleClusters } from '../access/limitedFleet.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError, unknownCluster } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { sendJsonChunks } from '../sendJson.ts';
import { serializeSnapshot } from '../serializeSnapshot.ts';
import type { FleetViews } from '../stream/fleetViews.ts';
import { type ChangeRoutesOptions, resolveCluster, translateErrors } from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';
import { loadClusterEntries } from './loadClusterEntries.ts';
import { readPredictionSnapshot } from './readPredictionSnapshot.ts';
import type { AddTaskActors } from './taskActors.ts';

/** Registers the `/fleet` routes for the snapshot, its stream and predictions. */

export interface FleetRoutesOptions {
  readonly collector: FleetCollector;
  readonly views: FleetViews;
  /** Used to determine which guests went down with an offline node. */
  readonly alarms: AlarmEngine | undefined;
  /** Previews the fixes of a prediction. A read-only aggregator has none. */
  readonly loadIntent: () => Promise<ChangeRoutesOptions['intent'] | undefined>;
  readonly addTaskActors: AddTaskActors;
  /** Reads the live inputs of the outage check. Returns `null` for an unknown cluster. */
  readonly readOutageInputs: (cluster: string) => Promise<OutageInputs | null>;
  /** The maximum data age for `GET /fleet`. */
  readonly maxAgeMs: number;
  /** How long `GET /fleet` waits for a cluster. A late cluster is reported with the age of its data. */
  readonly waitMs: number;
}

/** Registers the `/fleet` routes: the snapshot, its stream, predictions and guest details. */
export function registerFleetRoutes(registrar: RouteRegistrar, options: FleetRoutesOptions): void {
  const { collector, views, alarms, maxAgeMs, waitMs } = options;

  const loadSnapshot = async (
    key: string,
    offlineNodes: readonly string[],
    isAffected?: (guest: Guest) => boolean,
  ): Promise<ClusterSnapshot> => {
    requireCluster(collector, key);
    const snapshot = await readPredictionSnapshot(options, key, offlineNodes, isAffected);
    if (snapshot === null)
      throw ReplyError.application(
        503,
        apiErrorMessages.clusterNotPolled(),
        apiErrorMessages.tryAgainShortly(),
      );
    return snapshot;
  };

  registrar.route(routes.fleet, async (_input, request, reply) => {
    const identity = identityOf(request);
    await ensureVisibleClustersFresh(collector, identity, options);
    return sendJsonChunks(request, reply, serializeSnapshot(views.viewFor(identity).collector.snapshot()));
  });

  registrar.route(routes.fleetStream, (_input, request, reply) => {
    if (views.isFull) {
      throw ReplyError.application(
        503,
        apiErrorMessages.tooManyStreams(),
        apiErrorMessages.tooManyFleetStreamsHint(),
      );
    }
    reply.hijack();
    const lastEventId = request.headers['last-event-id'];
    const identity = identityOf(request);
    views.viewFor(identity).hub.open(reply.raw, {
      keyId: identity.id,
      lastEventId: typeof lastEventId === 'string' ? lastEventId : undefined,
      acceptsParts: request.headers[snapshotHeader] === snapshotInParts,
    });
  });

  registrar.route(routes.fleetRefresh, async ({ query }, request) => {
    if (query.cluster !== undefined) requireCluster(collector, query.cluster);
    const identity = identityOf(request);
    const shouldRefreshAllVisible = query.cluster === undefined && identity.clusters !== null;
    const keys = shouldRefreshAllVisible ? visibleClusters(collector, identity) : [query.cluster];
    return { refreshed: (await Promise.all(keys.map((key) => collector.refresh(key, true)))).flat() };
  });

  const predict = async ({ cluster, nodes }: { cluster: string; nodes: string[] }) => {
    const snapshot = await loadSnapshot(cluster, nodes);
    return predictFailure(snapshot, nodes, await readDownVmids(alarms, snapshot));
  };

  registrar.route(routes.whatIf, ({ body }) => predict(body));

  if (alarms !== undefined)
    registrar.route(
      attentionRoutes.whatIfFixes,
      translateErrors(async ({ body }, request) => {
        const prediction = await predict(body);
        const [entry] = await loadClusterEntries(alarms, request, body.cluster);
        if (entry === undefined) throw unknownCluster();
        const problems = { ...prediction, remainsQuorate: prediction.quorum.remainsQuorate, cause: null };
        const steps = managingSteps(alarms.model, entry.id, problems);
        const intent = steps.length === 0 ? undefined : await options.loadIntent();
        const preview = await intent?.preview(resolveCluster(intent, body, request), {
          guests: [],
          steps,
          failedNodes: body.nodes,
        });
        const fixes = predictionFixes(alarms.model, entry, problems, preview?.consequences ?? null);
        return {
          fixes: fixes.map(({ problem, button }) => ({
            text: problem,
            remedies: describeRemedies(entry, [button]),
          })),
        };
      }),
    );

  const checkLiveOutage = async (cluster: string, node: string): Promise<OutageCheck> => {
    const inputs = await options.readOutageInputs(cluster);
    if (inputs === null) throw unknownCluster();
    return checkOutage(inputs, node);
  };

  registrar.route(routes.outageCheck, ({ params }) => checkLiveOutage(params.cluster, params.node));

  registrar.route(routes.maintenanceReadiness, async ({ body: { cluster, node } }) => {
    const [snapshot, check] = await Promise.all([
      loadSnapshot(cluster, [node]),
      checkLiveOutage(cluster, node),
    ]);
    return maintenanceReadiness(snapshot, node, check);
  });

  registrar.route(routes.explainPlacement, async ({ body }) =>
    explainPlacement(
      await loadSnapshot(body.cluster, [], ({ vmid }) => body.sid.endsWith(`:${vmid}`)),
      body.sid,
    ),
  );

  registrar.route(routes.guestDetail, async ({ params, query }) => {
    requireCluster(collector, params.cluster);
    // The guest may have migrated since the last poll.
    await collector.ensureFresh(maxAgeMs, waitMs, params.cluster);
    const detail = await collector.guestDetail(params.cluster, params.vmid, query.timeframe ?? 'hour');
    if (detail === null) throw unknownCluster();
    return {
      ...detail,
      diskRatio: collector.diskRatio(params.cluster, params.vmid),
      tasks: await options.addTaskActors(params.cluster, detail.tasks),
    };
  });

  registrar.route(routes.clusterAddresses, async ({ params }) => {
    const addresses = await collector.addresses(params.cluster);
    if (addresses === null) throw unknownCluster();
    return addresses;
  });
}

async function readDownVmids(
  alarms: AlarmEngine | undefined,
  snapshot: ClusterSnapshot,
): Promise<ReadonlySet<number>> {
  if (alarms === undefined || offlineNodeNames(snapshot).length === 0) return new Set();
  const { key } = snapshot.cluster;
  await alarms.ensureCurrent(key);
  return downVmids(alarms.model, alarms.clusterId(key));
}

function requireCluster(collector: FleetCollector, key: string): void {
  if (!collector.readers.some((reader) => reader.key === key)) throw unknownCluster();
}
