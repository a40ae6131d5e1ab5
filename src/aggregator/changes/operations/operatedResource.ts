import { HttpFailure } from '../../../http/httpFailure.ts';
import type { PveHaResource } from '../../../pve/haConfig.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { haSid } from '../preflight/haConsequences.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { isNumberFree } from '../probe/guestNumber.ts';
import { disarmedOf, type HaStatusSnapshot, readHaStatusSnapshot } from './haStatusSnapshot.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** A guest as HA has it at this moment, or as it could have it. */
export interface OperatedResource extends Subject {
  readonly vmid: number;
  readonly sid: string;
  /** Its entry in the configuration of HA; `null` when HA does not manage it. */
  readonly entry: PveHaResource | null;
  /** What HA says it does with it: `started`, `error`, `migrate`, …; `null` when it has not taken notice. */
  readonly haState: string | null;
  /** Whether the HA manager still has it in its own state. */
  readonly isInManager: boolean;
  readonly isTemplate: boolean;
  /** Its node is gone, so that nobody can ask the guest itself. */
  readonly isNodeDown: boolean;
  readonly ha: HaStatusSnapshot;
}

/** Requested state of an entry, with its default and without its old name; `null` when it cannot be read. */
export function wishOf({ state }: PveHaResource): string | null {
  return state === undefined || state === 'enabled' ? 'started' : state;
}

/** Finds a guest and what HA has of it; an entry may have outlived its guest. `null` without either. */
async function readOperatedResource(api: ClusterApi, vmid: number): Promise<OperatedResource | null> {
  const [facts, ha] = await Promise.all([new ClusterProbe(api).facts(), readHaStatusSnapshot(api)]);
  const { resources } = facts.ha;
  if (resources === null)
    throw new HttpFailure('unexpectedShape', 'the cluster', 'its HA resources cannot be read');
  const guest = facts.guests.get(vmid);
  const entry = resources.find(({ sid }) => sid === `vm:${vmid}` || sid === `ct:${vmid}`) ?? null;
  if (guest === undefined && entry === null) {
    if (await isNumberFree(api, vmid)) return null;
    throw new HttpFailure(
      'unexpectedShape',
      'the cluster',
      `it has a guest ${vmid} that it does not show; the token may lack VM.Audit on it`,
    );
  }
  const kind = guest?.kind ?? (entry?.sid.startsWith('ct:') ? 'lxc' : 'qemu');
  const sid = entry?.sid ?? haSid(kind, vmid);
  const service = ha.services.get(sid);
  const state = service?.state ?? (entry === null ? 'not managed by HA' : 'queued');
  const node = guest?.node ?? service?.node ?? null;
  return {
    vmid,
    kind,
    node,
    name: guest?.name ?? null,
    state,
    standing:
      entry === null ? 'HA does not manage it.' : `HA says: ${state}${node === null ? '' : ` on ${node}`}.`,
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

/** Guests as HA has them, by their number. */
export const haResources: SubjectKind<OperatedResource> = {
  permission: 'manage_ha',
  label: ({ vmid }) => (vmid === null ? null : `guest ${vmid}`),
  read: (api, { vmid }) => (vmid === null ? Promise.resolve(null) : readOperatedResource(api, vmid)),
  conditions: async ({ ha, node, isNodeDown, entry, haState }) => ({
    disarmed: disarmedOf(ha),
    // The lock in the cluster's list is up to ten seconds old. The operations that it blocks ask the guest.
    guest: { offlineNode: isNodeDown ? node : null, lock: null, isHaManaged: entry !== null, haState },
  }),
};
