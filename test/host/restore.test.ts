import { strict as assert } from 'node:assert';
import { restoreMessages } from '../../src/aggregator/changes/checks/restore/restoreMessages.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { putBackup } from '../support/putGuest.ts';
import { access, closePages, setConnections } from './support/access.ts';
import { activeForm } from './support/activeForm.ts';
import { enableWriteAccess, runCommand } from './support/scriptedCommands.ts';
import { connectSimulator, type SimulatorConnection, showSimulator } from './support/simulatorConnection.ts';

describe('Restore Backup in a real extension host', () => {
  const command = 'proxbox.guest.restoreBackup';
  const original = 'scratch (VM 150)';
  const submit = (values?: Record<string, string>) => async () => (await activeForm(parts)).submit(values);
  let parts: TestApi;
  let simulated: SimulatorConnection;
  const world = () => simulated.simulator.world.clusters.get('lab')?.world ?? assert.fail('no cluster');

  before(async () => {
    parts = await access();
    simulated = await connectSimulator('restore', { speed: 200 });
    await showSimulator(simulated);
    await enableWriteAccess('cluster:restore.lab');
    putBackup(world(), 150);
  });
  afterEach(closePages);
  after(async () => {
    await setConnections([]);
    await simulated.simulator.close();
  });

  it('restores from the Command Palette with one pick for the backup and one click', async () => {
    const shown = await runCommand(command, undefined, { picks: [original], afterward: submit() });
    assert.deepEqual(shown, [`VM 100: ${restoreMessages.restored()}\n`]);
    assert.equal(world().guests.get(100)?.status, 'stopped');
  });

  it('restores from a storage to a chosen VMID, and starts the guest on request', async () => {
    await runCommand(command, 'storage:restore.lab/nas', {
      picks: [original],
      afterward: submit({ vmid: '777', start: 'true' }),
    });
    assert.equal(world().guests.get(777)?.status, 'running');
  });
});
