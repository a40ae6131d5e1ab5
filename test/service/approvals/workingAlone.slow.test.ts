import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { selectForChannel } from '../../../src/aggregator/alarms/notifications/noticeKinds.ts';
import { testRestoreMessages } from '../../../src/aggregator/changes/checks/restore/testRestoreMessages.ts';
import { approvalRequestMessages } from '../../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import { listNotices } from '../../../src/aggregator/changes/workflows/notices/listNotices.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import type { SimGuest } from '../../../src/simulator/world/model.ts';
import { requestPageMessages } from '../../../src/ui/approvals/requestPageMessages.ts';
import { listsApprovals } from '../../../src/ui/changes/listsApprovals.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { worldOf } from '../operations/proxmoxCallCases.ts';

const scratch = { vmid: 150, node: 'pve1', kind: 'qemu' } as const;
const onServer = { actor: 'root on the machine', keyId: null };

describe('an aggregator with one person', () => {
  let service: IntentService;
  let flows: FlowHarness;
  let folder: string;
  const services = () => service.opened[0]?.writeServices ?? assert.fail();
  const world = () => worldOf(service, 'lab');
  const start = async (hasConfiguredKey = false) => {
    const owner = { actor: 'mira', permissions: [...permissions] };
    service = await startIntentService({
      config: { apiKeys: hasConfiguredKey ? [{ ...owner, key: people.mira }] : [] },
    });
    if (!hasConfiguredKey)
      await services().store.keys.bootstrap(
        people.mira,
        { ...owner, label: null, expiresAtMs: null },
        onServer,
      );
    await services().keyRing.refresh();
    await enableWrites(service);
    putGuest(world(), { vmid: 600, node: 'pve1', name: 'shop' });
    putBackup(world(), 600);
    flows = await openFlows(service, 'aggregator');
  };
  const stop = async () => {
    flows.dispose();
    await service.stop();
  };
  beforeEach(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-alone-'));
    await start();
  });
  afterEach(async () => {
    rmSync(folder, { recursive: true });
    await stop();
  });

  const cli = (line: string, key: string = people.mira) =>
    runCommand(
      line.split(' '),
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: key },
      runOperatorCommandLine,
    );
  const notices = async (type: 'ntfy' | 'webhook', aheadMs = 0) =>
    selectForChannel(await listNotices(services().store, Date.now() + aheadMs, services().requesters), {
      type,
      clusters: null,
    }).map(({ kind, severity }) => `${severity} ${kind}`);
  const aboutRequests = async (type: 'ntfy' | 'webhook', aheadMs = 0) =>
    (await notices(type, aheadMs)).filter((line) => line.includes(' approval'));
  const states = async () =>
    (await flows.server.intent.approvalRequests({ action: 'all', limit: 9 })).rows.map(({ state }) => state);
  const request = () => flows.server.intent.requestApproval({ cluster: 'lab', ...scratch });
  const issueKey = () => flows.server.intent.access.createKey({ actor: 'tom', roles: ['administrator'] });
  const deleteScratch = () => flows.run('guest.delete', 'guest:main.lab/150', 'scratch');
  const applyDeletion = (flags: string, key?: string) => {
    const file = path.join(folder, 'lab.json');
    writeFileSync(
      file,
      JSON.stringify({
        version: 1,
        cluster: 'lab',
        guests: [{ op: 'delete', reason: 'unused', ...scratch }],
      }),
    );
    return cli(`apply ${file} ${flags}`, key);
  };

  it('announces a request at once without self-approval, and names that in the refusal', async () => {
    assert.equal((await applyDeletion('--self-approve scratch')).code, exitCodes.failed);
    assert.equal((await cli('test-restore 600 --delete-copy --yes')).code, exitCodes.failed);
    assert.deepEqual(await states(), []);
    const { allowedActions, at_once, requester_key_issued_by } = await request();
    assert.match(
      allowedActions?.approve.message ?? '',
      messagePattern(approvalRequestMessages.selfApprovalHint),
    );
    assert.deepEqual([at_once, requester_key_issued_by], [undefined, undefined]);
    assert.deepEqual(await notices('ntfy'), ['warning approvalWaiting']);
  });

  it('announces that self-approval was turned on, even if it is off again', async () => {
    assert.equal((await cli('self-approval on')).code, exitCodes.failed);
    for (const line of ['on --yes', 'on --yes', 'off']) await cli(`self-approval ${line}`);
    assert.deepEqual(JSON.parse((await cli('self-approval --json')).stdout), {
      self_approval_allowed: false,
    });
    assert.deepEqual(
      [await notices('ntfy'), await notices('webhook')],
      [['warning selfApprovalEnabled'], []],
    );
  });

  it('keeps a test copy whose deletion its user may not approve', async () => {
    const [backup] = (await flows.server.intent.backups('lab', { vmid: 600 })).backups;
    const options = { backup: backup?.volume, delete_copy: true };
    await flows.server.intent.operate('lab', {
      runUuid: crypto.randomUUID(),
      steps: [{ operation: 'test_restore', vmid: 700, node: 'pve1', options }],
    });
    await service.opened[0]?.changes?.intent.allSettled();
    assert.deepEqual([service.guest(700)?.status, await states()], ['stopped', ['pending']]);
    assert.deepEqual(
      [await notices('ntfy'), await notices('webhook')],
      [['info approvalWaiting'], ['warning approvalWaiting']],
    );
  });

  it("names the issuer of a requester's key, even after its holder has rotated it", async () => {
    const { id, raw_key: first } = await issueKey();
    const rotation = await fetch(`${service.urls[0]}/auth/keys/${id}/rotate`, {
      method: 'POST',
      headers: { 'x-proxbox-api-key': first },
    });
    const { raw_key: key } = (await rotation.json()) as { raw_key: string };
    await applyDeletion('--yes', key);
    const note = messagePattern(requestPageMessages.keyIssuer, { issuer: 'mira', user: 'tom' });
    assert.match((await cli('approvals 1')).stdout, note);
    await cli('self-approval on --yes');
    const [prompt] = await flows.run('deletion.approve', { connectionId: 'main', requestId: 1 }, null);
    assert.match(prompt?.text ?? '', note);
  });

  describe('and self-approval', () => {
    beforeEach(async () => {
      await cli('self-approval on --yes');
      await flows.context.poller.refresh();
    });

    it('shows no Approvals, and notifies only programs, for a deletion that is finished at once', async () => {
      const listed = new Set<boolean>();
      flows.context.poller.onDidChange(() => listed.add(listsApprovals(flows.context.poller.snapshots)));
      await flows.run('guest.delete', 'guest:main.lab/110', 'ci-runner-1');
      await issueKey();
      assert.deepEqual([service.guest(110), [...listed], flows.shown.pages], [undefined, [false], []]);
      assert.deepEqual(
        [await aboutRequests('ntfy'), await aboutRequests('webhook')],
        [[], ['info approvalUpdated']],
      );
    });

    it('reports a deletion that fails', async () => {
      await service.admin('/tasks/fault', { kind: 'fail', type: 'qmdestroy', error: 'storage is busy' });
      await deleteScratch();
      assert.deepEqual(await aboutRequests('ntfy'), ['warning approvalUpdated']);
      assert.ok(listsApprovals(flows.context.poller.snapshots));
    });

    it('sends one message with the result if there is a second key holder', async () => {
      await issueKey();
      const { id } = await request();
      assert.deepEqual(await aboutRequests('ntfy'), []);
      assert.equal((await cli(`execute ${id} --self-approve scratch`)).code, exitCodes.ok);
      assert.deepEqual(await aboutRequests('ntfy'), ['info approvalUpdated']);
    });

    it('counts a key in the configuration file as more people', async () => {
      await stop();
      await start(true);
      await cli('self-approval on --yes');
      await deleteScratch();
      assert.deepEqual(await aboutRequests('ntfy'), ['info approvalUpdated']);
    });

    const uses: Record<string, (copy: SimGuest) => void> = {
      changed: (copy) => copy.config.set('cores', '7'),
      'opened in a console': ({ vmid }) =>
        world().tasks.start('pve1', 'vncproxy', String(vmid), service.simulator.world.nowMs),
    };

    it('only creates the request for an unchanged script, and announces it once it is left waiting', async () => {
      assert.equal((await applyDeletion('--yes')).code, exitCodes.ok);
      assert.equal((await cli('execute 1 --confirm scratch')).code, exitCodes.failed);
      assert.deepEqual([await states(), await aboutRequests('ntfy')], [['pending'], []]);
      assert.deepEqual(await aboutRequests('webhook'), ['warning approvalWaiting']);
      assert.deepEqual(await aboutRequests('ntfy', 61_000), ['warning approvalWaiting']);
    });

    it('finishes a request in one command, and withdraws it if the name is wrong', async () => {
      assert.equal((await applyDeletion('--yes --self-approve shop')).code, exitCodes.incomplete);
      assert.deepEqual([await states(), service.deleteRequestCount()], [['rejected'], 0]);
      assert.equal((await applyDeletion('--self-approve scratch')).code, exitCodes.ok);
      assert.deepEqual([service.guest(150), await aboutRequests('ntfy')], [undefined, []]);
    });

    for (const state of ['pending', 'approved'])
      it(`finishes the ${state} request of an interrupted apply`, async () => {
        await applyDeletion('--yes');
        if (state === 'approved') await cli('approve 1 --confirm 150');
        assert.equal((await applyDeletion('--yes')).code, exitCodes.ok);
        assert.equal((await applyDeletion('--yes --self-approve shop')).code, exitCodes.incomplete);
        assert.deepEqual(await states(), [state]);
        const { code, stderr } = await applyDeletion('--yes --self-approve scratch');
        assert.deepEqual([code, service.guest(150)], [exitCodes.ok, undefined], stderr);
        assert.equal((await applyDeletion('--yes --self-approve scratch')).code, exitCodes.ok);
      });

    it("is incomplete if the deletion waits in another person's request", async () => {
      await applyDeletion('--yes', (await issueKey()).raw_key);
      const { code } = await applyDeletion('--yes --self-approve scratch');
      assert.deepEqual([code, await states()], [exitCodes.incomplete, ['pending']]);
    });

    it('does not announce a withdrawn request later, when self-approval is off', async () => {
      await applyDeletion('--yes --self-approve shop');
      await issueKey();
      await cli('self-approval off');
      assert.deepEqual([await states(), await aboutRequests('ntfy')], [['rejected'], []]);
    });

    it('deletes a backup in one command', async () => {
      const volume = putBackup(world(), 600, { hoursAgo: 720 });
      const { code, stderr } = await cli(`delete-volumes nas ${volume} --old-backups --self-approve nas`);
      assert.deepEqual([code, await states()], [exitCodes.ok, ['succeeded']], stderr);
    });

    it('deletes the copy of a passed test after the confirmation that starts it', async () => {
      await flows.until(() => flows.context.model.guest('guest:main.lab/600') !== undefined);
      const before = [...world().guests.keys()];
      await flows.run('guest.testRestore', 'guest:main.lab/600', ({ choices }) => choices[0] ?? null);
      assert.deepEqual([[...world().guests.keys()], await states()], [before, ['succeeded']]);
      assert.deepEqual(await aboutRequests('ntfy', 61_000), []);
    });

    for (const [use, change] of Object.entries(uses))
      it(`keeps a copy that was ${use} during its test`, async () => {
        const before = new Set(world().guests.keys());
        service.simulator.world.cluster('lab').writes.event(({ template }) => {
          if (!template.endsWith('/status/stop')) return;
          for (const [vmid, guest] of world().guests) if (!before.has(vmid)) change(guest);
        });
        const { code, stdout } = await cli('test-restore 600 --delete-copy --yes --json');
        assert.match(stdout, messagePattern(testRestoreMessages.copyUsed));
        assert.deepEqual([code, await states()], [exitCodes.incomplete, ['pending']]);
      });

    it('asks for no scope before it deletes the only copy of a test', async () => {
      await cli('test-restore 600 --yes');
      await flows.run('deletion.execute', { connectionId: 'main', requestId: 1 }, '1');
      assert.deepEqual(await states(), ['succeeded']);
    });
  });
});
