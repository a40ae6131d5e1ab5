import { joinSentences } from '../../../base/text.ts';
import type { Quorum } from '../../../contract/model/cluster.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { timedText } from '../../../contract/timedText.ts';
import { votesForQuorum } from '../../../ha/quorumMargin.ts';
import { plannedOutageMs } from '../../model/nodeOutages.ts';
import { blockedState } from '../../states/cephStates.ts';
import { isRecoverable } from '../../states/haResourceStates.ts';
import { isIsolated } from '../../states/nodeStates.ts';
import { marginMessage, soleVoter, votesText } from '../../states/quorumStates.ts';
import { isProblemTone } from '../../states/states.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons, operationButton } from '../../text/operationButtons.ts';
import { type Alarm, type AlarmDetails, type AlarmGuest, clusterAlarm, fieldsFromState } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { shellNodeOf } from '../diagnosis.ts';
import { byVmid, resourceNames, vmidOf } from '../guestNames.ts';
import { corosyncDiagnosis } from '../kinds/haKinds.ts';
import { expectedGuests } from './expectedGuests.ts';
import { offlineNodeGuests } from './offlineNodeGuests.ts';
import { quorumAlarmMessages as messages } from './quorumAlarmMessages.ts';
import { describeRecovery } from './recoveryText.ts';
import { mayWake } from './replicationButtons.ts';
import { describeSelfFencing, nodesText, selfFencingNodes, stoppedSinceBoot } from './selfFencing.ts';

/** The alarm rules for lost quorum, network partitions and missing votes. */

/**
 * Returns the alarm for a loss of quorum or a network partition. It is raised even if the rest of the data is stale.
 */
export function quorumAlarms(input: AlarmContext): Alarm[] {
  if (!input.context.hasCurrentQuorumFailure) return [];
  return [input.entry.record.quorum.state === 'split' ? partitionAlarm(input) : noQuorumAlarm(input)];
}

function partitionAlarm(input: AlarmContext): Alarm {
  const { source, entry, context } = input;
  const partition = (isQuorate: boolean): string[] => [
    ...new Set(
      entry.record.quorum.views
        .filter(({ quorate }) => quorate === isQuorate)
        .map(({ node, endpoint }) => node ?? endpoint),
    ),
  ];
  const minority = partition(false);
  const majority = partition(true);
  // Only nodes with a configured address are queried. The quorate partition reports which other nodes are missing.
  const missing =
    context.staleReason === null
      ? source.offlineNodes(entry.id).filter((node) => !minority.includes(node))
      : [];
  const isolated = expectedGuests(input, [...minority, ...missing]);
  // Without data from the quorate partition, the status of every guest is unknown.
  const guests = context.staleReason === null ? isolated : expectedGuests(input);
  // The alarm is delayed only while the data is current. Otherwise it is the cluster's only alarm.
  const isJoining =
    context.staleReason === null &&
    minority.length > 0 &&
    minority.every((node) => isBootingOrShuttingDown(input, node));
  const common = {
    ...fieldsFromState(context.quorum),
    kind: 'partitioned',
    condition: messages.partitioned,
    guests,
    ...(isJoining ? { delayMs: joinGraceMs } : {}),
  } as const;
  if (minority.length === 0 || majority.length === 0) return clusterAlarm(entry, common);
  const nodeId = shellNodeOf(input, { kind: 'partitioned', recordId: entry.id, guests }, minority);
  return clusterAlarm(entry, {
    ...common,
    ...(nodeId !== null && { actions: commandButtons(nodeId, corosyncDiagnosis) }),
    nextStep: messages.checkCorosync({ nodes: nodesText(minority) }),
    impact:
      isolated.length === 0
        ? messages.nodesIsolated.message({ nodes: nodesText(minority) })
        : messages.guestsIsolated.message({ count: isolated.length }),
    explanation: [
      messages.partitionExplanation({
        minority: nodesText(minority),
        count: minority.length,
        majority: nodesText(majority),
      }),
      ...(missing.length === 0
        ? []
        : [messages.alsoUnreachable({ nodes: nodesText(missing), count: missing.length })]),
      ...describeSelfFencing(input, minority),
      ...describePartitionRecovery(input, [
        ...minority.filter((node) => responds(input, node) || selfFencingNodes(input, [node]).length > 0),
        ...missing,
      ]),
    ].join(' '),
  });
}

