import assert from 'node:assert/strict';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { ownerPermissions } from '../../../src/contract/access/rolePermissions.ts';
import { type AccessLevel, featureNames } from '../../../src/contract/config/accessLevels.ts';
import type { Permission } from '../../../src/contract/intent/permissions.ts';
import { accessButton } from '../../../src/ui/access/accessButton.ts';
import { accessMessages } from '../../../src/ui/access/accessMessages.ts';
import { rightsMessages } from '../../../src/ui/access/rightsMessages.ts';
import { requestAccess } from '../../../src/ui/flows/access/obtainAccess.ts';
import { intentCommandMessages } from '../../../src/ui/flows/intent/intentCommandMessages.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { offerReconnect } from '../../../src/ui/flows/recovery/offerReconnect.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';
import { volumeMessages } from '../../../src/ui/text/volumeMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import type { Answer } from '../../support/flows/scriptedHost.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { blockFor, pasteBlock } from '../../support/pasteBlock.ts';
import { runCommand } from '../../support/runCommand.ts';
import {
  enableWrites,
  type IntentService,
  type IntentServiceOptions,
  people,
  startIntentService,
} from '../intentHarness.ts';

const guest = 'guest:main.lab/150';
const cluster = 'cluster:main.lab';

describe('missing rights', () => {
  let service: IntentService;
  let flows: FlowHarness;
  const start = async (
    access: AccessLevel,
    permissions: readonly Permission[],
    config: IntentServiceOptions['config'] = {},
  ) => {
    const apiKeys = [{ actor: 'mira', key: people.mira, permissions: [...permissions] }];
    service = await startIntentService({ access, config: { apiKeys, ...config } });
    flows = await openFlows(service, 'aggregator');
  };
  afterEach(async () => {
    flows.dispose();
    await service.stop();
  });

  const unavailable = async () =>
    (await flows.server.intent.access.check('lab'))
      ?.filter(({ state }) => state !== 'available')
      .map(({ name }) => name);
  const pasteAfter = (level: AccessLevel) => async () => {
    await pasteBlock(service.simulator, 'lab', blockFor(level) + flows.shown.clipboard);
    return 'check';
  };
  const cli = (line: string) =>
    runCommand(
      line.split(' '),
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );
  async function onPage(name: string, value: string, ...answers: Answer[]): Promise<string> {
    const page = createPage(flows.context, 'proxbox.access', 'main') ?? assert.fail();
    try {
      await page.handle({ kind: 'input', name: 'cluster', value: cluster });
      flows.answers.push(...answers);
      await page.handle({ kind: 'input', name, value });
      assert.deepEqual(flows.answers, []);
      return pageText(page.build(0));
    } finally {
      page.dispose();
    }
  }
  const statusWith = async (key: string) =>
    (await fetch(`${service.urls[0]}/me`, { headers: { 'x-proxbox-api-key': key } })).status;

  for (const [level, expected] of [
    ['operate', ['logs', 'jobs', 'space', 'services', 'recovery']],
    ['full', ['logs']],
  ] as const)
    it(`are only those of higher levels with the block for ${level}`, async () => {
      await start(level, ownerPermissions);
      await enableWrites(service);
      assert.deepEqual(await unavailable(), expected);
    });

  it('are not widened by the command that Reconnect copies', async () => {
    await start('operate', ownerPermissions);
    flows.answers.push('copy');
    await offerReconnect(flows.context, cluster);
    assert.equal(flows.shown.clipboard, 'proxbox-aggregator reconnect --name lab');
  });

  it('are named together and granted in one pass, after which the action continues', async () => {
    await start('watch', ['view', 'admin']);
    const keep = intentCommandMessages.keepApprovals();
    const [dialog] = await flows.run(
      'guest.start',
      guest,
      'copy',
      'check',
      pasteAfter('watch'),
      keep,
      'lab',
      'copy',
    );
    for (const part of ['VM.PowerMgmt', 'operator', rightsMessages.writesOff()])
      assert.ok(dialog?.text.includes(part), dialog?.text);
    await flows.until(() => service.guest(150)?.status === 'running');
    assert.deepEqual(await unavailable(), ['logs', 'jobs', 'space', 'services', 'recovery']);
    const { permissions, self_approval_allowed } = (await service.request('mira', 'GET', '/me')).body;
    assert.deepEqual([permissions, self_approval_allowed], [['view', 'admin'], false]);
  });

  it('are granted by a block whose every privilege the dialog names', async () => {
    await start('watch', ownerPermissions);
    const [dialog] = await flows.run('guest.start', guest, 'copy', null);
    const granted = [...flows.shown.clipboard.matchAll(/--privs (\S+)/g)].flatMap(([, list = '']) =>
      list.split(','),
    );
    assert.ok(granted.includes('VM.Allocate'));
    assert.deepEqual(
      granted.filter((name) => !dialog?.text.includes(name)),
      [],
    );
  });

  it('stay missing if the user does not type the name of the cluster', async () => {
    await start('full', ['view', 'admin']);
    await flows.run('guest.start', guest, 'enable', intentCommandMessages.allowSelfApproval(), 'other');
    const { writes_enabled, self_approval_allowed } = await flows.server.intent.me();
    assert.deepEqual([writes_enabled, self_approval_allowed, flows.shown.newKey], [false, false, null]);
  });

  it('lead a viewer to the Access page, which offers no keys', async () => {
    await start('full', ['view']);
    const [dialog] = await flows.run('guest.start', guest, 'open');
    assert.deepEqual([dialog?.choices, flows.shown.pages], [['open'], ['proxbox.access']]);
    const text = await onPage('refresh', '');
    assert.ok(text.includes('job_manager') && !text.includes(accessMessages.keys()), text);
  });

  it('are all printed by a refused command, with one block that is sufficient', async () => {
    await start('operate', ['view', 'admin']);
    const { code, stderr } = await cli('add-to-backup-job 150 --job nightly --yes');
    assert.notEqual(code, 0);
    for (const part of ['Sys.Modify', 'Datastore.Allocate', 'manage_jobs', 'writes enable'])
      assert.ok(stderr.includes(part), stderr);
    await pasteBlock(service.simulator, 'lab', blockFor('operate') + stderr);
    assert.deepEqual(JSON.parse((await cli('access jobs --json')).stdout).checks[0].missingPrivileges, []);
  });

  it('are explained once after a run, which keeps its released exit code', async () => {
    await start('operate', ownerPermissions);
    await enableWrites(service);
    const { code, stdout, stderr } = await cli('add-to-backup-job 150 --job nightly --yes');
    assert.equal(code, exitCodes.incomplete);
    assert.match(stdout, /Sys\.Modify/);
    assert.match(stderr, /^pveum role modify .*Sys\.Modify/m);
    assert.doesNotMatch(stderr, messagePattern(rightsMessages.lacksPrivileges));
  });

  it('for listing volumes are not reported as a storage with nothing to delete', async () => {
    await start('watch', ownerPermissions);
    const { code, stdout } = await cli('free-space local-zfs --cluster lab --node pve1');
    assert.deepEqual([code, stdout.split('\n')[0]], [exitCodes.unknown, volumeMessages.notListed()]);
  });

  it('are offered by the form of a recovery that the key may not plan', async () => {
    await start('full', ['view', 'admin']);
    const form = await flows.showForm(`form:recovery/${cluster}`).settled();
    const { plan = [], submit } = form.block ?? {};
    assert.ok(JSON.stringify(plan).includes(JSON.stringify(accessButton(cluster, 'recovery'))), form.text);
    assert.notEqual(submit?.disabledReason, null);
    flows.answers.push('enable', intentCommandMessages.keepApprovals(), 'lab', 'copy');
    await requestAccess(flows.context, cluster, 'recovery');
    assert.ok(!(await form.settled()).text.includes(rightsMessages.planRefused()), form.text);
  });

  it('are printed for the target and the whole of a refused recovery', async () => {
    await start('full', ['view', 'admin']);
    const { stderr } = await cli('recover --cluster prod --to lab --yes');
    for (const part of ['operate_guests', 'manage_jobs', 'manage_ha', 'writes enable --cluster lab'])
      assert.ok(stderr.includes(part), stderr);
  });

  it('are both named by the check of a job edit', async () => {
    await start('operate', ownerPermissions);
    await enableWrites(service);
    const [check] = await flows.server.intent.checkSteps('lab', [
      { operation: 'add_to_backup_job', vmid: 150 },
    ]);
    assert.match(check?.message ?? '', /Sys\.Modify.*Datastore\.Allocate/);
  });

  it('for reading logs are granted on the Access page, without write access', async () => {
    await start('watch', ownerPermissions);
    await onPage('allow', `logs ${cluster}`, 'copy', pasteAfter('watch'));
    assert.deepEqual(await unavailable(), featureNames.slice(2));
    assert.equal((await flows.server.intent.me()).writes_enabled, false);
  });

  it('for a deletion are offered as self-approval only while no second person can approve', async () => {
    await start('full', ownerPermissions);
    await enableWrites(service);
    assert.equal((await flows.run('guest.delete', guest, null, null))[0]?.kind, 'modal');
    await onPage('createKey', '', 'tom', 'approver', accessMessages.never(), 'copy');
    assert.equal((await flows.run('guest.delete', guest, null))[0]?.kind, 'input');
  });

  it('are given with a key from the Access page, whose rotation ends its first secret', async () => {
    await start('full', ownerPermissions);
    const text = await onPage('createKey', '', 'cron', 'job_manager', '30', 'copy');
    const first = flows.shown.clipboard;
    const [key] = (await flows.server.intent.access.list()).keys;
    assert.deepEqual(
      [key?.permissions, await statusWith(first), text.includes(first)],
      [['view', 'manage_jobs'], 200, false],
    );
    await onPage('rotateKey', key?.id ?? '', 'yes', 'copy');
    assert.deepEqual([await statusWith(first), await statusWith(flows.shown.clipboard)], [401, 200]);
  });

  it("keep the server's reason for refusing to change a key", async () => {
    await start('full', ownerPermissions);
    await assert.rejects(flows.server.intent.access.revokeKey('0123456789ab'), { reason: 'unknown_key' });
  });
});
