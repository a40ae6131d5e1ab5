import assert from 'node:assert/strict';
import { privilegesOf } from '../../../../src/contract/config/accessLevels.ts';
import { operationRoutes } from '../../../../src/contract/operate/operationRoutes.ts';
import type { SimBackupJob } from '../../../../src/simulator/world/model.ts';
import { releaseOf } from '../../../../src/simulator/world/release.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { rootCommandFor } from '../../../support/alarmLifecycle/rootCommand.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs, minuteMs, powerOff, wait } from '../../../support/alarmLifecycle/steps.ts';
import { RootShell } from '../../../support/ownersYear/rootShell.ts';
import { putBackup, putDisk } from '../../../support/putGuest.ts';

const viewerKey = 'key-of-a-viewer-0123456789-0123456789';
const target = 'sim-n03';
const on = (verb: string, vmids: readonly number[], options: object = {}) =>
  vmids.map((vmid) => ({ verb, vmid, options }));
const jobOf = ({ actualState }: Site) => actualState.replications[0] ?? assert.fail('no job');
const withJob = (fields: Partial<SimBackupJob>) => (site: Site) => {
  site.actualState.backupJobs = [
    { id: 'nightly', storage: 'pbs', nextRunMs: site.clock.now() + dayMs, ...fields },
  ];
};
const job = { job: 'nightly' };

const cases: Record<string, readonly [steps: readonly object[], prepare?: (site: Site) => unknown]> = {
  'a new backup job': [
    on('create_backup_job', [100, 101, 102], { storage: 'pbs', schedule: 'sat 02:00' }),
    withJob({ vmids: [105] }),
  ],
  'further guests in a job': [
    on('add_to_backup_job', [100, 101], job),
    withJob({ vmids: [105], retention: 'keep-last=50' }),
  ],
  'the last excluded guests': [
    on('add_to_backup_job', [100, 101], job),
    withJob({ excludedVmids: [100, 101] }),
  ],
  'fewer guests in a job': [
    on('remove_from_backup_job', [100, 101], job),
    withJob({ vmids: [100, 101, 102] }),
  ],
  'a disabled backup job': [on('enable_backup_job', [100], job), withJob({ isDisabled: true })],
  'a new replica': [on('replicate', [101], { target: 'sim-n01', schedule: '*/5' })],
  'two replication jobs': [on('disable_replication', [101, 103], { target })],
  'a removed replica': [on('remove_replication', [101], { target })],
  'a repair': [
    on('repair_replication', [101], { target }),
    (site) => Object.assign(jobOf(site), { settings: { schedule: '*/30', rate: '10', comment: 'a $b; c' } }),
  ],
  'a shutdown': [on('shutdown', [100])],
  'a clone': [on('clone', [100], { name: 'copy' })],
  'a new HA resource': [on('add_to_ha', [101])],
};

function stateOf({ actualState: { backupJobs, replications, store, volumes }, guests }: Site): unknown {
  return structuredClone([
    backupJobs,
    replications.map((each) => [each.guest, each.target, each.settings, each.isDisabled, each.removal]),
    guests.map(({ vmid, status }) => [vmid, status, store.guestNodes.get(vmid)]),
    volumes
      .listByGuest(101)
      .map(({ node, volid }) => `${node} ${volid}`)
      .sort(),
    [...store.resources.keys()],
  ]);
}

