import { formatTime } from '../../../base/formatTime.ts';
import { joinSentences } from '../../../base/text.ts';
import { reconnectMessages } from '../../../contract/config/reconnectMessages.ts';
import { reconnectCommandLine } from '../../../contract/config/recoveryCommandLines.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { defaultTimedText, timedText } from '../../../contract/timedText.ts';
import type { ModelConnection } from '../../model/fleetRecordLookup.ts';
import { intentionallyOffMarkOf } from '../../model/intentionallyOff.ts';
import { plannedOutageMs } from '../../model/nodeOutages.ts';
import { clusterFailureState, failureState } from '../../states/failureStates.ts';
import { connectionStateView, isRejection, lastingFailure } from '../../states/freshnessStates.ts';
import { isMaintenanceRequested } from '../../states/nodeStates.ts';
import { stateMessages } from '../../states/stateMessages.ts';
import { type ErrorContext, explainFleetError } from '../../text/errorText.ts';
import { nameText } from '../../text/labels.ts';
import { type Alarm, type AlarmDetails, alarmTextFields, clusterAlarm, labelMessage } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { haSummaryRoute } from '../bannerBuilders.ts';
import { connectivityAlarmMessages as messages } from './connectivityAlarmMessages.ts';
import { expectedGuests } from './expectedGuests.ts';
import { nodeAlarmMessages } from './nodeAlarmMessages.ts';
import { recoverGuestsButton } from './recoverGuestsButton.ts';

/** The alarm rules for clusters and servers that are unreachable or whose data is stale. */

/** How long the first request may take before the server counts as unresponsive. */
const firstResponseTimeoutMs = 10_000;

/** A reinstallation replaces the certificate, and removes the token. */
const reinstallationCodes: readonly FleetError['code'][] = [
  'tlsUntrusted',
  'tlsFingerprintMismatch',
  'unauthorized',
];

/** The impact text for each last known quorum state. */
const lastQuorumImpacts = {
  quorate: messages.lastSeenQuorate,
  notQuorate: messages.lastSeenWithoutQuorum,
  split: messages.lastSeenPartitioned,
  standalone: null,
  unknown: null,
} as const;

/** Returns the alarm for a cluster whose data is stale, was never loaded, or lacks the quorum status. */
export function connectivityAlarms(input: AlarmContext): Alarm[] {
  const { staleReason, hasCurrentQuorumFailure } = input.context;
  const { record, connection } = input.entry;
  // Polling is paused on purpose, so stale data is expected.
  if (connection.connection.state.kind === 'idle') return [];
  const failure = lastingFailure(connection.connection.state, input.nowMs);
  if (failure !== null)
    return [
      isAggregatorDown(connection, input.nowMs)
        ? unmonitoredAlarm(input, failure)
        : unreachableAlarm(input, failure, true),
    ];
  if (staleReason === null || staleReason === 'noQuorum' || hasCurrentQuorumFailure) return [];
  if (staleReason === 'quorumUnknown') return [quorumUnknownAlarm(input)];
  const { error, consecutiveFailures } = record.freshness;
  const isFirstRead = staleReason === 'neverLoaded' && error === null && consecutiveFailures === 0;
  return isFirstRead
    ? []
    : [
        hostOffAlarm(input, error) ??
          plannedUnreachableAlarm(input, error) ??
          unreachableAlarm(input, error, false),
      ];
}

/** Whether the connection to a shared aggregator has failed, which says nothing about the health of its clusters. */
export function isAggregatorDown(connection: ModelConnection, nowMs: number): boolean {
  return connection.kind === 'aggregator' && lastingFailure(connection.connection.state, nowMs) !== null;
}

/**
 * Returns the gray placeholder that a cluster's row and pages show while its aggregator is down. It has the ID of the
 * connection's alarm, which replaces it in lists of alarms.
 */
