import { strict as assert } from 'node:assert';
import { rollingLabelMessages } from '../../src/domain/text/rollingLabelMessages.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { pendingUpdates } from '../../src/simulator/world/packages.ts';
import { rollingCommandMessages } from '../../src/ui/flows/rolling/rollingCommandMessages.ts';
import { pageText } from '../../src/ui/pages/pageText.ts';
import { previewPageKey, type RollingChoice, rollingChoices } from '../../src/ui/rolling/rollingPageKey.ts';
import { stepKey } from '../../src/ui/rolling/rollingStates.ts';
import {
  access,
  closePages,
  eventually,
  openTabs,
  setConnections,
  withStubbedPrompt,
} from './support/access.ts';
import { enableWriteAccess, runCommand, withTerminals } from './support/scriptedCommands.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('rolling updates in a real extension host', function () {
  this.timeout(300_000);
  const clusterId = 'cluster:roll.trio';
  let parts: TestApi;
  let simulated: SimulatorConnection;

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('roll', { clusters: ['trio'], nodes: 3, guests: 6, ha: 2, speed: 50 });
    await showSimulator(simulated);
    await enableWriteAccess(clusterId);
  });
  after(async () => {
    await closePages();
    await setConnections([]);
    await simulated.simulator.close();
  });

  const world = () => simulated.simulator.world.cluster('trio').world;
  const bootTimes = () => [...world().nodes.values()].map(({ bootedAtMs }) => bootedAtMs);

  /** Runs the command, and returns the controls of the preview page that it opens. */
  async function openPreview(choice: RollingChoice, title: string) {
    await runCommand('proxbox.rollingUpdate.start', clusterId, { picks: [rollingChoices[choice].label] });
    await eventually('the preview', () => openTabs().find(({ label }) => label === title));
    const page = await parts.pages.open('proxbox.rollingUpdate', previewPageKey({ clusterId, choice }));
    const content = () => page.build(Date.now());
    const input = async (name: string, value = '') => page.handle({ kind: 'input', name, value });
    const startButtons = [
      rollingCommandMessages.startButton(),
      rollingCommandMessages.startWithShutdownButton(),
    ];
    const waitFor = (what: string, test: () => boolean) =>
      eventually(
        what,
        () => (test() ? true : undefined),
        () => pageText(content()),
        240_000,
      );
    return {
      input,
      async start(): Promise<void> {
        await waitFor('a preview without blockers', () => content().buttons[0]?.disabledReason === null);
        const press = (...args: readonly unknown[]) => startButtons.find((button) => args.includes(button));
        await withStubbedPrompt('showWarningMessage', press, () => input('start'));
      },
      waitForState: ({ code }: { readonly code: string }) =>
        waitFor(code, () =>
          [...content().state].some(
            (span) => typeof span !== 'string' && 'state' in span && span.state.code === code,
          ),
        ),
    };
  }

  it('reboots every node, brings the guests back, and finds the run again', async () => {
    const placement = () =>
      [...world().guests.values()].map(({ vmid, status }) => [
        vmid,
        status,
        world().store.guestNodes.get(vmid),
      ]);
    const placedBefore = placement();
    const bootedBefore = bootTimes();
    const title = rollingLabelMessages.rebootTitle({ cluster: 'trio' });
    const page = await openPreview('reboot', title);
    await page.start();
    await page.waitForState(rollingLabelMessages.completed);
    assert.deepEqual(
      bootTimes().map((time, index) => time !== bootedBefore[index]),
      [true, true, true],
    );
    assert.deepEqual(placement(), placedBefore);

    await closePages();
    await runCommand('proxbox.rollingUpdate.open', undefined);
    await eventually('the run to be found again', () => openTabs().find(({ label }) => label === title));
  });

  it('types the update command without running it, and continues after the user has run it', async () => {
    const { packages } = world().nodes.get('trio-n02') ?? assert.fail();
    const bootedBefore = bootTimes();
    const page = await openPreview('update', rollingLabelMessages.updateTitle({ cluster: 'trio' }));
    for (const node of ['trio-n01', 'trio-n03']) await page.input('node', node);
    await withTerminals(async ({ typed, consoles }) => {
      await page.start();
      await page.waitForState(rollingLabelMessages.waitingForUser);
      const [line, isSent] = await eventually('the terminal to open', () => typed[0]);
      assert.match(line, /^ssh -t root@[\d.]+ "apt .*dist-upgrade"$/);
      assert.equal(isSent, false);

      await page.input('console');
      const shell = consoles[0] ?? assert.fail();
      let output = '';
      const shows = (pattern: RegExp) =>
        eventually(
          `${pattern}`,
          () => (pattern.test(output) ? true : undefined),
          () => output,
        );
      shell.onDidWrite((text) => {
        output += text;
      });
      shell.open({ columns: 80, rows: 24 });
      await shows(/login: $/);
      shell.handleInput?.('root\rsecret\r');
      await shows(/# apt .*dist-upgrade$/);
      assert.notDeepEqual(pendingUpdates(packages), []);
      shell.handleInput?.('\r');
      await shows(/Setting up/);
      shell.close();
    });
    await page.input('confirm', stepKey({ node: 'trio-n02', step: 'update' }));
    await page.waitForState(rollingLabelMessages.completed);
    assert.deepEqual([pendingUpdates(packages), bootTimes()], [[], bootedBefore]);
  });
});
