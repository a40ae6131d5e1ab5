import { plainText } from '../../base/text.ts';
import { haMasterSchema } from '../../contract/model/cluster.ts';
import { pollingEventName, requestedStatePrefix } from '../../contract/model/fleetEvent.ts';
import type { HistoryEntry, HistoryKind } from '../../contract/model/history.ts';
import { lrmSchema } from '../../contract/model/node.ts';
import type { StateView } from '../../contract/stateView.ts';
import { fromWire, parseWire } from '../../contract/wireNames.ts';
import { checkAlarmMessages } from '../../domain/alarms/rules/checkAlarmMessages.ts';
import { guestState } from '../../domain/states/guestStates.ts';
import { resourceStateByName } from '../../domain/states/haResourceStates.ts';
import { fencingState, lrmState, maintenancePoweredOff } from '../../domain/states/haStackStates.ts';
import { stateView, unrecognizedState, withLabel } from '../../domain/states/states.ts';
import { recordedStateMessages } from './recordedStateMessages.ts';
import { isReplicationSubject, recordedReplicationState } from './replicationEvents.ts';

/** Maps the states in recorded events to display states. */

/** The state of a timeline subject at one point in time. */
export type RecordedState = Pick<HistoryEntry, 'kind' | 'subject'> & {
  readonly state: string;
  readonly node: string | null;
};

/** Returns the display state for a recorded state. Unrecognized states are shown verbatim. */
export function formatRecordedState({ kind, subject, state, node }: RecordedState): StateView {
  if (isReplicationSubject(subject)) return recordedReplicationState(subject, state, node);
  if (state === 'removed') return removedState(kind);
  switch (kind) {
    case 'service':
      if (subject.startsWith(requestedStatePrefix)) return requestedState(state);
      // During recovery the guest is no longer on its old node and not yet on a new one.
      return withNode(resourceStateByName(state, node), state === 'recovery' ? null : node);
    case 'guest':
      if (state === 'nodeLost') return nodeOfflineState(node);
      return withNode(
        guestState({ status: state, template: false }, { isNodeOffline: false, isHeld: true }),
        node,
      );
    case 'node':
    case 'fencing':
      if (subject.startsWith('restart:'))
        return stateView(
          recordedStateMessages.restarted,
          'warn',
          'debug-restart',
          checkAlarmMessages.restartedExplanation(),
        );
      return subject.startsWith('lrm:') ? recordedLrmState(state) : recordedNodeState(state);
    case 'quorum':
      return subject === 'quorumDevice' ? recordedDeviceState(state) : recordedQuorumState(state);
    case 'master':
      return recordedMasterState(state, node);
    case 'arming':
      return recordedArmingState(state);
    case 'rule':
      return withLabel(
        stateView(recordedStateMessages.rule, 'neutral', 'law', recordedStateMessages.ruleExplanation()),
        plainText(state, 420),
      );
    case pollingEventName:
      return connectionState(state);
    default:
      return unrecognizedState(state);
  }
}

function withNode(state: StateView, node: string | null): StateView {
  // The label of a migration already names the source node.
  if (node === null || state.params.node === node) return state;
  return withLabel(state, recordedStateMessages.onNode({ state: state.label, node: plainText(node, 63) }));
}

function nodeOfflineState(node: string | null): StateView {
  return stateView(
    node === null
      ? recordedStateMessages.downUnknownNodeOffline
      : recordedStateMessages.downNodeOffline.message({ node: plainText(node, 63) }),
    'fail',
    'debug-disconnect',
    recordedStateMessages.downNodeOfflineExplanation(),
  );
}

function removedState(kind: HistoryKind | 'unknown'): StateView {
  // Proxmox omits guests that the token may not see, so a deletion cannot be distinguished from a lost privilege.
  if (kind === 'guest')
    return stateView(
      recordedStateMessages.guestRemoved,
      'off',
      'circle-slash',
      recordedStateMessages.guestRemovedExplanation(),
    );
  return kind === 'service'
    ? stateView(
        recordedStateMessages.removedFromHa,
        'off',
        'remove',
        recordedStateMessages.removedFromHaExplanation(),
      )
    : stateView(
        recordedStateMessages.removed,
        'off',
        'circle-slash',
        recordedStateMessages.removedExplanation(),
      );
}

function requestedState(state: string): StateView {
  return stateView(
    recordedStateMessages.requested.message({ state: plainText(state, 40) }),
    'neutral',
    'person',
    recordedStateMessages.requestedExplanation(),
  );
}

