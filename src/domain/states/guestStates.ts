import { plainText } from '../../base/text.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView, unlistedState } from './states.ts';

export interface GuestFacts {
  /** Its node left the quorate part: Proxmox then repeats the last run state for minutes. */
  readonly nodeLost: boolean;
  /** Why a guest that is off should run; left out where nothing says so. */
  readonly shouldRun?: keyof typeof offStates | null;
}

/** Guests that are off although nobody asked for it. */
export const offStates = {
  wentOff: stateView(
    'stopped by itself',
    'fail',
    'vm-outline',
    'It ran, and no task of Proxmox stopped it: it crashed, was shut down from inside, or did not come back with its node.',
    'Start it, or acknowledge that it is to stay off.',
  ),
  notStarted: stateView(
    'did not start with its node',
    'fail',
    'vm-outline',
    'It is set to start at boot, and is off although nobody stopped it since its node started.',
    'Look at its last tasks, then start it.',
  ),
} as const;

type Run = Pick<Guest, 'status' | 'template'> & Partial<Pick<Guest, 'kind'>>;

/** Run state of a guest; containers are drawn as boxes, everything else as a screen. */
export function guestState(guest: Run, facts: GuestFacts): StateView {
  const state = runState(guest, facts);
  const icon = guest.kind === 'lxc' ? containerIcons[state.icon] : undefined;
  return icon === undefined ? state : { ...state, icon };
}

const containerIcons: Readonly<Record<string, string>> = {
  'vm-running': 'package',
  'vm-outline': 'symbol-method',
};

function runState(guest: Run, facts: GuestFacts): StateView {
  if (guest.template) return stateView('template', 'off', 'file', 'A template never runs.');
  const { status } = guest;
  if (status === null) return notReportedState('The run state of this guest is not reported.');
  if (status === 'unknown' || facts.nodeLost) {
    return stateView(
      status === 'unknown' ? 'run state unknown' : `last seen ${plainText(status, 40)}`,
      'unknown',
      'question',
      'Its node does not answer, so this is not known.',
      'See the node.',
    );
  }
  switch (status) {
    case 'running':
      return stateView('running', 'calm', 'vm-running', 'Powered on.');
    case 'stopped':
      if (facts.shouldRun != null) return offStates[facts.shouldRun];
      return stateView('stopped', 'off', 'vm-outline', 'Powered off.');
    case 'paused':
      return stateView(
        'paused',
        'warn',
        'debug-pause',
        'Halted with its memory kept.',
        'Resume it if this was not intended.',
      );
    case 'suspended':
      return stateView('suspended', 'held', 'debug-pause', 'Asleep.');
    case 'prelaunch':
      return stateView('preparing', 'busy', 'sync', 'Created, not running yet.');
    case 'io-error':
      return stateView(
        'storage error',
        'fail',
        'error',
        'The guest stands still: its disk failed or is full.',
        'Check the storage, then resume.',
      );
    case 'internal-error':
      return stateView(
        'internal error',
        'fail',
        'error',
        'Its emulator (QEMU) failed.',
        'Stop it, then start it.',
      );
    default:
      return unlistedState(status);
  }
}

/** Why a guest that is off should run; of those that HA manages HA reports what it does about them. */
export function whyItShouldRun(
  { vmid, status, haManaged }: Pick<Guest, 'vmid' | 'status' | 'haManaged'>,
  { unaskedStops, missedStarts }: Pick<Cluster, 'unaskedStops' | 'missedStarts'>,
): keyof typeof offStates | null {
  if (status !== 'stopped' || haManaged === 'managed') return null;
  if (unaskedStops.some((stop) => stop.vmid === vmid)) return 'wentOff';
  return missedStarts.includes(vmid) ? 'notStarted' : null;
}

const standstills = ['stopped', 'paused', 'io-error', 'internal-error'] as const;

/** Run states in which a guest does no work, although its HA resource may be called started. */
export type Standstill = (typeof standstills)[number];

/** Such a run state of a guest; `null` for any other, and where it is not reported. */
export function standstillOf(guest: Pick<Guest, 'status'> | null | undefined): Standstill | null {
  return standstills.find((status) => status === guest?.status) ?? null;
}

/** A lock that a job holds; `null` when there is none. */
export function lockState(lock: string | null): StateView | null {
  return lock === null || lock === ''
    ? null
    : stateView(`locked (${plainText(lock, 40)})`, 'held', 'lock', 'A job holds it.');
}

/** Whether HA manages the guest. Not reported is not the same as not managed. */
export function haManagedState(guest: Pick<Guest, 'haManaged'>): StateView {
  switch (guest.haManaged) {
    case 'managed':
      return stateView('HA-managed', 'calm', 'shield', 'HA restarts it elsewhere if its node dies.');
    case 'notManaged':
      return stateView('not HA-managed', 'off', 'blank', 'Nobody restarts it if its node dies.');
    case 'unknown':
      return stateView(
        'HA not reported',
        'unknown',
        'question',
        'Whether HA manages this guest is not reported; it may or may not.',
      );
  }
}

/** Word under which roll-ups count a guest. */
export function guestBucket(state: StateView): string | null {
  switch (state.tone) {
    case 'fail':
    case 'warn':
    case 'held':
      return state.label;
    case 'unknown':
      return 'unknown';
    default:
      return null;
  }
}
