import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { harmfulValueMessages } from '../../src/aggregator/changes/checks/documentEntries/harmfulValueMessages.ts';
import { jobRequestMessages } from '../../src/aggregator/changes/workflows/approvals/jobs/jobRequestMessages.ts';
import { operations } from '../../src/contract/operate/operations.ts';
import { storageHealthMessages } from '../../src/ui/capacity/storageHealthMessages.ts';
import { creationMessages } from '../../src/ui/drafts/creationMessages.ts';
import { editMessages } from '../../src/ui/drafts/editMessages.ts';
import type { FormKind } from '../../src/ui/forms/formRequest.ts';
import { sshMessages } from '../../src/ui/ssh/sshMessages.ts';
import { retentionViewMessages } from '../../src/ui/text/retentionViewMessages.ts';
import { webMessages } from '../../src/web/webMessages.ts';
import { eventually } from '../service/harness.ts';
import { enableWrites } from '../service/intentHarness.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { publicKey } from '../support/publicKey.ts';
import { putBackup } from '../support/putGuest.ts';
import { choose, devices, runFromMenu, type Site, screenFaults, startSite } from './consoleHarness.ts';

/** The subject of each form, and values that bring up its optional fields and its warnings. */
const forms: Record<FormKind, readonly [subject: string, values: Record<string, string | true>]> = {
  'create-vm': [
    'cluster:server.prod',
    { name: 'app-01', memory: '16', address: '192.0.2.11/24', start: true },
  ],
  'create-container': ['cluster:server.lab', { name: 'not a name' }],
  clone: ['guest:server.lab/150', { start: true }],
  hardware: [
    'guest:server.lab/103',
    { memory: '12', scsi0: '+10', addNic: true, advanced: true, machine: 'q35' },
  ],
  recovery: ['cluster:server.prod', { drill: true }],
  snapshot: ['guest:server.lab/103', { days: '7' }],
  restore: ['cluster:server.lab/150', { vmid: '777' }],
  'backup-job': ['cluster:server.lab', { schedule: 'sun 01:00', 'guests [type=checkbox] >> nth=0': true }],
  retention: ['cluster:server.prod/backup-3f1c2a90-7d41', { 'keep-last': '2' }],
  'ha-rule': [
    'cluster:server.prod',
    { 'resources input[type=checkbox] >> nth=0': true, 'resources input[type=checkbox] >> nth=4': true },
  ],
  'ha-group': ['cluster:server.lab', { 'nodes input >> nth=1': true, 'nodes input >> nth=2': true }],
};

