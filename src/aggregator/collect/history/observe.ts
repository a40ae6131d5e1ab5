import type { Cluster } from '../../../contract/model/cluster.ts';
import { haMasterSchema } from '../../../contract/model/cluster.ts';
import type { FleetEventKind } from '../../../contract/model/fleetEvent.ts';
import { requestedStatePrefix } from '../../../contract/model/fleetEvent.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { UncleanRestart } from '../../../contract/model/healthChecks.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { lrmSchema } from '../../../contract/model/node.ts';
import type { HaGroup, HaResource, HaRule, PrioritizedNode } from '../../../contract/model/placement.ts';
import { wireValue } from '../../../contract/wireNames.ts';
import type { Completeness } from '../model/completeness.ts';
import { formatDefinition } from '../model/formatDefinition.ts';
import { historyEventMessages } from './historyEventMessages.ts';
import type { KnownStates } from './knownStates.ts';

/** Extracts the states that the event timeline tracks, such as quorum and node status, from the fleet records. */

/** The observed state of a subject. */
export interface Observation {
  readonly subject: string;
  readonly kind: FleetEventKind;
  /** Empty if the state was not reported. */
  readonly state: string;
  readonly node: string | null;
  readonly vmid: number | null;
  readonly name: string | null;
  readonly detail: string | null;
}

const defaults = { node: null, vmid: null, name: null, detail: null };

/** Observes quorum, the quorum device, the HA master and the arm state. */
export function observeCluster(cluster: Cluster, completeness: Completeness): Observation[] {
  const { quorum, master, fencing, sections } = cluster;
  const statusRead = completeness.isQuorate !== null;
  const haRead = completeness.isQuorate === true && sections.haStatus.state === 'read';
  const stateIfTrusted = (state: string, isTrusted: boolean): string =>
    isTrusted && state !== 'unknown' ? state : '';
  return [
    {
      ...defaults,
      subject: 'quorum',
      kind: 'quorum',
      state: stateIfTrusted(quorum.state, statusRead),
      detail:
        quorum.votes === null || quorum.expectedVotes === null
          ? null
          : historyEventMessages.votes({ votes: quorum.votes, expected: quorum.expectedVotes }),
    },
    {
      ...defaults,
      subject: 'quorumDevice',
      kind: 'quorum',
      state: stateIfTrusted(quorum.device.state, statusRead && sections.qdevice.state === 'read'),
      detail: quorum.device.rawState,
    },
    {
      ...defaults,
      subject: 'master',
      kind: 'master',
      state: stateIfTrusted(wireValue(haMasterSchema.shape.state, master.state), haRead),
      node: master.node,
    },
    {
      ...defaults,
      subject: 'arming',
      kind: 'arming',
      state: fencing.state === 'unsupported' ? '' : stateIfTrusted(fencing.state, haRead),
      detail: fencing.resourceMode,
    },
  ];
}

/** Observes a node's membership and HA state. */
export function observeNode(node: ClusterNode, completeness: Completeness): Observation {
  return {
    ...defaults,
    subject: `node:${node.name}`,
    kind: 'node',
    state: nodeState(node, completeness),
    node: node.name,
  };
}

/** Observes a restart without a shutdown. The state includes the boot time, so that each restart is an event. */
export function observeRestart({ node, bootMs }: UncleanRestart, known: KnownStates): Observation {
  const subject = `restart:${node}`;
  const before = known.get(subject)?.state ?? '';
  // Each aggregator computes a slightly different boot time.
  const isRecorded = bootMs - Number(before.split(' ')[1]) < 30_000;
  return { ...defaults, subject, kind: 'node', state: isRecorded ? before : `restarted ${bootMs}`, node };
}

/** Returns the stored state code. `unseen` means that a node without quorum reports this node as offline. */
function nodeState(node: ClusterNode, completeness: Completeness): string {
  if (node.online === null) return '';
  if (completeness.isQuorate !== true) return node.online ? 'online' : 'unseen';
  if (node.haState === 'fence') return 'fence';
  if (node.haState === 'maintenance') return node.online ? 'maintenance' : 'maintenanceOff';
  return node.online ? 'online' : 'offline';
}

