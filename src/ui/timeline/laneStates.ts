import { plainText } from '../../base/text.ts';
import type { FleetEvent, FleetEventKind } from '../../contract/model/fleetEvent.ts';
import { lrmSchema } from '../../contract/model/node.ts';
import type { StateView } from '../../contract/stateView.ts';
import { guestState } from '../../domain/states/guestStates.ts';
import { resourceWordState } from '../../domain/states/haResourceStates.ts';
import { fencingState, lrmState, maintenancePoweredOff } from '../../domain/states/haStackStates.ts';
import { stateView, unlistedState } from '../../domain/states/states.ts';

/** What an event is about, without its time. */
export type LaneState = Pick<FleetEvent, 'kind' | 'subject'> & {
  readonly state: string;
  readonly node: string | null;
};

/** A recorded state in words. The words are those of the live screens; a state not listed is shown raw. */
export function laneState({ kind, subject, state, node }: LaneState): StateView {
  if (state === 'removed') return removedState(kind);
  switch (kind) {
    case 'service':
      if (subject.startsWith('wanted:')) return wantedState(state);
      // While a new node is sought, the old one is not where it is.
      return onNode(resourceWordState(state, node), state === 'recovery' ? null : node);
    case 'guest':
      if (state === 'nodeLost') return downWithNode(node);
      return onNode(guestState({ status: state, template: false }, { nodeLost: false }), node);
    case 'node':
    case 'fencing':
      return subject.startsWith('lrm:') ? recordedLrmState(state) : recordedNodeState(state);
    case 'quorum':
      return subject === 'quorumDevice' ? recordedDeviceState(state) : recordedQuorumState(state);
    case 'master':
      return recordedMasterState(state, node);
    case 'arming':
      return recordedArmingState(state);
    case 'rule':
      // So the record words what was not reported.
      return stateView(
        plainText(state.replaceAll('not reported', 'not reported'), 420),
        'calm',
        'law',
        'What the rule or group says.',
      );
    case 'reading':
      return readingState(state);
    default:
      return unlistedState(state);
  }
}

function onNode(state: StateView, node: string | null): StateView {
  if (node === null || state.label.endsWith(` from ${node}`)) return state;
  return { ...state, label: `${state.label} on ${plainText(node, 63)}` };
}

function downWithNode(node: string | null): StateView {
  return stateView(
    `down with ${node === null ? 'its node' : plainText(node, 63)}`,
    'fail',
    'debug-disconnect',
    'It ran when its node was lost. On a node that was only cut off it may have gone on running.',
  );
}

function removedState(kind: FleetEventKind | 'unknown'): StateView {
  return kind === 'service'
    ? stateView('not in HA', 'off', 'remove', 'It left HA, which says nothing about the guest.')
    : stateView('removed', 'off', 'circle-slash', 'It no longer exists.');
}

function wantedState(state: string): StateView {
  return stateView(
    `requested ${plainText(state, 40)}`,
    'calm',
    'person',
    'What somebody configured, not what was happening.',
  );
}

function recordedLrmState(state: string): StateView {
  const parsed = lrmSchema.shape.state.safeParse(state);
  if (!parsed.success || parsed.data === 'unknown') return unlistedState(state);
  const view = lrmState(
    { state: parsed.data, watchdog: null, timestampS: null, rawStatus: null },
    { haUsed: true, busy: null, newestReportS: null, clockOffsetMs: 0 },
  );
  return { ...view, label: `LRM ${view.label.replace(/ LRM$/, '')}` };
}

function recordedNodeState(state: string): StateView {
  switch (state) {
    case 'online':
      return stateView('online', 'calm', 'server', 'Member of the quorate part.');
    case 'offline':
      return stateView('lost', 'fail', 'debug-disconnect', 'Not in the quorate part, perhaps still running.');
    case 'unseen':
      return stateView(
        'not seen',
        'unknown',
        'question',
        'The node that answered had no quorum and did not see this one, which proves nothing.',
      );
    case 'fence':
      return stateView('being fenced', 'fail', 'zap', 'Declared lost; HA waited for its watchdog.');
    case 'maintenance':
      return stateView('maintenance', 'held', 'tools', 'Member, not to be used.');
    case 'maintenanceOff':
      return maintenancePoweredOff();
    default:
      return unlistedState(state);
  }
}

function recordedQuorumState(state: string): StateView {
  switch (state) {
    case 'quorate':
      return stateView('quorate', 'ok', 'pass', 'A majority of votes was present.');
    case 'notQuorate':
      return stateView('no quorum', 'fail', 'error', 'The answering node saw no majority.');
    case 'split':
      return stateView('split view', 'fail', 'error', 'Nodes contradicted each other.');
    case 'standalone':
      return stateView('standalone', 'off', 'server', 'One node, no votes to count.');
    default:
      return unlistedState(state);
  }
}

function recordedDeviceState(state: string): StateView {
  switch (state) {
    case 'connected':
      return stateView('device voting', 'calm', 'plug', 'Its vote was counted.');
    case 'notConnected':
      return stateView('device lost', 'warn', 'debug-disconnect', "The device's votes were missing.");
    case 'none':
      return stateView('no device', 'off', 'dash', 'There was none.');
    default:
      return unlistedState(state);
  }
}

function recordedMasterState(state: string, node: string | null): StateView {
  const who = node === null ? '' : ` ${plainText(node, 63)}`;
  switch (state) {
    case 'active':
      return stateView(`master${who}`, 'calm', 'star-full', 'This node decided for the whole cluster.');
    case 'idle':
      return stateView('HA idle', 'off', 'circle-large-outline', 'No HA resource, so the manager slept.');
    case 'never':
      return stateView('HA never used', 'off', 'circle-large-outline', 'No HA manager was needed.');
    case 'silent':
      return stateView(
        `master${who} silent`,
        'fail',
        'debug-disconnect',
        'The deciding node stopped reporting.',
      );
    case 'clockDrift':
      return stateView(`clock drift${who}`, 'warn', 'watch', 'Clocks disagreed.');
    default:
      return unlistedState(state);
  }
}

function recordedArmingState(state: string): StateView {
  switch (state) {
    case 'armed':
    case 'standby':
    case 'disarming':
    case 'disarmed':
      return fencingState(
        { state, resourceMode: null, rawStatus: null, sinceMs: null, lastArmedMs: null },
        { resources: 0, nowMs: 0, clockOffsetMs: 0 },
      );
    default:
      return unlistedState(state);
  }
}

/** What was known of our own sight. */
function readingState(state: string): StateView {
  switch (state) {
    case 'read':
      return stateView('answers', 'calm', 'eye', 'The cluster was read.');
    case 'lost':
      return stateView(
        'no answer',
        'unknown',
        'debug-disconnect',
        'The cluster did not answer, which says nothing about how it was.',
      );
    case 'paused':
      return stateView('not watched', 'unknown', 'debug-pause', 'No console was open, so nothing was read.');
    default:
      return unlistedState(state);
  }
}