/** How long a node that has just booted may respond without quorum before it has joined its cluster. */
const joinGraceMs = 30_000;

/**
 * Whether a node that responds without quorum is probably booting or shutting down: it has announced a shutdown, or has
 * been offline for a while.
 */
function isBootingOrShuttingDown({ source, entry, nowMs }: AlarmContext, node: string): boolean {
  const id = source.nodeId(entry.id, node);
  return (
    source.nodeShutdown(id) !== undefined || nowMs - (source.outageOf(id)?.seenMs ?? nowMs) > joinGraceMs
  );
}

/** Describes how the quorate partition recovers the guests of these nodes, once it considers them offline. */
function describePartitionRecovery(input: AlarmContext, nodes: readonly string[]): string[] {
  if (input.context.staleReason !== null) return [];
  const offline = offlineNodeGuests(input, nodes);
  return offline.down.length + offline.stillRunning.length + offline.moved.all === 0
    ? []
    : [describeRecovery(offline, input.nowMs)];
}

/** Whether a node that is listed as offline has sent its own report. */
function responds({ source, entry }: AlarmContext, node: string): boolean {
  return isIsolated(source.node(source.nodeId(entry.id, node)));
}

/** Returns the IDs of the guests that should be running, and are known not to be. */
function findGuestsDown(
  input: AlarmContext,
  guests: readonly AlarmGuest[],
  online: readonly string[],
): Set<string> {
  const { source } = input;
  const reported = guests.filter(({ id }) => {
    const health = source.health(id);
    return health?.isFromOwnReport && health.runState === 'stopped';
  });
  return new Set([...reported, ...stoppedSinceBoot(input, online)].map(({ id }) => id));
}

/** Whether a guest's node reports it as stopped, and neither HA nor an earlier status shows that it should run. */
function mayBeStoppedOnPurpose({ source }: AlarmContext, id: string): boolean {
  return (
    source.transitionOf(id)?.status === 'unknown' &&
    source.health(id)?.runState === 'stopped' &&
    source.resourceIdOf(id) === undefined
  );
}

/** Returns when a node began a clean shutdown, on the local clock, or else 0. */
function shutdownTimeOf({ source, entry }: AlarmContext, name: string): number {
  const id = source.nodeId(entry.id, name);
  const sinceMs = source.node(id)?.shutdownSinceMs ?? null;
  return sinceMs === null
    ? (source.nodeShutdown(id)?.seenMs ?? 0)
    : source.toLocalTime(entry.connection.id, sinceMs);
}

