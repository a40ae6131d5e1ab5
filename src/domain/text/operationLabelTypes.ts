import type { OperationCommandId } from '../../contract/commandIds.ts';

/** The user-facing labels of one operation. */
export interface OperationLabels {
  /** The title of its command and button: "Shut Down". */
  readonly title: string;
  /** The start of its progress notification, which is followed by the target: "Shutting down". */
  readonly progressTitle: string;
  readonly icon: string;
  /** Set if it has no command of its own. `command` then names a related one. */
  readonly isStepOnly?: true;
  readonly command: OperationCommandId | 'proxbox.guest.editNetworkDevice';
  /** The disruption that it causes; `null` if there is none, in which case it needs no confirmation. */
  readonly warning: string | null;
  /** The kind of target, unless it is a guest or a node. */
  readonly targetKind?: 'HA' | 'rule' | 'group';
  /** Whether it can be canceled while it is running. */
  readonly isCancellable?: boolean;
}
