/** Why HA leaves a resource on its failed node. */
export type RecoveryObstacle = 'error' | 'freeze' | 'disabled' | 'maintenance';

/**
 * Returns why HA will not recover a resource whose node has failed, or `null` if it will. A node that fails in
 * maintenance mode keeps that mode, and its stopped resources wait for it to return.
 *
 * @param state the manager's state of the resource, or its configured one while the manager has none.
 * @param requested its configured state.
 */
export function recoveryObstacle(
  state: string,
  requested: string | undefined,
  isNodeInMaintenance: boolean,
): RecoveryObstacle | null {
  if (state === 'error' || state === 'freeze' || state === 'disabled') return state;
  if (state !== 'stopped') return null;
  if (requested === 'disabled') return requested;
  return isNodeInMaintenance ? 'maintenance' : null;
}
