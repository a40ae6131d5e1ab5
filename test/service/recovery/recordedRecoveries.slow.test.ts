import assert from 'node:assert/strict';
import type { Attention } from '../../../src/contract/alarms/attentionRoutes.ts';
import type { RecoveryChoices } from '../../../src/contract/operate/recovery.ts';
import { RecordedHosts } from '../../support/recovery/recordedHosts.ts';
import { enableAllWrites, planFor, recover, retire, watchSite } from '../../support/recovery/recover.ts';

const toSpare = { source: 'sim', target: 'spare' };

describe('a recorded recovery', function () {
  this.timeout(300_000);
  let hosts: RecordedHosts;
  afterEach(() => hosts.site.dispose());

  async function open(name: string) {
    hosts = new RecordedHosts(name);
    await watchSite(hosts.site);
    return hosts.site;
  }
  async function enter(phase: string): Promise<void> {
    await hosts.site.start(() => hosts.enter(phase));
    await hosts.site.run(90_000);
  }
  /** Returns the guests that are back, and requires exactly the recorded writes. */
  async function run(choices: RecoveryChoices): Promise<string> {
    const { guests } = await recover(hosts.site, { ...choices, at_once: 1 });
    assert.deepEqual(
      hosts.unsent.map(({ path }) => path),
      [],
      JSON.stringify(guests),
    );
    return guests.flatMap(({ name, status }) => (status === 'succeeded' ? name : [])).join();
  }
  async function returnAndRetire(): Promise<void> {
    const { site } = hosts;
    const hasAlarm = () => site.aggregator.alarms.all().some(({ kind }) => kind === 'originalReturned');
    await site.request('PATCH', '/intent/settings', { netbox_to_proxmox_enabled: false });
    await enter('returned');
    await enableAllWrites(site);
    assert.ok(hasAlarm());
    const { overall, results } = await retire(site);
    await site.run(90_000);
    assert.deepEqual(
      [overall, hosts.unsent.length, hasAlarm()],
      ['succeeded', 0, false],
      JSON.stringify(results.map(({ message }) => message)),
    );
    assert.ok(site.aggregator.alarms.all().every(({ kind }) => kind !== 'backupJobLost'));
  }

  it('asks for the key of encrypted backups', async () => {
    const { guests, attach } = await planFor(await open('withoutKey'), { ...toSpare, only: [720, 723] });
    assert.deepEqual(
      guests.map(({ findings }) => findings[0]?.code),
      Array(2).fill('backup_needs_key'),
    );
    assert.match(attach.flatMap(({ commands }) => commands).join(), /--encryption-key/);
  });

  it('brings six guests to another host, and retires their originals when the source returns', async () => {
    const site = await open('otherHost');
    await enter('lost');
    const mapped = await planFor(site, { ...toSpare, only: [726], guests: [{ vmid: 726, start: false }] });
    assert.equal(mapped.guests[0]?.findings[0]?.code, 'token_lacks_privilege');
    assert.equal(
      await run({ ...toSpare, guests: [{ vmid: 722, skip_bind_mounts: true }] }),
      'dns,web,db,media,files,zigbee',
    );
    await returnAndRetire();
  });

  it('brings seven guests to a cluster of two nodes that uses two of their VMIDs, and retires their originals', async () => {
    const site = await open('otherCluster');
    await enter('lost');
    const { guests } = await planFor(site, toSpare);
    assert.deepEqual(
      guests
        .filter(({ status }) => status !== 'ready')
        .map(({ name, findings }) => [name, findings[0]?.code]),
      [['proxy', 'bridge_missing']],
    );

    // Both nodes had almost the same free memory, so the proposed nodes depend on the moment of the plan.
    const nodes = guests.map(({ vmid }) => ({
      vmid,
      node: [100, 812, 823].includes(vmid) ? 'pve1' : 'pve2',
    }));
    // The token lacked Pool.Audit at first, so it could not see the pool that it had created.
    const choices = { ...toSpare, bridges: { vmbr1: 'vmbr0' } };
    const first = await recover(site, { ...choices, guests: nodes, at_once: 1 });
    assert.equal(hosts.unsent.length, 0, JSON.stringify(first.guests));
    const unfinished = first.guests.filter(({ status }) => status !== 'succeeded');
    assert.deepEqual(
      unfinished.map(({ name, status }) => [name, status]),
      [['shop', 'incomplete']],
    );
    assert.match(unfinished.flatMap(({ messages }) => messages).join(), /pool 'office' already exists/);

    await enter('granted');
    assert.equal(await run(choices), 'shop');
    await returnAndRetire();
  });

  it('proposes the backup server for the new job, in whichever order Proxmox lists the storages', async () => {
    const site = await open('otherCluster');
    await enter('lost');
    const endpoint = site.spare.endpoints[0] ?? assert.fail();
    const { get } = endpoint;
    for (const isReversed of [false, true]) {
      endpoint.get = async (path) => {
        const reply = await get(path);
        return isReversed && path === '/cluster/resources' && Array.isArray(reply) ? reply.reverse() : reply;
      };
      await site.run(30_000);
      const { guests } = await planFor(site, { ...toSpare, only: [822] });
      assert.match(guests.flatMap(({ settings }) => settings).join(), / pbs$/);
    }
  });

  it('proposes no job on a former backup storage that is on the system disk', async () => {
    const site = await open('reinstalled');
    await enter('lost');
    const { guests } = await planFor(site, { source: 'sim', target: 'sim' });
    const withoutJob = guests.filter(({ findings }) =>
      findings.some(({ field }) => field === 'backup_storage'),
    );
    assert.deepEqual(
      withoutJob.map(({ name }) => name),
      ['db', 'media'],
    );
  });

  it('brings six guests back to a reinstalled host, from encrypted backups and backup files', async () => {
    const site = await open('reinstalled');
    // The recorded storage `usb` was a directory on the system disk, which stood in for a disk of its own.
    const endpoint = site.endpoints[0] ?? assert.fail();
    const { get } = endpoint;
    endpoint.get = async (path) => {
      const reply = await get(path);
      if (path !== '/cluster/resources' || !Array.isArray(reply)) return reply;
      return reply.map((row) => (row.storage === 'usb' ? { ...row, maxdisk: 2 * row.maxdisk } : row));
    };
    const isListed = async () =>
      (await site.request<Attention>('GET', '/fleet/attention')).items.some(
        ({ kind }) => kind === 'guestsLost',
      );
    await enter('lost');
    assert.ok(await isListed());
    assert.equal(await run({ source: 'sim', target: 'sim' }), 'dns,web,db,media,files,zigbee');
    assert.ok(!(await isListed()));
  });
});
