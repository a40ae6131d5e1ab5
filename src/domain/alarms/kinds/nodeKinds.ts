import { isIsolated } from '../../states/nodeStates.ts';
import {
  guestInputs,
  haveRejoinedNodesReported,
  nodeInputs,
  placementSections,
  wasChecked,
} from './commonProperties.ts';
import type { AlarmKindDefinitions, InputContext } from './kindDefinition.ts';
import { remedy } from './kindDefinition.ts';

/** Whether a node was removed from its cluster, and guests are still assigned to it. */
function hasLeftGuestsBehind({ source, clusterId }: InputContext, nodeId: string): boolean {
  const name = nodeId.slice(nodeId.lastIndexOf('/') + 1);
  return source.node(nodeId) === undefined && source.index(clusterId).guestsOn(name).size > 0;
}

/** The kinds of alarms about nodes. */
export const nodeKinds = {
  nodeLost: {
    name: 'Node offline',
    shortLabel: '{count} {count:node|nodes} offline',
    description:
      'A node has failed, is isolated, or has not returned from a planned outage. It starts as a warning if the node was powered off in maintenance mode with non-HA guests running. Channels receive it after 20s if the node still responds.',
    severities: ['warning', 'critical'],
    remedy: remedy.step(
      "Check the node's power and network. The row offers to recover the guests on shared storage, and to wake the node.",
    ),
    area: 'nodes',
    order: 30,
    outageRole: 'nodeOutage',
    inputs: {
      sections: ['status', 'haStatus'],
      coversOfflineNodes: true,
      // The alarm about a partition can replace that of an isolated node.
      isKnown: (context, recordId) =>
        haveRejoinedNodesReported(context) && !isIsolated(context.source.node(recordId ?? '')),
    },
    hasGuestsDown: true,
    notification: { kind: 'node', settleMs: 5_000 },
    channelSettleMs: 0,
    harms: ['guestDuplicated'],
  },
  nodeFailing: {
    name: 'Node failing',
    description: 'The LRM of an online node has lost its lock or does not respond.',
    severities: ['critical'],
    remedy: remedy.command('Check the HA service on the node.', 'systemctl status pve-ha-lrm'),
    area: 'nodes',
    order: 40,
    outageRole: 'nodeSymptom',
    inputs: guestInputs,
    impairsGuests: true,
    usesFirstSeenTime: true,
    notification: { kind: 'node', settleMs: 15_000 },
  },
  nodeRemoved: {
    name: 'Guests on removed node',
    shortLabel: 'Node removed',
    description:
      'Guests are still assigned to a node that was removed from the cluster. It is critical if one was last seen running.',
    severities: ['warning', 'critical'],
    remedy: remedy.command(
      'Confirm that the node was removed, and move the configurations of its guests.',
      'pvecm status',
    ),
    area: 'nodes',
    order: 115,
    outageRole: 'independent',
    inputs: { sections: ['status', 'resources'] },
    scope: 'guests',
    isUrgentWarning: true,
    notification: { kind: 'node', settleMs: 5_000 },
  },
  plannedOutage: {
    name: 'Planned outage',
    description: 'A node is joining, is rebooting, was shut down cleanly, or is off for maintenance.',
    severities: ['info', 'critical'],
    remedy: remedy.step('Wait for the node, or wake it.'),
    area: 'nodes',
    order: 120,
    outageRole: 'nodeOutage',
    inputs: {
      sections: ['status', 'haStatus'],
      coversOfflineNodes: true,
      isKnown: haveRejoinedNodesReported,
    },
    isInformational: true,
    escalates: true,
    hasGuestsDown: true,
  },
  guestsStarting: {
    name: 'Guests starting',
    description:
      'A node is back, but some of its guests have not started yet. After a brief outage of a flapping node, channels receive it at once as critical.',
    severities: ['info'],
    remedy: remedy.step(
      'Start the guests that are not set to start at boot. The alarm offers that for those guests.',
    ),
    area: 'nodes',
    order: 130,
    outageRole: 'guestOutage',
    inputs: guestInputs,
    isInformational: true,
    hasGuestsDown: true,
  },
  nodeFlapping: {
    name: 'Node flapping',
    description:
      'A node has dropped out of its cluster three times without a clean shutdown, with less than 30 minutes between outages. The alarm ends once the node is stable for 30 minutes.',
    severities: ['warning'],
    remedy: remedy.command(
      'Check the Corosync links. Drain the node until they are stable.',
      'journalctl -u corosync -e',
    ),
    area: 'nodes',
    order: 140,
    outageRole: 'independent',
    // Another aggregator may have seen more disconnects than this one, so wait until the node is stable.
    inputs: {
      sections: ['status'],
      coversOfflineNodes: true,
      isKnown: (context, recordId) =>
        context.source.departuresOf(recordId ?? '') === undefined &&
        !hasLeftGuestsBehind(context, recordId ?? ''),
    },
    isUrgentWarning: true,
    notification: { kind: 'node', settleMs: 0 },
  },
  nodeExhausted: {
    name: 'Node overloaded',
    description: "A node's memory or CPU has been above a threshold for two minutes.",
    severities: ['warning', 'critical'],
    remedy: remedy.operation('Migrate guests to another node.'),
    area: 'nodes',
    order: 240,
    outageRole: 'transientEffect',
    inputs: nodeInputs,
    escalates: true,
    notification: { kind: 'capacity', settleMs: 0 },
  },
  nodeUnresponsive: {
    name: 'Node not reporting',
    description:
      'An online node reports no LRM status or no statistics, or its uptime has stood still for a minute.',
    severities: ['warning'],
    remedy: remedy.command(
      'Check the statistics service. A storage that hangs can block it.',
      'systemctl status pvestatd',
    ),
    area: 'nodes',
    order: 250,
    outageRole: 'nodeSymptom',
    inputs: nodeInputs,
    impairsGuests: true,
    channelSettleMs: 90_000,
  },
  rollingUpdatePaused: {
    name: 'Rolling update stalled',
    shortLabel: 'Update stalled',
    description: 'A rolling update is paused, or has been waiting at one step for 30 minutes.',
    severities: ['warning'],
    remedy: remedy.step('Open the rolling update, and resume or cancel it.'),
    area: 'nodes',
    order: 260,
    outageRole: 'independent',
    inputs: { sections: [], worksWithoutQuorum: true },
    isUrgentWarning: true,
    notification: { kind: 'node', settleMs: 0 },
  },
  nodeWarning: {
    name: 'Node warning',
    description: "A node's clock is out of sync, or its drain is blocked.",
    severities: ['warning'],
    remedy: remedy.step('Synchronize the clock, or drain the node.'),
    area: 'nodes',
    order: 480,
    outageRole: 'nodeSymptom',
    inputs: { sections: placementSections, isKnown: ({ isPredictionPending }) => !isPredictionPending },
    isRisk: true,
    channelSettleMs: 60_000,
  },
  certificateExpiry: {
    name: 'Certificate expiry',
    description:
      "A node's certificate expires within 14 days, and is in the last quarter of its validity. It is critical once it has expired.",
    severities: ['warning', 'critical'],
    remedy: remedy.command('Renew the certificate.'),
    area: 'nodes',
    order: 490,
    outageRole: 'independent',
    inputs: {
      sections: [],
      isKnown: ({ cluster, source }, recordId) =>
        cluster.certificateExpiryMs !== null &&
        !cluster.unreadCertificates?.includes(source.node(recordId ?? '')?.name ?? ''),
    },
    isRisk: true,
    escalates: true,
  },
  nodeRestarted: {
    name: 'Node restarted',
    description:
      'A node restarted without a shutdown, and no other node saw it leave, as in a power cut. The alarm lasts 30 minutes.',
    severities: ['warning'],
    remedy: remedy.command(
      'Read the journal of the previous boot, and check the power supply.',
      'journalctl -b -1 -e',
    ),
    area: 'nodes',
    order: 145,
    outageRole: 'independent',
    inputs: {
      sections: ['status', 'resources'],
      isKnown: (context, recordId) => wasChecked(context, 'restarts', recordId),
    },
    isPastEvent: true,
    notification: { kind: 'node', settleMs: 0 },
  },
  nodeReturned: {
    name: 'Node back after a crash',
    description:
      'A node that was reported as offline is back, and it had restarted without a shutdown. The alarm quotes the end of its previous boot, and lasts 30 minutes.',
    severities: ['info'],
    remedy: remedy.command(
      'Read the journal of the previous boot, and check the power supply.',
      'journalctl -b -1 -e',
    ),
    area: 'nodes',
    order: 146,
    outageRole: 'independent',
    inputs: {
      sections: ['status', 'resources'],
      isKnown: (context, recordId) => wasChecked(context, 'restarts', recordId),
    },
    isInformational: true,
  },
  clockDrift: {
    name: 'Clock drift',
    description:
      "A node's clock is 10s off from the others, or all clocks are two minutes off from the aggregator's.",
    severities: ['warning'],
    remedy: remedy.command('Check the time service.', 'chronyc tracking'),
    area: 'nodes',
    order: 482,
    outageRole: 'independent',
    inputs: {
      sections: ['status'],
      isKnown: (context, recordId) =>
        wasChecked(context, 'clock', recordId) &&
        context.source.node(recordId ?? '')?.lrm?.state !== 'clockDrift',
    },
    isRisk: true,
    notification: { kind: 'node', settleMs: 90_000 },
  },
  serviceStopped: {
    name: 'Service stopped',
    description: 'An essential service of a node is enabled but not running.',
    severities: ['warning'],
    remedy: remedy.operation('Start the service.'),
    area: 'nodes',
    order: 484,
    outageRole: 'independent',
    inputs: {
      sections: ['status'],
      isKnown: (context, recordId, name) =>
        wasChecked(context, 'services', recordId) &&
        !context.cluster.checks?.stoppedServices.some(
          ({ node, service }) => service === name && node === context.source.node(recordId ?? '')?.name,
        ),
    },
    isRisk: true,
    notification: { kind: 'node', settleMs: 0 },
  },
} as const satisfies AlarmKindDefinitions;
