import assert from 'node:assert/strict';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { connectNodes } from './support/connectNodes.ts';
import { terminalText } from './support/terminalText.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

const waitMs = 60_000;
const mostSteps = 3;

/** Each job begins at the row that shows the guest, node or cluster. A step is a choice in a menu or list, or an answer. */
describe('everyday jobs from the row where the trouble shows', function () {
  this.timeout(300_000);
  let simulator: Simulator;
  let workbench: Workbench;
  let steps = 0;

  before(async () => {
    simulator = await startSimulator({
      ...{ clusters: ['lab', 'edge'], calm: true, ownAddresses: true, speed: 10 },
    });
    workbench = await launchWorkbench({
      settings: {
        'security.workspace.trust.enabled': false,
        'proxbox.notifications.guests': false,
        // Text as elements, which a test can read.
        'terminal.integrated.gpuAcceleration': 'off',
      },
      viewport: { width: 1300, height: 1300 },
    });
    await workbench.openViewContainer('Proxbox');
    await connectNodes(workbench, simulator, 'edge', { connectionName: 'Edge', row: 'edge-01' });
    await connectNodes(workbench, simulator, 'lab');
    await workbench.turnOnWrites('lab');
    await clusters().collapse('edge-01');
    await clusters().expand('lab');
    await clusters().expand('Nodes');
    await clusters().expand('Guests without HA');
  });
  beforeEach(() => {
    steps = 0;
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') {
      await workbench.screenshot('operate-failure');
      // A menu or list that is still open would take the clicks of the next job.
      for (let open = 0; open < 3; open += 1) await workbench.page.keyboard.press('Escape');
    } else assert.ok(steps > 0 && steps <= mostSteps, `${steps} steps`);
  });
  after(async () => {
    await workbench.close();
    await simulator.close();
  });

  const clusters = () => workbench.tree('Clusters');
  const lab = () => simulator.world.cluster('lab').world;
  const guest = (vmid: number) => {
    const found = lab().guests.get(vmid);
    assert.ok(found);
    return found;
  };
  const menu = async (row: string, entry: string): Promise<void> => {
    steps += 1;
    await clusters().chooseInContextMenu(row, entry);
  };
  const answer = async (question: RegExp, button: string): Promise<void> => {
    steps += 1;
    const dialog = workbench.page.locator('.monaco-dialog-box', { hasText: question });
    await dialog.waitFor({ timeout: waitMs });
    await workbench.screenshot(`operate-question-${button.toLowerCase().replaceAll(/\W+/g, '-')}`);
    await dialog.getByText(button, { exact: true }).click();
  };
  const typeName = async (question: RegExp, name: string): Promise<void> => {
    steps += 1;
    await workbench.answerBox(question, name);
  };
  const command = async (title: string): Promise<void> => {
    steps += 1;
    await workbench.runCommand(title);
  };
  const pick = async (label: RegExp, filter?: string): Promise<void> => {
    steps += 1;
    await workbench.choose(label, filter);
  };
  const says = (expected: RegExp, withinMs?: number): Promise<void> => workbench.notice(expected, withinMs);
  const shows = async (row: string, state: string): Promise<void> => {
    await clusters().waitForRow(row, ({ description }) => description.includes(state));
  };

  it('shuts a guest down', async () => {
    await menu('251 netbox', 'Shut Down…');
    await answer(/Its services are down until somebody starts it again/, 'Shut Down');
    await says(/ct 251 netbox: Shut down/);
    await shows('251 netbox', 'stopped');
  });

  it('starts a guest', async () => {
    await menu('251 netbox', 'Start');
    await says(/ct 251 netbox: Started/);
    await shows('251 netbox', 'running');
  });

  it('restarts a guest', async () => {
    await menu('251 netbox', 'Reboot…');
    await answer(/Its services are down until it is back/, 'Reboot');
    await says(/ct 251 netbox: Restarted/);
  });

  it('starts a guest that should be running', async () => {
    // Nobody has asked this one to stop.
    Object.assign(guest(250), { status: 'stopped', startedAtMs: null });
    await shows('250 tools', 'stopped by itself');
    await menu('250 tools', 'Start');
    await says(/ct 250 tools: Started/);
    await shows('250 tools', 'running');
  });

  it('takes a snapshot before a change', async () => {
    await menu('251 netbox', 'Take Snapshot…');
    const box = workbench.quickInput().filter({ hasText: /Take Snapshot/ });
    await box.waitFor({ timeout: waitMs });
    await workbench.screenshot('operate-snapshot');
    steps += 1;
    await workbench.page.keyboard.press('Enter');
    await says(/Snapshot before-\d{4}-\d\d-\d\d-\d{4} taken/);
  });

  it('moves a guest to the node with the most memory left', async () => {
    await menu('251 netbox', 'Migrate…');
    const list = workbench.quickInput().getByText(/of memory free afterwards/);
    await list.first().waitFor({ timeout: waitMs });
    await workbench.screenshot('operate-migrate');
    steps += 1;
    await workbench.page.keyboard.press('Enter');
    await answer(/moved and started again/, 'Migrate');
    await says(/ct 251 netbox: Moved to pve\d/);
  });

  it('opens the console of a guest', async () => {
    await menu('251 netbox', 'Open Console');
    await terminalText(workbench, /netbox login: /);
  });

  it('opens the page of a guest in Proxmox', async () => {
    await menu('251 netbox', 'Open in Proxmox');
    const opened = workbench.page.context().waitForEvent('page', { timeout: waitMs });
    await answer(/lxc.{1,3}251/, 'Open');
    await (await opened).close();
  });

  it('adds a guest to HA', async () => {
    steps += 1;
    await clusters().openContextMenu('251 netbox');
    const entry = (label: string) =>
      workbench.page.locator('.monaco-menu .action-label', { hasText: label }).first();
    await entry('High Availability').hover();
    await entry('Add to HA…').waitFor({ timeout: waitMs });
    await workbench.screenshot('operate-ha-menu');
    await entry('Add to HA…').click();
    await pick(/No group/);
    await says(/ct 251 netbox: HA manages it now/);
  });

  it('says why HA gave up on a guest, and clears the error', async () => {
    const { world } = simulator;
    const task = lab().tasks.start('pve3', 'qmstart', '104', world.nowMs);
    lab().tasks.finish(task, world.nowMs + 1_000, 'no such dongle');
    world.command('lab', (behaviour, nowMs) =>
      behaviour.setHaResource('vm:104', { crmState: 'error' }, nowMs),
    );
    await waitUntil(
      'the error',
      async () => (await offered('vm:104 cad-licence')).includes('Recover from HA Error…'),
      waitMs,
    );
    await menu('vm:104 cad-licence', 'Recover from HA Error…');
    // If the tree is redrawn while the menu is open, the editor drops the row and the command asks for the guest.
    const picker = workbench.page.getByPlaceholder('Recover which guest?');
    await picker.or(workbench.page.locator('.monaco-dialog-box')).first().waitFor({ timeout: waitMs });
    if (await picker.isVisible()) await pick(/104 cad-licence/);
    await answer(/qmstart at \d\d:\d\d failed, no such dongle/, 'Recover');
    await says(/cad-licence: HA has it started/);
  });

  it('finds the tasks that failed last night, with the log of one', async () => {
    await menu('lab', 'Failed Tasks');
    const page = await workbench.webviewFrame('Failed tasks');
    const row = page.locator('tbody tr', { hasText: 'no such dongle' }).first();
    await row.waitFor({ timeout: waitMs });
    await workbench.screenshot('operate-failed-tasks');
    steps += 1;
    await row.locator('a').first().click();
    await workbench.page
      .locator('.tab', { hasText: /qmstart|104/ })
      .first()
      .waitFor({ timeout: waitMs });
  });

  it('finds the cluster with the least memory', async () => {
    await command('Proxbox: Capacity');
    const page = await workbench.webviewFrame('Capacity');
    const first = page.locator('#clusters tbody tr[data-id]').first();
    await first.filter({ hasText: 'edge' }).waitFor({ timeout: waitMs });
  });

  it('finds a guest by its address', async () => {
    await command('Proxbox: Search Everything…');
    await pick(/251 netbox/, '10.50.1.2');
    await workbench.page.locator('.tab', { hasText: 'netbox' }).first().waitFor({ timeout: waitMs });
  });

  it('has everything off in the menu of a guest that a backup holds, and says so', async () => {
    guest(251).lock = 'backup';
    // It has HA by now.
    await clusters().expand('HA Resources');
    await shows('ct:251 netbox', 'locked (backup)');
    assert.ok((await offered('ct:251 netbox')).includes('Unlock…'));
    await clusters().openContextMenu('ct:251 netbox');
    const off = workbench.page.locator('.monaco-menu .action-item.disabled .action-label');
    await off.first().waitFor({ timeout: waitMs });
    await workbench.screenshot('operate-locked');
    const labels = (await off.allInnerTexts()).map((text) => text.trim());
    assert.ok(labels.includes('Shut Down…') && !labels.includes('Unlock…'), labels.join());
    await workbench.page.keyboard.press('Escape');
    guest(251).lock = null;
    steps = 1;
  });

  it('puts a node into maintenance, and watches it drain', async () => {
    await menu('pve1', 'Enter Maintenance in Terminal…');
    await terminalText(
      workbench,
      /ssh root@127\.1\.0\.1 ha-manager crm-command node-maintenance enable pve1/,
    );
    // Enter would send it to a real node: the shell is played here.
    steps += 1;
    const maintain = (isOn: boolean) =>
      simulator.world.command('lab', (behaviour, nowMs) => behaviour.setNodeMaintenance('pve1', isOn, nowMs));
    maintain(true);
    await shows('pve1', 'drained');
    maintain(false);
    await shows('pve1', 'active');
  });

  it('drains a node after its name was typed, and knows the way back', async () => {
    const there = (): string =>
      [...(lab().guestsByNode.get('pve2') ?? [])]
        .map(({ vmid }) => vmid)
        .sort()
        .join();
    const before = there();
    await menu('pve2', 'Drain Node…');
    await answer(/Drain pve2\?/, 'Drain…');
    await typeName(/Drain pve2/, 'pve2');
    // HA takes up its orders in its own time.
    await says(/(\d+) of \1 guests done\./, 180_000);
    await workbench.screenshot('operate-drained');
    assert.notEqual(there(), before);
    assert.ok(steps <= mostSteps);
    steps = 0;
    await menu('pve2', 'Bring Guests Back…');
    await answer(/Bring guests back to pve2/, 'Bring Back');
    await waitUntil('the guests to be back', async () => there() === before, 180_000);
  });

  /** What the menu of a row offers. */
  async function offered(row: string): Promise<string[]> {
    const labels = await clusters().openContextMenu(row);
    await workbench.page.keyboard.press('Escape');
    await workbench.page.locator('.monaco-menu').first().waitFor({ state: 'hidden' });
    return labels;
  }
});
