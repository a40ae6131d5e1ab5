/** The permission to approve and reject. It is separate from the permissions to request. */
export const decidePermission = 'authorize_deletion_request';
