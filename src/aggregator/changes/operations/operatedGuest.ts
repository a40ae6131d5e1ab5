import { guestPermission } from '../../../contract/operate/guest/guestVerb.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { haSid } from '../preflight/haConsequences.ts';
import { locateGuest, readGuestStatus } from '../probe/guestState.ts';
import { disarmedOf, readHaStatusSnapshot } from './haStatusSnapshot.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** A guest as it is at this moment. */
export interface OperatedGuest extends Subject {
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly node: string;
  /** `running`, `stopped`, `paused`, …; `null` when not reported. */
  readonly status: string | null;
  readonly lock: string | null;
  readonly isTemplate: boolean;
  /** Whether HA starts, stops and moves it; `null` when not reported. */
  readonly isManaged: boolean | null;
  /** Seconds since it was started. */
  readonly uptimeS: number | null;
}

/** A guest cannot be read because its node has left the cluster. */
export class NodeOffline extends Error {
  readonly node: string;

  constructor(node: string) {
    super(`node ${node} is offline`);
    this.name = 'NodeOffline';
    this.node = node;
  }
}

/**
 * Finds a guest by its number and asks it how it is; `null` when nobody has the number. Rejects with `HttpFailure` when it
 * cannot be read, which includes a guest that is there and is not shown to us.
 */
export async function readOperatedGuest(
  api: ClusterApi,
  vmid: number,
  isOffline?: (node: string) => Promise<boolean>,
): Promise<OperatedGuest | null> {
  const row = await locateGuest(api, vmid);
  if (row === null) return null;
  const { node, type: kind } = row;
  if ((await isOffline?.(node)) === true) throw new NodeOffline(node);
  const data = await readGuestStatus(api, node, kind, vmid);
  const status = data.status === 'running' ? (data.qmpstatus ?? data.status) : data.status;
  const state = status ?? 'in an unknown state';
  return {
    vmid,
    kind,
    node,
    name: data.name ?? row.name,
    status,
    state,
    standing: `It is ${state} on ${node}${data.lock === null ? '' : ` and locked (${data.lock})`}.`,
    target: `${kind}/${vmid}`,
    lock: data.lock,
    isTemplate: data.template === true || row.template === true,
    isManaged: data.ha === null ? null : data.ha.managed === true,
    uptimeS: data.uptime,
  };
}

/** Guests, by their number: it is unique in a cluster, and stays when they move. */
export const guests: SubjectKind<OperatedGuest> = {
  permission: guestPermission,
  label: ({ vmid }) => (vmid === null ? null : `guest ${vmid}`),
  read: async (api, { vmid }, isOffline) => (vmid === null ? null : readOperatedGuest(api, vmid, isOffline)),
  async conditions({ kind, vmid, lock, isManaged }, api) {
    const ha = isManaged === true ? await readHaStatusSnapshot(api) : null;
    const haState = ha?.services.get(haSid(kind, vmid))?.state ?? null;
    return {
      disarmed: ha === null ? null : disarmedOf(ha),
      guest: { offlineNode: null, lock, isHaManaged: isManaged, haState },
    };
  },
};