/** Observes the state of a node's LRM. The state is ignored unless a quorate node reports it. */
export function observeLrm({ name, lrm }: ClusterNode, completeness: Completeness): Observation {
  const isReported = completeness.services !== 'none' && lrm !== null && lrm.state !== 'unknown';
  return {
    ...defaults,
    subject: `lrm:${name}`,
    kind: 'node',
    state: isReported ? wireValue(lrmSchema.shape.state, lrm.state) : '',
    node: name,
  };
}

/**
 * Observes the requested state of an HA resource, which is stored under the subject `wanted:<sid>`. The node is
 * omitted, so a migration does not count as a change.
 */
export function observeRequestedState(resource: HaResource, completeness: Completeness): Observation {
  const { sid, requestState, vmid, name } = resource;
  const requested = requestState === 'enabled' ? 'started' : requestState;
  const state = completeness.services === 'complete' ? (requested ?? '') : '';
  return { ...defaults, subject: `${requestedStatePrefix}${sid}`, kind: 'service', state, vmid, name };
}

/** Observes the actual state and node of an HA resource. */
export function observeService(resource: HaResource): Observation {
  return {
    ...defaults,
    subject: resource.sid,
    kind: 'service',
    state: resource.state === 'unknown' ? '' : (resource.state ?? ''),
    node: resource.node,
    vmid: resource.vmid,
    name: resource.name,
  };
}

/**
 * Observes the status of a guest. For a guest on an offline node, Proxmox repeats the last status for minutes and
 * then reports `unknown`. Such a guest is `nodeLost` as soon as its node is offline, unless it was already stopped.
 *
 * @param before the guest's last known state.
 */
export function observeGuest(guest: Guest, offlineNodes: ReadonlySet<string>, before: string): Observation {
  const isOnOfflineNode = guest.node !== null && offlineNodes.has(guest.node);
  const reported = guest.status === 'unknown' ? '' : (guest.status ?? '');
  return {
    ...defaults,
    subject: `guest:${guest.vmid}`,
    kind: 'guest',
    state: isOnOfflineNode ? (isNotRunning(before || reported) ? '' : 'nodeLost') : reported,
    node: guest.node,
    vmid: guest.vmid,
    name: guest.name,
  };
}

/** Whether a guest is unaffected by the failure of its node. */
function isNotRunning(state: string): boolean {
  return state === '' || state === 'stopped' || state === 'removed';
}

/**
 * Observes the definition of an HA rule. The text is stored and compared with later observations, so rewording it
 * would record a change of every rule after an upgrade. In that text, "not told" means that Proxmox did not report
 * the value.
 */
export function observeRule(rule: HaRule): Observation {
  const constraint =
    rule.kind === 'resourceAffinity'
      ? rule.affinity === 'negative'
        ? 'keeps apart'
        : 'keeps together'
      : rule.affinity === 'negative'
        ? 'avoids'
        : affinityConstraint(rule.strict);
  const parts = [
    `${constraint} ${[...rule.resources].sort().join(', ')}`,
    rule.nodes.length === 0 ? null : `nodes ${nodeList(rule.nodes)}`,
    rule.disabled === null ? 'disabled: not told' : rule.disabled ? 'disabled' : null,
    Object.keys(rule.errors).length > 0 ? 'infeasible' : null,
  ];
  return { ...defaults, subject: `rule:${rule.name}`, kind: 'rule', state: formatDefinition(parts) };
}

/** Observes the definition of an HA group. As with rules, the text must stay stable. */
export function observeGroup(group: HaGroup): Observation {
  const parts = [
    `nodes ${nodeList(group.nodes)}`,
    group.restricted === null ? 'restricted: not told' : group.restricted ? 'restricted' : null,
    group.nofailback === null ? 'failback: not told' : group.nofailback ? 'no failback' : null,
  ];
  return { ...defaults, subject: `group:${group.name}`, kind: 'rule', state: formatDefinition(parts) };
}

function affinityConstraint(isStrict: boolean | null): string {
  if (isStrict === null) return 'prefers or allows only';
  return isStrict ? 'allows only' : 'prefers';
}

function nodeList(nodes: readonly PrioritizedNode[]): string {
  return nodes
    .map(({ name, priority }) => (priority === null ? name : `${name}:${priority}`))
    .sort()
    .join(', ');
}