function unmonitoredAlarm(input: AlarmContext, error: FleetError): Alarm {
  const { connection } = input.entry;
  const alarm = unreachableAlarm(input, error, true);
  return {
    ...alarm,
    ...(alarm.kind === 'unreachable' && alarmTextFields(messages.aggregatorUnreachable, null)),
    id: alarmIdOf('connection', `connection:${connection.id}`),
    tone: 'unknown',
    isPlaceholder: true,
  };
}

/**
 * @param isServerFailure whether the connection to the server failed, rather than the server's connection to the
 * cluster.
 */
function unreachableAlarm(input: AlarmContext, error: FleetError | null, isServerFailure: boolean): Alarm {
  const { entry, context, nowMs } = input;
  const { readAtMs, freshness } = context;
  const { record, connection } = entry;
  const dataAgeNote = readAtMs === null ? '' : messages.dataTimestamp({ time: formatTime(readAtMs) });
  const common = isAggregatorDown(connection, nowMs) ? {} : guestsWithUnknownStatus(input);
  if (error === null)
    return clusterAlarm(entry, {
      ...common,
      kind: 'unreachable',
      tone: 'fail',
      icon: freshness.icon,
      condition: messages.noData,
      sinceMs: readAtMs ?? failedSinceMs(input),
      explanation: `${messages.noDataExplanation()} ${dataAgeNote}`.trimEnd(),
      nextStep: freshness.nextStep ?? '',
      actions: [testButton(connection)],
    });
  const { summary, cause, nextStep, buttons } = explain(
    error,
    connection,
    nowMs,
    isServerFailure
      ? {}
      : { clusterName: record.name, hasNeverConnected: input.source.index(entry.id).ids.node.size === 0 },
  );
  const isRejected = isRejection(error.code);
  // No other node is involved in reading the status, so pveproxy itself reports that it cannot reach pvedaemon.
  const isDaemonDown =
    !isServerFailure && error.httpStatus === 595 && record.sections.haStatus.state === 'read';
  // The aggregator keeps the list, so it is available only while the aggregator itself responds.
  const mayBeLost = !isServerFailure && !isRejected && !isDaemonDown;
  const recovery: ActionButton = {
    label: messages.showRecoveryList(),
    action: { kind: 'dataLoss', id: entry.id },
  };
  const mayBeReinstalled =
    !isServerFailure &&
    !record.onlyMyGuests &&
    reinstallationCodes.includes(error.code) &&
    error.certificate?.validNames === undefined;
  const reconnect: ActionButton = {
    label: reconnectMessages.button(),
    action: { kind: 'reconnect', id: entry.id },
  };
  const reconnectStep =
    connection.kind === 'proxmox'
      ? reconnectMessages.nextStep()
      : reconnectMessages.nextStepOnServer({ command: reconnectCommandLine(record.key) });
  // A rejected token alone has more likely expired.
  const fixes = mayBeReinstalled
    ? buttons.toSpliced(error.code === 'unauthorized' ? 1 : 0, 0, reconnect)
    : buttons;
  const state = isServerFailure ? failureState(error, null, nowMs) : clusterFailureState(error, nowMs);
  return clusterAlarm(entry, {
    ...common,
    kind: isRejected ? 'connection' : 'unreachable',
    tone: isRejected ? toneOf(error) : 'fail',
    icon: state.icon,
    condition: isRejected ? labelMessage(state) : messages.unreachable,
    ...(isRejected ? { timedCondition: defaultTimedText(state.label) } : {}),
    sinceMs: isRejected ? null : (readAtMs ?? failedSinceMs(input)),
    explanation: [
      isServerFailure || isRejected ? '' : describeFailingAddresses(record),
      isDaemonDown ? messages.daemonDown() : summary,
      cause ?? '',
      dataAgeNote,
    ]
      .filter((part) => part !== '')
      .join(' '),
    nextStep: joinSentences(
      mayBeReinstalled ? reconnectStep : null,
      isDaemonDown ? messages.daemonDownNextStep() : nextStep,
      mayBeLost && (error.code === 'timeout' || error.code === 'unreachable')
        ? messages.consoleNextStep()
        : null,
      mayBeLost ? messages.recoveryNextStep({ cluster: record.key }) : null,
    ),
    actions: mayBeLost ? [...buttons, recovery, recoverGuestsButton(entry.id)] : fixes,
  });
}

