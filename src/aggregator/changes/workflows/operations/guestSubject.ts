import { guestLabel } from '../../../../contract/guestName.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import { locateGuest, readGuestStatus } from '../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { disarmStateOf, readGuestHaStatus } from './haStatusSnapshot.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** The guest that an operation acts on, with its current state. */
export interface GuestSubject extends Subject {
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly node: string;
  /** `running`, `stopped`, `paused`, …; `null` when not reported. */
  readonly status: string | null;
  readonly lock: string | null;
  readonly isTemplate: boolean;
  /** Whether HA starts, stops and moves it; `null` when not reported. */
  readonly isManaged: boolean | null;
  readonly uptimeSeconds: number | null;
}

/** Thrown when a guest cannot be read because its node is offline. */
export class NodeOfflineError extends Error {
  readonly node: string;

  constructor(node: string) {
    super(`node ${node} is offline`);
    this.name = 'NodeOfflineError';
    this.node = node;
  }
}

/**
 * Finds a guest by VMID and reads its status; `null` when the VMID is free. Rejects with `HttpFailure` when the guest
 * cannot be read, including one that the token cannot see.
 */
export async function readGuestSubject(
  api: ClusterApi,
  vmid: number,
  isOffline?: (node: string) => Promise<boolean>,
): Promise<GuestSubject | null> {
  const row = await locateGuest(api, vmid);
  if (row === null) return null;
  const { node, type: kind } = row;
  if ((await isOffline?.(node)) === true) throw new NodeOfflineError(node);
  const data = await readGuestStatus(api, node, kind, vmid);
  const status = data.status === 'running' ? (data.qmpstatus ?? data.status) : data.status;
  const state = status ?? changeServiceMessages.unknownState();
  return {
    vmid,
    kind,
    node,
    name: data.name ?? row.name,
    status,
    state,
    statusText:
      data.lock === null
        ? operationStepMessages.guestStatus({ state: state === 'io-error' ? 'paused' : state, node })
        : operationStepMessages.lockedGuestStatus({ state, node, lock: data.lock }),
    target: `${kind}/${vmid}`,
    lock: data.lock,
    // The resource list can still have the flag of a deleted template with this VMID.
    isTemplate: data.template === true,
    isManaged: data.ha === null ? null : data.ha.managed === true,
    uptimeSeconds: data.uptime,
  };
}

/** Guests as subjects. They are identified by VMID, which is unique in a cluster and survives migrations. */
export const guests: SubjectKind<GuestSubject> = {
  label: ({ kind, vmid, name }) => (vmid === null ? null : guestLabel({ kind, vmid, name })),
  read: async (api, { vmid }, isOffline) => (vmid === null ? null : readGuestSubject(api, vmid, isOffline)),
  async conditions({ kind, vmid, lock, isManaged }, api) {
    const ha = isManaged === true ? await readGuestHaStatus(api, kind, vmid) : null;
    const haState = ha?.state ?? null;
    return {
      disarmed: ha === null ? null : disarmStateOf(ha),
      guest: { offlineNode: null, lock, isHaManaged: isManaged, haState },
    };
  },
};
