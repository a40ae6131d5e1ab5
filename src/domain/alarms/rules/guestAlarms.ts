import { formatNameList } from '../../../base/format.ts';
import type { MessageFormat } from '../../../base/messageCatalog.ts';
import { joinSentences } from '../../../base/text.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import type { StateView } from '../../../contract/stateView.ts';
import { timedText } from '../../../contract/timedText.ts';
import { mayBeTransient } from '../../model/guestTransitions.ts';
import { guestStateMessages } from '../../states/guestStateMessages.ts';
import { unexpectedStopReason } from '../../states/guestStates.ts';
import { requestedStateOf, shouldBeRunning } from '../../states/haResourceStates.ts';
import { operationButton, recoverButton } from '../../text/operationButtons.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import type { AlarmKind } from '../alarmKinds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { byVmid, namesOf, resourceNames } from '../guestNames.ts';
import { guestAlarmMessages as messages } from './guestAlarmMessages.ts';
import { describeLocks } from './guestLocks.ts';
import { describeGuestStorages } from './guestStorages.ts';
import { guestsAwaitingStart } from './rejoinedNodeAlarms.ts';
import { describeStrandedDisks } from './replicaText.ts';
import { startButtons } from './startObstacleAlarms.ts';

/** The alarm rules for guests that should be running but are not. */

/** A problem that guests can have. All guests with the same problem share one alarm. */
interface GuestProblem {
  readonly kind: AlarmKind;
  /** The last part of the alarm's id. Acknowledgments store it, so it must not change. */
  readonly key: string;
  readonly tone: 'fail' | 'warn';
  readonly condition: MessageFormat;
  /** The condition with its elapsed time, if the default form does not fit. */
  readonly withAge?: MessageFormat<'age'>;
  /** The impact. `down` counts the guests as down; `null` shows none. */
  readonly impact: MessageFormat | 'down' | null;
}

const inError: GuestProblem = {
  kind: 'resourceError',
  key: 'in error',
  tone: 'fail',
  condition: messages.inError,
  impact: messages.inErrorImpact,
};
const noEligibleNode: GuestProblem = {
  kind: 'resourceStuck',
  key: 'without a node',
  tone: 'fail',
  condition: messages.noEligibleNode,
  impact: 'down',
};
const notRunning: GuestProblem = {
  kind: 'guestStopped',
  key: 'not running',
  tone: 'fail',
  condition: messages.notRunning,
  impact: messages.notRunningImpact,
};
const notStartedByHa: GuestProblem = {
  kind: 'guestStopped',
  key: 'not started by HA',
  tone: 'fail',
  condition: messages.notStartedByHa,
  impact: 'down',
};
const stoppedUnexpectedly: GuestProblem = {
  kind: 'guestStopped',
  key: 'stopped by itself',
  tone: 'fail',
  condition: messages.stoppedUnexpectedly,
  withAge: messages.stoppedUnexpectedlyWithAge,
  impact: 'down',
};
const notStarted: GuestProblem = {
  kind: 'guestStopped',
  key: 'did not start with its node',
  tone: 'fail',
  condition: messages.notStartedAtBoot,
  withAge: messages.notStartedAtBootWithAge,
  impact: 'down',
};
const startFailed: GuestProblem = {
  kind: 'guestStopped',
  key: 'failed to start',
  tone: 'fail',
  condition: messages.failedToStart,
  withAge: messages.failedToStartWithAge,
  impact: 'down',
};
const storageError: GuestProblem = {
  kind: 'guestHalted',
  key: 'paused by a storage error',
  tone: 'fail',
  condition: messages.ioError,
  impact: 'down',
};
const internalError: GuestProblem = {
  kind: 'guestHalted',
  key: 'paused by an internal error',
  tone: 'fail',
  condition: messages.internalError,
  impact: 'down',
};
const halted: GuestProblem = {
  kind: 'guestHalted',
  key: 'halted',
  tone: 'fail',
  condition: messages.halted,
  impact: 'down',
};
const paused: GuestProblem = {
  kind: 'guestPaused',
  key: 'paused',
  tone: 'warn',
  condition: messages.paused,
  impact: null,
};

/** The number of guests that a headline names. The rest are counted. */
const maxNames = 2;

interface AffectedGuest extends AlarmGuest {
  readonly state: StateView;
}

