import assert from 'node:assert/strict';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { storeBackup } from '../../../src/simulator/world/backups.ts';
import { openFlows } from '../../support/flows/flowHarness.ts';
import { putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

describe('enabling a job that would prune the backups of another guest', () => {
  let service: IntentService;
  const world = () => service.simulator.world.cluster('lab').world;
  const jobs = () => world().backupJobs.map(({ isDisabled, vmids }) => [isDisabled === true, vmids]);
  beforeEach(async () => {
    service = await startIntentService({ hasRack: true });
    await enableWrites(service, ['lab']);
    const config = new Map([
      ['name', 'stranger'],
      ['meta', 'ctime=1'],
    ]);
    const guest = { ...putGuest(world(), { vmid: 500, node: 'pve1' }), config };
    putGuest(world(), { vmid: 501, node: 'pve1' });
    const place = { node: 'pve1', storage: 'nas', startedMs: Date.now() - 3_600_000 };
    storeBackup(world(), { ...place, guest, sizeBytes: 1024, notes: null, isProtected: false });
    const nextRunMs = Date.now() + 86_400_000;
    world().backupJobs = [
      {
        id: 'paused',
        storage: 'nas',
        vmids: [500, 501],
        retention: 'keep-last=1',
        isDisabled: true,
        nextRunMs,
      },
    ];
  });
  afterEach(() => service.stop());

  it('is offered without that VMID by the command', async () => {
    const flows = await openFlows(service, 'aggregator');
    try {
      await flows.run('guest.enableBackupJob', 'guest:main.lab/500', null);
      assert.deepEqual(jobs(), [[true, [500, 501]]]);
      await flows.run('guest.enableBackupJob', 'guest:main.lab/500', 'enable', 'yes');
      assert.deepEqual(jobs(), [[false, [501]]]);
    } finally {
      flows.dispose();
    }
  });

  it('is offered without that VMID on the command line', async () => {
    const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira };
    const enable = (flags: string) =>
      runCommand(
        `enable-backup-job 500 --cluster lab --job paused --yes ${flags}`.trim().split(' '),
        environment,
        runOperatorCommandLine,
      );
    const refused = await enable('');
    const [flags = ''] = /--without \d+/.exec(refused.stdout + refused.stderr) ?? assert.fail(refused.stdout);
    assert.equal((await enable(flags)).code, 0);
    assert.deepEqual(jobs(), [[false, [501]]]);
  });
});
