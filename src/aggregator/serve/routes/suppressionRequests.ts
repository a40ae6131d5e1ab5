import type { FastifyRequest } from 'fastify';
import type { Clock } from '../../../base/clock.ts';
import type { Silence, Suppressions } from '../../../contract/model/alarms/acknowledgement.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import type { SuppressionPublisher } from '../../alarms/silences/suppressionPublisher.ts';
import type { BackupServers } from '../../collect/backupServers/backupServers.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { AuditAction } from '../../store/audit/auditJournal.ts';
import type { Store } from '../../store/store.ts';
import { ReplyError, unknownCluster } from '../replyError.ts';
import { auditActorOf } from './identityRoutes.ts';
import { silenceMessages } from './silenceMessages.ts';

/** Helpers shared by the routes for acknowledgments, silences and intentionally-off marks. */

export interface SuppressionRoutesOptions {
  readonly store: Pick<Store, 'acknowledgements' | 'silences' | 'audit' | 'redact'>;
  readonly publisher: SuppressionPublisher;
  readonly alarms: Pick<AlarmEngine, 'all' | 'read'>;
  readonly collector: FleetCollector;
  readonly backupServers?: Pick<BackupServers, 'has'> | undefined;
  readonly clock: Clock;
}

/** Requests are validated against the cluster's records: their maximum age, and how long to wait for fresh ones. */
export const recordsMaxAgeMs = 60_000;
export const recordsTimeoutMs = 2_000;

/** Reloads and returns a cluster's suppressions, or the aggregator's own if `cluster` is `null`. */
export async function readSuppressions(
  { collector, publisher }: SuppressionRoutesOptions,
  cluster: string | null,
): Promise<Suppressions> {
  if (cluster !== null && !collector.readers.some(({ key }) => key === cluster)) throw unknownCluster();
  await publisher.reload();
  return publisher.forCluster(cluster);
}

/** Returns the redacted comment and the expiry time of a request, and rejects a time in the past. */
export function parseCommentAndExpiry(
  { store }: SuppressionRoutesOptions,
  { comment, expiresAtMs }: { comment?: string | null | undefined; expiresAtMs?: number | null | undefined },
  nowMs: number,
): Pick<Silence, 'comment' | 'expiresAtMs'> {
  if (expiresAtMs != null && expiresAtMs <= nowMs)
    throw ReplyError.rejection(422, 'invalid_expiry', silenceMessages.expiryNotInFuture());
  return { comment: comment ? store.redact(comment) : null, expiresAtMs: expiresAtMs ?? null };
}

/**
 * Records a change in the audit journal, applies it and publishes the result.
 *
 * @param write returns `false` if there was nothing to change.
 */
export async function applyWithAuditEntry(
  { store, publisher }: SuppressionRoutesOptions,
  request: FastifyRequest,
  action: Pick<AuditAction, 'action' | 'cluster' | 'target' | 'details'>,
  write: () => Promise<boolean>,
): Promise<boolean> {
  const entry = await store.audit.begin({ ...auditActorOf(request), ...action });
  const isChanged = await write();
  await store.audit.complete(entry, { result: isChanged ? 'succeeded' : 'skipped' });
  await publisher.reload();
  return isChanged;
}
