import { firstNames } from '../../base/format.ts';
import { compareNatural } from '../../base/text.ts';
import type { Quorum } from '../../contract/model/cluster.ts';
import type { ActionButton } from '../../contract/panels.ts';
import { timedText } from '../../contract/timedText.ts';
import { restartsElsewhere } from '../states/haResourceStates.ts';
import { marginMessage, votesText } from '../states/quorumStates.ts';
import { isProblemTone } from '../states/states.ts';
import { nameText } from '../text/labels.ts';
import { operationButton } from '../text/verbButton.ts';
import { type Alarm, type AlarmDetails, type AlarmGuest, clusterAlarm, fieldsFromState } from './alarm.ts';
import { alarmMessages } from './alarmMessages.ts';
import type { AlarmContext } from './clusterScene.ts';
import { byNumber, namesOf, resourceNames } from './guestNames.ts';
import { lossSentence } from './lossWords.ts';
import { lostGuests } from './lostGuests.ts';
import { quorumAlarmMessages as messages } from './quorumAlarmMessages.ts';

/** Returns the alarm for a loss of quorum or a network partition. It is raised even if the rest of the data is stale. */
export function quorumAlarms(input: AlarmContext): Alarm[] {
  if (!input.context.badQuorumIsCurrent) return [];
  return [input.entry.record.quorum.state === 'split' ? splitAlarm(input) : lossAlarm(input)];
}

function splitAlarm(input: AlarmContext): Alarm {
  const { source, entry, context } = input;
  const side = (isQuorate: boolean): string[] => [
    ...new Set(
      entry.record.quorum.views
        .filter(({ quorate }) => quorate === isQuorate)
        .map(({ node, endpoint }) => node ?? endpoint),
    ),
  ];
  const [minority, majority] = [side(false), side(true)];
  // Only nodes with a configured address are queried. The quorate partition reports which other nodes are missing.
  const missing =
    context.lastKnown === null ? source.lostNodes(entry.id).filter((node) => !minority.includes(node)) : [];
  const guests = guestsOn(input, [...minority, ...missing]);
  const common = { ...fieldsFromState(context.quorum), kind: 'splitView', what: messages.partitioned } as const;
  if (minority.length === 0 || majority.length === 0) return clusterAlarm(entry, common);
  return clusterAlarm(entry, {
    ...common,
    cost:
      guests.length === 0
        ? messages.nodesIsolated.message({ nodes: nodesText(minority) })
        : messages.guestsIsolated.message({ count: guests.length }),
    meaning: [
      messages.partitionExplanation({
        minority: nodesText(minority),
        count: minority.length,
        majority: nodesText(majority),
      }),
      ...(missing.length === 0
        ? []
        : [messages.alsoUnreachable({ nodes: nodesText(missing), count: missing.length })]),
      ...resetText(input, minority),
      ...recoveryText(input, [...guardedNodes(input, minority), ...missing]),
    ].join(' '),
    guests,
  });
}

/** Describes how the quorate partition recovers the guests of these nodes, once it considers them offline. */
function recoveryText(input: AlarmContext, nodes: readonly string[]): string[] {
  if (input.context.lastKnown !== null) return [];
  const lost = lostGuests(input, nodes);
  return lost.down.length + lost.moved.all === 0 ? [] : [lossSentence(lost, input.nowMs)];
}

function lossAlarm(input: AlarmContext): Alarm {
  const { source, entry, context } = input;
  const { quorum } = entry.record;
  const lost = source.lostNodes(entry.id);
  const online = [...source.index(entry.id).ids.node]
    .flatMap((id) => source.node(id)?.name ?? [])
    .filter((name) => !lost.includes(name));
  const atRisk = [
    ...haGuests(source, entry.id),
    ...guestsOn(input, [...lost, ...guardedNodes(input, online)]),
  ];
  const guests = [...new Map(atRisk.map((guest) => [guest.id, guest])).values()].sort(byNumber);
  const unseenGuests = guestsOn(input, lost).length;
  const node = quorum.answeringNode;
  const rejected = describeRejectedNodes(quorum);
  return clusterAlarm(entry, {
    ...fieldsFromState(context.quorum),
    ...(rejected === null ? {} : { nextStep: rejected.nextStep }),
    kind: 'quorumLost',
    ...noQuorumCondition(quorum),
    cost:
      guests.length === 0 ? messages.readOnly : alarmMessages.guestsAtRisk.message({ count: guests.length }),
    meaning: [
      node === null
        ? messages.noQuorumUnnamedExplanation()
        : messages.noQuorumExplanation({ node: nameText(node) }),
      ...(lost.length === 0
        ? []
        : [messages.unreachableNodes({ nodes: nodesText(lost), count: lost.length })]),
      ...(unseenGuests === 0 ? [] : [messages.unreachableGuests({ count: unseenGuests })]),
      ...resetText(input, online),
      ...(rejected === null ? [] : [rejected.caveat]),
    ].join(' '),
    guests,
    actions: lost.length === 0 ? [] : [wakeButton(lost.map((name) => source.nodeId(entry.id, name)))],
  });
}

