import * as z from 'zod';
import { systemClock } from '../../base/clock.ts';
import { alarmRoutes } from '../../contract/alarms/alarmRoutes.ts';
import { attentionRoutes } from '../../contract/alarms/attentionRoutes.ts';
import { queryRoutes } from '../../contract/fleet/queryRoutes.ts';
import { routes } from '../../contract/fleet/routes.ts';
import { intentRoutes } from '../../contract/intent/intentRoutes.ts';
import { upidSchema } from '../../contract/intent/taskLog.ts';
import type { AlarmEvidence } from '../../contract/model/alarms/alarmEvidence.ts';
import { alarmSeverities } from '../../contract/model/alarms/alarmSeverity.ts';
import { hasFailed } from '../../contract/model/history.ts';
import { maxJournalTimeMs } from '../../contract/model/nodeJournal.ts';
import { sidPattern } from '../../contract/model/placement.ts';
import { provenCause } from '../alarms/evidence/evidenceText.ts';
import { lossVerdict } from '../backups/lossStates.ts';
import { briefCoverage, briefLimit, consistentCoverage } from './coverageRows.ts';
import { defineTool, type QueryTool } from './queryTool.ts';
import { toolMessages as messages } from './toolMessages.ts';

const cluster = z.string().min(1).max(63).describe(messages.cluster());
const node = z.string().min(1).max(63).describe(messages.node());
const vmid = z.number().int().min(1).max(999_999_999).optional().describe(messages.vmid());
const offset = z.number().int().min(0).max(1_000_000).optional().describe(messages.offset());
const anyCluster = z.strictObject({ cluster: cluster.optional() });
const list = anyCluster.extend({ offset });
const before = z.string().max(40).optional().describe(messages.before());
const oneNode = z.strictObject({ cluster, node });
const period = anyCluster.extend({
  hours: z.number().int().min(1).max(8_760).default(24).describe(messages.hours()),
});

const limit = 50;
/** For the routes that read every node. */
const timeoutMs = 60_000;
const hoursAgo = (hours: number): number => systemClock.now() - hours * 3_600_000;

/** A list with all its evidence would exceed the size of a result. */
function withCauseOnly<Row extends { readonly evidence?: AlarmEvidence | undefined }>({
  evidence,
  ...alarm
}: Row) {
  const cause = provenCause(evidence);
  return { ...alarm, ...(evidence && { hasEvidence: true }), ...(cause !== null && { cause }) };
}

/**
 * The tools by name. They are listed explicitly, because neither its method nor its permission shows that a route only reads.
 * A tool only calls routes with its caller's credential.
 */