/**
 * Returns alarms for guests that should be running but are not. Guests with the same problem share an alarm, because
 * a full storage can stop hundreds.
 */
export function guestAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const groups = new Map<GuestProblem, AffectedGuest[]>();
  const starting = new Set(
    [...source.index(entry.id).ids.node].flatMap((id) => guestsAwaitingStart(input, id)),
  );
  for (const id of source.index(entry.id).problems) {
    const state = source.health(id)?.state;
    const problem = problemOf(input, id, starting);
    const affected = problem === null || state === undefined ? null : toAffectedGuest(input, id, state);
    if (problem === null || affected === null) continue;
    const group = groups.get(problem);
    if (group === undefined) groups.set(problem, [affected]);
    else group.push(affected);
  }
  return [...groups].map(([problem, affected]) => groupAlarm(input, problem, affected.sort(byVmid)));
}

/** Whether a guest may still come back by itself. */
function isWaitedFor({ source, nowMs, due }: AlarmContext, guestId: string): boolean {
  const isTransient = mayBeTransient(source.transitionOf(guestId), nowMs);
  if (isTransient) due.continuously();
  return isTransient;
}

/**
 * Returns the problem of a guest or HA resource. Guests on a node that is offline or shutting down are covered by
 * that node's alarm.
 *
 * @param starting the guests that are expected to start on a node that has just returned.
 */
function problemOf(input: AlarmContext, id: string, starting: ReadonlySet<string>): GuestProblem | null {
  const { source, entry } = input;
  const resource = source.resource(id);
  if (resource !== undefined) {
    if (source.isOffline(entry.id, resource.node)) return null;
    if (resource.state === 'error') return inError;
    if (resource.state === 'recovery') return noEligibleNode;
    if (source.shutdownMode(entry.id, resource.node) !== null && shouldBeRunning(resource)) return null;
    const guestId = source.guestId(entry.id, resource.vmid ?? 0);
    if (source.guest(guestId)?.status !== 'stopped' || requestedStateOf(resource) !== 'started') return null;
    if (starting.has(guestId) || isWaitedFor(input, guestId)) return null;
    return resource.state === 'started' ? notRunning : notStartedByHa;
  }
  const guest = source.guest(id);
  if (guest !== undefined && (isTestCopy(guest) || guest.isReplaced)) return null;
  const stopReason = guest === undefined ? null : unexpectedStopReason(guest, entry.record);
  if (entry.record.onlyMyGuests && guest?.haState === 'error') return inError;
  if (stopReason === 'haRecovery') return isWaitedFor(input, id) ? null : noEligibleNode;
  if (stopReason === 'stoppedUnexpectedly') return stoppedUnexpectedly;
  if (stopReason === 'startFailed') return startFailed;
  if (stopReason === 'notStarted') return isWaitedFor(input, id) ? null : notStarted;
  switch (guest?.status) {
    case 'io-error':
      return storageError;
    case 'internal-error':
      return internalError;
    case 'paused':
      return isWaitedFor(input, id) ? null : paused;
    default:
      return source.health(id)?.state.code === guestStateMessages.halted.code ? halted : null;
  }
}

function toAffectedGuest(
  { source, entry }: AlarmContext,
  id: string,
  state: StateView,
): AffectedGuest | null {
  const resource = source.resource(id);
  if (resource !== undefined)
    return {
      id: resource.vmid === null ? id : source.guestId(entry.id, resource.vmid),
      ...resourceNames(resource),
      state,
    };
  const guest = source.guest(id);
  const stop = entry.record.unexpectedStops.find(({ vmid }) => vmid === guest?.vmid);
  const sinceMs = stop === undefined ? null : source.toLocalTime(entry.connection.id, stop.sinceMs);
  return guest === undefined
    ? null
    : { id, ...namesOf(guest), state: sinceMs === null ? state : { ...state, sinceMs } };
}

/** Returns the buttons that get the guests running again. */
function remediationButtons(
  input: AlarmContext,
  problem: GuestProblem,
  affected: readonly AffectedGuest[],
): ActionButton[] {
  const ids = affected.map(({ id }) => id);
  const { kind } = problem;
  if (kind === 'resourceStuck') return placementButtons(input, ids);
  if (kind === 'resourceError') return input.entry.record.onlyMyGuests ? [] : [recoverButton(ids)];
  if ([stoppedUnexpectedly, notStarted, startFailed].includes(problem)) return startButtons(input, ids);
  // A reset would leave the VM paused.
  if (problem === internalError || problem === halted) return [operationButton('stop', ids)];
  return kind === 'guestHalted' || kind === 'guestPaused' ? [operationButton('resume', ids)] : [];
}