describe('the command for root', () => {
  const sites: Site[] = [];
  afterEach(() => Promise.all(sites.splice(0).map((site) => site.dispose())));

  async function open(token: 'watch' | 'full', prepare?: (site: Site) => unknown): Promise<Site> {
    const site = new Site({
      storage: 'local-zfs',
      replications: [101, 103].map((guest) => ({ guest, target })),
    });
    sites.push(site);
    site.config.apiKeys?.push({ key: viewerKey, permissions: ['view'] });
    if (token === 'watch')
      site.setPermissions([{ path: '/', privileges: privilegesOf({ level: 'watch', readsLogs: false }) }]);
    await site.start();
    await site.run(minuteMs);
    prepare?.(site);
    return site;
  }
  const ask = (site: Site, steps: readonly object[]) => rootCommandFor(site, steps, 'sim', viewerKey);
  async function refusalOf(site: Site, steps: readonly object[]) {
    const { command, results } = await ask(site, steps);
    assert.equal(command, null);
    return results[0]?.reason;
  }
  const removal = on('remove_replication', [101], { target });

  for (const [name, [steps, prepare]] of Object.entries(cases))
    it(`has the effect of the operation for ${name}, with a viewer's key and a token that only watches`, async () => {
      const watched = await open('watch', prepare);
      const before = stateOf(watched);
      const { command, node, results } = await ask(watched, steps);
      assert.ok(command !== null && node !== null, JSON.stringify(results));
      assert.deepEqual(stateOf(watched), before);
      assert.deepEqual(
        await watched.waitFor(new RootShell(watched).run(command, node)),
        { status: 'done' },
        command,
      );
      await watched.run(2 * minuteMs);

      const operated = await open('full', prepare);
      await enableWrites(operated);
      assert.equal((await operate(operated, steps)).overall, 'succeeded');
      assert.deepEqual(stateOf(watched), stateOf(operated));
    });

  it('has the warnings of the operation', async () => {
    const site = await open('full');
    await enableWrites(site);
    const steps = on('create_backup_job', [100], { storage: 'local', schedule: '02:00' });
    const { results, notes, unchecked } = await ask(site, steps);
    assert.deepEqual({ results }, await site.request('POST', '/operate/check', { cluster: 'sim', steps }));
    assert.deepEqual([notes.slice(0, -1), unchecked], [results[0]?.notes, []]);
  });

  it('leaves out no guest that the edit for an earlier guest covers', async () => {
    const site = await open('watch', withJob({ vmids: [100, 101], isDisabled: true }));
    const verdictsOf = async (steps: readonly object[]) =>
      (await ask(site, steps)).results.map(({ verdict }) => verdict);
    assert.deepEqual(await verdictsOf(on('enable_backup_job', [100, 101], job)), ['ready', 'ready']);
    withJob({ vmids: [101] })(site);
    assert.deepEqual(await verdictsOf(on('add_to_backup_job', [100, 101], job)), ['ready', 'skipped']);
  });

  it('leaves out the guest whose replica is the only copy', async () => {
    const site = await open('full');
    putDisk(site.actualState, 101, 'local-zfs', { node: target });
    const { command, results } = await ask(site, on('remove_replication', [101, 103], { target }));
    assert.deepEqual(
      [command, results[0]?.reason],
      ['pvesh delete /cluster/replication/103-0', 'approval_required'],
    );
  });

  it('names the volumes that the token cannot check, and still applies the later rules', async () => {
    const site = await open('watch');
    assert.match((await ask(site, removal)).unchecked.join(), /zfs list/);
    Object.assign(jobOf(site), { lastSync: 0, isDisabled: true });
    assert.equal(await refusalOf(site, removal), 'approval_required');
    assert.equal(await refusalOf(site, on('enable_replication', [101], { target })), 'replica_may_be_newer');
  });

  it('names the backups that the token cannot check, and still applies the later rules', async () => {
    const site = await open('watch', withJob({ vmids: [105], retention: 'keep-last=50' }));
    const steps = on('add_to_backup_job', [100], job);
    for (const hoursAgo of [1, 30]) putBackup(site.actualState, 100, { storage: 'pbs', hoursAgo });
    const { command, unchecked } = await ask(site, steps);
    assert.ok(command !== null && unchecked.length > 0);
    withJob({ vmids: [105], retention: 'keep-last=1' })(site);
    assert.equal(await refusalOf(site, steps), 'shorter_retention');
  });

  it('keeps a shorter retention for an approved request if the token may not preview it', async () => {
    const site = await open('watch', withJob({ vmids: [100], retention: 'keep-last=5' }));
    Object.assign(site.actualState, { release: releaseOf('9.3') });
    const keep = (count: number) => [
      { verb: 'set_retention', node: target, options: { ...job, retention: `keep-last=${count}` } },
    ];
    assert.equal(await refusalOf(site, keep(1)), 'retention_needs_approval');
    assert.notEqual((await ask(site, keep(9))).command, null);
  });

  it('is withheld if a read fails that the token may make', async () => {
    const site = await open('full');
    site.responseEdits.set('storageContent', () => 'damaged');
    assert.equal(await refusalOf(site, removal), 'approval_required');
    assert.equal(await refusalOf(site, on('replicate', [100], { target })), 'volumes_unknown');
  });

  it('is withheld if its parameters depend on a read that the token may not make', async () => {
    const steps = on('migrate', [101], { target });
    assert.equal((await ask(await open('watch'), steps)).command, null);
    assert.match((await ask(await open('full'), steps)).command ?? '', /--with-local-disks 1/);
  });

  it('reboots a node only once its risks are accepted', async () => {
    const site = await open('watch');
    await perform(site, [powerOff(1), wait(minuteMs)]);
    const step = { verb: 'reboot_node', node: target };
    const { command, results } = await ask(site, [step]);
    const options = { accept_risks: results[0]?.risks?.map(({ kind }) => kind) };
    assert.equal(command, null);
    assert.equal(
      (await ask(site, [{ ...step, options }])).command,
      `pvesh create /nodes/${target}/status --command reboot`,
    );
  });

  it('does not exist for a secret, a follow-up, or steps that can affect each other', async () => {
    const site = await open('full');
    jobOf(site).settings = { comment: 'password: plum-orchard-41' };
    for (const steps of [
      on('repair_replication', [101], { target }),
      on('snapshot', [100], { name: 'before', description: 'a\nb' }),
      [
        {
          verb: 'test_restore',
          vmid: 900,
          node: target,
          options: { backup: 'pbs:backup/vm/100/2026-01-01T00:00:00Z' },
        },
      ],
      on('shutdown', [100, 101]),
      [...removal, ...removal],
    ]) {
      const { body } = await site.send('POST', operationRoutes.rootCommand.path, { cluster: 'sim', steps });
      assert.ok(body.includes('no_root_command') && !body.includes('plum'), body);
    }
  });

  it('is offered by an aggregator without a store', async () => {
    const site = await open('watch');
    delete site.config.store;
    const other = await site.openAggregator();
    try {
      await other.app.ready();
      const reply = await site.waitFor(
        other.app.inject({
          method: 'POST',
          url: operationRoutes.rootCommand.path,
          headers: { 'x-proxbox-api-key': viewerKey },
          payload: { cluster: 'sim', steps: removal },
        }),
      );
      assert.match(reply.body, /pvesh delete/);
    } finally {
      await site.waitFor(other.dispose());
    }
  });
});
