import assert from 'node:assert/strict';
import { guestRecoveryMessages } from '../../../src/aggregator/changes/workflows/recovery/guestRecoveryMessages.ts';
import type { AccessLevel } from '../../../src/contract/config/accessLevels.ts';
import { setupBlock } from '../../../src/contract/config/pveumCommands.ts';
import { reinstall } from '../../../src/simulator/world/disasters.ts';
import { groupFindings, isUndone } from '../../../src/ui/recovery/recoveryText.ts';
import { perform } from '../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';
import { deleteBackups, destroy, setReachable } from '../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { RootShell } from '../../support/ownersYear/rootShell.ts';
import { planFor, recover, watchSite } from '../../support/recovery/recover.ts';

const inPlace = { source: 'sim', target: 'sim' };
const tokenId = 'proxbox-0a1b2c@pve!aggregator';

describe('the recovery of a reinstalled host', function () {
  this.timeout(300_000);
  let site: Site;
  let shell: RootShell;
  beforeEach(() => {
    site = new Site({ nodes: 1, guests: 3, ha: 0, storage: 'local-zfs', tokenId });
    shell = new RootShell(site);
  });
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });
  const createToken = (level: AccessLevel) =>
    shell.run(setupBlock({ level, readsLogs: false, tokenId }), 'sim-n01');
  async function loseHost(): Promise<void> {
    await site.run(90_000);
    reinstall(site.actualState);
    await site.run(90_000);
  }

  for (const level of ['watch', 'operate'] as const)
    it(`ends complete after one grant to a token that may ${level}`, async () => {
      await createToken(level);
      await watchSite(site);
      await loseHost();
      const plan = await planFor(site, inPlace);
      assert.ok(plan.guests.every((guest) => guest.status_text !== guestRecoveryMessages.readyStatus()));
      assert.equal(groupFindings(plan, 5).length, 1);
      await shell.run(plan.missing_rights?.commands.join('\n') ?? '', 'sim-n01');
      assert.equal((await planFor(site, inPlace)).missing_rights, undefined);
      assert.equal((await recover(site, inPlace)).state, 'succeeded');
    });

  it('names the missing permissions together with the privileges', async () => {
    await createToken('operate');
    site.config.apiKeys = [{ actor: 'mira', key: site.apiKey, roles: ['administrator'] }];
    await watchSite(site);
    await loseHost();
    assert.partialDeepStrictEqual((await planFor(site, inPlace)).missing_rights, {
      permissions: ['manage_jobs'],
      privileges: ['Datastore.Allocate', 'Sys.Modify'],
    });
  });

  it('suggests the backups of an unknown host, and ends complete with a job', async () => {
    await createToken('full');
    reinstall(site.actualState);
    await watchSite(site);
    const plan = await planFor(site, inPlace);
    assert.deepEqual([plan.guests.length, plan.suggests_backups], [0, true]);
    assert.equal((await recover(site, { ...inPlace, from_backups: true })).state, 'succeeded');
    assert.deepEqual([site.actualState.guests.size, site.actualState.backupJobs.length], [3, 1]);
  });

  it('lists only the guests of the latest loss', async () => {
    await watchSite(site);
    assert.equal((await planFor(site, inPlace)).suggests_backups, false);
    await loseHost();
    await recover(site, { ...inPlace, guests: [{ vmid: 100, new_vmid: 500 }] });
    await site.run(600_000);
    await perform(site, destroy(102));
    await loseHost();
    const { guests } = await planFor(site, inPlace);
    assert.deepEqual(guests.map(({ vmid, status }) => `${vmid} ${status}`).sort(), [
      '101 ready',
      '500 ready',
    ]);
  });

  it('does not present the report of a recovery whose guests are lost again', async () => {
    await watchSite(site);
    await loseHost();
    const run = await recover(site, inPlace);
    assert.equal(isUndone(run, await planFor(site, inPlace)), false);
    await loseHost();
    assert.equal(isUndone(run, await planFor(site, inPlace)), true);
  });

  it('does not ask for a backup storage that is attached, but empty', async () => {
    await watchSite(site);
    await loseHost();
    for (const vmid of [100, 101, 102]) await perform(site, deleteBackups(vmid));
    const [finding] = groupFindings(await planFor(site, inPlace), 5);
    assert.match(finding?.message ?? '', messagePattern(guestRecoveryMessages.backupStorageEmpty));
  });

  it('gives the command for a former storage until it is back', async () => {
    await watchSite(site);
    await site.run(90_000);
    const { storages } = site.actualState;
    const removed = storages.splice(
      storages.findIndex(({ storage }) => storage === 'pbs'),
      1,
    );
    reinstall(site.actualState);
    await site.start();
    await site.run(90_000);
    const added = async () =>
      (await planFor(site, inPlace)).attach
        .flatMap(({ commands }) => commands)
        .join()
        .match(/pvesm add \S+ \S+/g);
    assert.deepEqual(await added(), ['pvesm add pbs pbs']);
    storages.push(...removed);
    assert.equal(await added(), null);
  });

  it('waits for a storage that Proxmox does not report as active yet', async () => {
    await watchSite(site);
    await perform(site, setReachable('pbs', false));
    await loseHost();
    site.clock.setTimeout(() => void perform(site, setReachable('pbs', true)), 3_000);
    assert.equal((await planFor(site, inPlace)).is_complete, true);
  });

  it('reports a disk that the backup lacks in the result of a drill', async () => {
    site.guest(100).config.set('scsi1', 'local-zfs:vm-100-disk-1,backup=0,size=1G');
    await watchSite(site);
    const {
      guests: [guest],
    } = await recover(site, { ...inPlace, only: [100] }, true);
    assert.match(guest?.messages.join() ?? '', /scsi1/);
    assert.notEqual(guest?.status_text, guestRecoveryMessages.passedStatus());
  });
});
