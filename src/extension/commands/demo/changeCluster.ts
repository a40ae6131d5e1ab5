import { UserFacingError } from '../../../ui/host/userFacingError.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { demoClusterName, pickDemoCluster } from './demoClusters.ts';
import { demoCommandMessages } from './demoCommandMessages.ts';
import { demoConnectionId, postToSimulator } from './simulatorAdmin.ts';

/** The demo command that triggers a cluster-wide event in the simulator, such as a loss of quorum. */

interface ClusterEvent {
  readonly label: string;
  readonly detail: string;
  /** Requests to send to the simulator. Each path is relative to the cluster. */
  readonly steps: (nodes: readonly string[]) => readonly (readonly [path: string, body: unknown])[];
}

const partition = (nodes: readonly string[], isolated: boolean) =>
  nodes.map((node) => [`nodes/${encodeURIComponent(node)}/partition`, { isolated }] as const);

const clusterEvents: readonly ClusterEvent[] = [
  {
    label: `$(error) ${demoCommandMessages.loseQuorum()}`,
    detail: demoCommandMessages.loseQuorumDetail(),
    steps: (nodes) => partition(nodes.slice(Math.ceil(nodes.length / 2) - 1), true),
  },
  {
    label: `$(pass) ${demoCommandMessages.restoreQuorum()}`,
    detail: demoCommandMessages.restoreQuorumDetail(),
    steps: (nodes) => partition(nodes, false),
  },
  {
    label: `$(plug) ${demoCommandMessages.connectQdevice()}`,
    detail: demoCommandMessages.connectQdeviceDetail(),
    steps: () => [['qdevice', { state: 'connected' }]],
  },
  {
    label: `$(debug-disconnect) ${demoCommandMessages.disconnectQdevice()}`,
    detail: demoCommandMessages.disconnectQdeviceDetail(),
    steps: () => [['qdevice', { state: 'disconnected' }]],
  },
  {
    label: `$(shield) ${demoCommandMessages.disarmFreeze()}`,
    detail: demoCommandMessages.disarmFreezeDetail(),
    steps: () => [['ha/disarm', { mode: 'freeze' }]],
  },
  {
    label: `$(shield) ${demoCommandMessages.disarmIgnore()}`,
    detail: demoCommandMessages.disarmIgnoreDetail(),
    steps: () => [['ha/disarm', { mode: 'ignore' }]],
  },
  {
    label: `$(shield) ${demoCommandMessages.arm()}`,
    detail: demoCommandMessages.armDetail(),
    steps: () => [['ha/arm', undefined]],
  },
];

/** Prompts for a simulated cluster and an event, such as a loss of quorum, and triggers the event. */
export async function changeCluster(services: Services): Promise<void> {
  const connectionId = demoConnectionId(services);
  const nodes = services.registry.active.get(connectionId)?.connection.store.list('nodes') ?? new Map();
  const byCluster = new Map<string, string[]>();
  for (const { cluster, name } of nodes.values())
    byCluster.set(cluster, [...(byCluster.get(cluster) ?? []), name]);
  if (byCluster.size === 0) throw new UserFacingError(demoCommandMessages.notLoaded());
  const cluster = await pickDemoCluster(
    services,
    connectionId,
    [...byCluster.keys()].sort(),
    demoCommandMessages.selectCluster(),
  );
  if (cluster === undefined) return;
  const event = await showQuickPick([...clusterEvents], {
    title: demoCommandMessages.clusterTitle({ cluster: demoClusterName(services, connectionId, cluster) }),
    placeHolder: demoCommandMessages.selectEvent(),
  });
  for (const [path, body] of event?.steps((byCluster.get(cluster) ?? []).sort()) ?? [])
    await postToSimulator(services, connectionId, `/clusters/${encodeURIComponent(cluster)}/${path}`, body);
}