/** Returns a button to edit the rule or group assignment that leaves the guests without an eligible node. */
function placementButtons({ source, entry }: AlarmContext, guestIds: readonly string[]): ActionButton[] {
  const resources = guestIds.flatMap((id) => source.resource(source.resourceIdOf(id) ?? '') ?? []);
  const [rule] = resources.flatMap(({ sid }) => [...source.index(entry.id).rulesReferencing(sid)]);
  if (rule !== undefined) return [operationButton('change_ha_rule', [rule])];
  return resources.some(({ group }) => group !== null)
    ? [operationButton('change_ha_resource', guestIds)]
    : [];
}

function storageErrorText(input: AlarmContext, affected: readonly AffectedGuest[]): string {
  const storages = describeGuestStorages(
    input,
    affected.map(({ id }) => id),
  );
  const count = affected.length;
  return [
    messages.ioErrorCause(),
    ...(storages === null ? [] : [messages.ioErrorStorages({ count, storages })]),
    messages.ioErrorConsequence({ count }),
  ].join(' ');
}

/** Returns the explanation that the guests share, or the first few explanations with the names of their guests. */
function describeCauses(affected: readonly AffectedGuest[]): string {
  const causes = [...new Set(affected.map(({ state }) => state.explanation))];
  if (causes.length < 2) return causes[0] ?? '';
  return causes
    .slice(0, 3)
    .map((cause) => {
      const names = affected.filter(({ state }) => state.explanation === cause).map(({ name }) => name);
      return messages.causeOfGuests({ names: formatNameList(names, maxNames), cause });
    })
    .join(' ');
}

function groupAlarm(input: AlarmContext, problem: GuestProblem, affected: readonly AffectedGuest[]): Alarm {
  const { entry } = input;
  const [first] = affected;
  const since = affected.flatMap(({ state }) => state.sinceMs ?? []);
  const isSingleGuest = affected.length === 1;
  const { withAge } = problem;
  const locks =
    problem.kind === 'guestStopped' || problem === inError
      ? describeLocks(
          input.source,
          entry.id,
          affected.map(({ id }) => id),
        )
      : null;
  const stranded = describeStrandedDisks(
    input,
    affected.map(({ id }) => id),
  );
  const open: ActionButton[] =
    isSingleGuest && first !== undefined
      ? [{ label: alarmMessages.openGuest(), action: { kind: 'open', id: first.id } }]
      : [];
  const fixes = [...(locks?.actions ?? []), ...remediationButtons(input, problem, affected)];
  return clusterAlarm(entry, {
    kind: problem.kind,
    tone:
      problem === stoppedUnexpectedly && affected.every(({ state }) => state.tone === 'warn')
        ? 'warn'
        : problem.tone,
    icon: first?.state.icon ?? 'error',
    id: alarmIdOf(problem.kind, entry.id, problem.key),
    recordId: isSingleGuest ? (first?.id ?? entry.id) : entry.id,
    subject: formatNameList(
      affected.map(({ name }) => name),
      maxNames,
    ),
    condition: problem.condition,
    ...(withAge === undefined ? {} : { timedCondition: timedText((age) => withAge({ age })) }),
    sinceMs: since.length === 0 ? null : Math.min(...since),
    impact:
      problem.impact === 'down'
        ? alarmMessages.guestsDown.message({ count: affected.length })
        : problem.impact,
    explanation:
      problem === storageError
        ? storageErrorText(input, affected)
        : joinSentences(stranded?.explanation ?? null, describeCauses(affected), locks?.explanation ?? null),
    nextStep: joinSentences(
      stranded?.nextStep ?? null,
      locks?.nextStep ?? null,
      ...new Set(affected.map(({ state }) => state.nextStep)),
    ),
    guests: affected.map(({ id, label, name }) => ({ id, label, name })),
    headlineIncludesGuest: true,
    textIncludesAllGuests: affected.length <= maxNames,
    // Beside a premature remedy, the row shows the first button.
    actions: fixes.some(({ isPremature }) => isPremature) ? [...fixes, ...open] : [...open, ...fixes],
  });
}
