import type { FastifyRequest } from 'fastify';
import { systemClock } from '../../base/clock.ts';
import { DisposableStore } from '../../base/lifecycle.ts';
import { type GuestVerb, guestVerbs } from '../../contract/operate/guest/guestVerbs.ts';
import { type DispatchedVerb, publishedVerbRoutes } from '../../contract/operate/publishedVerbs.ts';
import type { IntentActor } from '../changes/intentActor.ts';
import { guestPath, type IntentCluster } from '../changes/intentCluster.ts';
import { IntentRefusal } from '../changes/intentRefusal.ts';
import type { IntentService } from '../changes/intentService.ts';
import { readOperatedGuest } from '../changes/operations/operatedGuest.ts';
import { requireRunPermissions } from '../changes/runPermissions.ts';
import type { RunItemRecord, RunWithItems } from '../store/runRepository.ts';
import type { RouteRegistrar } from './routeRegistrar.ts';
import { runName } from './runName.ts';
import { streamMigration } from './stream/migrationStream.ts';
import { watchRun } from './stream/watchRun.ts';

export interface PublishedVerbsOptions {
  readonly intent: IntentService;
  readonly actorOf: (request: FastifyRequest) => IntentActor;
  /** The cluster that a request means, by the numbers that its sender knows. */
  readonly chooseCluster: (
    choice: { readonly cluster?: string | undefined; readonly endpoint_id?: number | undefined },
    vmid: number,
    request: FastifyRequest,
  ) => Promise<IntentCluster>;
  /** Turns refusals into answers. */
  readonly refusing: <Input, Answer>(
    answer: (input: Input, request: FastifyRequest) => Promise<Answer>,
  ) => (input: Input, request: FastifyRequest) => Promise<Answer>;
}

/** How long Proxmox may take to name its task, milliseconds; clients wait 30 s. */
const dispatchMs = 25_000;

/** What a guest that is as wanted is called, by verb. */
const alreadyWords: Readonly<Partial<Record<GuestVerb, string>>> = {
  start: 'already_running',
  resume: 'already_running',
  shutdown: 'already_stopped',
  stop: 'already_stopped',
  migrate: 'already_on_target_node',
};

/** Reasons that proxbox-api words in its own way. */
const publishedReasons: Readonly<Record<string, string>> = {
  guest_gone: 'vm_not_found_in_cluster',
  permission_missing: 'permission_denied',
  key_revoked: 'permission_denied',
  writes_disabled: 'endpoint_writes_disabled',
};

/** Refusals that come from what Proxmox says of a migration, which stands beside them as `preflight`. */
const migrationReasons: ReadonlySet<string | null> = new Set([
  'target_not_allowed',
  'local_disks_block_online_migrate',
  'local_resources_block_online_migrate',
]);

/** Verbs in the form of proxbox-api, each as a run of one step. */
export function registerPublishedVerbs(registrar: RouteRegistrar, options: PublishedVerbsOptions): void {
  for (const kind of ['qemu', 'lxc'] as const) registerVerbsOf(kind, registrar, options);
}

