/** The operations that delete a replica. If its data may be needed, they are actions of an approval request instead. */
export const replicaActions = ['remove_replication', 'repair_replication'] as const;
export type ReplicaAction = (typeof replicaActions)[number];

/** The reason with which such an operation is refused. */
export const approvalRequired = 'approval_required';

/** Whether an operation or the action of a request is one of {@link replicaActions}. */
export function isReplicaAction(name: string | undefined): name is ReplicaAction {
  return replicaActions.some((action) => action === name);
}
