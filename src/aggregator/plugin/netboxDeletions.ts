import type { DeletionExecution, DeletionTarget } from '../../contract/intent/deletionRequest.ts';
import { decidePermission } from '../changes/approvals/allowances.ts';
import { isTrustedNetBox } from '../changes/approvals/keyTrust.ts';
import { requireTarget } from '../changes/approvals/requestGuards.ts';
import type { IntentActor } from '../changes/intentActor.ts';
import type { IntentCluster } from '../changes/intentCluster.ts';
import { IntentRefusal } from '../changes/intentRefusal.ts';
import type { IntentService } from '../changes/intentService.ts';

export interface NetBoxDeletionsOptions {
  readonly intent: IntentService;
  /** Finds the cluster that a deletion request of NetBox means; `null` stands for its newest request about the guest. */
  readonly clusterOf: (target: DeletionTarget, netboxId: number | null) => Promise<IntentCluster>;
}

/**
 * Deletions that people decided on in NetBox. Who they are we cannot know: all of them come with the plugin's key. So what they
 * decide is a request here, which a person approves as any other. A key that {@link isTrustedNetBox} accepts and that has
 * the permission to decide approves on behalf of NetBox's second person.
 */
export class NetBoxDeletions {
  readonly #options: NetBoxDeletionsOptions;

  constructor(options: NetBoxDeletionsOptions) {
    this.#options = options;
  }

  /**
   * Answers only when the guest is gone, because NetBox notes any answer as "deleted".
   *
   * @param netboxId number of the request in NetBox
   * @throws IntentRefusal that says what the request waits for, or why there is none
   */
  async carryOut(netboxId: number, target: DeletionTarget, actor: IntentActor): Promise<DeletionExecution> {
    const { deletions, executor, settings } = this.#options.intent;
    const isTrusted = isTrustedNetBox(actor, await settings());
    // NetBox never asks for a rollback, and a person whose key happens to have the plugin's permission means our request.
    if (target.action === 'rollback' || (!isTrusted && (await this.#isApproved(netboxId, target)))) {
      const record = await executor.execute(netboxId, actor, target);
      return { upid: record.upid, run_uuid: record.executor_run_uuid ?? '' };
    }
    const id = await this.#fileFor(netboxId, target, actor);
    const filed = await deletions.find(id);
    // The open request of this key may be a rollback, which NetBox's approval does not cover.
    requireTarget(filed, target);
    if (filed.state === 'pending') {
      if (!isTrusted || !actor.has(decidePermission))
        throw new IntentRefusal(
          409,
          'approval_needed',
          `Proxbox request ${id} now asks for this. Nothing was deleted yet: a second person has to approve and execute it in the Proxbox console. NetBox cannot show the outcome.${actor.has(decidePermission) ? ` If only NetBox has this key, its approval can be accepted: add "${actor.actor}" to approvals.trustedNetBoxActors in the aggregator's configuration.` : ''}`,
          { deletion_request_id: id },
        );
      await deletions.approve(id, decidersOf(actor), target);
    }
    if (filed.state !== 'executing') await executor.execute(id, actor, target);
    await executor.settled(id);
    const { state, error, executor_run_uuid: executorRunUuid, upid } = await deletions.find(id);
    if (state === 'succeeded') return { run_uuid: executorRunUuid ?? '', upid };
    throw new IntentRefusal(
      502,
      'not_deleted',
      `Proxbox request ${id} is ${state}${error === null ? '' : `: ${error}`}. Look at it in the Proxbox console.`,
      { deletion_request_id: id },
    );
  }

  /**
   * Files the request as soon as NetBox has one, which also tags the guest as pending deletion.
   *
   * @returns the number of the request here
   * @throws IntentRefusal
   */
  markPending(target: DeletionTarget, actor: IntentActor): Promise<number> {
    return this.#fileFor(null, target, actor);
  }

  /**
   * Withdraws this key's open request, which removes the tag, after NetBox's own request was rejected or expired.
   *
   * @returns the number of the request here; `null` when there was none
   * @throws IntentRefusal
   */
  async withdraw(target: DeletionTarget, actor: IntentActor): Promise<number | null> {
    const { intent, clusterOf } = this.#options;
    const cluster = await clusterOf(target, null);
    const open = await intent.store.deletions.findOpen(cluster.key, target.vmid);
    if (open === null || open.action !== 'destroy' || open.requested_by !== actor.actor) return null;
    return (await intent.deletions.reject(open.id, actor, 'Rejected or expired in NetBox')).id;
  }

  /** Returns whether our request with this number is approved and concerns this guest. */
  async #isApproved(id: number, { vmid, node, kind }: DeletionTarget): Promise<boolean> {
    const own = await this.#options.intent.store.deletions.find(id);
    return own?.state === 'approved' && own.vmid === vmid && own.node === node && own.kind === kind;
  }

  /** Number of our request for a decision of NetBox: a new one, or that which an earlier call made. */
  async #fileFor(netboxId: number | null, target: DeletionTarget, actor: IntentActor): Promise<number> {
    const { deletions } = this.#options.intent;
    const cluster = await this.#options.clusterOf(target, netboxId);
    try {
      const reason =
        netboxId === null ? 'Requested in NetBox' : `Decided in NetBox (deletion request ${netboxId} there)`;
      return (await deletions.request(cluster, actor, { ...target, reason, runUuid: null })).id;
    } catch (error) {
      const known = error instanceof IntentRefusal ? error.extra.deletion_request_id : null;
      if (!(error instanceof IntentRefusal) || typeof known !== 'number') throw error;
      // What somebody else asked for may be something else.
      if ((await deletions.find(known)).requested_by !== actor.actor) throw error;
      return known;
    }
  }
}

/** Those who decided in NetBox, as a second party beside those who asked there. */
function decidersOf(actor: IntentActor): IntentActor {
  return { ...actor, actor: `${actor.actor} - approved there`, has: (permission) => actor.has(permission) };
}
