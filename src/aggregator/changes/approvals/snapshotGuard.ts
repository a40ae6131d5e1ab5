import type { OptionChoices } from '../../../contract/operate/optionChoices.ts';
import type { ApprovalRequestStore } from '../../store/repositories/approvalRequestRepository.ts';
import type { ApprovalBlocker } from './actions/guardedAction.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';

/** Protects snapshots that an open rollback request needs. */

/** The part of an operation that decides whether it conflicts with other work. */
export interface GuardedStep {
  readonly operation: string;
  readonly vmid?: number | null | undefined;
  readonly node?: string | null | undefined;
  readonly options?: unknown;
}

/** Returns why a step would remove the snapshot that an open rollback request needs, or `null` if it would not. */
export async function snapshotInUseBlocker(
  store: Pick<ApprovalRequestStore, 'findOpen'>,
  cluster: string,
  { operation, vmid, options }: GuardedStep,
): Promise<ApprovalBlocker | null> {
  if (operation !== 'delete_snapshot' || vmid == null) return null;
  if (typeof options !== 'object' || options === null || !('name' in options)) return null;
  const open = await store.findOpen(cluster, vmid);
  if (open?.target == null || open.target.name !== options.name) return null;
  const format =
    open.state === 'executing'
      ? approvalRequestMessages.snapshotInUse
      : approvalRequestMessages.snapshotNeeded;
  return {
    code: 'snapshot_in_use',
    message: format({ snapshot: open.target.name, id: open.id, requester: open.requested_by }),
  };
}

/** Marks the choices that an approval request blocks, so that a list shows the reason before the user picks one. */
export async function withApprovalBlockers(
  { unavailableReason, choices }: OptionChoices,
  blockerOf: (value: string) => Promise<object | null>,
): Promise<OptionChoices> {
  const marked = choices.map(async (choice) =>
    choice.unavailableReason === null && (await blockerOf(choice.value)) !== null
      ? { ...choice, unavailableReason: approvalRequestMessages.choiceRequiredByRollback() }
      : choice,
  );
  return { unavailableReason, choices: await Promise.all(marked) };
}
