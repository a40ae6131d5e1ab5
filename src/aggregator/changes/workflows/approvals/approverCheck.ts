import * as z from 'zod';
import type { Clock } from '../../../../base/clock.ts';
import { keyActorOf } from '../../../../contract/intent/delegatedActor.ts';
import type { Person } from '../../../store/accounts/personRepository.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import type {
  AnyRequestRecord,
  ApprovalRequestStore,
} from '../../../store/repositories/approvalRequestRepository.ts';
import { storeMessages } from '../../../store/storeMessages.ts';
import { withdrawApproval } from '../../../store/withdrawApproval.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { PermissionCheck } from '../../facts/intentActor.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { approvedStateOf } from './approvedState.ts';
import { decidePermission } from './decidePermission.ts';

export interface ApproverCheckOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly hasAnyPermission: PermissionCheck;
  readonly listPeople: () => Promise<readonly Person[]>;
  readonly clock: Clock;
}

const refusalSchema = z.object({ reason: z.literal('refused_by_provider') });

/** Voids the approvals of stored keys, configured keys and people that may no longer approve. */
export class ApproverCheck {
  readonly #options: ApproverCheckOptions;

  constructor(options: ApproverCheckOptions) {
    this.#options = options;
  }

  /** Returns a request to `pending` and throws a {@link ChangeRejectedError} if its approval is void. */
  async requireValid(record: AnyRequestRecord): Promise<void> {
    const params = { actor: record.authorizer ?? '', id: record.id };
    if (await this.#withdrawIfVoid(record))
      throw new ChangeRejectedError(403, 'approver_revoked', approvalRequestMessages.approvalVoid(params));
    if (!(await this.#isRefusedByProvider(record))) return;
    const message = approvalRequestMessages.approverRefused(params);
    await this.#withdraw(record, message);
    throw new ChangeRejectedError(403, 'approver_revoked', message);
  }

  /** Withdraws the void approvals. Those of releases before 0.6.0 name no credential, and are checked at execution. */
  async withdrawAllVoid(): Promise<void> {
    for (const record of await this.#options.store.listOpen())
      if (record.destroy_sent_at_ms === null && approvedStateOf(record).credential !== undefined)
        await this.#withdrawIfVoid(record);
  }

  async #withdrawIfVoid(record: AnyRequestRecord): Promise<boolean> {
    const { hasAnyPermission } = this.#options;
    const { authorizer, cluster, approved_at_ms: usedAtMs } = record;
    if (authorizer === null) return false;
    const id = approvedStateOf(record).credential;
    const credential = id === undefined || usedAtMs === null ? undefined : { id, usedAtMs };
    if (await hasAnyPermission(keyActorOf(authorizer), [decidePermission], cluster, credential)) return false;
    await this.#withdraw(record, storeMessages.approverRevoked({ actor: authorizer }));
    return true;
  }

  /**
   * Whether the provider's last response about the approver was a refusal. An expired sign-in looks like a disabled
   * account, so only the execution checks this, and the approver can sign in again until then.
   */
  async #isRefusedByProvider({ authorizer }: AnyRequestRecord): Promise<boolean> {
    const { journal, listPeople } = this.#options;
    const person = (await listPeople()).find(({ actor }) => actor === authorizer);
    if (person === undefined) return false;
    const { entries } = await journal.list({ actor: person.actor, action: 'session_end' });
    return entries.some(
      ({ at, details }) =>
        (at ?? 0) > person.confirmedAtMs / 1000 && refusalSchema.safeParse(details).success,
    );
  }

  async #withdraw(record: AnyRequestRecord, note: string): Promise<void> {
    const { store, journal, clock } = this.#options;
    await withdrawApproval(
      { approvalRequests: store, audit: journal, clock },
      record,
      { actor: 'proxbox', keyId: null },
      note,
    );
  }
}