export const queryTools: Readonly<Record<string, QueryTool>> = {
  list_clusters: defineTool('List Clusters', messages.clusters(), list, (_call, { offset }, clusters) => ({
    clusters: problemsFirst(clusters, ({ headline }) => headline !== null).slice(offset),
  })),
  list_nodes: defineTool('List Nodes', messages.nodes(), list, async (call, { cluster, offset }) => {
    const { nodes } = await call(queryRoutes.nodeStates, { query: { cluster } });
    return { total: nodes.length, nodes: nodes.slice(offset) };
  }),
  list_storages: defineTool('List Storages', messages.storages(), list, async (call, { cluster, offset }) => {
    const { storages } = await call(queryRoutes.storageStates, { query: { cluster } });
    return { total: storages.length, storages: storages.slice(offset) };
  }),
  list_alarms: defineTool(
    'List Alarms',
    messages.alarms(),
    list.extend({
      minSeverity: z.enum(alarmSeverities).optional().describe(messages.minSeverity()),
      advisories: z.boolean().optional().describe(messages.advisories()),
    }),
    async (call, { offset, advisories, ...query }) => {
      const result = await call(alarmRoutes.alarms, {
        query: { ...query, ...(advisories && { advisories: 'true' }) },
        timeoutMs,
      });
      return { ...result, alarms: result.alarms.slice(offset).map(withCauseOnly) };
    },
  ),
  needs_attention: defineTool(
    'List What Needs Attention',
    messages.attention(),
    list,
    async (call, { cluster, offset }) => {
      const read = () => call(attentionRoutes.attention, { query: { cluster }, timeoutMs });
      // The first answer after a start does not wait for the guests of a large cluster.
      const first = await read();
      const { items, ...status } = first.isLoading ? await read() : first;
      return { ...status, total: items.length, items: items.slice(offset) };
    },
  ),
  list_alarm_history: defineTool(
    'List Alarm History',
    messages.alarmHistory(),
    period.extend({ before }),
    async (call, { hours, ...filter }) => {
      const result = await call(alarmRoutes.alarmHistory, {
        query: { ...filter, since: hoursAgo(hours), limit },
      });
      return { ...result, alarms: result.alarms.map(withCauseOnly) };
    },
  ),
  explain_alarm: defineTool(
    'Explain Alarm',
    messages.explainAlarm(),
    z.strictObject({
      id: z.string().min(1).max(1_000).describe(messages.alarmId()),
      at: z.number().int().min(1).max(maxJournalTimeMs).optional().describe(messages.alarmAt()),
    }),
    (call, query) => call(alarmRoutes.alarmEvidence, { query, timeoutMs }),
  ),
  search_guests: defineTool(
    'Search Guests',
    messages.guests(),
    anyCluster.extend({
      query: z.string().max(400).optional().describe(messages.query()),
      offset,
    }),
    async (call, { query: q, ...page }) => {
      const { total, undecided, guests } = await call(queryRoutes.guestStates, {
        query: { ...page, q, limit, order: 'problems' },
        timeoutMs,
      });
      return { total, undecided, guests };
    },
  ),
  explain_performance: defineTool(
    'Explain Guest Performance',
    messages.performance(),
    z.strictObject({ cluster, vmid: vmid.unwrap().describe(messages.vmid()) }),
    async (call, params) => {
      const {
        guest,
        performance = null,
        contention = null,
      } = await call(routes.guestDetail, { params, timeoutMs });
      if (guest === null)
        throw new Error(messages.unknownGuest({ cluster: params.cluster, vmid: String(params.vmid) }));
      return { name: guest.name, node: guest.node, reportedStatus: guest.status, performance, contention };
    },
  ),
  what_if: defineTool(
    'Predict Node Failure',
    messages.whatIf(),
    z.strictObject({ cluster, nodes: z.array(node).min(1).max(64) }),
    async (call, body) => ({
      ...(await call(routes.whatIf, { body, timeoutMs })),
      ...(await call(attentionRoutes.whatIfFixes, { body, timeoutMs }).catch(() => ({ fixes: null }))),
    }),
  ),
  maintenance_readiness: defineTool(
    'Check Maintenance Readiness',
    messages.readiness(),
    oneNode,
    (call, body) => call(routes.maintenanceReadiness, { body, timeoutMs }),
  ),
  ok_to_stop: defineTool('Check Node Shutdown', messages.okToStop(), oneNode, (call, params) =>
    call(queryRoutes.okToStop, { params, timeoutMs }),
  ),
  explain_placement: defineTool(
    'Explain HA Placement',
    messages.placement(),
    z.strictObject({ cluster, sid: z.string().regex(sidPattern).describe(messages.sid()) }),
    (call, body) => call(routes.explainPlacement, { body }),
  ),
  backup_coverage: defineTool(
    'Check Backup Coverage',
    messages.backups(),
    anyCluster.extend({ vmid, offset, brief: z.boolean().optional().describe(messages.briefBackups()) }),
    async (call, { brief: isBrief, ...selection }) => {
      const query = { ...selection, order: 'problems', limit: isBrief ? briefLimit : limit } as const;
      const report = await call(routes.fleetBackups, { query, timeoutMs });
      return { ...report, guests: report.guests.map(isBrief ? briefCoverage : consistentCoverage) };
    },
  ),
  list_backup_servers: defineTool(
    'List Backup Servers',
    messages.backupServers(),
    anyCluster,
    async (call, { cluster }) => {
      const { servers } = await call(routes.backupServers, { timeoutMs });
      return {
        servers: servers.filter(({ clusters }) => cluster === undefined || clusters.includes(cluster)),
      };
    },
  ),
  what_if_data_loss: defineTool(
    'Predict Data Loss',
    messages.dataLoss(),
    z.strictObject({
      cluster,
      storage: z.string().min(1).max(255).optional().describe(messages.lostStorage()),
      node: node.optional(),
      server: z.string().min(1).max(255).optional().describe(messages.lostServer()),
      offset,
    }),
    async (call, { cluster, server, offset, ...query }) => {
      const { guests, ...prediction } = await (server === undefined
        ? call(routes.dataLoss, { params: { cluster }, query, timeoutMs })
        : call(routes.backupServerLoss, { params: { server }, timeoutMs }));
      const summary = lossVerdict({ ...prediction, guests }).sentences;
      return { ...prediction, summary, total: guests.length, guests: guests.slice(offset) };
    },
  ),
  list_updates: defineTool('List Updates', messages.updates(), list, async (call, { offset, ...query }) => {
    const result = await call(routes.fleetUpdates, { query, timeoutMs });
    const clusters = problemsFirst(result.clusters, ({ nodes }) =>
      nodes.some(({ reboot, pending }) => reboot === 'needed' || pending.length > 0),
    );
    return { ...result, clusters: clusters.slice(offset) };
  }),
  list_failed_tasks: defineTool(
    'List Failed Tasks',
    messages.failedTasks(),
    period.extend({ offset }),
    async (call, { cluster, hours, offset }) => {
      const query = { cluster, since: Math.floor(hoursAgo(hours) / 1000) };
      const result = await call(routes.failedTasks, { query, timeoutMs });
      return { ...result, tasks: result.tasks.slice(offset) };
    },
  ),
  read_task_log: defineTool(
    'Read Task Log',
    messages.taskLog(),
    z.strictObject({ cluster, upid: upidSchema.describe(messages.upid()), offset }),
    async (call, { offset, ...params }) => {
      const { lines, ...log } = await call(intentRoutes.taskLog, { params, timeoutMs });
      const problems = lines.filter((line) => /\b(?:ERROR|WARN(?:ING)?)\b/i.test(line));
      return { ...log, problems, lines: lines.slice(offset) };
    },
  ),
  read_system_log: defineTool(
    'Read System Log',
    messages.systemLog(),
    oneNode.extend({ at: z.number().int().min(1).max(maxJournalTimeMs).optional().describe(messages.at()) }),
    (call, { at, ...params }) => call(routes.nodeJournal, { params, query: { at, lines: limit }, timeoutMs }),
  ),
  list_changes: defineTool(
    'List Changes',
    messages.changes(),
    anyCluster.extend({
      hours: period.shape.hours.unwrap().default(168).describe(messages.hours()),
      vmid,
      node: node.optional(),
      person: z.string().min(1).max(200).optional().describe(messages.person()),
      before,
    }),
    async (call, { hours, vmid, ...filter }) => {
      const query = {
        ...filter,
        vmid: vmid?.toString(),
        kind: 'config,task,action',
        since: hoursAgo(hours),
        limit,
      };
      const { events, ...page } = await call(routes.history, { query, timeoutMs });
      return { ...page, events: problemsFirst(events, hasFailed) };
    },
  ),
  list_events: defineTool(
    'List Timeline Events',
    messages.timeline(),
    period.extend({ vmid, before }),
    (call, { hours, ...filter }) =>
      call(routes.fleetEvents, { query: { ...filter, since: hoursAgo(hours), limit } }),
  ),
};

/** A long list loses its end. */
function problemsFirst<Row>(rows: readonly Row[], hasProblem: (row: Row) => boolean): Row[] {
  return rows.toSorted((a, b) => Number(hasProblem(b)) - Number(hasProblem(a)));
}
