import { joinSentences, plainText } from '../../base/text.ts';
import { sidLabel } from '../../contract/guestName.ts';
import type { Quorum } from '../../contract/model/cluster.ts';
import type { ResourceOutcome, WhatIf } from '../../contract/model/whatIf.ts';
import { degradedState } from '../../domain/states/cephStates.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { expectedBlockReasons, reasonsFor } from '../../ha/ceph/ioVerdict.ts';
import { type ClusterSnapshot, offlineNodeNames } from '../../ha/prediction/clusterSnapshot.ts';
import { isFailingOutcome } from '../../ha/prediction/failingOutcomes.ts';
import { outageRiskMessages } from '../../ha/prediction/readinessMessages.ts';
import { nodeListParams } from './offlineNodeNotes.ts';
import { blockedCauseMessages as messages } from './predictionPageMessages.ts';

/** Finds the main reason why a failure or maintenance prediction reports a problem, and suggests a next step. */

/** The cause of a predicted problem, and what to do about it. */
export interface BlockedCause {
  readonly reason: string;
  readonly nextStep: string;
}

/**
 * Returns the root cause of a predicted problem: quorum, then Ceph, then HA, then a single guest. Returns `null`
 * if none of them applies.
 *
 * @param shuttingDownNodes other nodes that the prediction counts as offline.
 */
export function blockedCause(
  snapshot: ClusterSnapshot,
  { quorum, ceph, resources }: Pick<WhatIf, 'quorum' | 'ceph' | 'resources'>,
  shuttingDownNodes: readonly string[] = [],
): BlockedCause | null {
  if (
    shuttingDownNodes.length > 0 &&
    (quorum.remainsQuorate === false || expectedBlockReasons(ceph).length > 0)
  ) {
    const params = nodeListParams(shuttingDownNodes);
    return { reason: outageRiskMessages.shuttingDown(params), nextStep: messages.waitForNodes(params) };
  }
  if (quorum.remainsQuorate === false) return quorumCause(snapshot, quorum.votesAfter);
  const [reason] = expectedBlockReasons(ceph);
  if (reason !== undefined) return cephCause(snapshot, plainText(reason, 300), ceph?.io === 'blocks');
  const [risk] = reasonsFor(ceph, 'unsafe');
  if (risk !== undefined)
    return ceph?.storages.some(({ blockChance }) => blockChance !== undefined)
      ? cephCause(snapshot, plainText(risk, 300), false)
      : { reason: plainText(risk, 300), nextStep: messages.waitForCeph() };
  const { state } = snapshot.cluster.fencing;
  if (state === 'disarmed' || state === 'disarming')
    return { reason: messages.disarmed(), nextStep: stateMessages.armHa() };
  return guestCause(resources);
}

function quorumCause(snapshot: ClusterSnapshot, votesAfter: number | null): BlockedCause {
  const { mode, quorum } = snapshot.cluster;
  if (mode === 'standalone') return { reason: messages.standalone(), nextStep: messages.planDowntime() };
  if (quorum.state === 'notQuorate')
    return { reason: messages.noQuorum(), nextStep: messages.restoreQuorum() };
  const offline = nodeListParams(offlineNodeNames(snapshot));
  if (offline.count > 0)
    return { reason: messages.noQuorumNodesOffline(offline), nextStep: messages.bringBackOnline(offline) };
  return quorum.device.state === 'notConnected'
    ? { reason: messages.noQuorumDeviceDisconnected(), nextStep: messages.reconnectDevice() }
    : { reason: messages.tooFewVotes(), nextStep: voteAdvice(quorum, votesAfter) };
}

/** Tolerating the loss of n votes requires 2n + 1 votes in total. Suggests adding a vote only if that is enough. */
function voteAdvice(
  { expectedVotes: expected, neededVotes: needed, device }: Quorum,
  votesAfter: number | null,
): string {
  if (expected === null || needed === null || votesAfter === null) return messages.keepMajority();
  const total = 2 * (expected - votesAfter) + 1;
  return total === expected + 1 && device.state !== 'connected'
    ? messages.addVotes()
    : messages.keepVotes({ needed, total, expected });
}

function cephCause(snapshot: ClusterSnapshot, reason: string, isCertain: boolean): BlockedCause {
  const { ceph } = snapshot.cluster;
  const daemons = [...(ceph?.monitors ?? []), ...(ceph?.osds ?? [])];
  const offline = nodeListParams(
    offlineNodeNames(snapshot).filter((name) => daemons.some(({ node }) => node === name)),
  );
  if (offline.count > 0)
    return {
      reason: isCertain ? messages.cephBlockedNodesOffline(offline) : reason,
      nextStep: messages.bringBackOnline(offline),
    };
  const repairStep = ceph === null ? null : degradedState(ceph, [])?.state.nextStep;
  return { reason, nextStep: repairStep ?? messages.reviewCeph() };
}

function guestCause(resources: readonly ResourceOutcome[]): BlockedCause | null {
  const failing = resources.filter(({ outcome }) => isFailingOutcome(outcome));
  const [first] = failing;
  if (first === undefined) return null;
  const guest = sidLabel(first.sid, first.name);
  return {
    reason: joinSentences(
      messages.guest({ guest, reason: plainText(first.reason ?? '', 200) }),
      failing.length === 1 ? null : messages.moreGuests({ count: failing.length - 1 }),
    ),
    nextStep: messages.fixGuests({ count: failing.length }),
  };
}
