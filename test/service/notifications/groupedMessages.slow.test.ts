import assert from 'node:assert/strict';
import type { ChannelDelivery } from '../../../src/contract/alarms/notificationRoutes.ts';
import { attachBackups } from '../../../src/simulator/world/disasters.ts';
import { recordedChannel, Site } from '../../support/alarmLifecycle/site.ts';
import { recover, returnReadOnly, setPower, watchSite } from '../../support/recovery/recover.ts';

const phone = {
  ...recordedChannel,
  type: 'ntfy',
  url: 'https://receiver.invalid/topic',
  minSeverity: 'warning',
  groupMessages: true,
} as const;
const limitedKey = 'key-that-is-limited-to-the-spare-cluster';

describe('the messages of a phone about two simulated clusters', function () {
  this.timeout(120_000);
  let site: Site;
  const sent = (...kinds: string[]) =>
    site.sent.flatMap(({ change, incident: { alarm } }) =>
      kinds.includes(alarm.kind) ? `${change} ${alarm.kind}` : [],
    );
  const explain = (alarm: string, key?: string) =>
    site.request<{ channels: ChannelDelivery[] }>(
      'GET',
      `/notifications/delivery?${new URLSearchParams({ alarm })}`,
      undefined,
      key,
    );
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  it('are one incident for a source that returns, and a limited key learns nothing about that source', async () => {
    site = new Site({ nodes: 1, guests: 2, storage: 'local-zfs' });
    site.addSpare({ nodes: 1, guests: 0 });
    attachBackups(site.spare.actualState, site.actualState, 'pbs');
    site.config.notifications = { channels: [phone, { ...phone, name: 'sim team', clusters: ['sim'] }] };
    site.config.apiKeys?.push({ key: limitedKey, permissions: ['view'], clusters: ['spare'] });
    await watchSite(site);
    await setPower(site, false);
    await recover(site, { source: 'sim', target: 'spare' });
    await returnReadOnly(site, site.nodes, 200_000);

    const copies = 'guestDuplicated cluster:spare';
    assert.partialDeepStrictEqual((await explain(copies)).channels, [
      { reason: 'partOfOther', partOf: { id: 'originalReturned cluster:sim' } },
      { reason: 'cluster' },
    ]);
    assert.doesNotMatch(JSON.stringify(await explain(copies)), /receiver\.invalid|topic/);
    const limited = await explain(copies, limitedKey);
    assert.deepEqual(
      limited.channels.map(({ name, partOf }) => [name, partOf]),
      [[phone.name, null]],
    );
    assert.deepEqual(
      await explain('originalReturned cluster:sim', limitedKey),
      await explain('absent', limitedKey),
    );

    for (const vmid of [100, 101]) {
      await site.operatorApi.write('POST', `/nodes/sim-n01/qemu/${vmid}/status/stop`, {});
      site.guest(vmid).config.delete('onboot');
    }
    await site.run(180_000);
    assert.deepEqual(sent('originalReturned', 'guestDuplicated'), [
      'started originalReturned',
      'resolved originalReturned',
    ]);
  });

  for (const [cycles, count] of [
    [1, 2],
    [5, 6],
  ] as const)
    it(`are ${count} for ${cycles} power failures of a host, and name its restart`, async () => {
      site = new Site({ nodes: 1, guests: 2 });
      site.config.notifications = { channels: [phone] };
      await site.start();
      await site.run(90_000);
      for (let cycle = 0; cycle < cycles; cycle += 1)
        for (const isOn of [false, true]) await setPower(site, isOn, site.nodes, 180_000);
      await site.run(35 * 60_000);
      assert.equal(site.messageCount, count, sent('unreachable', 'nodeRestarted').join());
      assert.deepEqual(site.sent[1]?.restartedNodes, site.nodes);
    });

  it('include the advisories of both in one message and only once', async () => {
    site = new Site({ nodes: 1, guests: 2 });
    site.addSpare({ nodes: 1, guests: 2 });
    for (const { actualState } of [site, site.spare]) actualState.backupJobs = [];
    site.config.notifications = { channels: [phone] };
    await site.start();
    await site.run(13 * 60_000);
    await site.start();
    await site.run(13 * 60_000);
    const advisories = site.sent.map(({ incident }) => incident.alarm).filter(({ advisory }) => advisory);
    assert.deepEqual(new Set(advisories.map(({ cluster }) => cluster)), new Set(['sim', 'spare']));
    assert.equal(site.messageCount, 1);
    assert.equal((await explain(advisories[0]?.id ?? '')).channels[0]?.status, 'sent');
  });

  for (const [title, exportPath, count] of [
    ['one start and one end for the same export', '/volume1/pve', 2],
    ['separate for another export with the same storage name', '/volume1/other', 4],
  ] as const)
    it(`are ${title}`, async () => {
      site = new Site({ nodes: 1, guests: 2 });
      site.addSpare({ nodes: 1, guests: 2 });
      const storages = [site.storage('nas'), site.spare.storage('nas')];
      Object.assign(site.spare.storage('nas'), {
        configuration: { ...site.storage('nas').configuration, export: exportPath },
      });
      site.config.notifications = { channels: [phone] };
      await site.start();
      await site.run(90_000);
      for (const isUnreachable of [true, false]) {
        for (const storage of storages) {
          storage.isUnreachable = isUnreachable;
          await site.run(10_000);
        }
        await site.run(90_000);
      }
      assert.deepEqual([site.messageCount, sent('storageUnavailable').length], [count, 4]);
    });
});
