import { showInfo } from '../../dialogs.ts';
import type { Services } from '../../services.ts';
import { demoCommandMessages } from './demoCommandMessages.ts';
import { nodePath, pickDemoNode } from './pickDemoNode.ts';
import { postToSimulator } from './simulatorAdmin.ts';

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