function noQuorumCondition(quorum: Quorum): Pick<AlarmDetails, 'what' | 'timedWhat'> {
  if (quorum.votes === null) return { what: messages.noQuorum };
  const votes = votesText(quorum);
  return {
    what: messages.noQuorumWithVotes.message({ votes }),
    timedWhat: timedText((age) => messages.noQuorumWithVotesAndAge({ age, votes })),
  };
}

function nodesText(names: readonly string[]): string {
  return firstNames(
    [...names].sort(compareNatural).map((name) => nameText(name)),
    6,
  );
}

/** Returns the guests on these nodes, except for templates and stopped guests. */
function guestsOn({ source, entry }: AlarmContext, nodes: readonly string[]): AlarmGuest[] {
  const ids = nodes.flatMap((node) => [...source.index(entry.id).guestsOn(node)]);
  return ids
    .flatMap((id) => {
      const guest = source.guest(id);
      return guest === undefined || guest.template || guest.status === 'stopped'
        ? []
        : [{ id, ...namesOf(guest) }];
    })
    .sort(byNumber);
}

/** Returns the nodes that will self-fence without quorum: those with an active HA manager or LRM. */
function guardedNodes({ source, entry }: AlarmContext, nodes: readonly string[]): string[] {
  if (entry.record.fencing.state === 'disarmed') return [];
  const { master } = entry.record;
  return nodes.filter((node) => {
    const lrm = source.node(source.nodeId(entry.id, node))?.lrm;
    if (master.node === node && master.state === 'active') return true;
    return lrm?.watchdog === 'active' || lrm?.state === 'active' || source.index(entry.id).busyOn(node) !== 0;
  });
}

/** Describes the self-fencing of these nodes, which also stops their non-HA guests. */
function resetText(input: AlarmContext, nodes: readonly string[]): string[] {
  if (input.entry.record.fencing.state === 'disarmed') return [];
  const guarded = guardedNodes(input, nodes);
  const count = guestsOn(input, guarded).length;
  return [
    count === 0 ? messages.selfFencing() : messages.watchdogReset({ nodes: nodesText(guarded), count }),
  ];
}

const certificateErrorCodes: ReadonlySet<string> = new Set(['tlsUntrusted', 'tlsFingerprintMismatch']);

/**
 * Describes the nodes that are reachable but could not be queried because of their certificate or the token; `null`
 * if there are none. They may hold the majority, in which case the cluster is still running without the connected
 * node.
 */
function describeRejectedNodes({ views }: Quorum): { readonly caveat: string; readonly nextStep: string } | null {
  const nodesWhere = (isSo: (code: string) => boolean): string[] =>
    views.flatMap(({ node, endpoint, quorate, error }) =>
      quorate === null && error !== null && isSo(error.code) ? [nameText(node ?? endpoint)] : [],
    );
  const byUs = nodesWhere((code) => certificateErrorCodes.has(code));
  const byThem = nodesWhere((code) => code === 'unauthorized');
  if (byUs.length + byThem.length === 0) return null;
  const nodes = [...byUs, ...byThem].join(', ');
  return byUs.length > 0
    ? {
        caveat: messages.certificateRejected({ nodes }),
        nextStep: messages.certificateRejectedNextStep({ nodes }),
      }
    : { caveat: messages.tokenRejected({ nodes }), nextStep: messages.tokenRejectedNextStep({ nodes }) };
}

/** Waking nodes that are powered off restores their votes. It has no effect on a node that is running. */
function wakeButton(ids: readonly string[]): ActionButton {
  return {
    ...operationButton('wake_node', ids),
    label: ids.length === 1 ? alarmMessages.wakeNode() : alarmMessages.wakeNodes({ count: ids.length }),
  };
}

/** Returns the HA resources that should be running. Without quorum, their nodes self-fence and HA cannot recover them. */
function haGuests(source: AlarmContext['source'], clusterId: string): AlarmGuest[] {
  return [...source.index(clusterId).ids.ha].flatMap((id) => {
    const resource = source.resource(id);
    if (resource === undefined || resource.vmid === null || !restartsElsewhere(resource)) return [];
    return [{ id: source.guestId(clusterId, resource.vmid), ...resourceNames(resource) }];
  });
}

/** Returns alarms for votes that are missing while the cluster still has quorum. */
export function voteAlarms({ entry, context, hasLostNodes }: AlarmContext): Alarm[] {
  const { quorum, device } = context;
  const { margin, state, votes, expectedVotes } = entry.record.quorum;
  const alarms: Alarm[] = [];
  if (isProblemTone(device.tone))
    alarms.push(
      clusterAlarm(entry, {
        ...fieldsFromState(device),
        kind: 'deviceLost',
        what: messages.deviceDisconnected,
        cost: marginMessage(margin),
      }),
    );
  // An offline node or a disconnected device already has its own alarm.
  if (state === 'quorate' && quorum.tone === 'warn' && alarms.length === 0 && !hasLostNodes)
    alarms.push(
      clusterAlarm(entry, {
        ...fieldsFromState(quorum),
        kind: 'marginGone',
        what: messages.noMargin,
        cost:
          votes === null || expectedVotes === null
            ? null
            : messages.votesPresent.message({ votes, expected: expectedVotes }),
      }),
    );
  return alarms;
}
