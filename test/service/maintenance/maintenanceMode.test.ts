import assert from 'node:assert/strict';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import type { AccessLevel } from '../../../src/contract/config/accessLevels.ts';
import { maintenanceCommand } from '../../../src/contract/operate/maintenanceMode.ts';
import { local, nfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { ReleaseName } from '../../../src/simulator/world/release.ts';
import { operationCommandMessages } from '../../../src/ui/flows/operations/operationCommandMessages.ts';
import { openFlows } from '../../support/flows/flowHarness.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually, until } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { worldOf } from '../operations/proxmoxCallCases.ts';

describe('maintenance mode', () => {
  let service: IntentService;
  afterEach(() => service.stop());

  /** VM 100 fails back to n2, and HA does not manage VM 101. */
  async function start(release: ReleaseName, access: AccessLevel = 'full'): Promise<void> {
    const guest = { node: 'n2', storage: nfs.storage, memoryGib: 1 };
    service = await startIntentService({
      access,
      specs: [
        {
          name: 'lab',
          release,
          nodes: [1, 2, 3].map((id) => ({ name: `n${id}`, ip: `192.0.2.${id}` })),
          storages: [local, nfs],
          guests: [
            { ...guest, vmid: 100, name: 'managed', ha: { state: 'started' } },
            { ...guest, vmid: 101, name: 'plain' },
          ],
          rules: [
            { type: 'node-affinity', rule: 'home', resources: ['vm:100'], nodes: new Map([['n2', 1]]) },
          ],
        },
      ],
    });
    await enableWrites(service);
  }

  const cli = (line: string) =>
    runCommand(
      line.split(' '),
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );
  const haState = () => worldOf(service, 'lab').store.managerStatus?.node_status.n2;
  const guestsOnNode = () =>
    [100, 101].filter((vmid) => worldOf(service, 'lab').store.guestNodes.get(vmid) === 'n2');

  it('is entered by a drain, and left when the guests return', async () => {
    await start('9.3');
    assert.equal((await cli('drain n2 --dry-run')).code, exitCodes.ok);
    const drain = await cli('drain n2 --yes');
    assert.deepEqual(
      [drain.code, haState(), guestsOnNode()],
      [exitCodes.ok, 'maintenance', []],
      drain.stderr,
    );
    await eventually(
      () => cli('return n2 --dry-run --json'),
      ({ stdout }) => stdout.includes('leave_maintenance'),
    );
    const back = await cli('return n2 --yes');
    assert.deepEqual([back.code, haState()], [exitCodes.ok, 'online'], back.stdout + back.stderr);
    await until(() => guestsOnNode().length === 2);
  });

  it('is not entered while a guest without a safe target stays on the node', async () => {
    await start('9.3');
    Object.assign(worldOf(service, 'lab').guests.get(101) ?? {}, { lock: 'backup' });
    await cli('drain n2 --yes');
    assert.deepEqual([haState(), guestsOnNode()], ['online', [100, 101]]);
  });

  it('is not left on return if a user has entered it', async () => {
    await start('9.3');
    assert.equal((await cli('enter-maintenance n2 --yes')).code, exitCodes.ok);
    assert.equal((await cli('drain n2 --yes')).code, exitCodes.ok);
    await cli('return n2 --yes');
    assert.equal(haState(), 'maintenance');
  });

  it('is switched by the commands of the editor', async () => {
    await start('9.3');
    const flows = await openFlows(service, 'aggregator');
    try {
      await flows.run('node.enterMaintenance', 'node:main.lab/n2', 'start');
      assert.deepEqual([haState(), guestsOnNode()], ['maintenance', [101]]);
      await flows.run('node.leaveMaintenance', 'node:main.lab/n2', 'start');
      assert.equal(haState(), 'online');
    } finally {
      flows.dispose();
    }
  });

  it("is switched on the demo's prod cluster, and explained on its older one", async () => {
    service = await startIntentService({ access: 'full', clusters: ['lab', 'prod'] });
    await enableWrites(service, ['lab', 'prod']);
    const flows = await openFlows(service, 'demo', 'mira', 'prod');
    try {
      await flows.run('node.enterMaintenance', 'node:main.prod/px-04', 'start');
      assert.equal(worldOf(service, 'prod').store.managerStatus?.node_status['px-04'], 'maintenance');
      await flows.run('node.enterMaintenance', 'node:main.lab/pve3');
      assert.equal(
        flows.shown.notifications.at(-1),
        operationCommandMessages.noShellInDemo({ node: 'pve3' }),
      );
      assert.deepEqual(flows.shown.texts, []);
    } finally {
      flows.dispose();
    }
  });

  for (const [title, release, access] of [
    ['an older version', '9.2', 'full'],
    ['a token without the privilege', '9.3', 'operate'],
  ] as const)
    it(`is left to the shell with ${title}`, async () => {
      await start(release, access);
      const command = maintenanceCommand('enable', 'n2');
      assert.notEqual((await cli('drain n2 --yes')).code, exitCodes.ok);
      assert.notEqual((await cli('enter-maintenance n2 --yes')).code, exitCodes.ok);
      assert.deepEqual([haState(), guestsOnNode()], ['online', [100]]);
      assert.ok((await cli('enter-maintenance n2 --as-root --yes')).stdout.includes(command));
      const flows = await openFlows(service, 'aggregator');
      await flows.run('node.enterMaintenance', 'node:main.lab/n2').finally(() => flows.dispose());
      assert.ok(JSON.stringify(flows.shown.texts).includes(command));
    });
});