function noQuorumAlarm(input: AlarmContext): Alarm {
  const { source, entry, context } = input;
  const { quorum, ceph } = entry.record;
  const offline = source.offlineNodes(entry.id);
  const online = [...source.index(entry.id).ids.node]
    .flatMap((id) => source.node(id)?.name ?? [])
    .filter((name) => !offline.includes(name));
  // The status of every guest is uncertain, and none can be restarted if it stops.
  const guests = guestsAtRisk(input).filter(({ id }) => !mayBeStoppedOnPurpose(input, id));
  const down = findGuestsDown(input, guests, online);
  const responding = offline.filter((name) => responds(input, name));
  const silent = offline.filter((name) => !responding.includes(name));
  const unreachableGuestCount = silent.length === 0 ? 0 : guestsAtRisk(input, silent).length;
  const unreachable =
    unreachableGuestCount === 0
      ? messages.unreachableNodes({ nodes: nodesText(silent), count: silent.length })
      : messages.unreachableGuests({ nodes: nodesText(silent), count: unreachableGuestCount });
  const isCephBlocked = ceph !== null && online.length > 0 && blockedState(ceph, offline) !== null;
  const node = quorum.respondingNode;
  const withoutCorosync = quorum.isCorosyncStopped && node !== null ? { node: nameText(node) } : null;
  const rejected = describeRejectedNodes(quorum);
  const others = rejected === null ? possibleMajority(input, offline, online) : [];
  const isPlanned =
    offline.length > 0 &&
    offline.every((name) => input.nowMs < shutdownTimeOf(input, name) + plannedOutageMs);
  const majority = others.length === 0 ? null : { nodes: nodesText(others), count: others.length };
  return clusterAlarm(entry, {
    ...fieldsFromState(context.quorum),
    ...(offline.length === 0
      ? {}
      : {
          nextStep: joinSentences(
            messages.restoreNodes({ nodes: nodesText(offline) }),
            soleVoter(quorum) === null ? null : messages.forceQuorum(),
          ),
        }),
    ...(majority === null ? {} : { nextStep: messages.checkOthersFirst(majority) }),
    ...(isPlanned && { nextStep: messages.awaitNodes({ nodes: nodesText(offline), count: offline.length }) }),
    ...(responding.length > 0 && {
      nextStep: joinSentences(
        messages.checkCorosync({ nodes: nodesText([...online, ...responding]) }),
        silent.length === 0 ? null : messages.checkPower({ nodes: nodesText(silent) }),
      ),
    }),
    ...(withoutCorosync && { nextStep: messages.startCorosync(withoutCorosync) }),
    ...(rejected === null ? {} : { nextStep: rejected.nextStep }),
    kind: 'quorumLost',
    ...noQuorumCondition(quorum),
    impact: noQuorumImpact(guests.length, down.size),
    explanation: [
      node === null
        ? messages.noQuorumUnnamedExplanation()
        : messages.noQuorumExplanation({ node: nameText(node) }),
      ...(withoutCorosync === null ? [] : [messages.corosyncStopped(withoutCorosync)]),
      ...(responding.length === 0
        ? []
        : [messages.nodesRespond({ nodes: nodesText(responding), count: responding.length })]),
      ...describeSelfFencing(input, [...online, ...responding.filter((name) => !others.includes(name))]),
      ...(silent.length === 0 ? [] : [unreachable]),
      ...(majority === null ? [] : [messages.othersMayHaveQuorum(majority)]),
      ...(majority !== null && [...down].some((id) => source.resourceIdOf(id) !== undefined)
        ? [messages.mayBeRecovered()]
        : []),
      ...(isCephBlocked ? [messages.cephBlocked()] : []),
      ...(rejected === null ? [] : [rejected.caveat]),
    ].join(' '),
    guests:
      down.size === 0
        ? guests
        : guests.map((guest) => (down.has(guest.id) ? { ...guest, isDown: true } : guest)),
    actions: [
      ...(withoutCorosync === null
        ? []
        : commandButtons(source.nodeId(entry.id, node ?? ''), 'systemctl status corosync')),
      ...wakeButtons(
        silent.flatMap((name) => (mayWake({ entry }, name) ? source.nodeId(entry.id, name) : [])),
      ),
    ],
  });
}

/**
 * Returns the unreachable nodes that could form a partition with quorum, or none if they have too few votes. A node that
 * reports no quorum itself is not part of it.
 */
function possibleMajority(
  { source, entry }: AlarmContext,
  offline: readonly string[],
  online: readonly string[],
): string[] {
  const { views, device, neededVotes } = entry.record.quorum;
  const votesOf = (names: readonly string[]): number =>
    names.reduce((sum, name) => sum + (source.node(source.nodeId(entry.id, name))?.votes ?? 1), 0);
  const candidates = offline.filter(
    (name) => !views.some(({ node, quorate }) => node === name && quorate === false),
  );
  // A device can be connected to both partitions, and vote for the other one. An unknown device may exist.
  const deviceVotes = device.votes ?? 1;
  const needed = neededVotes ?? votesForQuorum(votesOf([...offline, ...online]) + deviceVotes);
  return votesOf(candidates) + deviceVotes >= needed ? candidates : [];
}

function noQuorumImpact(count: number, downCount: number): AlarmDetails['impact'] {
  if (count === 0) return messages.readOnly;
  if (downCount === count) return alarmMessages.guestsDown.message({ count });
  return downCount === 0
    ? alarmMessages.guestsAtRisk.message({ count })
    : messages.guestsAtRiskAndDown.message({
        atRisk: alarmMessages.guestsAtRisk({ count }),
        count: downCount,
      });
}

function noQuorumCondition(quorum: Quorum): Pick<AlarmDetails, 'condition' | 'timedCondition'> {
  if (quorum.votes === null) return { condition: messages.noQuorum };
  const votes = votesText(quorum);
  return {
    condition: messages.noQuorumWithVotes.message({ votes }),
    timedCondition: timedText((age) => messages.noQuorumWithVotesAndAge({ age, votes })),
  };
}

const certificateErrorCodes: ReadonlySet<string> = new Set(['tlsUntrusted', 'tlsFingerprintMismatch']);