/**
 * Returns a sentence saying that all endpoints are failing, or an empty string. The error alone names one endpoint,
 * which would suggest that only one node is down.
 */
function describeFailingAddresses({ endpoints }: AlarmContext['entry']['record']): string {
  const areAllFailing = endpoints.length > 1 && endpoints.every(({ state }) => state === 'failing');
  return areAllFailing ? messages.allAddressesFail({ count: endpoints.length }) : '';
}

function quorumUnknownAlarm(input: AlarmContext): Alarm {
  const { quorum } = input.context;
  return clusterAlarm(input.entry, {
    kind: 'unreachable',
    tone: 'fail',
    icon: 'question',
    condition: messages.quorumUnknown,
    sinceMs: failedSinceMs(input),
    ...guestsWithUnknownStatus(input),
    explanation: quorum.explanation,
    nextStep: quorum.nextStep ?? '',
    actions: [testButton(input.entry.connection)],
  });
}

/** Returns the guests whose status is unknown, and the impact text that counts them. */
function guestsWithUnknownStatus(input: AlarmContext): Pick<AlarmDetails, 'guests' | 'impact'> {
  const guests = expectedGuests(input);
  const { quorum } = input.entry.record;
  const { ids, guestCounts } = input.source.index(input.entry.id);
  // As in the totals, the status of a stopped guest is unknown too.
  const count = Math.max(guests.length, ids.guest.size - guestCounts.templates);
  return {
    guests,
    impact: count === 0 ? lastQuorumImpacts[quorum.state] : messages.guestsUnknown.message({ count }),
  };
}

/**
 * Returns the alarm for a cluster that is unreachable because the connected node is shutting down or in maintenance mode;
 * `null` if there is another cause or the time limit has passed.
 */
function plannedUnreachableAlarm(input: AlarmContext, error: FleetError | null): Alarm | null {
  const { source, entry, context, nowMs } = input;
  const { readAtMs } = context;
  if (readAtMs === null || nowMs < readAtMs || nowMs - readAtMs >= plannedOutageMs) return null;
  if (error !== null && isRejection(error.code)) return null;
  const nodeIds = [...source.index(entry.id).ids.node];
  const id = nodeIds.find((nodeId) => source.node(nodeId)?.local === true);
  const node = source.node(id ?? '');
  if (id === undefined || node === undefined) return null;
  const isShuttingDown = source.nodeShutdown(id) !== undefined || node.shutdownSinceMs !== null;
  if (!isShuttingDown && !isMaintenanceRequested(node)) return null;
  // If another node is configured as an endpoint, this node's shutdown does not explain the outage.
  if (entry.record.endpoints.some((endpoint) => endpoint.node !== null && endpoint.node !== node.name))
    return null;
  return clusterAlarm(entry, {
    ...guestsWithUnknownStatus(input),
    kind: 'plannedOutage',
    tone: 'warn',
    icon: 'debug-disconnect',
    recordId: id,
    condition: nodeAlarmMessages.plannedUnreachable,
    timedCondition: timedText((age) => nodeAlarmMessages.plannedUnreachableWithAge({ age })),
    sinceMs: readAtMs,
    explanation: nodeAlarmMessages.plannedUnreachableExplanation({ node: nameText(node.name) }),
    nextStep: nodeAlarmMessages.waitForNode(),
  });
}

/** Returns the notice for a single host that is marked as intentionally off, unless guests were running on it. */
function hostOffAlarm(input: AlarmContext, error: FleetError | null): Alarm | null {
  const { entry } = input;
  const host = entry.record.checks?.idleHost ?? null;
  if (host === null || intentionallyOffMarkOf(entry.record, 'node', host) === undefined) return null;
  if ((error !== null && isRejection(error.code)) || expectedGuests(input).length > 0) return null;
  return clusterAlarm(entry, {
    kind: 'hostOff',
    tone: 'warn',
    icon: 'circle-slash',
    subject: nameText(host),
    condition: messages.hostOff,
    explanation: messages.hostOffExplanation(),
    nextStep: messages.hostOffNextStep(),
  });
}

