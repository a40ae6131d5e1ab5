import { parseConsoleId } from './fleetIds.ts';

/** A task of Proxmox, and the connection through which it is read. */
export interface TaskAddress {
  readonly connectionId: string;
  /** Key of its cluster. */
  readonly cluster: string;
  readonly upid: string;
}

/** A task of a cluster, by the console id of that cluster; `null` when the id is none. */
export function taskAt(clusterId: string, upid: string): TaskAddress | null {
  const { connectionId, kind, recordId } = parseConsoleId(clusterId) ?? {};
  return connectionId === undefined || kind !== 'cluster' || recordId === undefined
    ? null
    : { connectionId, cluster: recordId.slice('cluster:'.length), upid };
}
