import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parse, stringify } from 'yaml';
import {
  doubtLabels,
  guestRecoveryMessages,
} from '../../../src/aggregator/changes/workflows/recovery/guestRecoveryMessages.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { recoveryRoutes } from '../../../src/contract/operate/recoveryRoutes.ts';
import { storeBackup } from '../../../src/simulator/world/backups.ts';
import { backupServer, nfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { reinstall } from '../../../src/simulator/world/disasters.ts';
import { generateClusterSpecs } from '../../../src/simulator/world/generatedClusters.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putBackup } from '../../support/putGuest.ts';
import { inTerminal, runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

const host = (name: string, guests: number) =>
  generateClusterSpecs({ clusterNames: [name], nodes: 1, guests, ha: 0, releases: ['9.2'] }).map((spec) => ({
    ...spec,
    hasCleanBackups: true,
    storages: [nfs, backupServer],
    guests: spec.guests.map((guest) => ({ ...guest, storage: nfs.storage })),
  }));
/** It has the most memory, but no access to the backups. */
const largeHost = host('other', 0).map((spec) => ({
  ...spec,
  storages: [nfs],
  nodes: spec.nodes.map((node) => ({ ...node, memoryGib: 4096 })),
}));
const toSpare = 'recover --cluster lab --to spare';

describe('the clients of a recovery', () => {
  const { isTTY } = process.stdin;
  let service: IntentService;
  let flows: FlowHarness;
  let file: string;
  let key: string;
  const world = (name: string) => service.simulator.world.cluster(name).world;
  const running = (name: string) =>
    [...world(name).guests.values()]
      .flatMap(({ vmid, startedAtMs }) => (startedAtMs === null ? [] : vmid))
      .sort();

  async function cli(expected: number, line: string, ...words: string[]) {
    const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: key };
    const result = await runCommand([...line.split(' '), ...words], environment, runOperatorCommandLine);
    assert.equal(result.code, expected, `${result.stdout}${result.stderr}`);
    return result;
  }
  async function setPower(isOn: boolean): Promise<void> {
    await service.admin('/nodes/lab-n01/power', { on: isOn });
    await flows.until(() => (flows.context.model.staleReason('cluster:main.lab') === null) === isOn);
  }
  /** Without write access, the host keeps the originals that it starts. */
  async function returnReadOnly(): Promise<void> {
    await service.request('mira', 'PATCH', '/intent/settings', { netbox_to_proxmox_enabled: false });
    await setPower(true);
    await flows.until(() => running('lab').length === 3);
    await eventually(
      async () => (await service.opened[0]?.writeServices?.store.recoveries.listGuests('lab')) ?? [],
      (guests) => guests.every(({ keepOff }) => keepOff === undefined || keepOff.hasEnded),
    );
    await enableWrites(service, ['lab', 'spare']);
  }
  async function selectInAlarm(
    kind: 'recoverGuests' | 'retireOriginals' | 'dismissLostGuests',
  ): Promise<void> {
    const find = () =>
      flows.context.model.alarms
        .all()
        .flatMap(({ actions }) => actions)
        .find(({ action }) => action.kind === kind)?.action;
    await flows.until(() => find() !== undefined);
    const action = find();
    assert.ok(action?.kind === kind);
    await runPageAction(flows.context, action);
  }

  beforeEach(async () => {
    process.stdin.isTTY = false;
    key = people.mira;
    file = path.join(mkdtempSync(path.join(tmpdir(), 'proxbox-recover-')), 'plan.yaml');
    service = await startIntentService({
      specs: [...host('lab', 3), ...largeHost, ...host('spare', 0)],
      pollIntervalMs: 500,
      callDeadlineMs: 2_000,
    });
    for (const vmid of world('lab').guests.keys()) putBackup(world('lab'), vmid, { storage: 'pbs' });
    await service.admin('/attach-backups', { from: 'lab', storage: 'pbs' }, 'spare');
    await enableWrites(service, ['lab', 'spare']);
    flows = await openFlows(service, 'aggregator');
    await service.request('mira', 'GET', '/fleet/backups');
  });
  afterEach(async () => {
    process.stdin.isTTY = isTTY;
    flows.dispose();
    await service.stop();
    rmSync(path.dirname(file), { recursive: true });
  });

  it('run an edited plan that was saved before the loss, but not on --yes alone', async () => {
    await cli(exitCodes.ok, `${toSpare} --save ${file}`);
    await cli(exitCodes.failed, `${toSpare} --save ${file}`);
    await cli(exitCodes.blocked, `${toSpare} --yes`);
    const saved = readFileSync(file, 'utf8');
    assert.doesNotMatch(saved, /backup:|start:/);
    writeFileSync(
      file,
      saved.replace('vmid: 101', 'vmid: 101\n    new_vmid: 501').replaceAll('\n', '\r\n'),
      'utf16le',
    );
    await setPower(false);
    await cli(exitCodes.failed, `recover --file ${file} --yes`);
    await cli(exitCodes.failed, `recover --file ${file} --yes --confirm-off yes`);
    assert.equal(world('spare').guests.size, 0);
    for (const _attempt of ['first', 'repeated']) {
      await cli(exitCodes.ok, `recover --file ${file} --yes --confirm-off`, 'lab is off');
      assert.deepEqual(running('spare'), [100, 102, 501]);
    }
    await returnReadOnly();
    await cli(exitCodes.changes, 'retire-originals --cluster lab --dry-run');
    await cli(exitCodes.ok, 'retire-originals --cluster lab --yes');
    assert.deepEqual(running('lab'), []);
  });

  describe('with a paused run', () => {
    async function startPaused(drill = false): Promise<void> {
      if (!drill) await setPower(false);
      const { call, pauseRun } = flows.server.intent;
      const choices = { source: 'lab', target: 'spare', only: [100, 101], at_once: 1 };
      writeFileSync(file, stringify(choices));
      const plan = await call(recoveryRoutes.plan, { body: { choices, drill } });
      await call(recoveryRoutes.start, {
        body: {
          run_uuid: 'first',
          drill,
          choices: plan.choices,
          choices_hash: plan.choices_hash ?? undefined,
          confirmation: 'lab is off',
        },
      });
      await pauseRun('first');
    }

    /** Leaves only the fields that version 0.7.0 stored. */
    async function forgetChoices(): Promise<void> {
      const { db } = service.opened[0]?.writeServices?.store ?? assert.fail();
      const row = await db.selectFrom('recoveries').select('plan_json').executeTakeFirstOrThrow();
      const plan: unknown = JSON.parse(row.plan_json, (name, value: unknown) =>
        ['choicesHashes', 'hasVanished', 'followUps'].includes(name) ? undefined : value,
      );
      await db
        .updateTable('recoveries')
        .set({ plan_json: JSON.stringify(plan) })
        .execute();
    }

    it('continue it only for the same choices', async () => {
      await startPaused();
      const { stderr } = await cli(exitCodes.blocked, `recover 102 --file ${file} --yes`);
      assert.match(stderr, /--continue first.*--cancel first/s);
      writeFileSync(`${file}.yaml`, `${readFileSync(file, 'utf8')}guests: [{ vmid: 101, skip: true }]`);
      await cli(exitCodes.blocked, `recover --file ${file}.yaml --yes`);
      assert.deepEqual(running('spare'), []);
      await cli(exitCodes.ok, `recover 101 100 --file ${file} --yes`);
      assert.deepEqual(running('spare'), [100, 101]);
    });

    for (const drill of [false, true])
      it(`continue a ${drill ? 'drill' : 'recovery'} of version 0.7.0 only if its steps match the file`, async () => {
        await startPaused(drill);
        await forgetChoices();
        const saved = readFileSync(file, 'utf8');
        const recover = `recover --file ${file} --yes${drill ? ' --drill' : ''}`;
        for (const edit of [
          { only: [100] },
          { only: [100, 101, 102] },
          { target: 'other' },
          { storage: 'local' },
          { bridges: { vmbr0: 'vmbr9' } },
          ...[
            { skip: true },
            { start: false },
            { node: 'spare-n02' },
            { backup: 'pbs:backup/vm/101/2020-01-01T00:00:00Z' },
            ...(drill ? [] : [{ new_vmid: 501 }]),
          ].map((entry) => ({ guests: [{ vmid: 101, ...entry }] })),
        ]) {
          writeFileSync(file, stringify({ ...parse(saved), ...edit }));
          assert.match((await cli(exitCodes.blocked, recover)).stderr, /--continue first/);
        }
        writeFileSync(file, stringify({ ...parse(saved), guests: [{ vmid: 101, node: 'spare-n01' }] }));
        await cli(exitCodes.ok, recover);
        assert.deepEqual(running('spare'), drill ? [] : [100, 101]);
      });

    it('cancel it, and then run other choices', async () => {
      await startPaused();
      await cli(exitCodes.failed, 'recover --cancel first --dry-run --yes');
      await cli(exitCodes.ok, 'recover --cancel first --yes');
      await cli(exitCodes.ok, `${toSpare} 102 --yes --confirm-off`, 'lab is off');
      assert.deepEqual(running('spare'), [102]);
    });

    it('refuse another drill, and continue the first by its ID', async () => {
      await startPaused(true);
      await cli(exitCodes.blocked, `${toSpare} 102 --drill --yes`);
      await cli(exitCodes.ok, 'recover --continue first --yes');
    });
  });

  it('mark lost guests as not needed, after a confirmation', async () => {
    const lostCount = () =>
      flows.context.model.alarms.all().find(({ kind }) => kind === 'guestsLost')?.guests.length;
    reinstall(world('lab'));
    await flows.until(() => lostCount() === 3);
    await cli(exitCodes.failed, 'dismiss-lost --cluster lab');
    await cli(exitCodes.failed, 'dismiss-lost 999 --cluster lab --yes');
    await cli(exitCodes.ok, 'dismiss-lost 100 --cluster lab --yes');
    await flows.until(() => lostCount() === 2);
    flows.answers.push('dismiss');
    await selectInAlarm('dismissLostGuests');
    await flows.until(() => lostCount() === undefined);
  });

  it('name the guests that a plan file omits, and a mistyped VMID beside a selection', async () => {
    const warningsFor = async (choices: object): Promise<string> => {
      writeFileSync(file, stringify({ source: 'lab', target: 'spare', ...choices }));
      return JSON.parse(
        (await cli(exitCodes.ok, `recover --file ${file} --dry-run --json`)).stdout,
      ).warnings.join();
    };
    const vmidsIn = (text: string) => text.match(/\b1\d\d\b/g);
    assert.deepEqual(vmidsIn(await warningsFor({ guests: [{ vmid: 100 }, { vmid: 102, skip: true }] })), [
      '101',
    ]);
    assert.deepEqual(vmidsIn(await warningsFor({ only: [100], guests: [{ vmid: 101 }, { vmid: 110 }] })), [
      '110',
    ]);
  });

  it('show in the row of a terminal why a guest stays off', async () => {
    const [model = assert.fail()] = world('lab').guests.values();
    const config = new Map([
      ['name', 'old-wiki'],
      ['onboot', '1'],
      ['memory', '512'],
      ['scsi0', 'local-lvm:vm-7950-disk-0,size=1G'],
    ]);
    const place = { node: 'lab-n01', storage: 'pbs', startedMs: Date.now() - 40 * 86_400_000 };
    storeBackup(world('lab'), {
      ...place,
      guest: { ...model, type: 'qemu', vmid: 7950, config },
      sizeBytes: 1024 ** 3,
      notes: null,
      isProtected: false,
    });
    const plan = async () => (await cli(0, 'recover 7950 --cluster lab --from-backups --dry-run')).stdout;
    const explanation = messagePattern(guestRecoveryMessages.backupsEnded);
    assert.match(await plan(), explanation);
    const shown = await inTerminal(plan);
    assert.ok(shown.includes(doubtLabels.backupsEnded()));
    assert.doesNotMatch(shown, explanation);
  });

  it('name the line of each mistake in a plan', async () => {
    for (const rest of [
      '    nod: pve1',
      '    new_vmid: many',
      '\tskip: true',
      '  - vmid: 101\n  - vmid: 101',
    ]) {
      writeFileSync(file, `source: lab\ntarget: spare\nguests:\n  - vmid: 100\n${rest}\n`);
      assert.match((await cli(exitCodes.failed, `recover --file ${file}`)).stderr, /plan\.yaml:5:/);
    }
  });

  it('delete the copies of a drill with one request of a second person, except one that was used since', async () => {
    const report = JSON.parse((await cli(exitCodes.ok, `${toSpare} --drill --yes --json`)).stdout);
    assert.equal(JSON.parse((await cli(exitCodes.ok, 'approvals --json')).stdout).requests.length, 1);
    const used = report.guests[0].new_vmid;
    for (const verb of ['start', 'stop']) await cli(exitCodes.ok, `${verb} ${used} --cluster spare --yes`);
    const command = `delete-test-copies ${report.deletion_request_id} --confirm`;
    await cli(exitCodes.failed, command, '3');
    key = people.tom;
    await cli(exitCodes.failed, command, '2');
    assert.equal(world('spare').guests.size, 3);
    await cli(exitCodes.incomplete, command, '3');
    assert.deepEqual([[...world('spare').guests.keys()], running('lab').length], [[used], 3]);
  });

  it('open a saved plan in the form without losing a choice, and name the line of a mistake', async () => {
    const choices = {
      source: 'lab',
      target: 'spare',
      only: [100, 101],
      at_once: 2,
      backup_storage: null,
      backup_schedule: '04:00',
      overcommit_memory: true,
      guests: [
        { vmid: 101, skip: true },
        { vmid: 100, new_vmid: 500, start: false, bridges: { vmbr0: 'vmbr0' } },
      ],
    };
    let text = 'source: lab\ntarget: spare\nnod: 1';
    const { host } = flows.context;
    host.openFile = async () => ({ name: 'plan.yaml', bytes: Buffer.from(text, 'utf16le') });
    host.saveFile = async ({ read, formats }) => {
      text = await read(formats[0]);
      return undefined;
    };
    await runPageAction(flows.context, { kind: 'recoverGuests', id: 'cluster:main.lab' });
    const form = await flows.form().fill({});
    const select = async (name: string) => form.page.handle({ kind: 'input', name, value: '' });
    await assert.rejects(select('open'), /line 3/);
    text = stringify(choices);
    await select('open');
    await form.fill({});
    text = '';
    await select('save');
    assert.deepEqual(parse(text), choices);
  });

  it('preselect the cluster that can read the backups', async () => {
    let target: unknown;
    flows.context.host.saveFile = async ({ read, formats }) => {
      target = parse(await read(formats[0])).target;
      return undefined;
    };
    await flows.until(() =>
      ['other', 'spare'].every((name) => flows.context.model.staleReason(`cluster:main.${name}`) === null),
    );
    await runPageAction(flows.context, { kind: 'recoverGuests', id: 'cluster:main.lab' });
    const form = await flows.form().fill({});
    await form.page.handle({ kind: 'input', name: 'save', value: '' });
    assert.equal(target, 'spare');
  });

  it('restore one guest beside its original', async () => {
    await cli(exitCodes.blocked, 'restore 100 --cluster lab --vmid 101 --yes');
    const { vmid } = JSON.parse((await cli(exitCodes.ok, 'restore 100 --dry-run --json')).stdout);
    assert.equal(world('lab').guests.size, 3);
    await cli(exitCodes.ok, 'restore 100 --disconnect-network --start --yes');
    assert.ok(running('lab').includes(vmid));
    assert.match(world('lab').guests.get(vmid)?.config.get('net0') ?? '', /link_down=1/);
  });

  it("lead from the outage to a form that changes single guests, and from the source's return to its retirement", async () => {
    await setPower(false);
    await selectInAlarm('recoverGuests');
    const form = await flows.form().settled();
    await form.send('field.skip_all', 'true');
    assert.notEqual((await form.settled()).block?.submit.disabledReason, null);
    for (const vmid of [100, 102]) await form.send(`field.${vmid}.skip`, 'false');
    await form.send('field.guest', '100');
    await form.fill({ '100.new_vmid': '500' });
    flows.answers.push(null, 'lab is off');
    await form.submit();
    assert.equal(world('spare').guests.size, 0);
    await form.submit();
    await eventually(
      async () => (await service.request('mira', 'GET', '/operate/recoveries')).text,
      (text) => text.includes('"state":"succeeded"'),
    );
    assert.deepEqual(running('spare'), [102, 500]);
    await flows.until(() => form.page.pageKey.startsWith('recovery:') && form.text.includes('500'));
    await returnReadOnly();
    flows.answers.push('retire');
    await selectInAlarm('retireOriginals');
    await flows.until(() => running('lab').join() === '101');
  });
});
