import type { DrainStep } from '../../../../contract/operate/drain.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { isPlacementConfigMissing } from '../../../../ha/prediction/missingInputs.ts';
import { simulateDrain } from '../../../../ha/prediction/simulateRounds.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { assessDrain } from '../operations/drainPlan.ts';
import type { RollingCluster } from './liveState.ts';
import type { GuestState } from './rollingState.ts';

/** Turns the drain plan of a node into the moves of a rolling update. */

export interface GuestPlan {
  readonly guests: GuestState[];
  /** The guests that are locked or could not be read. Their `action` is meaningless. */
  readonly undetermined: GuestState[];
  readonly stoppedCount: number | null;
  /** The warning about the guests that cannot return unless the node is updated. */
  readonly noReturn: readonly ExplainedFinding[];
}

/**
 * Decides how to evacuate each running guest from a node. A guest whose migration would be risky is shut down instead,
 * unless risks are accepted. Rejects with `HttpFailure`, and with `ChangeRejectedError` if the node is offline.
 *
 * @param updatedNodes the nodes that the run will have updated by then.
 */
export async function planGuests(
  cluster: RollingCluster,
  node: string,
  acceptsRisks: boolean,
  updatedNodes: readonly string[] = [],
): Promise<GuestPlan> {
  const snapshot = await cluster.readSnapshot(node);
  const assessment = await assessDrain(cluster.api, node, cluster.clock, snapshot, updatedNodes);
  const all = (assessment?.plan.steps ?? []).map((step) => toGuest(step, acceptsRisks));
  const isUndetermined = ({ vmid }: GuestState): boolean => assessment?.undeterminedVmids.has(vmid) === true;
  const guests = all.filter((guest) => !isUndetermined(guest));
  if (snapshot !== null) predictHaTargets(guests, node, snapshot);
  return {
    guests,
    undetermined: all.filter(isUndetermined),
    stoppedCount: assessment?.plan.stopped ?? null,
    noReturn: assessment?.noReturn ?? [],
  };
}

/** Returns the key in `plan.accepted` that records the user's consent to restart a container for its migration. */
export function restartKey({ vmid }: GuestState): string {
  return `restart ${vmid}`;
}

/** Returns the key in `plan.accepted` that records that the user knows that a stopped guest will start at boot. */
export function bootKey({ vmid }: { readonly vmid: number }): string {
  return `boot ${vmid}`;
}

function toGuest(step: DrainStep, acceptsRisks: boolean): GuestState {
  const { vmid, name, action: drainAction, reason } = step;
  const kind = step.kind === 'lxc' ? 'lxc' : 'qemu';
  const target = step.target ?? (acceptsRisks ? step.possible_target : null) ?? null;
  const action = drainAction === 'maintenance' ? 'ha' : target === null ? 'shutdown' : 'migrate';
  const downtime = action === 'shutdown' ? 'reboot' : kind === 'lxc' ? 'restart' : 'none';
  return { vmid, name, kind, action, target, downtime, reason, state: 'pending', operation_run_uuid: null };
}

/**
 * Predicts where HA will move its guests. HA selects its targets after the run's own migrations, which change the load
 * that its scheduler sees.
 */
function predictHaTargets(guests: readonly GuestState[], node: string, snapshot: ClusterSnapshot): void {
  const delegatedGuests = guests.filter(({ action }) => action === 'ha');
  if (delegatedGuests.length === 0 || isPlacementConfigMissing(snapshot)) return;
  const targets = new Map(guests.map(({ kind, vmid, target }) => [haSid(kind, vmid), target]));
  const resources = snapshot.resources.map((resource) => ({
    ...resource,
    node: targets.get(resource.sid) ?? resource.node,
  }));
  const { records } = simulateDrain({ ...snapshot, resources }, node).round;
  for (const guest of delegatedGuests) {
    const target = records[haSid(guest.kind, guest.vmid)]?.node ?? null;
    guest.target = target === node ? null : target;
  }
}
