import type {
  AnyRequestRecord,
  ApprovalRequestPatch,
} from '../../../store/repositories/approvalRequestRepository.ts';

/** Starts the work in Proxmox. `finished` resolves once the result is stored. */
export type Send = () => Promise<{ readonly record: AnyRequestRecord; readonly finished: Promise<void> }>;

/** Checks the write switches and the approver again, and stores the time of sending. */
export type MarkSent = <Request extends AnyRequestRecord>(
  record: Request,
  patch: ApprovalRequestPatch,
) => Promise<Request>;

/** The part of an execution that depends on the request's subject. Refusals are `ChangeRejectedError`s. */
export interface SubjectExecution {
  /** Checks that the request can be executed now. */
  check(): Promise<unknown>;
  /** Makes the final check of a claimed request. Nothing has been sent if it rejects. */
  prepare(markSent: MarkSent): Promise<Send>;
  /** Finishes a request that another process has sent, without sending anything. */
  recover(): Promise<void>;
}
