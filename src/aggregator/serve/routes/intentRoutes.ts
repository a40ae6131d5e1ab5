import type { FastifyRequest } from 'fastify';
import type { IntentDiff } from '../../../contract/intent/diff.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import type { PlanReply } from '../../../contract/intent/plan.ts';
import type { ApplyRequest, IntentRun } from '../../../contract/intent/run.ts';
import { worstFirst } from '../../../contract/operate/finding.ts';
import { operationRoutes } from '../../../contract/operate/operationRoutes.ts';
import { operations } from '../../../contract/operate/operations.ts';
import type { ClusterSnapshot } from '../../../ha/prediction/clusterSnapshot.ts';
import { drainProposal } from '../../changes/checks/consequences/drainProposal.ts';
import { diffsHash } from '../../changes/checks/documentEntries/planHash.ts';
import { normalizeNetBoxDiff } from '../../changes/checks/settings/normalizeNetBoxDiff.ts';
import { toWireRun } from '../../changes/execution/runs/runView.ts';
import type { IntentCluster } from '../../changes/facts/clusterAccess.ts';
import type { IntentActor } from '../../changes/facts/intentActor.ts';
import { jobRunSteps } from '../../changes/workflows/operations/backupJobs/jobRunSteps.ts';
import { defaultConcurrency } from '../../changes/workflows/operations/concurrency.ts';
import { mapReadErrors } from '../../changes/workflows/operations/operationService.ts';
import { isPluginKey } from '../../identity/apiKeys.ts';
import { registerCompatOperationRoutes } from '../compat/compatOperationRoutes.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import type { RunEventStreams } from '../stream/runEventStreams.ts';
import {
  type ChangeRoutesOptions,
  type ClusterSelector,
  createClusterResolver,
  isFromPlugin,
  translateErrors,
} from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

/** The HTTP handlers that plan, check and start changes. */

/** Handles requests from the NetBox plugin, which identify guests by their NetBox IDs. */
interface PluginChanges {
  plan(diffs: readonly IntentDiff[], branchId: number | null, actor: IntentActor): Promise<PlanReply>;
  apply(request: ApplyRequest, shouldWait: boolean, actor: IntentActor): Promise<IntentRun>;
  clusterOfOperation(endpointId: number, vmid: number): Promise<IntentCluster>;
}

export interface IntentRoutesOptions extends ChangeRoutesOptions {
  readonly streams: RunEventStreams;
  /** Returns the current records of a cluster, or `null` if it has none. */
  readonly readSnapshot: (clusterKey: string, node: string) => Promise<ClusterSnapshot | null>;
  /** Handles the changes that the NetBox plugin sends. Omit it if there is no plugin support. */
  readonly pluginChanges?: PluginChanges | undefined;
}

/** The maximum time that a synchronous apply waits. A Proxmox task can take hours. */
const maxApplyWaitMs = 120_000;

