import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { alarmMessages } from '../../../src/domain/alarms/alarmMessages.ts';
import { quorumAlarmMessages } from '../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { recoveryMessages } from '../../../src/domain/alarms/rules/recoveryMessages.ts';
import { nodeStateMessages as states } from '../../../src/domain/states/nodeStateMessages.ts';
import { servedGuests } from '../alarmSimulation/surfaces.ts';
import type { WatchedCluster } from '../alarmSimulation/watchedCluster.ts';
import { messagePattern } from '../messagePattern.ts';
import type { ClusterTruth, NodeTruth } from './clusterTruth.ts';

/** Compares what the product says about a cluster with the truth. */

export interface Answer {
  readonly topic: 'node' | 'guest' | 'count' | 'message' | 'advice' | 'replica';
  /** Without readable evidence, a wrong answer is `excused`, and an unknown one `unknowable`. */
  readonly verdict: 'right' | 'wrong' | 'unknown' | 'excused' | 'unknowable';
  readonly text: string;
  readonly isReachable?: boolean;
}

const nodeClaims: Record<NodeTruth['state'], readonly { readonly code: string }[]> = {
  member: [states.online, states.starting, states.rejoining, states.noStatistics, states.noLrmStatus],
  isolated: [states.inMinority, states.isolated],
  dead: [states.offline, states.beingFenced, states.plannedOffline],
};

function verdictOf<T>(claim: T | undefined, truth: T, isReadable: boolean): Answer['verdict'] {
  if (claim === truth) return 'right';
  if (claim === undefined) return isReadable ? 'unknown' : 'unknowable';
  return isReadable ? 'wrong' : 'excused';
}

/** Judges the states of all nodes and guests, and the current alarms. */
export function judgeCluster(cluster: WatchedCluster, truth: ClusterTruth): Answer[] {
  const { model } = cluster.engine;
  const { isReachable } = truth;
  const alarms = cluster.alarms();
  const served = new Map(servedGuests(cluster).map(({ vmid, state }) => [vmid, state]));
  const isBroken = truth.nodes.some(({ state }) => state !== 'member');
  const isStandalone = model.cluster(cluster.clusterId)?.quorum.state === 'standalone';
  return [
    ...truth.nodes.map(({ name, state, isReadable }): Answer => {
      const shown = model.state(model.nodeId(cluster.clusterId, name));
      const claim = Object.entries(nodeClaims).find(([, list]) =>
        list.some(({ code }) => code === shown?.code),
      )?.[0];
      return {
        topic: 'node',
        isReachable,
        // A node in another partition is only claimed to be running.
        verdict:
          shown?.code === states.inOtherPartition.code
            ? verdictOf(true, state !== 'dead', true)
            : verdictOf(claim, state, isReadable),
        text: `${name} is ${state}, and shown as "${shown?.label}"`,
      };
    }),
    ...truth.guests.map(({ vmid, isRunning, isReadable }): Answer => {
      const state = served.get(vmid) ?? 'unknown';
      return {
        topic: 'guest',
        isReachable,
        verdict: verdictOf(state === 'unknown' ? undefined : state === 'running', isRunning, isReadable),
        text: `${vmid} is ${isRunning ? 'running' : 'not running'}, and shown as ${state}`,
      };
    }),
    ...wrongIf(
      (isBroken || !isReachable) && alarms.every(({ severity }) => severity === 'info'),
      'message',
      'there is no alarm',
    ),
    ...wrongIf(isStandalone && truth.nodes.length > 1, 'message', 'a member is shown as a standalone host'),
    ...alarms.flatMap((alarm) => judgeAlarm(cluster, truth, alarm)),
  ];
}

/** Returns a wrong answer if the condition holds. */
export function wrongIf(isWrong: boolean, topic: Answer['topic'], text: string): Answer[] {
  return isWrong ? [{ topic, verdict: 'wrong', text }] : [];
}

function judgeAlarm(cluster: WatchedCluster, { nodes, guests }: ClusterTruth, alarm: FleetAlarm): Answer[] {
  const { summary, explanation, nextStep } = alarm;
  const counts = guests.map((_, index) => index + 1);
  const downCount = counts.findLast((count) => summary.includes(alarmMessages.guestsDown({ count }))) ?? 0;
  const recoveredCount =
    counts.findLast((count) => explanation.includes(recoveryMessages.recovered({ count }))) ?? 0;
  const moved = guests.filter(({ node }, index) => node !== nodes[index % nodes.length]?.name);
  const responding = nodes.filter(({ state, isReadable }) => state !== 'dead' && isReadable);
  const asksForPower = messagePattern(quorumAlarmMessages.restoreNodes).test(nextStep);
  const warnsOfOthers = [
    messagePattern(quorumAlarmMessages.checkOthersFirst),
    messagePattern(quorumAlarmMessages.startCorosync),
    messagePattern(quorumAlarmMessages.checkCorosync),
  ].some((pattern) => pattern.test(nextStep));
  return [
    ...wrongIf(
      downCount > guests.filter(({ isRunning, isReadable }) => !isRunning || !isReadable).length,
      'count',
      summary,
    ),
    ...wrongIf(recoveredCount > moved.filter(({ isRunning }) => isRunning).length, 'count', explanation),
    ...wrongIf(asksForPower && responding.some(({ name }) => nextStep.includes(name)), 'message', nextStep),
    // No node is ever removed, and the advice for a removed node is to move its guests.
    ...wrongIf(alarm.kind === 'nodeRemoved', 'advice', summary),
    // Forcing quorum beside a partition that has it starts the HA guests on both sides.
    ...wrongIf(
      alarm.kind === 'quorumLost' && cluster.actualState.quorate && !warnsOfOthers,
      'advice',
      nextStep,
    ),
  ];
}
