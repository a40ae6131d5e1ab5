import { showInfo } from '../../dialogs.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { demoCommandMessages } from './demoCommandMessages.ts';
import { nodePath, pickDemoNode } from './pickDemoNode.ts';
import { postToSimulator } from './simulatorAdmin.ts';

/** The demo commands that trigger an event on one simulated node, such as a network disconnection. */

interface NodeEvent {
  readonly label: string;
  readonly detail: string;
  readonly action: string;
  readonly body: unknown;
}

const nodeEvents: readonly NodeEvent[] = [
  {
    label: `$(debug-disconnect) ${demoCommandMessages.disconnectNetwork()}`,
    detail: demoCommandMessages.disconnectNetworkDetail(),
    action: 'partition',
    body: { isolated: true },
  },
  {
    label: `$(plug) ${demoCommandMessages.reconnectNetwork()}`,
    detail: demoCommandMessages.reconnectNetworkDetail(),
    action: 'partition',
    body: { isolated: false },
  },
  {
    label: `$(tools) ${demoCommandMessages.enterMaintenance()}`,
    detail: demoCommandMessages.enterMaintenanceDetail(),
    action: 'maintenance',
    body: { enabled: true },
  },
  {
    label: `$(check) ${demoCommandMessages.leaveMaintenance()}`,
    detail: demoCommandMessages.leaveMaintenanceDetail(),
    action: 'maintenance',
    body: { enabled: false },
  },
  {
    label: `$(debug-restart) ${demoCommandMessages.reboot()}`,
    detail: demoCommandMessages.rebootDetail(),
    action: 'shutdown',
    body: { kind: 'reboot' },
  },
  {
    label: `$(dashboard) ${demoCommandMessages.addLoad()}`,
    detail: demoCommandMessages.addLoadDetail(),
    action: 'load',
    body: { share: 1 },
  },
  {
    label: `$(pulse) ${demoCommandMessages.removeLoad()}`,
    detail: demoCommandMessages.removeLoadDetail(),
    action: 'load',
    body: { share: 0.05 },
  },
];

/** Prompts for a simulated node and an event, such as a network failure, and triggers the event. */
export async function changeNode(services: Services, argument: unknown): Promise<void> {
  const node = await pickDemoNode(services, argument, demoCommandMessages.selectNode(), () => true);
  if (node === undefined) return;
  const event = await showQuickPick([...nodeEvents], {
    title: demoCommandMessages.nodeTitle({ node: node.name, cluster: node.clusterName }),
    placeHolder: demoCommandMessages.selectEvent(),
  });
  if (event !== undefined)
    await postToSimulator(services, node.connectionId, nodePath(node, event.action), event.body);
}

/** Powers a simulated node off or on, to demonstrate a node failure. */
export async function setNodePower(services: Services, argument: unknown, on: boolean): Promise<void> {
  const placeholder = on
    ? demoCommandMessages.selectNodeToPowerOn()
    : demoCommandMessages.selectNodeToPowerOff();
  const node = await pickDemoNode(services, argument, placeholder, ({ online }) => (online === false) === on);
  if (node === undefined) return;
  await postToSimulator(services, node.connectionId, nodePath(node, 'power'), { on });
  // The tree shows no change while the node boots.
  if (on) void showInfo(demoCommandMessages.booting({ node: node.name }));
}