/** Registers the routes for plans, applies and operations. The services check the permissions for writes. */
export function registerIntentRoutes(registrar: RouteRegistrar, options: IntentRoutesOptions): void {
  const { intent, streams, actorOf } = options;
  const { clusterOf, clusterAndActor } = createClusterResolver(options);
  /** Returns the plugin's handler for a request from the NetBox plugin, unless the request selects its cluster by key. */
  const findPluginHandler = (
    selector: ClusterSelector,
    request: FastifyRequest,
  ): PluginChanges | undefined =>
    (selector.endpoint_id !== undefined || selector.cluster === undefined) && isFromPlugin(request)
      ? options.pluginChanges
      : undefined;
  const normalizedDiffs = ({ diffs }: { readonly diffs: readonly IntentDiff[] }, request: FastifyRequest) =>
    isPluginKey(identityOf(request)) ? diffs.map(normalizeNetBoxDiff) : diffs;

  registrar.route(
    intentRoutes.plan,
    translateErrors(
      async ({ body }, request) =>
        (body.read_only === true
          ? intent.compare(...clusterAndActor(body, request), body.diffs)
          : undefined) ??
        findPluginHandler(body, request)?.plan(body.diffs, body.branch_id ?? null, actorOf(request, null)) ??
        intent.plan(...clusterAndActor(body, request), normalizedDiffs(body, request)),
    ),
  );

  registrar.route(intentRoutes.apply, async (input, request, reply) => {
    const { body, query } = input;
    const diffs = normalizedDiffs(body, request);
    // The NetBox plugin sends the changes of a branch one at a time, all with the ID of its job.
    const runUuid = isPluginKey(identityOf(request))
      ? `${body.run_uuid}.${diffsHash('', diffs).slice(0, 12)}`
      : body.run_uuid;
    return translateErrors(async () => {
      const plugin = findPluginHandler(query, request);
      if (plugin !== undefined) {
        const run = await plugin.apply(body, query.wait !== 'false', actorOf(request, null));
        if (run.state === 'running') reply.code(202);
        return run;
      }
      const started = await intent.apply.start(...clusterAndActor(query, request), {
        runUuid,
        diffs,
        planHash: body.plan_hash ?? null,
        acceptedRisks: body.accept_risks,
      });
      if (query.wait === 'false') {
        if (started.run.state === 'running') reply.code(202);
        return toWireRun(started);
      }
      await intent.runs.waitUntilSettled(runUuid, maxApplyWaitMs);
      const current = (await intent.store.runs.find(runUuid)) ?? started;
      // A longer run continues in the background, and the client can poll or stream it.
      if (current.run.state === 'running') reply.code(202);
      return toWireRun(current);
    })(input, request);
  });

  registrar.route(operationRoutes.operate, async ({ body }, request, reply) =>
    translateErrors(async () => {
      const started = await intent.operate.start(...clusterAndActor(body, request), {
        runUuid: body.run_uuid,
        steps: body.steps,
        concurrency: body.at_once ?? defaultConcurrency(body.steps),
        drainNode: body.drain_node ?? null,
      });
      if (started.run.state === 'running') reply.code(202);
      return toWireRun(started);
    })(body, request),
  );

  registrar.route(operationRoutes.runBackupJob, async ({ body }, request, reply) =>
    translateErrors(async () => {
      const [cluster, actor] = clusterAndActor(body, request);
      const steps = await mapReadErrors(cluster, jobRunSteps(cluster.api, body.job));
      const started = await intent.operate.start(cluster, actor, {
        runUuid: body.run_uuid,
        steps,
        concurrency: defaultConcurrency(steps),
        drainNode: null,
      });
      if (started.run.state === 'running') reply.code(202);
      return toWireRun(started);
    })(body, request),
  );

  registerCompatOperationRoutes(registrar, {
    intent,
    streams,
    actorOf,
    translateErrors,
    chooseCluster: async (selector, vmid, request) => {
      const plugin = findPluginHandler(selector, request);
      return plugin === undefined || selector.endpoint_id === undefined
        ? clusterOf(selector, request)
        : plugin.clusterOfOperation(selector.endpoint_id, vmid);
    },
  });

  registrar.route(
    operationRoutes.check,
    translateErrors(async ({ body }, request) => {
      const [cluster, actor] = clusterAndActor(body, request);
      const { steps } = body;
      const results = await intent.operate.check(cluster, actor, steps);
      // The views turn this refusal into a request.
      if (!results.some(({ reason }) => reason === 'shorter_retention'))
        options.attempts?.recordChecks(cluster.key, steps, results);
      return body.preview === true
        ? { results, preview: await intent.preview(cluster, { guests: [], steps }) }
        : { results };
    }),
  );

  registrar.route(
    operationRoutes.preview,
    translateErrors(async ({ body }, request) =>
      intent.preview(clusterOf(body, request), {
        guests: [],
        steps: body.steps,
        failedNodes: body.failed_nodes,
      }),
    ),
  );

  registrar.route(
    operationRoutes.replicationLog,
    translateErrors(async ({ params }, request) =>
      intent.operate.replicationLog(clusterOf(params, request), params.vmid, params.target),
    ),
  );

  registrar.route(
    operationRoutes.backups,
    translateErrors(async ({ params, query }, request) =>
      intent.operate.backups(clusterOf(params, request), query),
    ),
  );

  registrar.route(
    operationRoutes.restorePreview,
    translateErrors(async ({ body }, request) =>
      intent.operate.restorePreview(clusterOf(body, request), body),
    ),
  );

  registrar.route(
    operationRoutes.testRestorePlan,
    translateErrors(async ({ body }, request) => ({
      tests: await intent.operate.planTestRestores(clusterOf(body, request), body),
    })),
  );

  registrar.route(
    operationRoutes.drainPlan,
    translateErrors(async ({ params }, request) => {
      const cluster = clusterOf(params, request);
      const snapshot = await options.readSnapshot(cluster.key, params.node);
      const plan = await intent.operate.drainPlan(cluster, params.node, snapshot);
      const moves = await intent.preview(cluster, drainProposal(plan, params.node, snapshot));
      const findings = [...(plan.ranked_findings ?? []), ...(moves.ranked_findings ?? [])];
      return {
        ...plan,
        can_enter_maintenance:
          plan.can_enter_maintenance &&
          actorOf(request, cluster.key).has(operations.enter_maintenance.permission),
        consequences: moves.consequences,
        ranked_findings: worstFirst(findings),
      };
    }),
  );
}
