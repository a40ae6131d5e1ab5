import assert from 'node:assert/strict';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { consequenceMessages } from '../../src/aggregator/changes/checks/consequences/consequenceMessages.ts';
import { effectMessages } from '../../src/aggregator/changes/checks/findings/findingMessages.ts';
import { haStepMessages } from '../../src/aggregator/changes/workflows/operations/haStepMessages.ts';
import { migrationCheckMessages } from '../../src/aggregator/changes/workflows/operations/migrationCheckMessages.ts';
import { guestOperationMessages } from '../../src/contract/operate/guest/guestOperationMessages.ts';
import { operations } from '../../src/contract/operate/operations.ts';
import { guestStateMessages } from '../../src/domain/states/guestStateMessages.ts';
import { nodeStateMessages } from '../../src/domain/states/nodeStateMessages.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { capacityMessages } from '../../src/ui/capacity/capacityMessages.ts';
import { runStateMessages } from '../../src/ui/changes/runStateMessages.ts';
import { haCommandMessages } from '../../src/ui/flows/operations/haCommandMessages.ts';
import { operationCommandMessages } from '../../src/ui/flows/operations/operationCommandMessages.ts';
import { formMessages } from '../../src/ui/forms/formMessages.ts';
import { historyPageMessages } from '../../src/ui/history/historyPageMessages.ts';
import { haImpactMessages } from '../../src/ui/operations/haImpactMessages.ts';
import { treeMessages } from '../../src/ui/tree/treeMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { containerTitle, vmTitle } from '../support/guestLabels.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { answerRowPicker } from './support/answerRowPicker.ts';
import { connectNodes } from './support/connectNodes.ts';
import { closeMenus } from './support/contextMenu.ts';
import { waitMs } from './support/locators.ts';
import { waitForTerminalText } from './support/waitForTerminalText.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

const maxSteps = 3;
const netbox = containerTitle(251, 'netbox');

/**
 * Each job starts at the row of a guest, node or cluster. A step is one selection in a menu or list, or one answer to
 * a prompt.
 */
