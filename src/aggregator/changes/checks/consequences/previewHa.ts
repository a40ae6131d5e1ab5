import { changesHaConfig, type HaMove } from '../../../../contract/operate/consequences.ts';
import type { PredictedMove } from '../../../../ha/checks/predictChange.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { unknownCapabilities } from '../../../collect/model/knownCapabilities.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type HaEffect, warning } from '../findings/checkResult.ts';
import { guardMove } from '../guards/replicas/haMoves.ts';
import { unknownCapacity } from './compareCapacity.ts';
import { compareFailover } from './compareFailover.ts';
import { changesReplicas, changesRequirements, isGrowing, isMoving, withGuests } from './guestRecords.ts';
import { type GuestTransition, movedTo, readUnchanged } from './guestTransitions.ts';
import { haEffectMessages } from './haEffectMessages.ts';
import { haEffect, predictHaReaction } from './haReaction.ts';
import { withHaSteps } from './haRecords.ts';
import { type ClusterEffect, type PreviewContext, type Proposal, toConsequence } from './proposal.ts';

/** The part of a preview that simulates HA. */

export interface HaPreview {
  readonly consequences: readonly ClusterEffect[];
  readonly effects: readonly HaEffect[];
  readonly moves: readonly HaMove[];
  /** The guests once HA has moved them, including those that the proposal does not name. */
  readonly transitions: readonly GuestTransition[];
}

/** Predicts how HA reacts to a proposal, and how it handles a node failure afterward. Rejects with `HttpFailure`. */
export async function previewHa(
  proposal: Proposal,
  requested: readonly GuestTransition[],
  { probe, sources, nowMs }: PreviewContext,
): Promise<HaPreview> {
  const { ha, nodes } = await probe.facts();
  const steps = proposal.steps.filter(changesHaConfig);
  const changesHa = steps.length > 0;
  const managed = new Set(ha.resources?.map(({ sid }) => Number(sid.split(':').at(-1))));
  const mayBeManaged = ({ vmid }: GuestTransition) => ha.resources === null || managed.has(vmid);
  const relevant = requested.filter(
    (guest) =>
      isGrowing(guest) ||
      isMoving(guest) ||
      (mayBeManaged(guest) && (changesRequirements(guest) || changesReplicas(guest))),
  );
  const hasFailover = !probe.api.onlyMyGuests && nodes.length > 1 && ha.resources?.length !== 0;
  const unchanged = { consequences: [], effects: [], moves: [], transitions: requested };
  if (!changesHa && (!hasFailover || relevant.length === 0)) return unchanged;
  const unread = relevant.flatMap(({ vmid, after }) => (after.config === null ? vmid : []));
  const snapshot = await sources.readSnapshot(changesHa ? managed : new Set(unread));
  if (snapshot === null || snapshot.cluster.freshness.error !== null) {
    const consequences = relevant.map(({ vmid }) => toConsequence('failover', vmid, unknownCapacity));
    if (changesHa)
      consequences.push(
        toConsequence('failover', null, warning('ha_effect_unknown', haEffectMessages.unknown.finding())),
      );
    return { ...unchanged, consequences };
  }
  const current = withGuests(await withCapabilities(snapshot, probe), requested, 'before');
  const changed = withHaSteps(withGuests(current, requested, 'after'), steps);
  const { moves, effects, findings } = predictHaReaction(current, changed, steps, nowMs);
  const consequences = findings.map((finding) => toConsequence('ha', null, finding));
  if (findings.some(({ verdict }) => verdict === 'blocked')) return { ...unchanged, consequences };
  for (const {
    resource: { vmid },
    to,
  } of moves) {
    const refusal = await guardMove(probe, vmid, to);
    if (refusal !== null)
      consequences.push(toConsequence('replication', vmid, blocked(refusal.code, refusal.message)));
  }
  const transitions = await withMoves(requested, moves, probe);
  const failover = await compareFailover(current, changed, transitions, proposal.failedNodes);
  return {
    consequences: [...failover.consequences, ...consequences],
    effects:
      (changesHa || relevant.some(changesReplicas)) && failover.summary !== null
        ? [...effects, haEffect('', failover.summary)]
        : effects,
    moves: moves.map(({ resource, to, blocker }) => ({ sid: resource.sid, to, blocker })),
    transitions,
  };
}

/** The collector reads the bridges and CPUs of nodes only once the cluster has an HA guest. */
async function withCapabilities(snapshot: ClusterSnapshot, probe: ClusterProbe): Promise<ClusterSnapshot> {
  if (snapshot.resources.length > 0) return snapshot;
  const nodes = snapshot.nodes.map(async (node) => {
    if (node.online !== true) return node;
    const [bridges, cpu, newestMachineVersion] = await Promise.all([
      probe.bridges(node.name),
      probe.cpu(node.name),
      probe.newestMachineVersion(node.name),
    ]);
    return { ...node, capabilities: { ...unknownCapabilities, ...bridges, cpu, newestMachineVersion } };
  });
  return { ...snapshot, nodes: await Promise.all(nodes) };
}

async function withMoves(
  requested: readonly GuestTransition[],
  moves: readonly PredictedMove[],
  probe: ClusterProbe,
): Promise<GuestTransition[]> {
  const { guests } = await probe.facts();
  const transitions = new Map(requested.map((guest) => [guest.vmid, guest]));
  for (const {
    resource: { vmid },
    to,
    blocker,
  } of moves) {
    if (vmid === null || blocker !== null) continue;
    const guest = transitions.get(vmid) ?? (await readUnchanged(guests.get(vmid), probe, false));
    if (guest !== null) transitions.set(vmid, { ...guest, after: movedTo(guest.after, to) });
  }
  return [...transitions.values()];
}