function recordedLrmState(state: string): StateView {
  const parsed = parseWire(lrmSchema.shape.state, state);
  if (!parsed.success || parsed.data === 'unknown') return unrecognizedState(state);
  const view = lrmState(
    { state: parsed.data, watchdog: null, timestampSeconds: null, rawStatus: null },
    { isHaInUse: true, pendingResources: null, latestReportSeconds: null, clockOffsetMs: 0 },
  );
  return withLabel(view, recordedStateMessages.lrm({ state: view.shortLabel }));
}

function recordedNodeState(state: string): StateView {
  switch (state) {
    case 'online':
      return stateView(
        recordedStateMessages.online,
        'neutral',
        'server',
        recordedStateMessages.onlineExplanation(),
      );
    case 'offline':
      return stateView(
        recordedStateMessages.offline,
        'fail',
        'debug-disconnect',
        recordedStateMessages.offlineExplanation(),
      );
    case 'unseen':
      return stateView(
        recordedStateMessages.unreachable,
        'unknown',
        'question',
        recordedStateMessages.unreachableExplanation(),
      );
    case 'fence':
      return stateView(
        recordedStateMessages.fencing,
        'fail',
        'zap',
        recordedStateMessages.fencingExplanation(),
      );
    case 'maintenance':
      return stateView(
        recordedStateMessages.maintenance,
        'notice',
        'tools',
        recordedStateMessages.maintenanceExplanation(),
      );
    case 'maintenanceOff':
      return maintenancePoweredOff();
    default:
      return unrecognizedState(state);
  }
}

function recordedQuorumState(state: string): StateView {
  switch (state) {
    case 'quorate':
      return stateView(
        recordedStateMessages.quorate,
        'ok',
        'pass',
        recordedStateMessages.quorateExplanation(),
      );
    case 'notQuorate':
      return stateView(
        recordedStateMessages.noQuorum,
        'fail',
        'error',
        recordedStateMessages.noQuorumExplanation(),
      );
    case 'split':
      return stateView(
        recordedStateMessages.split,
        'fail',
        'error',
        recordedStateMessages.splitExplanation(),
      );
    case 'standalone':
      return stateView(
        recordedStateMessages.standalone,
        'off',
        'server',
        recordedStateMessages.standaloneExplanation(),
      );
    default:
      return unrecognizedState(state);
  }
}

function recordedDeviceState(state: string): StateView {
  switch (state) {
    case 'connected':
      return stateView(
        recordedStateMessages.deviceConnected,
        'neutral',
        'plug',
        recordedStateMessages.deviceConnectedExplanation(),
      );
    case 'notConnected':
      return stateView(
        recordedStateMessages.deviceDisconnected,
        'warn',
        'debug-disconnect',
        recordedStateMessages.deviceDisconnectedExplanation(),
      );
    case 'none':
      return stateView(
        recordedStateMessages.noDevice,
        'off',
        'dash',
        recordedStateMessages.noDeviceExplanation(),
      );
    default:
      return unrecognizedState(state);
  }
}

function recordedMasterState(state: string, node: string | null): StateView {
  const master = { node: node === null ? recordedStateMessages.unknownNode() : plainText(node, 63) };
  switch (fromWire(haMasterSchema.shape.state, state)) {
    case 'active':
      return stateView(
        recordedStateMessages.master.message(master),
        'neutral',
        'star-full',
        recordedStateMessages.masterExplanation(),
      );
    case 'idle':
      return stateView(
        recordedStateMessages.haIdle,
        'off',
        'circle-large-outline',
        recordedStateMessages.haIdleExplanation(),
      );
    case 'neverUsed':
      return stateView(
        recordedStateMessages.haNeverUsed,
        'off',
        'circle-large-outline',
        recordedStateMessages.haNeverUsedExplanation(),
      );
    case 'unresponsive':
      return stateView(
        recordedStateMessages.masterUnresponsive.message(master),
        'fail',
        'debug-disconnect',
        recordedStateMessages.masterUnresponsiveExplanation(),
      );
    case 'clockDrift':
      return stateView(
        recordedStateMessages.clockDrift.message(master),
        'warn',
        'watch',
        recordedStateMessages.clockDriftExplanation(),
      );
    default:
      return unrecognizedState(state);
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
      return unrecognizedState(state);
  }
}

/** Returns the state of the aggregator's connection to the cluster. */
function connectionState(state: string): StateView {
  switch (state) {
    case 'read':
      return stateView(
        recordedStateMessages.connected,
        'neutral',
        'eye',
        recordedStateMessages.connectedExplanation(),
      );
    case 'lost':
      return stateView(
        recordedStateMessages.noResponse,
        'unknown',
        'debug-disconnect',
        recordedStateMessages.noResponseExplanation(),
      );
    case 'paused':
      return stateView(
        recordedStateMessages.notMonitored,
        'unknown',
        'debug-pause',
        recordedStateMessages.notMonitoredExplanation(),
      );
    default:
      return unrecognizedState(state);
  }
}
