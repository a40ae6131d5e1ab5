import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { alarmKind, isAlarmKind } from '../../../src/domain/alarms/alarmKinds.ts';
import { formatFleetError } from '../../../src/domain/text/errorText.ts';
import { alarmViewMessages } from '../../../src/ui/alarms/alarmViewMessages.ts';
import { draftText } from '../../../src/ui/drafts/draftDocument.ts';
import { intentCommandMessages } from '../../../src/ui/flows/intent/intentCommandMessages.ts';
import { navigationRow } from '../../../src/ui/flows/navigation.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { PageSession } from '../../../src/ui/flows/pageSession.ts';
import { startChangesPoller } from '../../../src/ui/flows/serverPollers.ts';
import { UserFacingError } from '../../../src/ui/host/userFacingError.ts';
import { openOverviewPage } from '../../../src/ui/overview/overviewPage.ts';
import { runPageKey } from '../../../src/ui/plans/planPage.ts';
import { silenceUiMessages } from '../../../src/ui/silences/silenceUiMessages.ts';
import { buildError, FakeConnection } from '../../support/fleetBuilders.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import type { Answer } from '../../support/flows/scriptedHost.ts';
import { putBackup } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const guest = (vmid: number): string => `guest:main.lab/${vmid}`;
const cluster = 'cluster:main.lab';

