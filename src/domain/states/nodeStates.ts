import { plural } from '../../base/format.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { isMomentKnown } from '../../contract/model/seenMoment.ts';
import type { StateView } from '../../contract/stateView.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { maintenancePoweredOff } from './haStackStates.ts';
import { notReportedState, stateView, unlistedState } from './states.ts';

/** Memory and processors of a node beyond this leave nothing for the host itself. */
export const exhaustedRatio = 0.95;

/**
 * What HA does with the guests of a node that shuts down or reboots cleanly, as its LRM announced: it restarts them on other
 * nodes (`failover`) or leaves them stopped until the node is back (`freeze`). The shutdown policy decides which.
 */
export type ShutdownMode = 'failover' | 'freeze';

export interface NodeFacts {
  /** Set while the node is offline after a clean shutdown. */
  readonly shutdown?: ShutdownMode | null;
  /** HA resources the CRM still places on this node. */
  readonly resources: number;
  /** Of those, the ones that a drain waits for; `null` when not reported. Asked for in maintenance only. */
  readonly busy?: number | null;
  /** What was worked out of its drain a moment ago. */
  readonly drain?: DrainProgress | null;
  /** Guests without HA on it that were not stopped, which nobody starts elsewhere. Asked for once it is lost only. */
  readonly unmanaged?: number;
  readonly clockOffsetMs: number;
}

/** Whether membership counts a node in: `/cluster/status` first, `/cluster/resources` where that is silent. */
function isMember(node: ClusterNode): boolean | null {
  if (node.online !== null) return node.online;
  return node.status === 'online' ? true : node.status === 'offline' ? false : null;
}

/**
 * Whether a node is back while the HA manager still calls it unknown. Membership knows at once, the manager with its next
 * round; in between the node is neither lost nor one that HA uses.
 */
export function isUnseenByHa(node: ClusterNode): boolean {
  return node.haState === 'unknown' && isMember(node) === true;
}

/** Whether a node has left the quorate part, as membership or the HA manager reports; `null` when neither does. */
export function isNodeLost(node: ClusterNode): boolean | null {
  const member = isMember(node);
  if (node.online === false || node.haState === 'fence' || node.haState === 'gone') return true;
  if (node.haState === 'unknown') return member !== true;
  if (member !== null) return !member;
  return node.haState === 'online' || node.haState === 'maintenance' ? false : null;
}

/** Whether somebody has put the node into maintenance; it may be powered off then without being lost. */
export function isDeclared(node: ClusterNode): boolean {
  return isInMaintenance(node) === true;
}

/** Whether the loss of a node was seen to begin. One that was lost when the server began to look was lost before. */
export function isLossMomentKnown({
  lostSinceMs,
  lastOnlineMs,
}: Pick<ClusterNode, 'lostSinceMs' | 'lastOnlineMs'>): boolean {
  return isMomentKnown(lostSinceMs, lastOnlineMs);
}

/** Membership and HA manager's view of a node, as one state. */
export function nodeState(node: ClusterNode, facts: NodeFacts): StateView {
  const sinceMs = node.lostSinceMs === null ? null : node.lostSinceMs + facts.clockOffsetMs;
  if (node.haState === 'fence') {
    return stateView(
      'being fenced',
      'fail',
      'zap',
      'Declared lost; HA waits until its watchdog has certainly reset it.',
      'Wait for the countdown: recovery starts by itself.',
      sinceMs,
    );
  }
  if (node.haState === 'gone') return stateView('removed', 'off', 'circle-slash', 'No longer a member.');
  if (isUnseenByHa(node)) {
    return stateView(
      'online, the HA manager has not seen it yet',
      'warn',
      'debug-connected',
      'Member of the quorate part again; HA neither starts nor moves guests there until its manager counts it in.',
      "Wait for the manager's next round, about 10 s. If this stays, check pve-ha-crm on the master.",
    );
  }
  const lost = isNodeLost(node);
  const maintained = isDeclared(node);
  const busy = facts.busy ?? null;
  if (lost === true) {
    if (maintained && busy !== null && busy > 0) return lostWhileDraining(busy, sinceMs);
    if (maintained) return maintenancePoweredOff();
    if (facts.shutdown != null) return plannedOffline(facts.shutdown, sinceMs);
    const word = sinceMs === null || isLossMomentKnown(node) ? 'lost' : 'lost at least';
    return lostState(word, facts, sinceMs);
  }
  if (maintained) return inMaintenance(busy, facts.drain ?? null);
  if (lost === null) return notReportedState('Whether this node is a member is not reported.');
  if (node.haState !== null && node.haState !== 'online') return unlistedState(node.haState);
  return stateView('online', 'calm', 'server', 'Member of the quorate part.');
}