describe('everyday jobs, started from a row of the tree', function () {
  this.timeout(300_000);
  let simulator: Simulator;
  let workbench: Workbench;
  let steps = 0;
  let stopWatchingForPicker = (): Promise<void> => Promise.resolve();

  before(async () => {
    simulator = await startSimulator({
      clusters: ['lab', 'edge'],
      noActivity: true,
      perNodeAddresses: true,
      speed: 10,
    });
    workbench = await launchWorkbench({
      settings: { 'proxbox.notifications.guests': false },
      viewport: { width: 1300, height: 1300 },
    });
    await workbench.openViewContainer('Proxbox');
    await connectNodes(workbench, simulator, 'edge', { row: 'edge-01' });
    await connectNodes(workbench, simulator, 'lab');
    await workbench.turnOnWrites('lab');
    await clusters().collapse('edge-01');
    await clusters().expand('lab');
    await clusters().expand(treeMessages.nodes());
    for (const node of ['pve1', 'pve2', 'pve3']) await clusters().expand(node);
  });
  beforeEach(() => {
    steps = 0;
  });
  afterEach(async function () {
    await stopWatchingForPicker();
    if (this.currentTest?.state !== 'failed') assert.ok(steps > 0 && steps <= maxSteps, `${steps} steps`);
  });
  cleanUpAfterFailure(() => workbench);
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
    await stopWatchingForPicker();
    await clusters().chooseInContextMenu(row, entry);
    stopWatchingForPicker = answerRowPicker(workbench, row.replace(/^(vm|ct):/, ''));
  };
  const answer = async (question: RegExp, button: string): Promise<void> => {
    steps += 1;
    const dialog = workbench.page.locator('.monaco-dialog-box', { hasText: question });
    await dialog.waitFor();
    await workbench.saveForReview(`operate-question-${button.toLowerCase().replaceAll(/\W+/g, '-')}`);
    await dialog.getByText(button, { exact: true }).click();
  };
  const typeName = async (question: RegExp, name: string): Promise<void> => {
    steps += 1;
    await workbench.fillInputBox(question, name);
  };
  const command = async (title: string): Promise<void> => {
    steps += 1;
    await workbench.runCommand(title);
  };
  const pick = async (label: RegExp): Promise<void> => {
    steps += 1;
    await workbench.choose(label);
  };
  const submitSnapshot = async (subject: string): Promise<void> => {
    const { title } = operations.snapshot;
    const frame = await workbench.webviewFrame(
      `${title}: ${formMessages.onCluster({ subject, cluster: 'lab' })}`,
    );
    steps += 1;
    await workbench.saveForReview('operate-snapshot');
    await frame.getByRole('button', { name: title }).click();
  };
  const expectNotification = (expected: RegExp, withinMs?: number): Promise<void> =>
    workbench.waitForNotification(expected, withinMs);
  const expectState = async (row: string, state: string): Promise<void> => {
    await clusters().waitForRow(row, ({ ariaLabel }) => ariaLabel.includes(state));
  };

  it('shuts a guest down', async () => {
    await menu('netbox (CT 251)', 'Shut Down Guest…');
    await answer(inOrder(effectMessages.shutsDown.finding().value), operations.shutdown.title);
    await expectNotification(inOrder(`${netbox}: ${guestOperationMessages.shutDown()}`));
    await expectState('netbox (CT 251)', guestStateMessages.stopped());
  });

  it('starts a guest', async () => {
    await menu('netbox (CT 251)', 'Start Guest');
    await expectNotification(inOrder(`${netbox}: ${guestOperationMessages.started()}`));
    await expectState('netbox (CT 251)', guestStateMessages.running());
  });

  it('restarts a guest', async () => {
    await menu('netbox (CT 251)', 'Reboot Guest…');
    await answer(inOrder(effectMessages.reboots.finding().value), operations.reboot.title);
    await expectNotification(inOrder(`${netbox}: ${guestOperationMessages.rebooted()}`));
  });

  it('starts a guest that should be running', async () => {
    // Stop the guest without a Proxmox task.
    Object.assign(guest(250), { status: 'stopped', startedAtMs: null });
    await expectState('tools (CT 250)', guestStateMessages.stoppedUnexpectedly());
    await menu('tools (CT 250)', 'Start Guest');
    await expectNotification(inOrder(`${containerTitle(250, 'tools')}: ${guestOperationMessages.started()}`));
    await expectState('tools (CT 250)', guestStateMessages.running());
  });

  it('takes a snapshot before a change', async () => {
    await menu('netbox (CT 251)', 'Take Snapshot…');
    await submitSnapshot(netbox);
    await expectNotification(
      messagePattern(guestOperationMessages.snapshotTaken, { name: /before-\d{4}-\d\d-\d\d-\d{4}/ }),
    );
  });

  it('migrates a guest to the node with the most free memory', async () => {
    await menu('netbox (CT 251)', 'Migrate Guest…');
    const list = workbench.quickInput().getByText(messagePattern(migrationCheckMessages.memoryFree));
    await list.first().waitFor();
    await workbench.saveForReview('operate-migrate');
    steps += 1;
    await workbench.page.keyboard.press('Enter');
    await answer(
      inOrder(effectMessages.restartsElsewhere.finding({ target: 'pve' }).value),
      operations.migrate.title,
    );
    await expectNotification(
      inOrder(`${netbox}: `, messagePattern(guestOperationMessages.migrated, { target: /pve\d/ })),
    );
  });

  it('opens the page of a guest in Proxmox', async () => {
    await menu('netbox (CT 251)', 'More Actions…');
    await workbench.choose(/Open in Proxmox/, 'Open in Proxmox');
    const opened = workbench.page.context().waitForEvent('page');
    await answer(/lxc.{1,3}251/, 'Open');
    await (await opened).close();
  });

  it('adds a guest to HA', async () => {
    await menu('netbox (CT 251)', 'Add Guest to HA…');
    await pick(messagePattern(haCommandMessages.noGroup));
    const { label } = consequenceMessages.cannotFailOver.finding({ guest: '', failed: '', reason: '' });
    await answer(inOrder(label), operations.add_to_ha.title);
    await expectNotification(inOrder(`${netbox}: ${haStepMessages.added()}`));
  });

  it('shows why a guest is in the HA error state, and clears the error', async () => {
    const { world } = simulator;
    const task = lab().tasks.start('pve3', 'qmstart', '104', world.nowMs);
    lab().tasks.finish(task, world.nowMs + 1_000, 'no such dongle');
    world.command('lab', (behavior, nowMs) => behavior.setHaResource('vm:104', { crmState: 'error' }, nowMs));
    await waitUntil(
      'the error',
      async () => (await menuLabels('cad-licence (VM 104)')).includes('Recover from HA Error…'),
      waitMs,
    );
    await menu('cad-licence (VM 104)', 'Recover from HA Error…');
    await answer(
      messagePattern(haImpactMessages.taskFailedAt, {
        task: 'qmstart',
        time: /\d\d:\d\d/,
        status: 'no such dongle',
      }),
      haCommandMessages.recover(),
    );
    await expectNotification(
      inOrder(`${vmTitle(104, 'cad-licence')}: ${haStepMessages.stateSet({ state: 'started' })}`),
    );
  });

  it('lists the failed tasks and opens the log of one', async () => {
    await menu('lab', 'Go To > Show Failed Tasks');
    const subtitle = historyPageMessages.subtitle({ scope: 'lab', range: historyPageMessages.lastNight() });
    const page = await workbench.webviewFrame(historyPageMessages.tab({ subtitle }));
    const row = page.locator('tbody tr', { hasText: 'no such dongle' }).first();
    await row.waitFor();
    await workbench.saveForReview('operate-failed-tasks');
    steps += 1;
    await row.locator('a').first().click();
    await workbench.page
      .locator('.tab', { hasText: /qmstart|104/ })
      .first()
      .waitFor();
  });

  it('finds the cluster with the least memory', async () => {
    await command('Proxbox: Show Capacity');
    const page = await workbench.webviewFrame(capacityMessages.title());
    const first = page.locator('#clusters tbody tr[data-id]').first();
    await first.filter({ hasText: 'edge' }).waitFor();
  });

  it('disables the operations of a guest that a backup has locked', async () => {
    guest(251).lock = 'backup';
    // An earlier test has added the guest to HA.
    await clusters().expand(treeMessages.haResources());
    await expectState('netbox (CT 251)', guestStateMessages.locked({ lock: 'backup' }));
    assert.ok((await menuLabels('netbox (CT 251)')).includes('Unlock Guest…'));
    await clusters().openContextMenu('netbox (CT 251)');
    const disabled = workbench.page.locator('.monaco-menu .action-item.disabled .action-label');
    await disabled.first().waitFor();
    await workbench.saveForReview('operate-locked');
    const labels = (await disabled.allInnerTexts()).map((text) => text.trim());
    assert.ok(labels.includes('Migrate Guest…') && !labels.includes('Unlock Guest…'), labels.join());
    await workbench.page.keyboard.press('Escape');
    guest(251).lock = null;
    steps = 1;
  });

  it('puts a node into maintenance, and watches it drain', async () => {
    await menu('pve1', 'Maintenance > Enter Maintenance Mode…');
    await waitForTerminalText(
      workbench,
      /ssh root@127\.1\.0\.1 ha-manager crm-command node-maintenance enable pve1/,
    );
    // Pressing Enter would connect to a real node, so the simulator performs the command instead.
    steps += 1;
    const maintain = (isOn: boolean) =>
      simulator.world.command('lab', (behavior, nowMs) => behavior.setNodeMaintenance('pve1', isOn, nowMs));
    maintain(true);
    // An earlier test has added netbox to HA, so HA moves every running guest of the node.
    const drained = nodeStateMessages.drained();
    await clusters().waitForRow('pve1', ({ description }) => description === drained);
    maintain(false);
    await clusters().waitForRow('pve1', ({ description }) => description !== drained);
  });

  it('drains a node after its name is typed, and brings the guests back', async () => {
    const guestsOnNode = (): string =>
      [...(lab().guestsByNode.get('pve2') ?? [])]
        .map(({ vmid }) => vmid)
        .sort()
        .join();
    const before = guestsOnNode();
    await menu('pve2', 'Maintenance > Drain Node…');
    await answer(
      messagePattern(operationCommandMessages.drainQuestion, { node: 'pve2' }),
      operationCommandMessages.drainButton(),
    );
    await typeName(messagePattern(operationCommandMessages.drainTitle, { node: 'pve2' }), 'pve2');
    // HA processes its requests asynchronously, so this can take a while.
    const counts = messagePattern(runStateMessages.guestsCompleted, { succeeded: /(\d+)/, total: 'TOTAL' });
    const allCompleted = new RegExp(counts.source.replace('TOTAL', '\\1'));
    await expectNotification(allCompleted, 180_000);
    await workbench.saveForReview('operate-drained');
    assert.notEqual(guestsOnNode(), before);
    assert.ok(steps <= maxSteps);
    steps = 0;
    await menu('pve2', 'Maintenance > Bring Guests Back…');
    await answer(
      messagePattern(operationCommandMessages.returnTitle, { node: 'pve2' }),
      operationCommandMessages.returnButton(),
    );
    await waitUntil('the guests to be back', async () => guestsOnNode() === before, 180_000);
  });

  /** Returns the labels in a row's context menu. */
  async function menuLabels(row: string): Promise<string[]> {
    const labels = await clusters().openContextMenu(row);
    await closeMenus(workbench.page);
    return labels;
  }
});