function registerVerbsOf(
  kind: 'qemu' | 'lxc',
  registrar: RouteRegistrar,
  options: PublishedVerbsOptions,
): void {
  const routes = publishedVerbRoutes[kind];
  const { intent, actorOf, chooseCluster, refusing } = options;
  const { runs } = intent.store;

  registrar.route(routes.verb, async (input, request, reply) =>
    refusing(async ({ params, query, body }: typeof input): Promise<DispatchedVerb> => {
      const { verb, vmid } = params;
      const cluster = await chooseCluster(query, vmid, request);
      const actor = actorOf(request);
      // What cannot be read is reported by the step.
      const guest = await readOperatedGuest(cluster.api, vmid).catch(() => null);
      if (guest !== null && guest.kind !== kind)
        throw new IntentRefusal(
          404,
          'vm_not_found_in_cluster',
          `Guest ${vmid} of ${cluster.key} is no ${kind}. Nothing was done.`,
        );
      const key = request.headers['idempotency-key'];
      const uuid = await runName(
        runs,
        intent.clock,
        typeof key === 'string' && key !== '' ? [key, actor.actor, cluster.key, verb, vmid].join('\n') : null,
      );
      // The same key means the first order, also where a name was given by the time.
      if ((await runs.find(uuid)) === null)
        await intent.operate
          .start(cluster, actor, {
            runUuid: uuid,
            steps: [{ verb, vmid, options: optionsOf(verb, body ?? {}) }],
            atOnce: 1,
          })
          .catch((error: unknown) => {
            throw error instanceof IntentRefusal ? inPublishedWords(error) : error;
          });
      const item = await dispatched(intent, uuid);
      const preflight =
        guest !== null && migrationReasons.has(item.reason)
          ? await cluster.api.get(`${guestPath(guest.node, kind, vmid)}/migrate`).catch(() => null)
          : null;
      requireDispatched(item, preflight === null ? {} : { preflight });
      const upid = item.upid;
      if (verb === 'migrate' && item.status !== 'skipped') reply.code(202);
      return {
        verb,
        vmid,
        vm_type: kind,
        endpoint_id: query.endpoint_id ?? cluster.endpointIds[0] ?? null,
        result: item.status === 'skipped' ? (alreadyWords[verb] ?? 'already_so') : 'ok',
        proxmox_task_upid: upid,
        journal_entry_url: `/intent/runs/${encodeURIComponent(uuid)}`,
        dispatched_at: new Date(item.started_at_ms ?? 0).toISOString(),
        task_upid: verb === 'migrate' ? upid : null,
        sse_url:
          verb === 'migrate' && upid !== null
            ? `/proxmox/${kind}/${vmid}/migrate/${encodeURIComponent(upid)}/stream`
            : null,
        target: verb === 'migrate' && typeof body?.target === 'string' ? body.target : null,
      };
    })(input, request),
  );

  /** The newest run that began this task. */
  const runOf = async (upid: string): Promise<RunWithItems> => {
    const page = await runs.list({ limit: 200 });
    const found = page.runs.find(({ items }) => items.some((item) => item.upid === upid));
    if (found !== undefined) return found;
    throw new IntentRefusal(404, 'task_unknown', `No migration ${upid} was begun here lately.`);
  };

  registrar.route(
    routes.cancelMigration,
    refusing(async ({ params }, request) => {
      const actor = actorOf(request);
      const found = await runOf(params.upid);
      requireRunPermissions(actor, found);
      await intent.runs.cancel(found.run.run_uuid, actor);
      return { cancelled: true };
    }),
  );

  registrar.route(routes.migrationStream, async (input, request, reply) => {
    const { params } = input;
    const { run_uuid: uuid } = (await refusing(() => runOf(params.upid))(input, request)).run;
    reply.hijack();
    streamMigration(reply.raw, intent, { uuid, vmid: params.vmid, upid: params.upid });
  });
}

/** The published body in the words of our verbs; what a verb does not take is left out. */
function optionsOf(verb: GuestVerb, body: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const { snapname, vmstate, ...rest } = body;
  const given: Record<string, unknown> = {
    ...(snapname === undefined ? {} : { name: snapname }),
    ...(vmstate === undefined ? {} : { with_memory: vmstate === true || vmstate === 1 }),
    ...rest,
  };
  if (verb === 'snapshot')
    given.name ??= `netbox-${new Date().toISOString().slice(0, 19).replaceAll(/[:T]/g, '-')}`;
  const { takes } = guestVerbs[verb];
  return Object.fromEntries(Object.entries(given).filter(([name]) => Object.hasOwn(takes, name)));
}

/** The step once Proxmox named its task, or once it ended without one. */
async function dispatched(intent: IntentService, uuid: string): Promise<RunItemRecord> {
  const read = async (): Promise<RunItemRecord | undefined> => (await intent.store.runs.find(uuid))?.items[0];
  const isThere = (item: RunItemRecord | undefined): item is RunItemRecord =>
    item !== undefined && (item.upid !== null || item.ended_at_ms !== null);
  const owned = new DisposableStore();
  const item = new Promise<RunItemRecord>((resolve, reject) => {
    const look = async (): Promise<void> => {
      const now = await read();
      if (isThere(now)) resolve(now);
    };
    owned.add(watchRun(intent, uuid, () => void look().catch(reject)));
    const late = (): void =>
      reject(
        new IntentRefusal(
          504,
          'proxmox_timeout',
          `Proxmox has not answered yet; run ${uuid} goes on and says how it ends.`,
        ),
      );
    owned.add(systemClock.setTimeout(late, dispatchMs));
  });
  return item.finally(() => owned.dispose());
}

function inPublishedWords({ status, reason, detail, extra }: IntentRefusal): IntentRefusal {
  return new IntentRefusal(status, publishedReasons[reason] ?? reason, detail, extra);
}

/** Refuses what was not sent to Proxmox, or was refused there, in the published words. */
function requireDispatched(
  { status, reason, message }: RunItemRecord,
  extra: Readonly<Record<string, unknown>>,
): void {
  if (status !== 'failed' && status !== 'outcome_unknown') return;
  const word = publishedReasons[reason ?? ''] ?? reason ?? 'proxmox_error';
  const code =
    word === 'vm_not_found_in_cluster'
      ? 404
      : ['proxmox_error', 'outcome_unknown', 'cluster_unreachable'].includes(word)
        ? 502
        : ['permission_denied', 'endpoint_writes_disabled'].includes(word)
          ? 403
          : 400;
  throw new IntentRefusal(code, word, message ?? 'It was not done.', extra);
}
