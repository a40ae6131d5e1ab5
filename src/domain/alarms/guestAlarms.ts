import { firstNames } from '../../base/format.ts';
import type { MessageFormat } from '../../base/messageCatalog.ts';
import type { ActionButton } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import { timedText } from '../../contract/timedText.ts';
import { whyItShouldRun } from '../states/guestStates.ts';
import { isMeantToRun } from '../states/haResourceStates.ts';
import { recoverButton, operationButton } from '../text/verbButton.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from './alarm.ts';
import type { AlarmKind } from './alarmKinds.ts';
import { alarmMessages } from './alarmMessages.ts';
import type { AlarmContext } from './clusterScene.ts';
import { guestAlarmMessages as messages } from './guestAlarmMessages.ts';
import { byNumber, namesOf, resourceNames } from './guestNames.ts';
import { storagesText } from './guestStorages.ts';

/** A problem that guests can have. All guests with the same problem share one alarm. */
interface GuestTrouble {
  readonly kind: AlarmKind;
  /** The last part of the alarm's id. Acknowledgements store it, so it must not change. */
  readonly key: string;
  readonly tone: 'fail' | 'warn';
  readonly what: MessageFormat;
  /** The condition with its elapsed time, if the default form does not fit. */
  readonly withAge?: MessageFormat<'age'>;
  /** The impact. `down` counts the guests as down; `null` shows none. */
  readonly cost: MessageFormat | 'down' | null;
}

const inError: GuestTrouble = {
  kind: 'resourceError',
  key: 'in error',
  tone: 'fail',
  what: messages.inError,
  cost: messages.inErrorImpact,
};
const stuck: GuestTrouble = {
  kind: 'resourceStuck',
  key: 'without a node',
  tone: 'fail',
  what: messages.noEligibleNode,
  cost: 'down',
};
const off: GuestTrouble = {
  kind: 'guestOff',
  key: 'not running',
  tone: 'fail',
  what: messages.notRunning,
  cost: messages.notRunningImpact,
};
const wentOff: GuestTrouble = {
  kind: 'guestOff',
  key: 'stopped by itself',
  tone: 'fail',
  what: messages.stoppedUnexpectedly,
  withAge: messages.stoppedUnexpectedlyWithAge,
  cost: 'down',
};
const notStarted: GuestTrouble = {
  kind: 'guestOff',
  key: 'did not start with its node',
  tone: 'fail',
  what: messages.notStartedAtBoot,
  withAge: messages.notStartedAtBootWithAge,
  cost: 'down',
};
const storageError: GuestTrouble = {
  kind: 'guestHalted',
  key: 'paused by a storage error',
  tone: 'fail',
  what: messages.ioError,
  cost: 'down',
};
const tripped: GuestTrouble = {
  kind: 'guestHalted',
  key: 'paused by an internal error',
  tone: 'fail',
  what: messages.internalError,
  cost: 'down',
};
const paused: GuestTrouble = {
  kind: 'guestPaused',
  key: 'paused',
  tone: 'warn',
  what: messages.paused,
  cost: null,
};

/** The number of guests that a headline names. The rest are counted. */
const maxNames = 2;

interface Affected extends AlarmGuest {
  readonly state: StateView;
}

/**
 * Returns alarms for guests that should be running but are not. Guests with the same problem share an alarm, because
 * a full storage can stop hundreds.
 */
export function guestAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const groups = new Map<GuestTrouble, Affected[]>();
  for (const id of source.index(entry.id).problems) {
    const state = source.health(id)?.state;
    const trouble = troubleOf(input, id);
    const affected = trouble === null || state === undefined ? null : affectedBy(input, id, state);
    if (trouble === null || affected === null) continue;
    const known = groups.get(trouble);
    if (known === undefined) groups.set(trouble, [affected]);
    else known.push(affected);
  }
  return [...groups].map(([trouble, affected]) => groupAlarm(input, trouble, affected.sort(byNumber)));
}

/**
 * Returns the problem of a guest or HA resource. Guests on a node that is offline or shutting down are covered by
 * that node's alarm.
 */
