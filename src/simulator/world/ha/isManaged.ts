import { type ClusterStore, type SimGuest, sidOf } from '../model.ts';

/** Whether HA manages a guest, so that starts, stops and moves become requests to HA. */
export function isManaged(store: ClusterStore, guest: SimGuest): boolean {
  return isManagedSid(store, sidOf(guest));
}

/** Whether HA manages a resource. It does not if the resource is ignored, or HA is disarmed in `ignore` mode. */
export function isManagedSid(store: ClusterStore, sid: string): boolean {
  const resource = store.resources.get(sid);
  return (
    resource !== undefined && resource.state !== 'ignored' && store.managerStatus?.disarm?.mode !== 'ignore'
  );
}
