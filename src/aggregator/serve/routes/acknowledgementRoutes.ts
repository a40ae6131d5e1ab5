import type { FastifyRequest } from 'fastify';
import {
  type AcknowledgeRequest,
  acknowledgementRoutes,
} from '../../../contract/alarms/acknowledgementRoutes.ts';
import type { SharedAcknowledgement } from '../../../contract/model/alarms/acknowledgement.ts';
import { baseAlarmId } from '../../../contract/model/alarms/suppressionScope.ts';
import { kindOfAlarmId } from '../../../domain/alarms/alarmIds.ts';
import { isAdvisoryKind } from '../../../domain/alarms/kinds/advisoryKinds.ts';
import {
  acknowledgementLimits,
  retentionMs,
  trimToLimits,
} from '../../alarms/silences/acknowledgementLimits.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { auditActorOf } from './identityRoutes.ts';
import { silenceMessages } from './silenceMessages.ts';
import {
  applyWithAuditEntry,
  parseCommentAndExpiry,
  readSuppressions,
  recordsMaxAgeMs,
  recordsTimeoutMs,
  type SuppressionRoutesOptions,
} from './suppressionRequests.ts';

/** Registers the routes that list, create and remove acknowledgments. */
export function registerAcknowledgementRoutes(
  registrar: RouteRegistrar,
  options: SuppressionRoutesOptions,
): void {
  const routes = acknowledgementRoutes;
  const list = async (cluster: string | null) => ({
    acknowledgements: (await readSuppressions(options, cluster)).acknowledgements,
  });
  registrar.route(routes.listAcknowledgements, ({ params }) => list(params.cluster));
  registrar.route(routes.acknowledge, ({ params, body }, request) =>
    acknowledge(options, request, params.cluster, body),
  );
  registrar.route(routes.removeAcknowledgement, ({ params, body }, request) =>
    removeAcknowledgement(options, request, params.cluster, body),
  );
  registrar.route(routes.listAggregatorAcknowledgements, () => list(null));
  registrar.route(routes.acknowledgeAggregatorAlarm, ({ body }, request) =>
    acknowledge(options, request, null, body),
  );
  registrar.route(routes.removeAggregatorAcknowledgement, ({ body }, request) =>
    removeAcknowledgement(options, request, null, body),
  );
}

async function acknowledge(
  options: SuppressionRoutesOptions,
  request: FastifyRequest,
  cluster: string | null,
  body: AcknowledgeRequest,
): Promise<SharedAcknowledgement> {
  const { clock } = options;
  const repository = options.store.acknowledgements;
  const current = (await readSuppressions(options, cluster)).acknowledgements;
  const note = parseCommentAndExpiry(options, body, clock.now());
  const { alarm } = body;
  // An acknowledgment would not end when a storage has only days left.
  if (isAdvisoryKind(kindOfAlarmId(alarm) ?? ''))
    throw ReplyError.rejection(422, 'is_advisory', silenceMessages.isAdvisory());
  const scope =
    cluster === null
      ? getServerAlarmScope(options, alarm)
      : await resolveAcknowledgedScope(options, cluster, body);
  const acknowledgement = { alarm, by: auditActorOf(request).actor, atMs: clock.now(), ...scope, ...note };
  const replaced = current.filter((existing) => baseAlarmId(existing.alarm) === baseAlarmId(alarm));
  const all = [...current.filter((existing) => !replaced.includes(existing)), acknowledgement];
  // No limit applies to the aggregator's own alarms, because there are few and each must exist to be acknowledged.
  if (cluster !== null && trimToLimits(all).length < all.length) throw limitReached(cluster);
  const details = { guests: scope.guests.length, comment: note.comment, expires_at_ms: note.expiresAtMs };
  const action = { action: 'alarm_acknowledge', cluster, target: alarm, details };
  await applyWithAuditEntry(options, request, action, async () => {
    await repository.deleteBefore(clock.now() - retentionMs);
    await repository.save(cluster, acknowledgement);
    for (const old of replaced) if (old.alarm !== alarm) await repository.end(cluster, old.alarm, old.atMs);
    return true;
  });
  return acknowledgement;
}

async function removeAcknowledgement(
  options: SuppressionRoutesOptions,
  request: FastifyRequest,
  cluster: string | null,
  body: { readonly alarm: string; readonly atMs?: number | undefined },
): Promise<{ ended: boolean }> {
  // Older clients all send this request when an alarm ends. Only the first one is journaled.
  const found = (await readSuppressions(options, cluster)).acknowledgements.find(
    ({ alarm, atMs }) => baseAlarmId(alarm) === baseAlarmId(body.alarm) && atMs === (body.atMs ?? atMs),
  );
  if (found === undefined) return { ended: false };
  const { alarm, atMs, by } = found;
  const details = { acknowledged_by: by };
  const action = { action: 'alarm_acknowledgement_end', cluster, target: alarm, details };
  const end = (): Promise<boolean> => options.store.acknowledgements.end(cluster, alarm, atMs);
  return { ended: await applyWithAuditEntry(options, request, action, end) };
}

type AcknowledgedScope = Pick<SharedAcknowledgement, 'severity' | 'guests'>;

/**
 * Returns the severity and guests to acknowledge for an alarm about the aggregator itself. The alarm must be active,
 * because clients never compute such alarms.
 */
function getServerAlarmScope({ alarms }: SuppressionRoutesOptions, id: string): AcknowledgedScope {
  const alarm = alarms.all().find((candidate) => candidate.id === id && candidate.cluster === null);
  if (alarm === undefined)
    throw ReplyError.rejection(404, 'unknown_alarm', silenceMessages.unknownInternalAlarm());
  return { severity: alarm.severity, guests: alarm.guests.map(({ vmid }) => vmid) };
}

/**
 * Returns the severity and the guests that an acknowledgment covers. A request that lists guests may refer to an
 * alarm that only the client has evaluated.
 */
async function resolveAcknowledgedScope(
  { alarms, collector }: SuppressionRoutesOptions,
  cluster: string,
  { alarm: id, guests }: AcknowledgeRequest,
): Promise<AcknowledgedScope> {
  const alarm = (guests === undefined ? await alarms.read(cluster) : alarms.all()).find(
    (candidate) => candidate.id === id && candidate.cluster === cluster,
  );
  if (alarm !== undefined && (guests === undefined || guests.length === 0))
    return { severity: alarm.severity, guests: alarm.guests.map(({ vmid }) => vmid) };
  if (guests === undefined)
    throw ReplyError.rejection(404, 'unknown_alarm', silenceMessages.unknownAlarm({ cluster }));
  // Unknown guests are dropped instead of rejected, because a guest may have been removed since the alarm was shown.
  if (guests.length > 0) await collector.ensureFresh(recordsMaxAgeMs, recordsTimeoutMs, cluster);
  const records = collector.records(cluster);
  const known = new Set([...(records?.guests ?? []), ...(alarm?.guests ?? [])].map(({ vmid }) => vmid));
  // A cluster that was never read has no lists to check against.
  const hasBeenPolled = (records?.nodes.length ?? 0) > 0;
  return {
    severity: alarm?.severity ?? null,
    guests: [...new Set(guests)].filter((vmid) => !hasBeenPolled || known.has(vmid)),
  };
}

function limitReached(cluster: string): ReplyError {
  const { alarms, guests } = acknowledgementLimits;
  return ReplyError.rejection(
    409,
    'too_many_acknowledgements',
    apiErrorMessages.tooManyAcknowledgements({ cluster, alarms, guests }),
  );
}