function troubleOf({ source, entry }: AlarmContext, id: string): GuestTrouble | null {
  const resource = source.resource(id);
  if (resource !== undefined) {
    if (source.isLost(entry.id, resource.node)) return null;
    if (resource.state === 'error') return inError;
    if (resource.state === 'recovery') return stuck;
    if (source.shutdownOf(entry.id, resource.node) !== null && isMeantToRun(resource)) return null;
    return resource.state === 'started' && source.guestOf(id)?.status === 'stopped' ? off : null;
  }
  const guest = source.guest(id);
  const shouldRun = guest === undefined ? null : whyItShouldRun(guest, entry.record);
  if (shouldRun !== null) return shouldRun === 'wentOff' ? wentOff : notStarted;
  switch (guest?.status) {
    case 'io-error':
      return storageError;
    case 'internal-error':
      return tripped;
    case 'paused':
      return paused;
    default:
      return null;
  }
}

function affectedBy({ source, entry }: AlarmContext, id: string, state: StateView): Affected | null {
  const resource = source.resource(id);
  if (resource !== undefined)
    return {
      id: resource.vmid === null ? id : source.guestId(entry.id, resource.vmid),
      ...resourceNames(resource),
      state,
    };
  const guest = source.guest(id);
  const stop = entry.record.unaskedStops.find(({ vmid }) => vmid === guest?.vmid);
  const sinceMs = stop === undefined ? null : source.toConsoleTime(entry.connection.id, stop.sinceMs);
  return guest === undefined
    ? null
    : { id, ...namesOf(guest), state: sinceMs === null ? state : { ...state, sinceMs } };
}

/** Returns the buttons that get the guests running again. */
function remedy(input: AlarmContext, trouble: GuestTrouble, affected: readonly Affected[]): ActionButton[] {
  const ids = affected.map(({ id }) => id);
  const { kind } = trouble;
  if (kind === 'resourceStuck') return loosening(input, ids);
  if (kind === 'resourceError') return [recoverButton(ids)];
  if (kind === 'guestOff' && trouble !== off) return [operationButton('start', ids)];
  // A reset would leave the VM paused.
  if (trouble === tripped) return [operationButton('stop', ids)];
  return kind === 'guestHalted' || kind === 'guestPaused' ? [operationButton('resume', ids)] : [];
}

/** Returns a button to edit the rule or group assignment that leaves the guests without an eligible node. */
function loosening({ source, entry }: AlarmContext, guestIds: readonly string[]): ActionButton[] {
  const resources = guestIds.flatMap((id) => source.resource(source.resourceIdOf(id) ?? '') ?? []);
  const [rule] = resources.flatMap(({ sid }) => [...source.index(entry.id).rulesNaming(sid)]);
  if (rule !== undefined) return [operationButton('change_ha_rule', [rule])];
  return resources.some(({ group }) => group !== null) ? [operationButton('change_ha_resource', guestIds)] : [];
}

function storageErrorText(input: AlarmContext, affected: readonly Affected[]): string {
  const storages = storagesText(
    input,
    affected.map(({ id }) => id),
  );
  const count = affected.length;
  return [
    messages.ioErrorCause(),
    ...(storages === null ? [] : [messages.ioErrorStorages({ count, storages })]),
    messages.ioErrorOutlook({ count }),
  ].join(' ');
}

function groupAlarm(input: AlarmContext, trouble: GuestTrouble, affected: readonly Affected[]): Alarm {
  const { entry } = input;
  const [first] = affected;
  const since = affected.flatMap(({ state }) => state.sinceMs ?? []);
  const isOne = affected.length === 1;
  const { withAge } = trouble;
  return clusterAlarm(entry, {
    kind: trouble.kind,
    tone: trouble.tone,
    icon: first?.state.icon ?? 'error',
    id: `${trouble.kind} ${entry.id} ${trouble.key}`,
    about: isOne ? (first?.id ?? entry.id) : entry.id,
    subject: firstNames(
      affected.map(({ name }) => name),
      maxNames,
    ),
    what: trouble.what,
    ...(withAge === undefined ? {} : { timedWhat: timedText((age) => withAge({ age })) }),
    sinceMs: since.length === 0 ? null : Math.min(...since),
    cost:
      trouble.cost === 'down' ? alarmMessages.guestsDown.message({ count: affected.length }) : trouble.cost,
    meaning: trouble === storageError ? storageErrorText(input, affected) : (first?.state.explanation ?? ''),
    nextStep: first?.state.nextStep ?? '',
    guests: affected.map(({ id, label, name }) => ({ id, label, name })),
    namesGuestInHeadline: true,
    namesAllGuests: affected.length <= maxNames,
    actions: [
      ...(isOne && first !== undefined
        ? [{ label: alarmMessages.openGuest(), action: { kind: 'open', id: first.id } } as const]
        : []),
      ...remedy(input, trouble, affected),
    ],
  });
}
