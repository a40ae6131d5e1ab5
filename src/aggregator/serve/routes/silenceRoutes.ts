import { randomUUID } from 'node:crypto';
import type { FastifyRequest } from 'fastify';
import {
  acknowledgementRoutes as routes,
  type SilenceRequest,
  silencePermissions,
} from '../../../contract/alarms/acknowledgementRoutes.ts';
import type { IntentionallyOffMark, Silence } from '../../../contract/model/alarms/acknowledgement.ts';
import { alarmKinds } from '../../../domain/alarms/alarmKinds.ts';
import { backupServerKinds } from '../../../domain/alarms/kinds/serverKinds.ts';
import { isTimeZone } from '../../../pve/calendarEvent.ts';
import { maxSilences, retentionMs } from '../../alarms/silences/acknowledgementLimits.ts';
import { withCurrentWindow } from '../../alarms/silences/silenceWindow.ts';
import { authorize } from '../../identity/authorize.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { auditActorOf, identityOf } from './identityRoutes.ts';
import { silenceMessages as messages } from './silenceMessages.ts';
import {
  applyWithAuditEntry,
  parseCommentAndExpiry,
  readSuppressions,
  recordsMaxAgeMs,
  recordsTimeoutMs,
  type SuppressionRoutesOptions,
} from './suppressionRequests.ts';

/** Registers the routes that list, create and remove silences. */
export function registerSilenceRoutes(registrar: RouteRegistrar, options: SuppressionRoutesOptions): void {
  const list = async (cluster: string | null) => ({
    silences: (await readSuppressions(options, cluster)).silences,
  });
  registrar.route(routes.listSilences, ({ params }) => list(params.cluster));
  registrar.route(routes.silence, ({ params, body }, request) =>
    addSilence(options, request, params.cluster, body),
  );
  registrar.route(routes.removeSilence, ({ params, body }, request) =>
    removeSilence(options, request, params.cluster, body.id),
  );
  registrar.route(routes.listBackupServerSilences, () => list(null));
  registrar.route(routes.silenceBackupServer, ({ body }, request) =>
    addSilence(options, request, null, body),
  );
  registrar.route(routes.removeBackupServerSilence, ({ body }, request) =>
    removeSilence(options, request, null, body.id),
  );
}

type AnySilenceRequest = SilenceRequest & Pick<Silence, 'backupServer'>;

/** @param cluster `null` for a silence of a backup server. */
async function addSilence(
  options: SuppressionRoutesOptions,
  request: FastifyRequest,
  cluster: string | null,
  body: AnySilenceRequest,
): Promise<Silence> {
  const { store, clock } = options;
  requireSilencePermission(request, cluster);
  const { silences } = await readSuppressions(options, cluster);
  const silence = toSilence(options, body, auditActorOf(request).actor, clock.now());
  const firstWindow = withCurrentWindow(silence, silence.atMs);
  if (firstWindow === null) throw ReplyError.rejection(422, 'invalid_expiry', messages.expiryBeforeStart());
  await requireSubject(options, cluster, silence);
  if (silences.length >= maxSilences)
    throw ReplyError.rejection(
      409,
      'too_many_silences',
      cluster === null
        ? messages.tooManyBackupServerSilences({ limit: maxSilences })
        : messages.tooManySilences({ cluster, limit: maxSilences }),
    );
  await applyWithAuditEntry(options, request, silenceAction('alarm_silence', cluster, silence), async () => {
    await store.silences.deleteExpired(clock.now() - retentionMs);
    await store.silences.addSilence(cluster, silence);
    return true;
  });
  return firstWindow;
}

async function removeSilence(
  options: SuppressionRoutesOptions,
  request: FastifyRequest,
  cluster: string | null,
  id: string,
): Promise<{ ended: boolean }> {
  requireSilencePermission(request, cluster);
  const silence = (await readSuppressions(options, cluster)).silences.find((item) => item.id === id);
  if (silence === undefined) return { ended: false };
  const action = silenceAction('alarm_silence_end', cluster, silence);
  const remove = (): Promise<boolean> => options.store.silences.deleteSilence(cluster, id);
  return { ended: await applyWithAuditEntry(options, request, action, remove) };
}

/** The guest is not checked, so that one can be silenced before it is created or restored. */
async function requireSubject(
  options: SuppressionRoutesOptions,
  cluster: string | null,
  { node, storage, backupServer: name = '' }: Silence,
): Promise<void> {
  if (cluster === null) {
    if (options.backupServers?.has(name) === true) return;
    throw ReplyError.rejection(422, 'unknown_backup_server', messages.unknownBackupServer({ name }));
  }
  if (node !== null) await requireNodeOrStorage(options, cluster, { type: 'node', name: node });
  if (storage !== null) await requireNodeOrStorage(options, cluster, { type: 'storage', name: storage });
}

