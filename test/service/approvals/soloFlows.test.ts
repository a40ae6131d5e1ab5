import assert from 'node:assert/strict';
import { lossMessages } from '../../../src/aggregator/changes/checks/findings/findingMessages.ts';
import { guestDataMessages } from '../../../src/aggregator/changes/checks/guards/guestData/guestDataMessages.ts';
import { operatorPrivileges } from '../../../src/contract/config/accessLevels.ts';
import { parsePveToken } from '../../../src/contract/config/pveToken.ts';
import { requestReviewMessages } from '../../../src/ui/approvals/requestReviewMessages.ts';
import { changeTextMessages } from '../../../src/ui/changes/changeTextMessages.ts';
import { requestStateMessages } from '../../../src/ui/changes/requestStateMessages.ts';
import { draftText } from '../../../src/ui/drafts/draftDocument.ts';
import { approvalCommandMessages } from '../../../src/ui/flows/approvals/approvalCommandMessages.ts';
import { intentCommandMessages } from '../../../src/ui/flows/intent/intentCommandMessages.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { guestPageMessages } from '../../../src/ui/guest/guestPageMessages.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';
import { readOnlyState } from '../../../src/ui/pages/readOnlyState.ts';
import { commonMessages } from '../../../src/ui/text/commonMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import type { Answer } from '../../support/flows/scriptedHost.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import type { Person } from '../intentHarness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const guest = (vmid: number): string => `guest:main.lab/${vmid}`;

