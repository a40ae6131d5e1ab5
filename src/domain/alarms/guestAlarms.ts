import { firstNames, plural } from '../../base/format.ts';
import type { ActionButton } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import { offStates, whyItShouldRun } from '../states/guestStates.ts';
import { isMeantToRun } from '../states/haResourceStates.ts';
import { nameText, resourceLabel } from '../text/labels.ts';
import { recoverButton, verbButton } from '../text/verbButton.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from './alarm.ts';
import type { AlarmKind } from './alarmKinds.ts';
import type { ClusterScene } from './clusterScene.ts';
import { byNumber, namesOf } from './guestNames.ts';
import { storagesText } from './guestStorages.ts';

/** How guests that share one kind of trouble are worded. */
interface GuestTrouble {
  readonly kind: AlarmKind;
  readonly tone: 'fail' | 'warn';
  readonly what: string;
  /** What many of them cost; `null` where they may still run. */
  readonly cost: string | null;
}

const inError = { kind: 'resourceError', tone: 'fail', what: 'in error', cost: 'HA gave up' } as const;
const stuck = { kind: 'resourceStuck', tone: 'fail', what: 'without a node', cost: 'down' } as const;
const off = {
  kind: 'guestOff',
  tone: 'fail',
  what: 'not running',
  cost: 'HA reports it as started',
} as const;
const wentOff = { kind: 'guestOff', tone: 'fail', what: offStates.wentOff.label, cost: 'down' } as const;
const notStarted = {
  kind: 'guestOff',
  tone: 'fail',
  what: offStates.notStarted.label,
  cost: 'down',
} as const;
const storageError = {
  kind: 'guestHalted',
  tone: 'fail',
  what: 'paused by a storage error',
  cost: 'down',
} as const;
const tripped = {
  kind: 'guestHalted',
  tone: 'fail',
  what: 'paused by an internal error',
  cost: 'down',
} as const;
const paused = { kind: 'guestPaused', tone: 'warn', what: 'paused', cost: null } as const;

interface Affected extends AlarmGuest {
  readonly name: string;
  readonly state: StateView;
}

/** Guests that should run and do not: one alarm for all that share a trouble, because a full storage stops hundreds. */
export function guestAlarms(scene: ClusterScene): Alarm[] {
  const { source, entry } = scene;
  const groups = new Map<GuestTrouble, Affected[]>();
  for (const id of source.index(entry.id).problems) {
    const state = source.judgement(id)?.state;
    const trouble = troubleOf(scene, id);
    const affected = trouble === null || state === undefined ? null : affectedBy(scene, id, state);
    if (trouble === null || affected === null) continue;
    const known = groups.get(trouble);
    if (known === undefined) groups.set(trouble, [affected]);
    else known.push(affected);
  }
  return [...groups].map(([trouble, affected]) => groupAlarm(scene, trouble, affected.sort(byNumber)));
}

/** `null` for what other alarms tell: guests on a node that is lost or shutting down are down with it. */
function troubleOf({ source, entry }: ClusterScene, id: string): GuestTrouble | null {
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

function affectedBy({ source, entry }: ClusterScene, id: string, state: StateView): Affected | null {
  const resource = source.resource(id);
  if (resource !== undefined)
    return {
      id: resource.vmid === null ? id : source.guestId(entry.id, resource.vmid),
      label: resourceLabel(resource),
      name: nameText(resource.name ?? resource.sid),
      state,
    };
  const guest = source.guest(id);
  const stop = entry.record.unaskedStops.find(({ vmid }) => vmid === guest?.vmid);
  const sinceMs = stop === undefined ? null : source.toConsoleTime(entry.connection.id, stop.sinceMs);
  return guest === undefined
    ? null
    : { id, ...namesOf(guest), state: sinceMs === null ? state : { ...state, sinceMs } };
}

/** What starts them again; those that HA gave up on need more than that. */
function remedy(
  scene: ClusterScene,
  { kind, what }: GuestTrouble,
  affected: readonly Affected[],
): ActionButton[] {
  const ids = affected.map(({ id }) => id);
  if (kind === 'resourceStuck') return loosening(scene, ids);
  if (kind === 'resourceError') return [recoverButton(ids)];
  if (kind === 'guestOff' && what !== off.what) return [verbButton('start', ids)];
  // A reset leaves such a machine paused.
  if (what === tripped.what) return [verbButton('stop', ids)];
  return kind === 'guestHalted' || kind === 'guestPaused' ? [verbButton('resume', ids)] : [];
}

/** Changes what leaves no node for a guest: a rule that names it, or its group. */
function loosening({ source, entry }: ClusterScene, guestIds: readonly string[]): ActionButton[] {
  const resources = guestIds.flatMap((id) => source.resource(source.resourceIdOf(id) ?? '') ?? []);
  const [rule] = resources.flatMap(({ sid }) => [...source.index(entry.id).rulesNaming(sid)]);
  if (rule !== undefined) return [verbButton('change_ha_rule', [rule])];
  return resources.some(({ group }) => group !== null) ? [verbButton('change_ha_resource', guestIds)] : [];
}

function storageErrorText(scene: ClusterScene, affected: readonly Affected[]): string {
  const storages = storagesText(
    scene,
    affected.map(({ id }) => id),
  );
  const [they, their] = affected.length === 1 ? ['It stays', 'Its'] : ['They stay', 'Their'];
  const place = storages === null ? '' : ` ${their} disks are on ${storages}.`;
  return `A disk gave an I/O error.${place} ${they} paused until resumed; HA does not step in.`;
}

function groupAlarm(scene: ClusterScene, trouble: GuestTrouble, affected: readonly Affected[]): Alarm {
  const { entry } = scene;
  const [first] = affected;
  const since = affected.flatMap(({ state }) => state.sinceMs ?? []);
  const isOne = affected.length === 1;
  return clusterAlarm(entry, {
    kind: trouble.kind,
    tone: trouble.tone,
    icon: first?.state.icon ?? 'error',
    id: `${trouble.kind} ${entry.id} ${trouble.what}`,
    about: isOne ? (first?.id ?? entry.id) : entry.id,
    subject: firstNames(
      affected.map(({ name }) => name),
      2,
    ),
    what: trouble.what,
    sinceMs: since.length === 0 ? null : Math.min(...since),
    cost: trouble.cost === 'down' ? `${plural(affected.length, 'guest')} down` : trouble.cost,
    meaning: trouble === storageError ? storageErrorText(scene, affected) : (first?.state.explanation ?? ''),
    nextStep: first?.state.nextStep ?? '',
    guests: affected.map(({ id, label }) => ({ id, label })),
    actions: [
      ...(isOne && first !== undefined
        ? [{ label: 'Open Guest', action: { kind: 'open', id: first.id } } as const]
        : []),
      ...remedy(scene, trouble, affected),
    ],
  });
}