/** The state of a node for its row in a list, without what the alarm of a lost one tells: since when, and what went with it. */
export function bareNodeWord(node: ClusterNode, { label, tone }: StateView): string {
  if (tone !== 'fail' || isNodeLost(node) !== true) return label;
  return label.replace(/( at least)?( · .*)?$/, '');
}

/**
 * A node as a node without quorum sees it. Whom that one reaches is the only thing that it still knows for sure. `null` when even
 * that is not reported.
 */
export function withoutQuorum({ online }: Pick<ClusterNode, 'online'>): StateView | null {
  if (online === null) return null;
  return online
    ? stateView(
        'in the minority, online',
        'fail',
        'error',
        'It runs, in a part of the cluster that has no quorum.',
      )
    : stateView(
        'out of sight',
        'fail',
        'debug-disconnect',
        'The answering node does not reach it: it is off, or runs on in another part of the network.',
        'Check power and network.',
      );
}

/**
 * A member of which Proxmox has no figures: it marks such a node `unknown` beside those that are online. `null` for any
 * other.
 */
export function withoutFigures(node: Pick<ClusterNode, 'online' | 'status'>): StateView | null {
  if (node.online !== true || node.status !== 'unknown') return null;
  return stateView(
    'reports no statistics',
    'unknown',
    'question',
    'Member of the quorate part, but its statistics daemon reports nothing: it does not run, or a storage hangs and holds it up. Run states and load of its guests are old.',
    'Check pvestatd and the storages on this node.',
  );
}

/** State of a node that is offline after a clean shutdown or during a reboot. */
export function plannedOffline(mode: ShutdownMode, sinceMs: number | null): StateView {
  return stateView(
    'offline (planned)',
    'warn',
    'debug-disconnect',
    'The node stopped its guests and shut down cleanly.',
    mode === 'freeze' ? 'Wait for the node to return, or power it on.' : 'Power it on when the work is done.',
    sinceMs,
  );
}

/** Guests without HA go down with their node and nobody starts them elsewhere, which no HA state reports. */
function lostState(word: string, { resources, unmanaged = 0 }: NodeFacts, sinceMs: number | null): StateView {
  const left = unmanaged === 0 ? '' : `${plural(unmanaged, 'guest')} without HA`;
  if (resources > 0)
    return stateView(
      word,
      'fail',
      'debug-disconnect',
      `Not in the quorate part. HA restarts none of its guests before it is fenced.${left === '' ? '' : ` ${left} on it will not start elsewhere.`}`,
      'Check power and network.',
      sinceMs,
    );
  return left === ''
    ? stateView(
        `${word} · no HA guests on it`,
        'fail',
        'debug-disconnect',
        'No HA guest is placed on it.',
        'Repair the node.',
        sinceMs,
      )
    : stateView(
        `${word} · ${left} on it`,
        'fail',
        'debug-disconnect',
        `HA has nothing to recover from it. ${left} ${unmanaged === 1 ? 'is' : 'are'} down or out of reach with it and will not start elsewhere.`,
        'Repair the node; decide about its guests without HA.',
        sinceMs,
      );
}

/** A member that somebody put in maintenance: how far its drain has got, by what still needs it. */
function inMaintenance(busy: number | null, drain: DrainProgress | null): StateView {
  if (busy === null) return stateView('maintenance', 'held', 'tools', 'Member, not to be used.');
  const moved = drain?.moved ?? null;
  if (busy === 0)
    return stateView(
      'maintenance · drained',
      'held',
      'tools',
      `No running HA resource is left on it.${moved === null || moved === 0 ? '' : ` ${plural(moved, 'HA resource')} ${moved === 1 ? 'comes' : 'come'} back after it.`} Guests without HA stay until somebody moves them.`,
    );
  const stuck = Math.min(drain?.stuck ?? 0, busy);
  const soFar = moved === null ? '' : ` ${moved} of ${moved + busy} moved.`;
  return stuck === 0
    ? stateView(
        `maintenance · ${busy} to move`,
        'held',
        'tools',
        `Being drained: HA moves its resources to other nodes.${soFar}`,
      )
    : stateView(
        `maintenance · ${busy} to move, ${stuck} stuck`,
        'warn',
        'tools',
        `Being drained, but no other node may take ${plural(stuck, 'HA resource')}.${soFar}`,
        'Check Maintenance Readiness names what is stuck, and why.',
      );
}

function lostWhileDraining(busy: number, sinceMs: number | null): StateView {
  return stateView(
    `lost while draining · ${plural(busy, 'HA resource')}`,
    'fail',
    'debug-disconnect',
    'It was in maintenance and went away before it was drained; what was left is restarted elsewhere once it is fenced.',
    'Check power and network.',
    sinceMs,
  );
}
