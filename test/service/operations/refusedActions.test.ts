import assert from 'node:assert/strict';
import { draftText } from '../../../src/ui/drafts/draftDocument.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import type { PageType } from '../../../src/ui/host/pageTypes.ts';
import { previewPageKey } from '../../../src/ui/rolling/rollingPageKey.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

describe('an action on a read-only cluster', () => {
  let service: IntentService;
  let flows: FlowHarness;
  beforeEach(async () => {
    service = await startIntentService();
    flows = await openFlows(service, 'aggregator');
  });
  afterEach(async () => {
    flows.dispose();
    await service.stop();
  });

  const rename = (name: string) => draftText('lab', [{ op: 'update', kind: 'qemu', vmid: 150, name }]);

  async function openPlan() {
    const { plans } = flows.context;
    const draft = plans.openDraft('Rename', 'main', {});
    plans.document(draft.key);
    draft.session.setText(rename('renamed'));
    await draft.session.createPlan();
    return draft;
  }

  it('applies a plan after one typed confirmation, and not after a canceled one', async () => {
    const { key, session } = await openPlan();
    await flows.run('intent.apply', key, null);
    assert.equal((await flows.server.intent.me()).writes_enabled, false);
    await flows.run('intent.apply', key, 'lab');
    assert.equal(session.follower?.run?.results[0]?.status, 'succeeded');
  });

  it('asks again if the plan changed during the confirmation', async () => {
    const { key, session } = await openPlan();
    const changePlan = async () => {
      session.setText(rename('other'));
      await session.createPlan();
      return 'lab';
    };
    await flows.run('intent.apply', key, changePlan, null);
    assert.equal(session.follower, null);
  });

  it('continues with a drain once write access is enabled', async () => {
    const prompts = await flows.run('node.drain', 'node:main.lab/pve1', 'enable', 'lab', null);
    assert.ok(prompts[2]?.choices.includes('drain'));
  });

  const openPage = (type: PageType, key: string) => createPage(flows.context, type, key) ?? assert.fail(key);

  for (const [type, id, offered, omitted] of [
    ['proxbox.guest', 'guest:main.lab/101', ['console', 'migrate', 'shutdown', 'reboot'], 'start'],
    ['proxbox.guest', 'guest:main.lab/201', ['console', 'migrate', 'shutdown'], 'start'],
    ['proxbox.node', 'node:main.lab/pve1', ['shell', 'drain', 'reboot_node'], 'wake_node'],
    ['proxbox.haStatus', 'cluster:main.lab', ['create_ha_group'], 'turnOnWrites'],
  ] as const)
    it(`is offered on the page of ${id} if it applies`, () => {
      const page = openPage(type, id);
      const { buttons, menus = [] } = page.build(Date.now());
      page.dispose();
      const enabled = [...buttons, ...menus.flatMap(({ groups }) => groups.flat())]
        .filter(({ disabledReason }) => disabledReason == null)
        .map(({ action }) =>
          action.kind === 'operate' ? action.operation : action.kind === 'input' ? action.name : action.kind,
        );
      assert.deepEqual(
        [...offered, omitted].filter((name) => enabled.includes(name)),
        offered,
      );
    });

  it('still asks before it stops a guest', async () => {
    await flows.run('guest.stop', 'guest:main.lab/110', 'enable', 'lab', null);
    await flows.context.poller.refresh();
    assert.deepEqual(flows.context.poller.snapshot('main')?.runs, []);
  });

  it('continues with the confirmation of a rolling update once write access is enabled', async () => {
    const page = openPage(
      'proxbox.rollingUpdate',
      previewPageKey({ clusterId: 'cluster:main.lab', choice: 'reboot' }),
    );
    const startButton = () => page.build(Date.now()).buttons[0];
    try {
      await page.handle({ kind: 'input', name: 'refresh', value: '' });
      await flows.until(() => page.build(Date.now()).summary !== '');
      assert.equal(startButton()?.disabledReason, null);
      flows.answers.push('enable', 'lab', 'yes', 'lab');
      await page.handle({ kind: 'input', name: 'start', value: '' });
      assert.ok(flows.shown.prompts[2]?.review?.preview.facts.length);
      assert.match(page.pageKey, /runUuid/);
    } finally {
      page.dispose();
    }
  });

  it('opens a console once write access is enabled', async () => {
    let opened = 0;
    flows.context.host.showConsole = (_opener, session) => {
      opened += 1;
      session.close();
    };
    await flows.run('row.openConsole', 'guest:main.lab/201', 'enable', null);
    await flows.run('row.openConsole', 'guest:main.lab/201', 'enable', 'lab');
    assert.equal(opened, 1);
  });

  it('continues with an approval once write access is enabled', async () => {
    await enableWrites(service);
    await service.request('tom', 'POST', '/intent/deletion-requests', {
      cluster: 'lab',
      kind: 'qemu',
      vmid: 150,
      node: 'pve1',
    });
    await flows.server.intent.changeSettings({ netbox_to_proxmox_enabled: false });
    await flows.run('deletion.approve', { connectionId: 'main', requestId: 1 }, 'enable', 'lab', '150');
    assert.equal((await flows.server.intent.approvalRequest(1)).state, 'approved');
  });
});
