import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import { rollingRoutes } from '../../../contract/rolling/rollingRoutes.ts';
import { toWireRun } from '../../changes/execution/runs/runView.ts';
import type { IntentCluster } from '../../changes/facts/clusterAccess.ts';
import type { ReadIntentSettings } from '../../changes/facts/intentSettings.ts';
import { toWireRollingUpdate } from '../../changes/workflows/rolling/rollingView.ts';
import type { Store } from '../../store/store.ts';
import type { ActorOf } from '../access/requestActor.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { translateErrors } from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

export interface ChangeListRoutesOptions {
  readonly store: Store;
  readonly clusters: readonly IntentCluster[];
  readonly readSettings: ReadIntentSettings;
  readonly actorOf: ActorOf;
}

/** The lengths of the lists if a request sets no limit. */
const defaultLimit = 50;
const defaultRollingLimit = 20;

/** Registers the lists of approval requests, runs and rolling updates. Every client polls them, so they read only the store. */
export function registerChangeListRoutes(
  registrar: RouteRegistrar,
  { store, clusters, readSettings, actorOf }: ChangeListRoutesOptions,
): void {
  registrar.route(
    intentRoutes.approvalRequests,
    translateErrors(async ({ query }, request) => {
      const limit = query.limit ?? defaultLimit;
      const { action = 'all' } = query;
      const records = await store.approvalRequests.listAll({
        limit,
        clusters: identityOf(request).clusters,
        ...(action === 'any' || action === 'all' ? {} : { action }),
        ...(query.state === undefined ? {} : { states: query.state }),
        ...(query.cluster === undefined ? {} : { cluster: query.cluster }),
        ...(query.vmid === undefined ? {} : { vmid: query.vmid }),
        ...(query.before === undefined ? {} : { beforeId: query.before }),
      });
      const requests = records.map(async (record) => {
        const { toWireApprovalRequest } = await import(
          '../../changes/workflows/approvals/approvalRequestView.ts'
        );
        return toWireApprovalRequest(record, await store.approvalRequests.history(record.id), {
          actor: actorOf(request, record.cluster),
          settings: await readSettings(),
          cluster: clusters.find(({ key }) => key === record.cluster) ?? null,
          nowMs: store.clock.now(),
        });
      });
      return {
        requests: await Promise.all(requests),
        next_before: records.length < limit ? null : (records.at(-1)?.id ?? null),
      };
    }),
  );

  registrar.route(intentRoutes.runs, async ({ query }, request) => {
    const { runs, nextBefore } = await store.runs.list({
      limit: query.limit ?? defaultLimit,
      clusters: identityOf(request).clusters,
      ...(query.cluster === undefined ? {} : { cluster: query.cluster }),
      ...(query.before === undefined ? {} : { before: query.before }),
    });
    return { runs: runs.map(toWireRun), next_before: nextBefore };
  });

  registrar.route(rollingRoutes.list, async ({ query }, request) => {
    const records = await store.rolling.list({
      clusters: identityOf(request).clusters,
      cluster: query.cluster,
      isActive: query.active === 'true',
      limit: query.limit ?? (query.active === 'true' ? 1_000 : defaultRollingLimit),
    });
    return { rolling_updates: records.map(toWireRollingUpdate) };
  });
}
