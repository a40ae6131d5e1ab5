import assert from 'node:assert/strict';
import { doubtMessages } from '../../../src/aggregator/changes/checks/guards/volumes/spaceScanMessages.ts';
import { backupGroupMessages } from '../../../src/aggregator/changes/checks/space/backupGroupMessages.ts';
import { operatorMessages } from '../../../src/cli/operator/common/operatorMessages.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { parsePveToken } from '../../../src/contract/config/pveToken.ts';
import { withNameFirst } from '../../../src/contract/guestName.ts';
import { runBackupJob } from '../../../src/simulator/world/backupJobs.ts';
import { storeBackup } from '../../../src/simulator/world/backups.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import type { PageType } from '../../../src/ui/host/pageTypes.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';
import { retentionViewMessages } from '../../../src/ui/text/retentionViewMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import type { Answer } from '../../support/flows/scriptedHost.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putDisk, putGuest } from '../../support/putGuest.ts';
import { inTerminal, runCommand } from '../../support/runCommand.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

const id = 'storage:main.lab/local-zfs@pve1';

describe('Free Space', () => {
  let service: IntentService;
  let flows: FlowHarness;
  let volume: string;
  const world = () => service.simulator.world.cluster('lab').world;
  const exists = () => world().volumes.find('pve1', volume) !== undefined;
  beforeEach(async () => {
    service = await startIntentService({ hasRack: true });
    await enableWrites(service, ['lab']);
    putGuest(world(), { vmid: 500, node: 'pve1' });
    volume = putDisk(world(), 500, 'local-zfs', { key: 'unused0' }).volid;
    flows = await openFlows(service, 'aggregator');
  });
  afterEach(async () => {
    flows.dispose();
    await service.stop();
  });

  async function freeSpace(...answers: Answer[]): Promise<void> {
    flows.answers.push(volume, ...answers);
    await runPageAction(flows.context, { kind: 'freeSpace', id });
    assert.deepEqual(flows.answers, []);
  }

  async function expectVolumeOn(type: PageType, key: string): Promise<void> {
    const page = createPage(flows.context, type, key) ?? assert.fail(key);
    page.setVisible?.(true);
    await flows.until(() => pageText(page.build(Date.now())).includes(volume)).finally(() => page.dispose());
  }

  it('needs one selection and one confirmation with self-approval', async () => {
    await service.request('mira', 'PATCH', '/intent/settings', {
      intent_apply_authorization_self_approve_allowed: true,
    });
    await expectVolumeOn('proxbox.capacity', id);
    await freeSpace(null);
    assert.ok(exists());
    await freeSpace('local-zfs');
    assert.ok(!exists());
  });

  it('otherwise creates a request that a second person approves and executes', async () => {
    await freeSpace('not needed');
    flows.dispose();
    flows = await openFlows(service, 'aggregator', 'tom');
    await expectVolumeOn('proxbox.deletion', 'main/1');
    await flows.run('deletion.approve', 'request/main/1', 'local-zfs');
    assert.ok(exists());
    await flows.run('deletion.execute', 'request/main/1', 'local-zfs');
    assert.ok(!exists());
  });

  it('lets only the second person approve and execute with one confirmation', async () => {
    await freeSpace('not needed');
    await assert.rejects(flows.run('deletion.execute', 'request/main/1', 'local-zfs'));
    assert.ok(exists());
    flows.dispose();
    flows = await openFlows(service, 'aggregator', 'tom');
    await flows.run('deletion.execute', 'request/main/1', 'local-zfs');
    assert.ok(!exists());
  });

  it("deletes a backup from its row and thins out the others, but not the guest's newest", async () => {
    await service.request('mira', 'PATCH', '/intent/settings', {
      intent_apply_authorization_self_approve_allowed: true,
    });
    const job = { id: 'once', storage: 'nas', vmids: [500], retention: 'keep-all=1', nextRunMs: 0 };
    for (const startMs of [3, 2, 1].map((minutes) => Date.now() - minutes * 60_000))
      runBackupJob(world(), 'pve1', { job, startMs, endMs: startMs + 1_000 });
    const backups = () =>
      world()
        .volumes.listByGuest(500)
        .flatMap(({ backup, volid }) => (backup ? volid : []))
        .sort();
    const [oldest = '', middle, newest = ''] = backups();
    const remove = (backup: string) =>
      runPageAction(flows.context, { kind: 'deleteBackup', id: 'guest:main.lab/500', volume: backup });
    await assert.rejects(remove(newest));
    flows.answers.push('nas');
    await remove(oldest);
    assert.deepEqual(backups(), [middle, newest]);
    flows.answers.push(retentionViewMessages.thin(), 'keep-last=1', 'VM 500', 'nas');
    await runPageAction(flows.context, { kind: 'freeSpace', id: 'storage:main.lab/nas' });
    assert.deepEqual(backups(), [newest]);
  });

  it('works on the command line', async () => {
    async function cli(key: string, line: string): Promise<string> {
      const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: key };
      const { code, stdout, stderr } = await runCommand(line.split(' '), environment, runOperatorCommandLine);
      assert.equal(code, 0, stderr);
      return stdout;
    }
    assert.ok((await cli(people.mira, 'free-space local-zfs --node pve1')).includes(volume));
    await cli(people.mira, `delete-volumes local-zfs ${volume} --node pve1`);
    const openRequests = async () => JSON.parse(await cli(people.tom, 'approvals --json')).requests.length;
    assert.equal(await openRequests(), 1);
    await cli(people.tom, 'approve 1 --confirm local-zfs');
    assert.ok(exists());
    await cli(people.tom, 'execute 1 --confirm local-zfs');
    assert.ok(!exists());
    assert.equal(await openRequests(), 0);
  });

  /** Leaves two backups of a guest that no task has created or deleted. */
  function addStrayBackups(): () => number {
    const guest = { ...(world().guests.get(500) ?? assert.fail()), vmid: 7950 };
    guest.config = new Map([
      ['name', 'stray-with-a-rather-long-name'],
      ['memory', '512'],
    ]);
    for (const days of [1, 2]) {
      const place = { node: 'pve1', storage: 'nas', startedMs: Date.now() - days * 86_400_000 };
      storeBackup(world(), { ...place, guest, sizeBytes: 1024 ** 3, notes: null, isProtected: false });
    }
    return () => world().volumes.listByGuest(7950).length;
  }
  const doubt = doubtMessages.foreignBackup({ guest: 'VM 7950 (stray-with-a-rather-long-name)' });

  it('deletes the backups of an unknown owner as one row, and shows both people the doubt', async () => {
    const count = addStrayBackups();
    const nas = 'storage:main.lab/nas';
    const page = createPage(flows.context, 'proxbox.capacity', nas) ?? assert.fail();
    page.setVisible?.(true);
    await flows
      .until(() => pageText(page.build(Date.now())).includes(backupGroupMessages.unknown_owner()))
      .finally(() => page.dispose());
    flows.answers.push('VM 7950', 'not needed');
    await runPageAction(flows.context, { kind: 'freeSpace', id: nas });
    assert.ok(
      flows.shown.prompts.at(-1)?.text.includes(withNameFirst(doubt)),
      JSON.stringify(flows.shown.prompts),
    );
    flows.dispose();
    flows = await openFlows(service, 'aggregator', 'tom');
    await flows.run('deletion.execute', 'request/main/1', 'nas');
    assert.ok(flows.shown.prompts.at(-1)?.text.includes(withNameFirst(doubt)));
    assert.equal(count(), 0);
  });

  it('lists backups by guest only in a terminal, and deletes those of an unknown owner on demand', async () => {
    const count = addStrayBackups();
    const cli = (key: string, line: string) =>
      runCommand(
        line.split(' '),
        { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: key },
        runOperatorCommandLine,
      );
    const list = () => cli(people.mira, 'free-space nas --cluster lab');
    assert.equal((await list()).stdout.match(/vzdump-qemu-7950/g)?.length, 2);
    const { stdout, stderr } = await inTerminal(list);
    assert.match(stdout, /\(VM 7950\) +2 +2 GiB/);
    assert.deepEqual(
      `${stdout}${stderr}`.split('\n').filter(({ length }) => length > 80),
      [],
    );
    for (const guest of ['7950', '7951'])
      assert.notEqual((await cli(people.mira, `delete-backups nas ${guest} --cluster lab`)).code, 0);
    assert.ok(
      (await cli(people.mira, 'delete-backups nas 7950 --cluster lab --unknown-owner')).stdout.includes(
        doubt,
      ),
    );
    assert.ok((await cli(people.tom, 'approve 1 --confirm nas')).stderr.includes(doubt));
    await cli(people.tom, 'execute 1 --confirm nas');
    assert.equal(count(), 0);
  });

  it('asks for the cluster of a shared storage if the server has several', async () => {
    const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira };
    const { code, stderr } = await runCommand(['free-space', 'nas'], environment, runOperatorCommandLine);
    assert.notEqual(code, 0);
    assert.match(stderr, messagePattern(operatorMessages.clusterRequired));
  });

  it('deletes an old snapshot without a request', async () => {
    const snapshots = [{ name: 'forgotten', description: '', hoursAgo: 1_000 }];
    const guest = putGuest(world(), { vmid: 501, node: 'pve1', storage: 'local-zfs', snapshots });
    await flows.server.connection.refresh();
    await flows.until(() => flows.context.model.guest('guest:main.lab/501') !== undefined);
    flows.answers.push('forgotten', 'yes');
    await runPageAction(flows.context, { kind: 'freeSpace', id });
    assert.equal(guest.snapshots.size, 0);
  });

  it('shows the command for root if the token lacks the privilege', async () => {
    await service.admin('/tokens', {
      action: 'set',
      ...parsePveToken(service.simulator.clusters[0]?.token ?? ''),
      permissions: [
        { path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', 'VM.Config.Disk'] },
      ],
    });
    await freeSpace('root', 'copy');
    assert.equal(flows.shown.clipboard, 'qm set 500 --delete unused0');
  });
});