describe('the flows of a direct connection', () => {
  let service: IntentService;
  let flows: FlowHarness;
  beforeEach(async () => {
    service = await startIntentService();
    flows = await openFlows(service, 'proxmox');
  });
  afterEach(async () => {
    flows.dispose();
    await service.stop();
  });

  const world = () => service.simulator.world.cluster('lab').world;
  const requests = async () =>
    (await flows.server.intent.approvalRequests({ action: 'any', limit: 10 })).rows.map(
      ({ action, vmid, state }) => `${action} ${vmid} ${state}`,
    );
  const switches = async () => {
    const me = await flows.server.intent.me();
    return [me.writes_enabled, me.self_approval_allowed];
  };
  const enable = (...answers: Answer[]) => flows.run('intent.turnOnWrites', undefined, ...answers);
  const allow = intentCommandMessages.allowSelfApproval();
  const keep = intentCommandMessages.keepApprovals();

  describe('enabling write access', () => {
    const grant = (...privileges: readonly string[]) =>
      service.admin('/tokens', {
        action: 'set',
        ...parsePveToken(service.simulator.clusters[0]?.token ?? ''),
        permissions: [{ path: '/', privileges: ['Sys.Audit', 'VM.Audit', ...privileges] }],
      });

    it('leaves self-approval off by default, and changes nothing if it is canceled', async () => {
      await enable(allow, null);
      assert.deepEqual(await switches(), [false, false]);
      await enable(({ choices }) => choices[0] ?? null, 'lab');
      assert.deepEqual(await switches(), [true, false]);
    });

    it('offers commands for a read-only token, and continues only once it can operate', async () => {
      await grant();
      const [dialog] = await enable('copy', 'check', null);
      assert.ok(!dialog?.choices.includes('accept'));
      assert.match(flows.shown.clipboard, /^pveum role modify .*VM\.PowerMgmt/m);
      assert.deepEqual(await switches(), [false, false]);
      await enable(() => grant(...operatorPrivileges).then(() => 'check'), allow, 'lab');
      assert.deepEqual(await switches(), [true, true]);
    });

    it('names the privileges that a token lacks, and lets the user accept it', async () => {
      await grant(...operatorPrivileges.filter((privilege) => privilege !== 'SDN.Use'));
      const [dialog] = await enable('accept', keep, 'lab');
      assert.match(dialog?.text ?? '', /SDN\.Use/);
    });

    it('keeps the read-only badge while the token cannot make changes', async () => {
      await enable(keep, 'lab');
      const hasBadge = () => readOnlyState(flows.context.model, guest(150)).length > 0;
      assert.equal(hasBadge(), false);
      await grant();
      await flows.server.connection.refresh();
      await flows.until(hasBadge);

      // A server of 0.6.0 reports neither field.
      const { model } = flows.context;
      const { record, connection } = model.entryOf(guest(150)) ?? assert.fail('no cluster');
      Object.assign(record, { missingOptionalPrivileges: undefined });
      Object.assign(model.permissions(connection.id)?.me ?? {}, { guarded_actions: ['destroy'] });
      assert.ok(hasBadge());
    });
  });

  it('offer self-approval instead of creating a request that no user could approve', async () => {
    await enableWrites(service);
    await flows.run('guest.delete', guest(150), null);
    assert.deepEqual([await switches(), await requests()], [[true, false], []]);
    await flows.run('guest.delete', guest(150), 'yes', 'scratch');
    assert.equal(service.guest(150), undefined);
  });

  describe('with self-approval', () => {
    beforeEach(() => enable(allow, 'lab'));

    it('delete a guest after one typed confirmation that shows the losses, and journal its request', async () => {
      const [prompt] = await flows.run('guest.delete', guest(105), 'old-wiki');
      for (const part of [requestStateMessages.disksDeleted, changeTextMessages.haConsequence])
        assert.match(prompt?.text ?? '', messagePattern(part));
      assert.equal(prompt?.review?.preview.facts[0]?.value, lossMessages.noWayBack.finding().value);
      assert.deepEqual([service.guest(105), await requests()], [undefined, ['destroy 105 succeeded']]);
      const actions = (await flows.server.intent.audit({ limit: 50 })).rows.map(({ action }) => action);
      for (const step of ['create', 'approve']) assert.ok(actions.includes(`deletion_request_${step}`), step);
    });

    it('apply a document and delete its guests after one confirmation, and only then', async () => {
      const { key, session } = flows.context.plans.open(
        { key: 'shop', fileName: 'shop' },
        { language: 'yaml' },
      );
      session.setText(
        draftText('lab', [
          { op: 'update', kind: 'qemu', vmid: 150, cores: 3 },
          { op: 'delete', kind: 'qemu', vmid: 105, reason: 'unused' },
        ]),
      );
      await session.createPlan();
      await flows.run('intent.apply', key, 'lab');
      assert.deepEqual(await requests(), []);
      const [prompt] = await flows.run('intent.apply', key, 'old-wiki');
      assert.match(prompt?.review?.preview.headline?.text ?? '', /old-wiki/);
      assert.deepEqual([service.guest(105), await requests()], [undefined, ['destroy 105 succeeded']]);
    });

    it('leave no request, tag or shutdown behind if the name is not typed', async () => {
      await flows.run('guest.delete', [guest(110), guest(150)], null);
      await flows.run('guest.delete', guest(110), 'ci-runner-2');
      assert.deepEqual(
        [await requests(), service.guest(110)?.tags, service.guest(110)?.status],
        [[], ['ci'], 'running'],
      );
    });

    it('shut running guests down first, also under HA, and confirm each one', async () => {
      const prompts = await flows.run('guest.delete', [guest(110), guest(201)], 'ci-runner-1', 'dns');
      for (const { text } of prompts)
        assert.ok(text.includes(requestReviewMessages.shutsDownFirst.finding().value));
      assert.deepEqual([service.guest(110), service.guest(201)], [undefined, undefined]);
    });

    it('show a deleted guest as not found on its open page', async () => {
      const page = createPage(flows.context, 'proxbox.guest', guest(150)) ?? assert.fail();
      const text = () => pageText(page.build(Date.now()));
      try {
        page.setVisible?.(true);
        await flows.until(() => !text().includes(commonMessages.checking()));
        page.setVisible?.(false);
        await flows.run('guest.delete', guest(150), 'scratch');
        await flows.until(() => flows.context.model.guest(guest(150)) === undefined);
        assert.doesNotMatch(text(), /scratch/);
        page.setVisible?.(true);
        await flows.until(() => text().includes(guestPageMessages.guestNotFound()));
      } finally {
        page.dispose();
      }
    });

    it('withdraw the request if the shutdown fails', async () => {
      await service.admin('/tasks/fault', { kind: 'fail', type: 'qmshutdown', error: 'got timeout' });
      await assert.rejects(
        flows.run('guest.delete', guest(110), 'ci-runner-1'),
        messagePattern(approvalCommandMessages.notShutDown),
      );
      assert.deepEqual([await requests(), service.guest(110)?.tags], [['destroy 110 rejected'], ['ci']]);
    });

    it('do not delete a guest that changed during the confirmation', async () => {
      const replace = () =>
        putGuest(world(), { vmid: 150, node: 'pve1', name: 'scratch', status: 'stopped' }).name;
      await assert.rejects(
        flows.run('guest.delete', guest(150), replace),
        messagePattern(approvalCommandMessages.changedSinceConfirmation),
      );
      assert.deepEqual([await requests(), service.deleteRequestCount()], [['destroy 150 rejected'], 0]);
    });

    it('refuse a protected guest before any prompt', async () => {
      world().guests.get(150)?.config.set('protection', '1');
      await assert.rejects(
        flows.run('guest.delete', guest(150)),
        messagePattern(guestDataMessages.guestProtected),
      );
    });

    it('roll back to the snapshot of a row, and delete the snapshot of another', async () => {
      await flows.run('guest.rollBack', { id: guest(103), snapshot: 'before-upgrade' }, 'db-01');
      assert.deepEqual(await requests(), ['rollback 103 succeeded']);
      const [prompt] = await flows.run(
        'guest.deleteSnapshot',
        { id: guest(103), snapshot: 'nightly' },
        'yes',
      );
      assert.match(prompt?.text ?? '', /nightly/);
      const { snapshots } = await flows.server.connection.guestDetail('lab', 103, 'hour');
      assert.deepEqual(
        snapshots?.map(({ name }) => name),
        ['before-upgrade'],
      );
    });

    it('overwrite a guest with the backup of a row', async () => {
      const volume = putBackup(world(), 150);
      const [row] = (await flows.server.intent.backups('lab', { vmid: 150 })).backups;
      await flows.run('guest.restoreBackup', {
        id: guest(150),
        backup: `nas/${row?.taken_at}`,
        mode: 'overwrite',
      });
      flows.answers.push('scratch');
      await flows.form().submit();
      assert.ok(flows.shown.prompts[0]?.text.includes(volume));
      assert.deepEqual(await requests(), ['destroy 100 succeeded', 'restore 150 succeeded']);
    });

    it("execute the user's pending request in one step, but not another user's", async () => {
      const create = async (person: Person, vmid: number, node: string) => ({
        connectionId: 'main',
        requestId: (
          await service.request(person, 'POST', '/intent/deletion-requests', {
            cluster: 'lab',
            vmid,
            node,
            kind: 'qemu',
          })
        ).body.id,
      });
      await flows.run('deletion.execute', await create('mira', 150, 'pve1'), 'scratch');
      await assert.rejects(
        flows.run('deletion.execute', await create('tom', 105, 'pve2')),
        messagePattern(approvalCommandMessages.cannotExecute),
      );
      assert.deepEqual(await requests(), ['destroy 105 pending', 'destroy 150 succeeded']);
    });
  });
});