describe('the forms of the browser console', () => {
  let site: Site;
  const world = (name: string) => site.service.simulator.world.cluster(name).world;
  before(async () => {
    site = await startSite();
    await enableWrites(site.service, ['lab', 'prod']);
    putBackup(world('lab'), 150);
  });
  afterEach(() => site.closePages());
  after(() => site.stop());

  const planned = (page: Page) => page.locator('.form-plan > header .codicon:not(.tone-busy)').waitFor();

  for (const [name, options] of Object.entries({
    light: { viewport: { width: 1440, height: 900 } },
    dark: { ...devices.phone, colorScheme: 'dark' as const },
  }))
    it(`fit and are accessible at ${options.viewport.width} px in the ${name} theme`, async () => {
      const page = await site.visitAs('administrator', '', options);
      const faults: string[] = [];
      for (const [kind, [subject, values]] of Object.entries(forms)) {
        await page.goto(site.url(`plan?id=form:${kind}/${subject}`));
        for (const [field, value] of Object.entries(values))
          await (value === true
            ? page.locator(`#field-${field}`).check()
            : page.locator(`#field-${field}`).fill(value));
        await page.locator('.form-plan > footer a').last().waitFor();
        await planned(page);
        faults.push(...(await screenFaults(page, `${name}-form-${kind}`)));
      }
      assert.deepEqual(faults, []);
    }).timeout(300_000);

  for (const colorScheme of ['light', 'dark'] as const)
    it(`edit cloud-init and a mapped device, and return to the guest, in the ${colorScheme} theme`, async () => {
      const { config } = world('lab').guests.get(110) ?? assert.fail();
      config.set('ide2', 'local-zfs:vm-110-cloudinit,media=cdrom');
      world('lab').deviceMappings.set(`${colorScheme}-stick`, {
        kind: 'usb',
        nodes: ['pve1', 'pve2', 'pve3'],
      });
      const page = await site.visitAs('administrator', 'plan?id=form:hardware/guest:server.lab/110', {
        colorScheme,
        viewport: { width: 1280, height: 1500 },
      });
      await page.locator('[id="field-cloud_init.user"]').fill(colorScheme);
      await page.locator('[id="field-cloud_init.ssh_keys"]').fill(`${publicKey}-${colorScheme}`);
      await page.locator('#field-newDevice').selectOption(`usb/${colorScheme}-stick`);
      await page
        .locator('.form-plan-content:not(.stale)')
        .getByText(`${colorScheme}-stick`)
        .filter({ visible: true })
        .first()
        .waitFor();
      const faults = await screenFaults(page, `${colorScheme}-cloud-init`);
      await page.locator('.form-submit').click();
      await page.waitForURL(/guest\?/);
      await page.setViewportSize(devices.desktop.viewport);
      await page.locator('main').getByText(`${colorScheme}-stick`).first().waitFor();
      faults.push(...(await screenFaults(page, `${colorScheme}-after-edit`)));
      await runFromMenu(page, 'More Actions');
      await choose(page, 'Copy SSH Command');
      await page.getByText(sshMessages.enterOther()).waitFor();
      faults.push(...(await screenFaults(page, `${colorScheme}-ssh`)));
      assert.deepEqual([config.get('ciuser'), faults], [colorScheme, []]);
    }).timeout(120_000);

  it('offer a retention for a new job when they are opened by their URL', async () => {
    const page = await site.visitAs('administrator', 'plan?id=form:backup-job/cluster:server.prod');
    await page.locator('#field-keep-daily').waitFor();
  });

  it("open a job's retention from the list on the Backups page", async () => {
    const page = await site.visitAs('job_manager', 'backups?id=cluster:server.prod');
    const link = page.getByRole('table', { name: storageHealthMessages.backupJobs() }).getByRole('link');
    await link.first().waitFor();
    assert.deepEqual(await screenFaults(page, 'backup-jobs'), []);
    await link.first().click();
    await page.locator('#field-keep-daily').waitFor();
  });

  it('request a shorter retention, and show its preview in the request', async () => {
    const page = await site.visitAs('job_manager', `plan?id=form:retention/${forms.retention[0]}`);
    await page.getByRole('button', { name: retentionViewMessages.useProposed() }).waitFor();
    assert.deepEqual(await screenFaults(page, 'retention-proposal'), []);
    await page.getByRole('button', { name: retentionViewMessages.keepAll() }).click();
    await page.waitForFunction("document.querySelector('#field-keep-last').value === ''");
    await page.locator('#field-keep-last').fill('2');
    await page.getByText(retentionViewMessages.longRun({ count: 2 })).waitFor();
    assert.deepEqual(await screenFaults(page, 'retention-strips'), []);
    await page.getByRole('button', { name: operations.set_retention.title }).click();
    await page.getByRole('dialog').locator('input').press('Enter');
    await page.getByText(jobRequestMessages.unchanged()).waitFor();
    assert.deepEqual(await screenFaults(page, 'retention-request'), []);
  });

  it("open from the one Create button, for the page's cluster", async () => {
    const page = await site.visitAs('administrator', 'cluster?id=cluster:server.prod');
    await page.locator('.head-actions [aria-haspopup]').first().waitFor();
    const create = { name: webMessages.create() };
    assert.equal(await page.locator('main').getByRole('button', create).count(), 0);
    await page.getByRole('button', create).click();
    await choose(page, webMessages.createVm());
    await page.waitForURL(/create-vm.*prod/);
  });

  it('create a VM with seven values, keep them across Back and a reload, and end at the URL of the run', async () => {
    const page = await site.visitAs('administrator', 'cluster?id=cluster:server.prod');
    await runFromMenu(page, creationMessages.vmTitle());
    const values = {
      [editMessages.name()]: 'app-07',
      [editMessages.cores()]: '4',
      [editMessages.memory()]: '3',
      [creationMessages.disk()]: '64',
      [creationMessages.vlan()]: '20',
      [creationMessages.address()]: '192.0.2.77/24',
    };
    const field = (name: string) => page.getByRole('textbox', { name }).first();
    for (const [label, value] of Object.entries(values)) await field(label).fill(value);
    await page
      .locator('#field-gateway-notes')
      .getByText(messagePattern(harmfulValueMessages.gatewayMissing))
      .waitFor();
    await page.goBack();
    await page.goForward();
    await field(editMessages.name()).waitFor();
    await page.reload();
    await field(creationMessages.gateway()).fill('192.0.2.1');
    await page.locator('.form-plan-content:not(.stale)').getByText('192.0.2.1').first().waitFor();
    await page.locator('.form-submit').click();
    await page.waitForURL(/plan\?id=run:/);
    await page.reload();
    await page.locator('.changes').getByText('app-07').first().waitFor();
    const guest = () => [...world('prod').guests.values()].find(({ name }) => name === 'app-07');
    await eventually(
      async () => guest()?.diskBytes,
      (bytes) => bytes === 64 * 1024 ** 3,
    );
    assert.deepEqual(
      [guest()?.cores, guest()?.config.get('memory'), guest()?.config.get('ipconfig0')],
      [4, '3072', 'ip=192.0.2.77/24,gw=192.0.2.1'],
    );
  }).timeout(120_000);

  it('take a snapshot of a selection, and remove it in five steps', async () => {
    const page = await site.visitAs('administrator', 'guests');
    const selectAll = () => page.locator('thead input[type=checkbox]').click();
    const count = () =>
      [...world('lab').guests.values()].filter(({ snapshots }) => snapshots.has('pre-patch')).length;
    const filter = async (query: string): Promise<void> => {
      await page.locator('main input[type=search]').fill(query);
      await page.locator('tr[data-id]').nth(2).waitFor({ state: 'hidden' });
      await page.locator('tr[data-id]').nth(1).waitFor();
    };
    await filter('cluster:lab ci-runner');
    await selectAll();
    await page.locator('tr[aria-selected=true]').nth(1).locator('td').last().click({ button: 'right' });
    await page.getByRole('dialog').getByRole('option', { name: operations.snapshot.title }).click();
    await page.locator('#field-name').fill('pre-patch');
    await page.locator('.form-plan-content:not(.stale)').getByText('pre-patch').waitFor();
    await page.keyboard.press('Enter');
    await page.keyboard.press('Enter');
    await eventually(
      async () => count(),
      (taken) => taken === 2,
    );

    await page.goto(site.url('guests'));
    await page.locator('tr[data-id]').nth(2).waitFor();
    await filter('snapshot:pre-patch');
    await selectAll();
    const { title } = operations.delete_snapshot;
    await page.locator('vscode-button:not([disabled])', { hasText: title }).click();
    await page.getByRole('dialog').getByRole('button', { name: title }).click();
    await eventually(
      async () => count(),
      (left) => left === 0,
    );
  }).timeout(120_000);
});
