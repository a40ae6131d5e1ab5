import { joinSentences } from '../../base/text.ts';
import type { ConfirmedTarget, RequestExecution } from '../../contract/intent/approvalRequest.ts';
import { keyActorOf } from '../../contract/intent/delegatedActor.ts';
import { ChangeRejectedError } from '../changes/facts/changeRejectedError.ts';
import { type IntentActor, onBehalfOf } from '../changes/facts/intentActor.ts';
import { decidePermission } from '../changes/workflows/approvals/decidePermission.ts';
import { isPersonalKey, isTrustedNetBox } from '../changes/workflows/approvals/keyTrust.ts';
import { netboxApproverName } from '../changes/workflows/approvals/requester.ts';
import { requireTarget } from '../changes/workflows/approvals/requestGuards.ts';
import type { IntentService } from '../changes/workflows/intentService.ts';
import type { ResolvedDeletion } from './changes/guestResolver.ts';
import { findApprovalGap, isApprovedInNetBox } from './netboxApproval.ts';
import { pluginBackendMessages } from './pluginBackendMessages.ts';

/** Handles guest deletions that were approved in NetBox. */

export interface NetBoxDeletionsOptions {
  readonly intent: IntentService;
  /** Finds a NetBox deletion request and its cluster. A `null` ID selects the guest's newest request. */
  readonly resolve: (target: ConfirmedTarget, netboxId: number | null) => Promise<ResolvedDeletion>;
}

/**
 * Handles deletions that were approved in NetBox. Each becomes an ordinary approval request in the name of the NetBox
 * user who requested it. If the key passes {@link isTrustedNetBox} and has permission to approve, an approval that
 * is read from NetBox approves that request too.
 */
export class NetBoxDeletions {
  readonly #options: NetBoxDeletionsOptions;

  constructor(options: NetBoxDeletionsOptions) {
    this.#options = options;
  }