/** Registers the routes that mark nodes and storages as intentionally off. */
export function registerIntentionallyOffRoutes(
  registrar: RouteRegistrar,
  options: SuppressionRoutesOptions,
): void {
  const { store, clock } = options;

  registrar.route(routes.listIntentionallyOff, async ({ params: { cluster } }) => ({
    intentionallyOff: (await readSuppressions(options, cluster)).intentionallyOff,
  }));

  registrar.route(routes.markIntentionallyOff, async ({ params: { cluster }, body }, request) => {
    requireSilencePermission(request, cluster);
    const { intentionallyOff: marks } = await readSuppressions(options, cluster);
    const { type, name } = body;
    const atMs = clock.now();
    const mark = {
      type,
      name,
      by: auditActorOf(request).actor,
      atMs,
      ...parseCommentAndExpiry(options, body, atMs),
    };
    if (findEditableMark(marks, body) === undefined && marks.length >= maxSilences)
      throw ReplyError.rejection(
        409,
        'too_many_marks',
        messages.tooManyMarks({ cluster, limit: maxSilences }),
      );
    if (type === 'node' || type === 'storage') await requireNodeOrStorage(options, cluster, body);
    await applyWithAuditEntry(
      options,
      request,
      markAction('mark_intentionally_off', cluster, mark),
      async () => {
        await store.silences.deleteExpired(atMs - retentionMs);
        await store.silences.saveMark(cluster, mark);
        return true;
      },
    );
    return mark;
  });

  registrar.route(routes.unmarkIntentionallyOff, async ({ params: { cluster }, body }, request) => {
    requireSilencePermission(request, cluster);
    const mark = findEditableMark((await readSuppressions(options, cluster)).intentionallyOff, body);
    if (mark === undefined) return { ended: false };
    const action = markAction('unmark_intentionally_off', cluster, mark);
    return {
      ended: await applyWithAuditEntry(options, request, action, () =>
        store.silences.deleteMark(cluster, mark),
      ),
    };
  });
}

/** Throws a 403 unless the caller may silence alarms. */
export function requireSilencePermission(request: FastifyRequest, cluster: string | null): void {
  if (silencePermissions.some((permission) => authorize(identityOf(request), permission, { cluster })))
    return;
  throw ReplyError.rejection(403, 'permission_missing', messages.permissionMissing(), {
    permissions: silencePermissions,
  });
}

/** Builds a silence, and rejects one that could never match. */
function toSilence(
  options: SuppressionRoutesOptions,
  body: AnySilenceRequest,
  actor: string,
  atMs: number,
): Silence {
  const { node = null, vmid = null, storage = null, kind = null, backupServer } = body;
  const note = parseCommentAndExpiry(options, body, atMs);
  const startsAtMs = Math.max(body.startsAtMs ?? atMs, atMs);
  if (note.expiresAtMs !== null && note.expiresAtMs <= startsAtMs)
    throw ReplyError.rejection(422, 'invalid_expiry', messages.expiryBeforeStart());
  if (vmid !== null && storage !== null)
    throw ReplyError.rejection(422, 'invalid_silence', messages.guestAndStorage());
  const kinds: readonly string[] = backupServer === undefined ? alarmKinds : Object.keys(backupServerKinds);
  if (kind !== null && !kinds.includes(kind))
    throw ReplyError.rejection(422, 'unknown_kind', messages.unknownKind({ kinds: kinds.join(', ') }));
  if (body.repeat != null && !isTimeZone(body.repeat.timeZone))
    throw ReplyError.rejection(422, 'unknown_time_zone', messages.unknownTimeZone());
  const series = body.repeat && { repeat: { ...body.repeat, untilMs: note.expiresAtMs } };
  const criteria = { node, vmid, storage, ...(backupServer !== undefined && { backupServer }), kind };
  return { id: randomUUID(), ...criteria, by: actor, atMs, startsAtMs, ...note, ...series };
}

/** Rejects a misspelled name, which would have no effect. Any name is accepted if the list has not been loaded yet. */
async function requireNodeOrStorage(
  { collector }: SuppressionRoutesOptions,
  cluster: string,
  { type, name }: Pick<IntentionallyOffMark, 'type' | 'name'>,
): Promise<void> {
  await collector.ensureFresh(recordsMaxAgeMs, recordsTimeoutMs, cluster);
  const known = collector.records(cluster)?.[type === 'node' ? 'nodes' : 'storages'] ?? [];
  if (known.length === 0 || known.some((record) => record.name === name)) return;
  const message = type === 'node' ? messages.unknownNode : messages.unknownStorage;
  throw ReplyError.rejection(422, `unknown_${type}`, message({ cluster, name }));
}

/**
 * Returns the intentionally-off mark of a node or storage. Throws a 409 if the mark comes from the configuration file.
 */
function findEditableMark(
  marks: readonly IntentionallyOffMark[],
  { type, name }: Pick<IntentionallyOffMark, 'type' | 'name'>,
): IntentionallyOffMark | undefined {
  const found = marks.find((mark) => mark.type === type && mark.name === name);
  if (found?.by === null)
    throw ReplyError.rejection(409, 'mark_configured', messages.configuredMark({ name }));
  return found;
}

function silenceAction(action: string, cluster: string | null, silence: Silence) {
  const { id, node, vmid, storage, backupServer = null, kind, comment, repeat } = silence;
  const target = Object.entries({ node, vmid, storage, backupServer, kind })
    .flatMap(([field, value]) => (value === null ? [] : `${field}:${value}`))
    .join(' ');
  const times = { starts_at_ms: silence.startsAtMs, expires_at_ms: silence.expiresAtMs };
  return {
    action,
    cluster,
    target: target || null,
    details: { id, comment, ...times, ...(repeat && { repeat }) },
  };
}

function markAction(
  action: string,
  cluster: string,
  { type, name, comment, expiresAtMs }: IntentionallyOffMark,
) {
  return { action, cluster, target: `${type}:${name}`, details: { comment, expires_at_ms: expiresAtMs } };
}
