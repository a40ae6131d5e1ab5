import assert from 'node:assert/strict';
import { enableWritesPhrase } from '../../../../../src/contract/intent/settings.ts';
import { historySchema } from '../../../../../src/contract/model/history.ts';
import { operationRoutes } from '../../../../../src/contract/operate/operationRoutes.ts';
import { changeResult, describeChange } from '../../../../../src/ui/history/changeText.ts';
import { historyPageMessages } from '../../../../../src/ui/history/historyPageMessages.ts';
import { perform } from '../../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  dayMs,
  minuteMs,
  operate,
  restartAggregator,
  skipTime,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { parseResponse } from '../../../../support/parseResponse.ts';

describe('the history of a site', () => {
  let site: Site;
  let startMs: number;
  beforeEach(async () => {
    site = new Site({ nodes: 1, guests: 2 });
    await site.start();
    await site.run(minuteMs);
    startMs = site.clock.now();
  });
  afterEach(() => site.dispose());

  const read = async (kind = 'config', sinceMs = startMs - 1_000, vmid = 100) =>
    parseResponse(
      historySchema,
      await site.request('GET', `/fleet/history?vmid=${vmid}&kind=${kind}&since=${sinceMs}`),
    );
  const results = async () => (await read()).events.map(({ result }) => result);
  const restartAfter = (durationMs: number) =>
    perform(site, [skipTime(durationMs), restartAggregator, wait(minuteMs)]);

  it('lists a change as pending until the guest restarts, also across a restart of the aggregator', async () => {
    await perform(site, operate(100, 'config', { cores: 7, onboot: 0, name: 'new' }));
    const pending = (await read()).events[0]?.settings?.filter(({ isPending }) => isPending);
    assert.deepEqual(
      pending?.map(({ key }) => key),
      ['cores'],
    );
    await restartAfter(0);
    assert.deepEqual(await results(), ['pending']);
    await perform(site, [operate(100, 'status/stop'), operate(100, 'status/start')]);
    assert.deepEqual(await results(), ['succeeded', 'pending']);
    assert.deepEqual((await read()).events[0]?.settings, [
      { key: 'cores', before: pending?.[0]?.before, after: '7' },
    ]);
  });

  it('lists a discarded pending change as reverted', async () => {
    const undoRequests: Record<string, string | number>[] = [{ revert: 'cores' }, { cores: 1 }];
    for (const undo of undoRequests) {
      await perform(site, [operate(100, 'config', { cores: 7 }), () => read(), operate(100, 'config', undo)]);
      const entry = (await read()).events[0] ?? assert.fail('no entry');
      assert.equal(describeChange(entry), historyPageMessages.revertedSetting({ key: 'cores' }));
      assert.equal(changeResult(entry).label, historyPageMessages.reverted());
    }
  });

  it('attributes the side effects of a detached disk to the same user', async () => {
    await perform(site, [operate(100, 'status/stop'), operate(100, 'config', { delete: 'scsi0' })]);
    assert.deepEqual(
      (await read()).events.map(({ user, settings }) => [user, settings?.map(({ key }) => key)]),
      [['root@pam!operator', ['scsi0', 'boot', 'unused0']]],
    );
  });

  it('lists a clone operation for its source and the new guest only', async () => {
    await site.request('PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'sim', allow_writes: true }],
    });
    await site.request('POST', operationRoutes.operate.path, {
      run_uuid: 'clone',
      cluster: 'sim',
      steps: [{ verb: 'clone', vmid: 100, options: { name: 'copy' } }],
    });
    await site.run(2 * minuteMs);
    const actionsOf = async (vmid: number) =>
      (await read('action', startMs, vmid)).events.map(({ detail, name }) => [detail, name]);
    assert.deepEqual(await actionsOf(102), [['operate_clone', 'copy']]);
    assert.deepEqual(await actionsOf(100), [['operate_clone', site.guest(100).name]]);
    assert.deepEqual(await actionsOf(101), []);
  });

  it('keeps changed settings as long as runs, and reports expired tasks', async () => {
    site.config.history = { runRetentionDays: 60 };
    await perform(site, operate(100, 'config', { name: 'new' }));
    await read();
    await restartAfter(40 * dayMs);
    assert.deepEqual(await results(), ['succeeded']);
    assert.ok((await read('task')).gaps?.some(({ message }) => message.includes('no longer stored')));
    await restartAfter(30 * dayMs);
    assert.deepEqual(await results(), []);
    assert.ok((await read()).gaps?.some(({ message }) => message.includes('records begin')));
  });

  it('reports the time before the recording and a long pause as gaps, but not a restart', async () => {
    const reasons = async (sinceMs: number) =>
      (await read('config', sinceMs)).gaps?.map(({ reason }) => reason);
    assert.deepEqual(await reasons(startMs - dayMs), ['period']);
    await restartAfter(2 * minuteMs);
    assert.deepEqual(await reasons(startMs), []);
    await restartAfter(dayMs);
    assert.deepEqual(await reasons(startMs), ['period']);
    assert.deepEqual(await reasons(site.clock.now()), []);
  });

  it('stores no text of notes, and does not serve what an earlier version stored', async () => {
    const description = '| db | hunter2x |';
    const dump = async () =>
      JSON.stringify([
        await read(),
        await site.store.db.selectFrom('timeline_events').selectAll().execute(),
        await site.store.history.baseline('sim', 100),
      ]);
    await perform(site, operate(100, 'config', { description }));
    assert.doesNotMatch(await dump(), /hunter2x/);

    const { db, history } = site.store;
    const settings = { ...(await history.baseline('sim', 100))?.settings, description };
    const detail = JSON.stringify([{ key: 'description', before: null, after: description }]);
    await db
      .updateTable('guest_settings')
      .set({ settings_json: JSON.stringify(settings) })
      .where('vmid', '=', 100)
      .execute();
    await db.updateTable('timeline_events').set({ detail }).where('kind', '=', 'config').execute();
    await db.deleteFrom('timeline_lanes').where('lane', '=', 'prunedSettings').execute();
    assert.doesNotMatch(JSON.stringify(await read()), /hunter2x/);
    await restartAfter(0);
    assert.doesNotMatch(JSON.stringify(await read()), /hunter2x/);
    assert.match(await dump(), /hunter2x/);
    assert.deepEqual(await results(), ['succeeded']);
  });
});
