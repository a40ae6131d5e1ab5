import { guestLabel } from '../../../../contract/guestName.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { PveHaResource } from '../../../../pve/haConfig.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { clusterProbeMessages } from '../../facts/cluster/clusterProbeMessages.ts';
import { isVmidFree } from '../../facts/cluster/vmidAvailability.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { disarmStateOf, type HaStatusSnapshot, readHaStatusSnapshot } from './haStatusSnapshot.ts';
import { haStepMessages } from './haStepMessages.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** A guest as the subject of an HA operation, whether or not HA manages it yet. */
export interface HaResourceSubject extends Subject {
  readonly vmid: number;
  readonly sid: string;
  /** The guest's entry in the HA configuration; `null` when HA does not manage it. */
  readonly entry: PveHaResource | null;
  /** The state that HA reports, such as `started`, `error` or `migrate`; `null` before HA has picked the resource up. */
  readonly haState: string | null;
  /** Whether the HA manager still tracks the resource. */
  readonly isInManager: boolean;
  readonly isTemplate: boolean;
  /** Whether the guest's node is offline, so that the guest itself cannot be queried. */
  readonly isNodeDown: boolean;
  readonly ha: HaStatusSnapshot;
}

/**
 * Returns the requested state of a resource, with the default and the alias `enabled` resolved; `null` when it cannot
 * be read.
 */
export function requestedStateOf({ state }: PveHaResource): string | null {
  return state === undefined || state === 'enabled' ? 'started' : state;
}

/** Reads a guest and its HA resource, which can outlive the guest. Returns `null` when neither exists. */
async function readHaResourceSubject(api: ClusterApi, vmid: number): Promise<HaResourceSubject | null> {
  const [facts, ha] = await Promise.all([new ClusterProbe(api).facts(), readHaStatusSnapshot(api)]);
  const { resources } = facts.ha;
  if (resources === null)
    throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.haResourcesUnreadable());
  const guest = facts.guests.get(vmid);
  const entry = resources.find(({ sid }) => sid === `vm:${vmid}` || sid === `ct:${vmid}`) ?? null;
  if (guest === undefined && entry === null) {
    if (await isVmidFree(api, vmid)) return null;
    throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.guestHidden({ vmid }));
  }
  const kind = guest?.kind ?? (entry?.sid.startsWith('ct:') ? 'lxc' : 'qemu');
  const sid = entry?.sid ?? haSid(kind, vmid);
  const service = ha.services.get(sid);
  const state = service?.state ?? (entry === null ? haStepMessages.notManagedState() : 'queued');
  const node = guest?.node ?? service?.node ?? null;
  return {
    vmid,
    kind,
    node,
    name: guest?.name ?? null,
    state,
    statusText:
      entry === null
        ? haStepMessages.notManaged()
        : node === null
          ? haStepMessages.resourceStatus({ state })
          : haStepMessages.resourceStatusOnNode({ state, node }),
    target: `${kind}/${vmid}`,
    sid,
    entry,
    haState: service?.state ?? null,
    isInManager: service?.crm_state != null,
    isTemplate: guest?.template === true,
    isNodeDown: facts.nodes.some(({ name, online }) => name === node && online === false),
    ha,
  };
}

/** HA resources as subjects, identified by VMID. */
export const haResources: SubjectKind<HaResourceSubject> = {
  label: ({ kind, vmid, name }) => (vmid === null ? null : guestLabel({ kind, vmid, name })),
  read: (api, { vmid }) => (vmid === null ? Promise.resolve(null) : readHaResourceSubject(api, vmid)),
  conditions: async ({ ha, node, isNodeDown, entry, haState }) => ({
    disarmed: disarmStateOf(ha),
    // The lock in the resource list can be 10s old. Operations that a lock blocks read it from the guest.
    guest: { offlineNode: isNodeDown ? node : null, lock: null, isHaManaged: entry !== null, haState },
  }),
};