/** Returns when polling the cluster status or the HA status started to fail, on the local clock. */
function failedSinceMs({ source, entry }: AlarmContext): number | null {
  const { freshness, sections } = entry.record;
  const errors = [freshness.error, sections.status.error, sections.haStatus.error];
  const times = errors.flatMap((error) => error?.sinceMs ?? []);
  return times.length === 0 ? null : source.toLocalTime(entry.connection.id, Math.min(...times));
}

function testButton({ id }: ModelConnection): ActionButton {
  return {
    label: alarmMessages.testConnection(),
    action: { kind: 'connection', connectionId: id, command: 'test' },
  };
}

/** Returns the alarm for a connection that has no clusters or is to a failed aggregator; `null` if it has no problem. */
export function connectionAlarm(connection: ModelConnection, nowMs: number): Alarm | null {
  const { state } = connection.connection;
  const id = `connection:${connection.id}`;
  const common = {
    id: alarmIdOf('connection', id),
    recordId: id,
    connectionId: connection.id,
    clusterId: null,
    guests: [],
    isRecoveryFinished: false,
    acknowledged: null,
  };
  if (state.kind === 'connecting' && nowMs - state.sinceMs > firstResponseTimeoutMs)
    return {
      ...common,
      kind: 'connection',
      tone: 'warn',
      icon: 'debug-disconnect',
      subject: null,
      ...alarmTextFields(messages.noResponse, null),
      sinceMs: state.sinceMs,
      explanation: messages.noResponseExplanation(),
      nextStep: stateMessages.testConnection(),
      actions: [testButton(connection)],
    };
  if (state.kind !== 'waiting' && state.kind !== 'halted') return null;
  const text = explain(state.error, connection, nowMs);
  const view = connectionStateView(state, nowMs);
  const hasClusters = connection.connection.store.list('clusters').size > 0;
  const isOutage = hasClusters && !isRejection(state.error.code);
  return {
    ...common,
    kind: 'connection',
    tone: toneOf(state.error),
    icon: view.icon,
    subject: null,
    ...alarmTextFields(labelMessage(view), messages.clustersNotMonitored),
    timedCondition: defaultTimedText(view.label),
    // The headline of a rejection has no age, because it can contain a countdown.
    sinceMs: isRejection(state.error.code) ? null : state.error.sinceMs,
    ...(state.error.sinceMs !== null && { firstSeenMs: state.error.sinceMs }),
    explanation: [text.summary, text.cause ?? ''].filter((part) => part !== '').join(' '),
    nextStep: text.nextStep,
    actions: text.buttons,
    ...(isOutage && {
      kind: 'unreachable',
      tone: 'fail',
      ...alarmTextFields(messages.aggregatorUnreachable, messages.clustersNotMonitored),
      timedCondition: timedText((age) =>
        alarmMessages.withAge({ condition: messages.aggregatorUnreachable(), age }),
      ),
      nextStep: joinSentences(messages.aggregatorNextStep(), text.nextStep),
    }),
  };
}

/** An error is critical if it persists until the user fixes it. */
function toneOf(error: FleetError): 'fail' | 'warn' {
  return failureState(error, null, 0).tone === 'fail' ? 'fail' : 'warn';
}

function explain(
  error: FleetError,
  connection: ModelConnection,
  nowMs: number,
  cluster: Partial<ErrorContext> = {},
) {
  const { state, capabilities } = connection.connection;
  return explainFleetError(error, {
    connectionName: connection.name,
    connectionId: connection.id,
    ...cluster,
    isOnAggregator: connection.kind === 'aggregator',
    serverVersion: capabilities?.version,
    retryAtMs: state.kind === 'waiting' ? state.retryAtMs : null,
    nowMs,
    requiredRoute: haSummaryRoute,
  });
}