/**
 * Describes the nodes that are reachable but could not be queried because of their certificate or the token; `null`
 * if there are none. They may hold the majority, in which case the cluster is still running without the connected
 * node.
 */
function describeRejectedNodes({
  views,
}: Quorum): { readonly caveat: string; readonly nextStep: string } | null {
  const nodesWhere = (matches: (code: string) => boolean): string[] =>
    views.flatMap(({ node, endpoint, quorate, error }) =>
      quorate === null && error !== null && matches(error.code) ? [nameText(node ?? endpoint)] : [],
    );
  const certificateErrors = nodesWhere((code) => certificateErrorCodes.has(code));
  const tokenErrors = nodesWhere((code) => code === 'unauthorized');
  if (certificateErrors.length + tokenErrors.length === 0) return null;
  const nodes = [...certificateErrors, ...tokenErrors].join(', ');
  return certificateErrors.length > 0
    ? {
        caveat: messages.certificateRejected({ nodes }),
        nextStep: messages.certificateRejectedNextStep({ nodes }),
      }
    : { caveat: messages.tokenRejected({ nodes }), nextStep: messages.tokenRejectedNextStep({ nodes }) };
}

/** Waking nodes that are powered off restores their votes. It has no effect on a node that is running. */
function wakeButtons(ids: readonly string[]): ActionButton[] {
  const label = ids.length === 1 ? alarmMessages.wakeNode() : alarmMessages.wakeNodes({ count: ids.length });
  return ids.length === 0 ? [] : [{ ...operationButton('wake_node', ids), label }];
}

/**
 * Returns the guests and HA resources that should be running, sorted by VMID. Without quorum, none can be restarted.
 *
 * @param nodes the names of the nodes to consider. Default: all.
 */
function guestsAtRisk(input: AlarmContext, nodes?: readonly string[]): readonly AlarmGuest[] {
  const { source, entry } = input;
  const expected = expectedGuests(input, nodes);
  const expectedVmids = new Set(expected.map(({ id }) => vmidOf(id)));
  const others = new Map<string, AlarmGuest>();
  for (const resourceId of source.index(entry.id).ids.ha) {
    const resource = source.resource(resourceId);
    if (resource?.vmid == null || expectedVmids.has(resource.vmid) || !isRecoverable(resource)) continue;
    const id = source.guestId(entry.id, resource.vmid);
    const node = source.guest(id)?.node ?? resource.node;
    if (nodes?.includes(node ?? '') !== false) others.set(id, { id, ...resourceNames(resource) });
  }
  return others.size === 0 ? expected : [...expected, ...others.values()].sort(byVmid);
}

/** Returns alarms for votes that are missing while the cluster still has quorum. */
export function voteAlarms({ entry, context, hasOfflineNodes }: AlarmContext): Alarm[] {
  const { quorum, device } = context;
  const { margin, state, votes, expectedVotes } = entry.record.quorum;
  const alarms: Alarm[] = [];
  if (isProblemTone(device.tone))
    alarms.push(
      clusterAlarm(entry, {
        ...fieldsFromState(device),
        kind: 'quorumDeviceLost',
        condition: messages.deviceDisconnected,
        impact: marginMessage(margin),
      }),
    );
  const { state: deviceState, host, algorithm } = entry.record.quorum.device;
  if (deviceState === 'unknown' && (host ?? algorithm) !== null)
    alarms.push(
      clusterAlarm(entry, {
        kind: 'quorumDeviceLost',
        tone: 'warn',
        icon: 'debug-disconnect',
        // The service also stops briefly during an update or a shutdown.
        delayMs: 30_000,
        condition: messages.deviceVanished,
        explanation: messages.deviceVanishedExplanation(),
        nextStep: messages.deviceVanishedNextStep(),
      }),
    );
  // An offline node or a disconnected device already has its own alarm.
  if (state === 'quorate' && quorum.tone === 'warn' && alarms.length === 0 && !hasOfflineNodes)
    alarms.push(
      clusterAlarm(entry, {
        ...fieldsFromState(quorum),
        kind: 'noVoteMargin',
        condition: messages.noMargin,
        impact:
          votes === null || expectedVotes === null
            ? null
            : messages.votesPresent.message({ votes, expected: expectedVotes }),
      }),
    );
  return alarms;
}
