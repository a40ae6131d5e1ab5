import type { OperationConditions } from '../../../../contract/operate/preconditions.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveHaStatusRow } from '../../../../pve/haStatus.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { findGuest } from '../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/** The current status of the HA stack and its resources. */
export interface HaStatusSnapshot {
  /** `armed`, `standby`, `disarming` or `disarmed`; `null` on versions that cannot be disarmed. */
  readonly armedState: string | null;
  /** How HA treats its resources while disarmed: `freeze` or `ignore`. */
  readonly disarmMode: string | null;
  /** Status rows by resource ID. */
  readonly services: ReadonlyMap<string, PveHaStatusRow>;
  /** When the LRM of each node last finished a round, by its own clock. */
  readonly lrmTimes: ReadonlyMap<string | null, number | null>;
}

type HaArming = Pick<HaStatusSnapshot, 'armedState' | 'disarmMode'>;

interface GuestHaStatus extends HaArming {
  readonly state: string | null;
}

/** Reads the current HA status. Rejects with `HttpFailure`. */
export async function readHaStatusSnapshot(api: ClusterApi): Promise<HaStatusSnapshot> {
  const rows = await pveApi.haStatus.readAll(api);
  const fencing = rows.find((row) => row.type === 'fencing');
  return {
    armedState: fencing?.['armed-state'] ?? null,
    disarmMode: fencing?.resource_mode ?? null,
    lrmTimes: new Map(rows.flatMap((row) => (row.type === 'lrm' ? [[row.node, row.timestamp]] : []))),
    services: new Map(
      rows.flatMap((row) => (row.type === 'service' && row.sid !== null ? [[row.sid, row]] : [])),
    ),
  };
}

/**
 * Reads the HA state of a guest, and how HA is disarmed. A token for some guests cannot read the HA status, but the
 * resource list has the manager's state of each guest. Rejects with `HttpFailure`.
 */
export async function readGuestHaStatus(
  api: ClusterApi,
  kind: 'qemu' | 'lxc',
  vmid: number,
): Promise<GuestHaStatus> {
  if (api.onlyMyGuests)
    return { state: (await findGuest(api, vmid))?.hastate ?? null, armedState: null, disarmMode: null };
  const { services, armedState, disarmMode } = await readHaStatusSnapshot(api);
  return { state: services.get(haSid(kind, vmid))?.state ?? null, armedState, disarmMode };
}

/** Returns how HA is disarmed, or `null` if it is armed. */
export function disarmStateOf({
  armedState,
  disarmMode,
}: HaArming): NonNullable<OperationConditions['disarmed']> | null {
  return armedState === 'disarmed' || armedState === 'disarming'
    ? { state: armedState, mode: disarmMode }
    : null;
}
