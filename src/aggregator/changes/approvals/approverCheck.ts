import type { Clock } from '../../../base/clock.ts';
import { keyActorOf } from '../../../contract/intent/delegatedActor.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import type {
  ApprovalRequestRecord,
  ApprovalRequestStore,
} from '../../store/repositories/approvalRequestRepository.ts';
import { storeMessages } from '../../store/storeMessages.ts';
import { withdrawApproval } from '../../store/withdrawApproval.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import type { PermissionCheck } from '../intentActor.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { decidePermission } from './approvalRules.ts';
import { approvedStateOf } from './approvedState.ts';

export interface ApproverCheckOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly hasAnyPermission: PermissionCheck;
  readonly clock: Clock;
}

/** Voids the approvals of stored keys, configured keys and people that may no longer approve. */
export class ApproverCheck {
  readonly #options: ApproverCheckOptions;

  constructor(options: ApproverCheckOptions) {
    this.#options = options;
  }

  /** Returns a request to `pending` and throws a {@link ChangeRejectedError} if its approval is void. */
  async requireValid(record: ApprovalRequestRecord): Promise<void> {
    if (!(await this.#withdrawIfVoid(record))) return;
    const message = approvalRequestMessages.approvalVoid({ actor: record.authorizer ?? '', id: record.id });
    throw new ChangeRejectedError(403, 'approver_revoked', message);
  }

  /** Withdraws the void approvals. Those of releases before 0.6.0 name no credential, and are checked at execution. */
  async withdrawAllVoid(): Promise<void> {
    for (const record of await this.#options.store.listOpen())
      if (record.destroy_sent_at_ms === null && approvedStateOf(record).credential !== undefined)
        await this.#withdrawIfVoid(record);
  }

  async #withdrawIfVoid(record: ApprovalRequestRecord): Promise<boolean> {
    const { store, journal, clock, hasAnyPermission } = this.#options;
    const { authorizer, cluster, approved_at_ms: usedAtMs } = record;
    if (authorizer === null) return false;
    const id = approvedStateOf(record).credential;
    const credential = id === undefined || usedAtMs === null ? undefined : { id, usedAtMs };
    if (await hasAnyPermission(keyActorOf(authorizer), [decidePermission], cluster, credential)) return false;
    await withdrawApproval(
      { approvalRequests: store, audit: journal, clock },
      record,
      { actor: 'proxbox', keyId: null },
      storeMessages.approverRevoked({ actor: authorizer }),
    );
    return true;
  }
}