describe('the flows of a shared aggregator', () => {
  let service: IntentService;
  let mira: FlowHarness;
  let tom: FlowHarness;
  beforeEach(async () => {
    service = await startIntentService();
    await enableWrites(service);
    [mira, tom] = await Promise.all([
      openFlows(service, 'aggregator'),
      openFlows(service, 'aggregator', 'tom'),
    ]);
  });
  afterEach(async () => {
    mira.dispose();
    tom.dispose();
    await service.stop();
  });

  it('delete a guest only after another user has approved the request', async () => {
    await mira.run('guest.delete', guest(150), 'no longer needed');
    await mira.run('guest.delete', guest(150));
    assert.deepEqual(mira.shown.pages, ['proxbox.deletion', 'proxbox.deletion']);
    const request = { connectionId: 'main', requestId: 1 };
    for (const step of ['approve', 'execute'])
      await assert.rejects(mira.run(`deletion.${step}`, request), UserFacingError);
    await tom.run('deletion.approve', request, '150');
    assert.ok(service.guest(150));
    await mira.run('deletion.execute', request, 'scratch');
    assert.equal(service.guest(150), undefined);
  });

  it('store a repeating silence, unless its schedule is canceled', async () => {
    const start = [
      silenceUiMessages.customSilence(),
      silenceUiMessages.allKinds(),
      silenceUiMessages.startOnSchedule(),
    ];
    await mira.run('alarm.silence', guest(101), ...start, null);
    await mira.run(
      'alarm.silence',
      guest(110),
      ...start,
      'sat-sun 22:00 - 6:00 Europe/Vienna',
      ({ choices }) => choices[0] ?? null,
      '',
    );
    const silences = () => tom.context.model.cluster(cluster)?.silences ?? [];
    await tom.until(() => silences().length > 0);
    assert.deepEqual(
      silences().map(({ vmid, repeat }) => [vmid, repeat]),
      [[110, { days: ['sat', 'sun'], from: '22:00', to: '06:00', timeZone: 'Europe/Vienna', untilMs: null }]],
    );
  });

  it("offer a guest's own backups, newest first, and restore the selected one as a new guest", async () => {
    const { world } = service.simulator.world.cluster('lab');
    assert.deepEqual(await mira.run('guest.restoreBackup', guest(150)), []);
    putBackup(world, 110);
    const [, newest] = [30, 2, 50].map((hoursAgo) => putBackup(world, 150, { hoursAgo }));
    const preview = mock.method(mira.server.intent, 'restorePreview');
    const [all] = await mira.run('guest.restoreBackup', cluster, null);
    const [own] = await mira.run('guest.restoreBackup', guest(150), '150');
    await mira.form().submit();
    assert.deepEqual([all?.choices.length, own?.choices.length], [4, 3]);
    assert.equal(preview.mock.calls[0]?.arguments[0].backup, newest);
    assert.equal(world.guests.get(100)?.name, 'scratch');
  });

  it('offer to repeat a drain that left a guest on its node', async () => {
    const id = 'node:main.lab/pve2';
    await service.admin('/tasks/fault', { kind: 'fail', type: 'qmigrate', vmid: 110 });
    await mira.run('node.drain', id, 'yes', 'pve2');
    const [run] = (await mira.server.intent.runs({ limit: 1 })).rows;
    const key = runPageKey({ connectionId: 'main', runUuid: run?.run_uuid ?? '' });
    const page = createPage(mira.context, 'proxbox.plan', key) ?? assert.fail();
    try {
      await mira.until(() => page.build(Date.now()).summary.includes('VM 110'));
      assert.partialDeepStrictEqual(page.build(Date.now()).buttons, [{ action: { kind: 'drain', id } }]);
    } finally {
      page.dispose();
    }
  });

  it('report an ended session as the reason why requests are stale', async () => {
    const { model, clock } = mira.context;
    const connection = new FakeConnection({});
    const poller = startChangesPoller(model, clock, () => [{ ...mira.server, connection }]);
    try {
      await poller.refresh();
      const error = buildError({ code: 'signedOut' });
      connection.setState({ kind: 'halted', error });
      await poller.refresh();
      assert.equal(poller.snapshot('main')?.failure, formatFleetError(error, { connectionName: 'Main' }));
    } finally {
      poller.dispose();
    }
  });

  it('start no run if their confirmation is canceled', async () => {
    await mira.run('guest.stop', guest(110), null);
    await mira.run('node.drain', 'node:main.lab/pve2', null);
    await mira.run('guest.rename', guest(150), 'renamed', null);
    await mira.run('ha.remove', guest(101), null);
    assert.deepEqual([(await mira.server.intent.runs({ limit: 5 })).rows, mira.context.plans.all], [[], []]);
  });

  it("send a page to its renderer with each guest's name first", () => {
    const page = openOverviewPage('', { ...mira.context, run: async () => {}, copy: async () => {} });
    const content = { ...page.build(Date.now()), tab: 'VM 101 (web-1)', title: 'VM 101 (web-1)' };
    page.build = () => content;
    const titles = new Set<string | undefined>();
    const session = new PageSession(mira.context, page, {
      type: 'proxbox.overview',
      isVisible: () => true,
      setTitle: (title) => titles.add(title),
      post: ({ head }) => titles.add(head?.title),
    });
    session.receive({ type: 'ready' });
    session.dispose();
    assert.deepEqual([...titles], ['web-1 (VM 101)']);
  });

  it('open the page that each link of the navigation row stands for', async () => {
    const { context, shown } = mira;
    const page = openOverviewPage('', { ...context, run: async () => {}, copy: async () => {} });
    const session = new PageSession(context, page, {
      type: 'proxbox.overview',
      isVisible: () => true,
      setTitle: () => {},
      post: () => {},
    });
    for (const [index, { action }] of navigationRow(context, '').entries()) {
      session.receive({ type: 'action', action });
      await mira.until(() => shown.pages.length > index);
      assert.equal(
        navigationRow(context, shown.pages[index] ?? '').findIndex(({ isCurrent }) => isCurrent),
        index,
      );
    }
    session.dispose();
    assert.deepEqual(shown.prompts, []);
  });

  it('show an SSH command as text on a host without terminals', async () => {
    await mira.run('node.enterMaintenance', 'node:main.lab/pve2');
    assert.match(JSON.stringify(mira.shown.texts), /node-maintenance enable pve2/);
  });

  it('offer only guests with snapshots for a rollback, including one that was just snapshotted', async () => {
    const offered = async () => (await mira.run('guest.rollBack', undefined, null))[0]?.choices ?? [];
    assert.deepEqual(await eventually(offered, (ids) => ids.length < 2), [guest(103)]);
    await mira.run('guest.snapshot', guest(150));
    await mira.form().submit({ name: 'first' });
    assert.ok((await offered()).includes(guest(150)));
  });

  describe('confirm by protection level:', () => {
    const applyPrompt = async ({ context, run }: FlowHarness) => {
      const { key, session } =
        context.plans.find('shop') ??
        context.plans.open({ key: 'shop', fileName: 'shop' }, { language: 'yaml' });
      session.setText(draftText('lab', [{ op: 'update', kind: 'qemu', vmid: 150, cores: 3 }]));
      await session.createPlan();
      return (await run('intent.apply', key, null))[0]?.kind;
    };
    const setForAll = (level: string) =>
      tom.run('cluster.setProtection', cluster, level, intentCommandMessages.protectionForAll());

    it('by default, a plan needs typing but a tag edit does not', async () => {
      assert.equal(await applyPrompt(mira), 'typed');
      await mira.run('guest.editTags', guest(110), 'ci new', 'apply');
      assert.deepEqual(service.guest(110)?.tags, ['ci', 'new']);
    });

    it("a user's own level applies only to them", async () => {
      await mira.run('cluster.setProtection', cluster, 'guarded', intentCommandMessages.protectionForMe());
      assert.deepEqual([await applyPrompt(mira), await applyPrompt(tom)], ['modal', 'typed']);
    });

    it("the stricter of the user's and the server's level applies", async () => {
      const { settings } = mira.context.host;
      await settings.setProtection(cluster, 'open');
      await setForAll('protected');
      assert.equal(await applyPrompt(mira), 'typed');
      assert.equal((await mira.run('guest.stop', guest(110), null))[0]?.kind, 'typed');
      await setForAll(intentCommandMessages.protectionDefaultLabel());
      assert.equal(await applyPrompt(mira), 'modal');
      await setForAll('open');
      await settings.setProtection(cluster, 'protected');
      assert.equal(await applyPrompt(mira), 'typed');
    });
  });

  describe('while a node is offline', () => {
    const alarm = () => mira.context.model.alarms.all().find(({ kind }) => kind === 'nodeLost');
    const silences = async () => {
      await mira.until(() => alarm()?.acknowledged?.silenceId !== undefined);
      return mira.context.model
        .cluster(cluster)
        ?.silences.map(({ kind, node, comment }) => [kind, node, comment]);
    };
    beforeEach(async () => {
      await service.admin('/nodes/pve3/power', { on: false });
      await mira.until(() => alarm() !== undefined);
    });

    it('silence its alarm with a duration and a comment', async () => {
      await mira.run('alarm.silence', { alarm: alarm()?.id }, silenceUiMessages.kindScope(), '4', 'new PSU');
      assert.deepEqual(await silences(), [['nodeLost', 'pve3', 'new PSU']]);
    });

    it('silence all alarms about it from the palette, and end that silence from the alarm', async () => {
      const scope = silenceUiMessages.objectScope({ object: silenceUiMessages.node({ name: 'pve3' }) });
      await mira.run('alarm.silence', undefined, 'pve3', scope, '4', '');
      assert.deepEqual(await silences(), [[null, 'pve3', null]]);
      await mira.run('alarm.manageSilences', { alarm: alarm()?.id }, 'remove');
      await mira.until(() => alarm()?.acknowledged === null);
    });

    it('acknowledge its alarm with the first choice of each prompt', async () => {
      const first: Answer = ({ choices }) => choices[0] ?? null;
      await mira.run('alarm.silence', { alarm: alarm()?.id }, first, first, '');
      await tom.until(() => tom.context.model.cluster(cluster)?.acknowledgements.length === 1);
      assert.deepEqual(tom.context.model.cluster(cluster)?.silences, []);
    });

    it('mark it as intentionally off from its alarm, and unmark it from its row', async () => {
      const object = silenceUiMessages.node({ name: 'pve3' });
      const marks = () =>
        mira.context.model
          .cluster(cluster)
          ?.intentionallyOff.map(({ name }) => name)
          .join();
      const untilRemoved = silenceUiMessages.untilRemoved();
      await mira.run(
        'alarm.silence',
        { alarm: alarm()?.id },
        silenceUiMessages.markScope({ object }),
        untilRemoved,
        '',
      );
      await mira.until(() => marks() === 'pve3');
      await mira.run('alarm.silence', 'node:main.lab/pve3', silenceUiMessages.unmarkScope({ object }));
      await mira.until(() => marks() === '');
    });

    it("load the history of its alarm's page only after the alarm has ended", async () => {
      const read = mock.method(mira.server.connection, 'read');
      const page = createPage(mira.context, 'proxbox.alarm', 'main/nodeLost node:lab/pve3') ?? assert.fail();
      try {
        page.setVisible?.(true);
        assert.equal(read.mock.callCount(), 0);
        await service.admin('/nodes/pve3/power', { on: true });
        // Other alarms of the cluster stay open, so this also needs the server to filter by ID.
        await mira.until(() => page.build(Date.now()).title === alarmViewMessages.alarmEndedTitle());
      } finally {
        page.dispose();
      }
    });

    it('list alarm kinds by name', async () => {
      const [, kinds] = await mira.run(
        'alarm.silence',
        'node:main.lab/pve3',
        silenceUiMessages.customSilence(),
        null,
      );
      assert.ok(kinds?.choices.includes(alarmKind('nodeLost').name) && !kinds.choices.some(isAlarmKind));
    });

    it('do not offer consoles on that node', async () => {
      const [picker] = await mira.run('row.openConsole', undefined, null);
      assert.deepEqual(
        [guest(110), guest(111), 'node:main.lab/pve3'].map((id) => picker?.choices.includes(id)),
        [true, false, false],
      );
    });
  });
});
