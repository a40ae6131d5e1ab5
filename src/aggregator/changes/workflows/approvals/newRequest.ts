import type { Clock } from '../../../../base/clock.ts';
import type { Logger } from '../../../../base/logger.ts';
import { joinSentences } from '../../../../base/text.ts';
import type { AuditAction, AuditJournal } from '../../../store/audit/auditJournal.ts';
import type {
  AnyRequestRecord,
  ApprovalRequestStore,
  NamedFields,
  NewRequestRecord,
} from '../../../store/repositories/approvalRequestRepository.ts';
import { journalTarget } from '../../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { type IntentSettings, type ReadIntentSettings, requireWrites } from '../../facts/intentSettings.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { actorEntry } from './historyEntries.ts';
import { expiryTimeMs } from './requestExpiry.ts';
import { requirePermission } from './requestGuards.ts';

/** The steps that every new request takes, whatever its subject. */

export interface NewRequestOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Returns the current settings. Throws a `ChangeRejectedError` unless the actor may create a request now. */
export async function requireRequester(
  options: Pick<NewRequestOptions, 'settings'>,
  cluster: IntentCluster,
  actor: IntentActor,
  permission: string,
): Promise<IntentSettings> {
  const settings = await options.settings();
  requireWrites(settings, cluster);
  requirePermission(actor, permission);
  return settings;
}

/** Returns the fields of a new request that do not depend on its subject. */
export function pendingFields(
  cluster: IntentCluster,
  actor: IntentActor,
  settings: IntentSettings,
  nowMs: number,
) {
  return {
    endpoint_id: cluster.endpointIds[0] ?? null,
    cluster: cluster.key,
    state: 'pending',
    created_at_ms: nowMs,
    updated_at_ms: nowMs,
    expires_at_ms: expiryTimeMs(nowMs, settings),
    requested_by: actor.actor,
    key_issuers_json: JSON.stringify(actor.keyIssuers),
  } as const;
}

/** Starts an audit log entry. Throws a 503, which prevents the action, when the log cannot be written. */
export async function beginAuditEntry(
  { journal, logger }: NewRequestOptions,
  action: AuditAction,
): Promise<string> {
  try {
    return await journal.begin(action);
  } catch (error) {
    logger.error('could not write the audit journal; nothing was changed', {
      action: action.action,
      error,
    });
    throw new ChangeRejectedError(503, 'journal_unavailable', changeServiceMessages.auditLogUnavailable());
  }
}

/** Completes the entry of a stored request. It never rejects, because the request exists either way. */
export async function completeAuditEntry(
  { journal, logger }: NewRequestOptions,
  entry: string,
  id: number,
): Promise<void> {
  await journal
    .complete(entry, { result: 'succeeded', outcome: { deletion_request_id: id } })
    .catch((error: unknown) =>
      logger.error('could not record a new approval request in the audit journal', {
        request: id,
        error,
      }),
    );
}

/**
 * Journals and stores a request that is not about one guest.
 *
 * @param conflict the message of the 409 if its subject already has an open request.
 */
export async function storeNamedRequest(
  options: NewRequestOptions,
  actor: IntentActor,
  request: NewRequestRecord<NamedFields>,
  details: Readonly<Record<string, unknown>>,
  conflict: string,
): Promise<AnyRequestRecord> {
  const { action, cluster, reason = null } = request;
  const entry = await beginAuditEntry(options, {
    actor: actor.actor,
    keyId: actor.keyId,
    action: 'deletion_request_create',
    cluster,
    target: journalTarget(request),
    details: { action, ...details, reason },
  });
  const created = await options.store.create(request, actorEntry(actor, entry, reason));
  if (created === null) {
    await options.journal.complete(entry, { result: 'blocked', outcome: { reason: 'already_requested' } });
    throw notCreated('already_requested', conflict);
  }
  await completeAuditEntry(options, entry, created.id);
  return created;
}

/** Returns the 409 for a request that is refused. */
export function notCreated(code: string, message: string): ChangeRejectedError {
  return new ChangeRejectedError(409, code, joinSentences(message, approvalRequestMessages.notCreated()));
}
