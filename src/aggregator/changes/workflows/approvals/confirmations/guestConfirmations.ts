import { guestLabel } from '../../../../../contract/guestName.ts';
import type { RequestComparison } from '../../../../../contract/intent/approvalRequest.ts';
import type {
  ConfirmationPreview,
  GuestConfirmationInput,
} from '../../../../../contract/intent/guestConfirmation.ts';
import { withProofs } from '../../../../collect/vmids/userProofs.ts';
import type { LedgerStore } from '../../../../collect/vmids/vmidRecorder.ts';
import type {
  AnyRequestRecord,
  ConfirmationRequestRecord,
} from '../../../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import type { IntentActor } from '../../../facts/intentActor.ts';
import { compareByCheck } from '../compareByCheck.ts';
import type { NewRequestOptions } from '../newRequest.ts';
import { beginAuditEntry, pendingFields, requireRequester, storeNamedRequest } from '../newRequest.ts';
import { requirePermission } from '../requestGuards.ts';
import { subjectDeclarations } from '../subjectDeclarations.ts';
import { confirmationMessages as messages } from './confirmationMessages.ts';
import { type ConfirmationPlan, planConfirmation } from './planConfirmation.ts';

const { permission } = subjectDeclarations.vmid;

/** Takes a user's word that a guest is the same as before a break. It only reads Proxmox. Refusals are `ChangeRejectedError`s. */
export class GuestConfirmations {
  readonly #options: NewRequestOptions;

  constructor(options: NewRequestOptions) {
    this.#options = options;
  }

  /** Plans a confirmation, and stores nothing. */
  plan(cluster: IntentCluster, input: GuestConfirmationInput): Promise<ConfirmationPlan> {
    return planConfirmation(cluster, input, this.#options.clock.now());
  }

  /** Journals and stores a confirmation that lets no backup be removed. Write access may be off. */
  async confirm(
    cluster: IntentCluster,
    actor: IntentActor,
    input: GuestConfirmationInput,
  ): Promise<ConfirmationPreview> {
    const { journal } = this.#options;
    requirePermission(actor, permission);
    const plan = await this.plan(cluster, input);
    const { preview } = plan;
    const guest = guestLabel(preview);
    if (preview.needs_approval)
      throw new ChangeRejectedError(409, 'needs_approval', messages.needsApproval({ guest }));
    const entry = await beginAuditEntry(this.#options, {
      actor: actor.actor,
      keyId: actor.keyId,
      action: 'guest_confirm',
      cluster: cluster.key,
      target: `${preview.kind}/${preview.vmid}`,
      details: { notes: preview.notes, reason: input.reason ?? null },
    });
    await this.store(cluster, plan);
    await journal.complete(entry, { result: 'succeeded' });
    return preview;
  }

  /** Creates a request that records today's preview. */
  async create(
    cluster: IntentCluster,
    actor: IntentActor,
    input: GuestConfirmationInput,
  ): Promise<AnyRequestRecord> {
    const settings = await requireRequester(this.#options, cluster, actor, permission);
    const { preview, proofs } = await this.plan(cluster, input);
    const request = {
      ...pendingFields(cluster, actor, settings, this.#options.clock.now()),
      action: 'confirm_guest',
      kind: 'vmid',
      name: String(preview.vmid),
      node: '',
      vmid: 0,
      snapshot: null,
      target: null,
      confirmation: { preview, sinceSeconds: proofs.map(({ sinceSeconds }) => sinceSeconds) },
      reason: input.reason ?? null,
    } as const;
    const conflict = messages.alreadyRequested({ guest: guestLabel(preview) });
    return storeNamedRequest(this.#options, actor, request, { notes: preview.notes }, conflict);
  }

  /** Plans a request again. Throws unless the VMID has had the same guest since, and no further backup would count. */
  async requireUnchanged(
    { confirmation, name }: ConfirmationRequestRecord,
    cluster: IntentCluster,
  ): Promise<ConfirmationPlan> {
    if (confirmation === null)
      throw new ChangeRejectedError(409, 'guest_replaced', messages.guestReplaced({ vmid: name }));
    const shown = confirmation.preview;
    const plan = await this.plan(cluster, { vmid: shown.vmid, fingerprint: shown.fingerprint });
    const { preview } = plan;
    const isWorse =
      (preview.needs_approval && !shown.needs_approval) ||
      (!shown.has_unlisted_backups &&
        (preview.has_unlisted_backups || preview.backup_count > shown.backup_count));
    if (isWorse)
      throw new ChangeRejectedError(
        409,
        'backups_changed',
        messages.moreBackups({ guest: guestLabel(shown) }),
      );
    return plan;
  }

  /** Reports whether an open request could be executed now. */
  compare(record: ConfirmationRequestRecord, cluster: IntentCluster): Promise<RequestComparison> {
    return compareByCheck(record, () => this.requireUnchanged(record, cluster), {
      unchanged: messages.unchanged(),
      changeCodes: [
        'guest_replaced',
        'guest_unknown',
        'guest_is_new',
        'backups_changed',
        'nothing_to_confirm',
      ],
    });
  }

  /** Adds the proofs to the stored ledger, and has the collector read it again. Rejects if the store fails. */
  async store(cluster: IntentCluster, { preview, proofs }: ConfirmationPlan): Promise<void> {
    const ledger = ledgerOf(cluster);
    await ledger.save(withProofs(await ledger.load(), preview.vmid, proofs), this.#options.clock.now());
    cluster.api.reloadOwners?.();
  }

  /** Whether the ledger has what a request confirms. Rejects if the store fails. */
  async isStored({ confirmation }: ConfirmationRequestRecord, cluster: IntentCluster): Promise<boolean> {
    if (confirmation === null) return false;
    const proofs = (await ledgerOf(cluster).load()).proofs.get(confirmation.preview.vmid) ?? [];
    return confirmation.sinceSeconds.every((seconds) =>
      proofs.some(({ by, sinceSeconds }) => by === 'user' && sinceSeconds === seconds),
    );
  }
}

function ledgerOf({ api }: IntentCluster): LedgerStore {
  const ledger = api.storedEvidence?.ledger;
  if (ledger === undefined) throw new ChangeRejectedError(409, 'store_missing', messages.noStore());
  return ledger;
}