  /**
   * Executes a deletion. Resolves only once the guest is destroyed, because NetBox records any successful response as
   * "deleted".
   *
   * @param netboxId ID of the deletion request in NetBox
   * @throws ChangeRejectedError if the request still needs approval, or cannot be filed or executed
   */
  async execute(netboxId: number, target: ConfirmedTarget, actor: IntentActor): Promise<RequestExecution> {
    const { approvals, executor, settings } = this.#options.intent;
    const rules = await settings();
    const isTrusted = isTrustedNetBox(actor, rules);
    // The caller may be a user whose key also has the plugin's permission. If the action is not a deletion, which
    // NetBox never sends, or the key is not trusted and the ID matches an approved request, treat the ID as that of an
    // approval request.
    if (
      (target.action ?? 'destroy') !== 'destroy' ||
      (!isTrusted && (await this.#isApproved(netboxId, target)))
    ) {
      const record = await executor.execute(netboxId, actor, target);
      return { upid: record.upid, run_uuid: record.executor_run_uuid ?? '' };
    }
    const deletion = await this.#options.resolve(target, netboxId);
    if (deletion.request?.state === 'rejected')
      throw new ChangeRejectedError(
        409,
        'rejected_in_netbox',
        pluginBackendMessages.rejectedInNetBox({ id: netboxId }),
      );
    const reason = isApprovedInNetBox(deletion.request)
      ? pluginBackendMessages.approvedInNetBox({ id: netboxId })
      : pluginBackendMessages.requestedInNetBox();
    const id = await this.#findOrCreateRequest(deletion, reason, target, actor);
    const request = await approvals.find(id);
    // The open request of this key may be a rollback or a restore, which NetBox's approval does not cover.
    requireTarget(request, target);
    // An approval that came from NetBox holds only while NetBox still has it.
    const isFromNetBox = request.state === 'approved' && request.authorizer === approverOf(actor).actor;
    if (request.state === 'pending' || isFromNetBox) {
      const canApprove = actor.has(decidePermission) && rules.requiresPersonToApprove !== true;
      const gap = isTrusted
        ? (findApprovalGap(deletion.request, request, rules) ??
          (deletion.isNetBoxConfigured ? null : pluginBackendMessages.netboxNotPinned()))
        : pluginBackendMessages.trustHint({ actor: actor.actor });
      if (!canApprove || gap !== null)
        throw new ChangeRejectedError(
          409,
          'approval_needed',
          joinSentences(pluginBackendMessages.approvalNeeded({ id }), canApprove ? gap : null),
          { deletion_request_id: id },
        );
      if (!isFromNetBox) await approvals.approve(id, approverOf(actor), target);
    }
    if (request.state !== 'executing') await executor.execute(id, actor, target);
    await executor.waitUntilSettled(id);
    const { state, error, executor_run_uuid: executorRunUuid, upid } = await approvals.find(id);
    if (state === 'succeeded') return { run_uuid: executorRunUuid ?? '', upid };
    throw new ChangeRejectedError(
      502,
      'not_deleted',
      error === null
        ? pluginBackendMessages.notDeleted({ id, state })
        : pluginBackendMessages.notDeletedWithError({ id, state, error }),
      { deletion_request_id: id },
    );
  }

  /**
   * Files the approval request as soon as NetBox has a deletion request, which also tags the guest as pending
   * deletion.
   *
   * @returns the ID of the approval request
   * @throws ChangeRejectedError
   */
  async markPending(target: ConfirmedTarget, actor: IntentActor): Promise<number> {
    const deletion = await this.#options.resolve(target, null);
    return this.#findOrCreateRequest(deletion, pluginBackendMessages.requestedInNetBox(), target, actor);
  }

  /**
   * Withdraws this key's open request after NetBox's own request was rejected or expired, which removes the tag.
   *
   * @returns the ID of the approval request, or `null` if there was none
   * @throws ChangeRejectedError
   */
  async withdraw(target: ConfirmedTarget, actor: IntentActor): Promise<number | null> {
    const { intent, resolve } = this.#options;
    const { cluster } = await resolve(target, null);
    const open = await intent.store.approvalRequests.findOpen(cluster.key, target.vmid);
    if (open === null || open.action !== 'destroy' || keyActorOf(open.requested_by) !== actor.actor)
      return null;
    return (await intent.approvals.reject(open.id, actor, pluginBackendMessages.withdrawnInNetBox())).id;
  }

  /** Returns whether the approval request with this ID is approved and concerns this guest. */
  async #isApproved(id: number, { vmid, node, kind }: ConfirmedTarget): Promise<boolean> {
    const request = await this.#options.intent.store.approvalRequests.find(id);
    return (
      request?.state === 'approved' && request.vmid === vmid && request.node === node && request.kind === kind
    );
  }

  /** Returns the ID of the approval request for a NetBox deletion, filing one unless an earlier call did. */
  async #findOrCreateRequest(
    { cluster, request }: ResolvedDeletion,
    reason: string,
    target: ConfirmedTarget,
    actor: IntentActor,
  ): Promise<number> {
    const { approvals } = this.#options.intent;
    const requester =
      request === null && isPersonalKey(actor)
        ? actor
        : onBehalfOf(actor, request?.requester ?? null, request?.authors);
    try {
      // NetBox shows its approver no replica.
      const request = { ...target, reason, runUuid: null, keepsReplicas: true };
      return (await approvals.request(cluster, requester, request)).id;
    } catch (error) {
      const existing = error instanceof ChangeRejectedError ? error.extra.deletion_request_id : null;
      if (!(error instanceof ChangeRejectedError) || typeof existing !== 'number') throw error;
      // Another user's request may be for a different action.
      if (keyActorOf((await approvals.find(existing)).requested_by) !== actor.actor) throw error;
      return existing;
    }
  }
}

/** Returns the actor that represents NetBox's approver, as distinct from its requester. */
function approverOf(actor: IntentActor): IntentActor {
  return { ...actor, actor: netboxApproverName(actor.actor), has: (permission) => actor.has(permission) };
}
