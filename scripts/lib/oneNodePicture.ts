import { startSimulator } from '../../src/simulator/simulator.ts';
import { guestTableMessages } from '../../src/ui/guestTable/guestTableMessages.ts';
import { overviewMessages } from '../../src/ui/overview/overviewMessages.ts';
import { connectNodes } from '../../test/e2e/support/connectNodes.ts';
import { launchWorkbench } from '../../test/e2e/support/workbench.ts';
import { homeNodeSpec } from '../../test/support/homeNode.ts';

/** Returns a picture of the Overview of one node in the editor. */
export async function oneNodePicture(): Promise<Buffer> {
  const simulator = await startSimulator({
    specs: [homeNodeSpec()],
    healthy: true,
    noActivity: true,
    perNodeAddresses: true,
  });
  const workbench = await launchWorkbench({ viewport: { width: 1440, height: 900 } });
  try {
    await workbench.openViewContainer('Proxbox');
    await connectNodes(workbench, simulator, 'home', { row: 'edge-01' });
    const frame = await workbench.webviewFrame(overviewMessages.title());
    await frame.locator('#attention tbody tr').first().waitFor();
    await frame.locator('tr[data-id$="/218"] [data-column=disk] .meter').waitFor();
    await frame.getByText(guestTableMessages.notLoadedCell()).first().waitFor({ state: 'detached' });
    await workbench.runCommand('Notifications: Clear All Notifications');
    await workbench.page.mouse.move(2, 400);
    return await workbench.page.screenshot();
  } finally {
    await workbench.close();
    await simulator.close();
  }
}
