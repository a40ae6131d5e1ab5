import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { mock } from 'node:test';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { shortAlarmId } from '../../../src/cli/operator/alarms/alarmCommands.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { withExecutorLease } from '../../../src/cli/rolling/executorLease.ts';
import { withServer } from '../../../src/cli/serverConnection.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { obstacleMessages } from '../../../src/ha/localResources/obstacleMessages.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { inTerminal, runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import {
  enableWrites,
  type IntentService,
  type Person,
  people,
  startIntentService,
} from '../intentHarness.ts';

const { ok, failed, blocked, incomplete, unknown, changes } = exitCodes;

describe('proxbox', function () {
  this.timeout(180_000);
  const { isTTY } = process.stdin;
  let service: IntentService;
  let folder: string;
  beforeEach(async () => {
    process.stdin.isTTY = false;
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-cli-'));
    service = await startIntentService({ pollIntervalMs: 500, hasRack: true });
    await enableWrites(service);
    await until(ok, 'clusters');
  });
  afterEach(async () => {
    process.stdin.isTTY = isTTY;
    await service.stop();
    rmSync(folder, { recursive: true });
  });

  const cli = (line: string, person: Person = 'mira') =>
    runCommand(
      line.split(' '),
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people[person] },
      runOperatorCommandLine,
    );
  const until = (expected: number, line: string) =>
    eventually(
      () => cli(line),
      ({ code }) => code === expected,
    );
  async function exits(expected: number, line: string, person?: Person) {
    const result = await cli(line, person);
    assert.equal(result.code, expected, `${line}\n${result.stdout}${result.stderr}`);
    return result;
  }
  const json = async (line: string) => JSON.parse((await cli(`${line} --json`)).stdout);
  const guest = (vmid: number) =>
    service.simulator.world.clusters.get('lab')?.world.guests.get(vmid) ?? assert.fail();
  function write(name: string, text: string): string {
    writeFileSync(path.join(folder, name), text, { mode: 0o700 });
    return path.join(folder, name);
  }
  const intent = (entry: string) =>
    write('a.yaml', `version: 1\ncluster: lab\nguests:\n  - { kind: qemu, ${entry} }\n`);

  it('starts no run after invalid arguments, an ambiguous name or a missing confirmation', async () => {
    guest(111).name = guest(110).name;
    await eventually(
      () => json('guests ci-runner-1'),
      ({ total }) => total === 2,
    );
    assert.match((await exits(failed, 'stop 104 ci-runner-1 --yes')).stderr, /110.*111/);
    assert.match((await exits(failed, 'delete-snapshot 110 --name nightly')).stderr, /nightly/);
    const tenGuests = [...service.simulator.world.cluster('lab').world.guests.keys()].slice(0, 10);
    assert.match((await exits(failed, `start ${tenGuests.join(' ')}`)).stderr, /--yes/);
    for (const mode of ['stop', 'suspend'])
      assert.match((await exits(failed, `backup 110 --storage local --mode ${mode}`)).stderr, /--yes/);
    for (const line of [
      'stpo 110',
      'stop 110',
      'stop 11 --yes',
      'stop 110 --cluster= --yes',
      'migrate 110',
      'drain pve2',
      'ok-to-stop pve9',
      'what-if pve9',
      'guests is:dwon',
      'silence --for 1h',
      'silence --node pve1 --for soon',
      'silence --backup-server pbs --node pve1 --for 1h',
    ])
      assert.equal((await exits(failed, line)).stdout, '');
    assert.deepEqual((await service.request('mira', 'GET', '/intent/runs')).body.runs, []);
  });

  it('exits with the result of an operation', async () => {
    await exits(ok, '--cluster lab migrate ci-runner-1 --target pve1');
    await eventually(
      () => json('guests vm:110 node:pve1'),
      ({ total }) => total === 1,
    );
    await service.admin('/tasks/fault', { kind: 'fail', type: 'qmstart', vmid: 150 });
    await exits(incomplete, 'start scratch');
  });

  it('refuses to stop a guest whose disk is gone', async () => {
    await exits(ok, 'shutdown 110 --dry-run');
    const { volumes } = service.simulator.world.cluster('lab').world;
    for (const volume of volumes.listByGuest(110)) if (volume.content === 'images') volumes.free(volume);
    const warning = messagePattern(obstacleMessages.stopLosesData, {});
    for (const line of [
      'shutdown 110 --dry-run',
      'stop 110 --dry-run',
      'reboot-node pve2 --dry-run',
      'ok-to-stop pve2 --ignore-guests',
    ])
      assert.ok(
        (await exits(blocked, line)).stdout.split('\n').some((text) => warning.test(text)),
        line,
      );
    assert.ok((await exits(blocked, 'stop 110 --yes')).stderr.split('\n').some((text) => warning.test(text)));
  });

  it('does not call a stop safe beside a guest that could not start again', async () => {
    const line = 'ok-to-stop pve2 --ignore-guests';
    await exits(ok, line);
    guest(110).config.set('ide2', 'local:iso/gone.iso,media=cdrom');
    assert.equal(JSON.parse((await exits(blocked, `${line} --json`)).stdout).verdict, 'unsafe');
  });

  it('allows stopping a node only while it is drained', async () => {
    await exits(blocked, 'ok-to-stop pve2 --wait --timeout 1s');
    await exits(ok, 'ok-to-stop pve2 --ignore-guests');
    await exits(ok, 'drain pve2 --yes');
    await exits(ok, 'ok-to-stop pve2 --wait --timeout 1m');
    await exits(ok, 'start 105');
    await exits(blocked, 'ok-to-stop pve2');
    await exits(ok, 'return pve2 --yes');
    await eventually(
      () => json('guests vm:110 node:pve2'),
      ({ total }) => total === 1,
    );
  });

  it('reports an outage, and acknowledges and silences its alarm', async () => {
    await service.admin('/nodes/pve3/power', { on: false });
    const find = async () =>
      (await json('alarms')).alarms.find(({ kind }: FleetAlarm) => kind === 'nodeLost');
    const { id } = await eventually(find, (alarm) => alarm !== undefined);
    assert.match((await cli('guests is:down')).stdout, /ci-runner-2/);
    for (const line of ['ok-to-stop pve2 --ignore-guests', 'what-if pve2', 'readiness pve2'])
      await exits(blocked, line);
    await exits(ok, `acknowledge ${id} --comment known`);
    await eventually(find, ({ acknowledgement }) => acknowledgement?.comment === 'known');
    assert.match((await cli('silences')).stdout, /known/);
    assert.partialDeepStrictEqual((await json('silences')).alarms, [{ comment: 'known' }]);
    await exits(ok, `unsilence ${shortAlarmId(id)}`);
    await eventually(find, ({ acknowledgement }) => acknowledgement === null);
    const silence = await json('silence --node pve3 --for 2h');
    assert.equal((await json('silences')).silences[0].node, 'pve3');
    await exits(ok, `unsilence ${silence.id}`);
    assert.deepEqual((await json('silences')).silences, []);
  });

  it('never exits with 0 for an unreachable cluster', async () => {
    const file = intent('op: update, vmid: 150, name: scratch');
    await exits(ok, `plan ${file}`);
    await service.admin('/fault', { kind: '500' });
    await until(unknown, 'clusters');
    for (const line of ['guests is:down', 'alarms', 'ok-to-stop pve2', 'ok-to-stop pve2 --ignore-guests'])
      await exits(unknown, line);
    for (const line of ['what-if pve2', 'readiness pve2', 'drain pve2 --yes', `plan ${file}`])
      assert.notEqual((await cli(line)).code, ok, line);
    await exits(ok, 'guests --cluster rack');
  });

  it('keeps control characters out of tables and JSON', async () => {
    guest(110).name = 'odd\x1b[2J\x9b\u202e';
    await eventually(
      () => json('guests odd'),
      ({ total }) => total === 1,
    );
    for (const line of ['guests odd', 'guests odd --json', 'what-if pve2', 'ok-to-stop pve2', 'stop 110']) {
      const { stdout, stderr } = await cli(line);
      assert.match(stdout + stderr, /odd/);
      assert.doesNotMatch(stdout + stderr, /(?!\n)[\p{Cc}\p{Cf}]/u, line);
    }
  });

  it('locates the problems of a document, and applies a valid one once it is confirmed', async () => {
    assert.match(
      (await exits(failed, `plan ${intent('op: update, vmid: x')}`)).stderr,
      /a\.yaml:4:37: error/,
    );
    assert.match(
      (await exits(blocked, `apply ${intent('op: update, vmid: 777')} --yes`)).stderr,
      /a\.yaml:4:37: error/,
    );
    const file = intent('op: update, vmid: 150, cores: 3, description: "```"');
    await exits(failed, `apply ${file}`);
    assert.match((await exits(changes, `plan ${file} --markdown`)).stdout, /^`{4}diff\n.*cores.*^`{4}$/ms);
    await exits(ok, `apply ${file} --yes`);
    await exits(ok, `plan ${file}`);
  });

  it('deletes a guest only after a second person has approved it', async () => {
    await exits(ok, `apply ${intent('op: delete, vmid: 150, reason: unused')} --yes`);
    const [{ id }] = (await json('approvals')).requests;
    await exits(failed, `execute ${id} --confirm scratch`);
    await exits(failed, `approve ${id} --confirm 150`);
    await exits(failed, `approve ${id} --confirm 151`, 'tom');
    await exits(ok, `approve ${id} --confirm 150`, 'tom');
    await exits(failed, `execute ${id} --confirm other`);
    assert.ok(service.guest(150));
    await exits(ok, `execute ${id} --confirm scratch`);
    assert.equal(service.guest(150), undefined);
  });

  it('pauses a rolling update if the command fails, hangs or has no effect, and otherwise finishes it', async () => {
    await service.admin('/nodes/pve2/packages', { action: 'offerKernel' });
    const pauses = async (line: string): Promise<void> => {
      await exits(incomplete, `rolling-update ${line} --cluster lab`);
      assert.equal((await json('rolling-update show --cluster lab')).state, 'paused');
    };
    const { url, token } = service.simulator.admin;
    const log = path.join(folder, 'steps');
    const script = (action: string) =>
      write(
        'step.mjs',
        `#!${process.execPath}
      import { appendFileSync } from 'node:fs';
      const { PROXBOX_NODE: node, PROXBOX_STEP: step, PROXBOX_API_KEY: key } = process.env;
      if (step === 'update') appendFileSync('${log}', [node, key].join());
      const [route, body] = step === 'update' ? ['packages', { action: '${action}' }] : ['maintenance', { enabled: step === 'enter_maintenance' }];
      await fetch(['${url}/clusters/lab/nodes', node, route].join('/'), { method: 'POST', headers: { authorization: 'Bearer ${token}' }, body: JSON.stringify(body) });`,
      );
    await pauses('start --node pve2 --yes --exec false');
    await pauses(`resume --exec ${write('hang', 'sleep 600')} --exec-timeout 1s`);
    await pauses(`resume --exec ${script('offer')}`);
    await exits(ok, `rolling-update resume --cluster lab --exec ${script('install')}`);
    assert.equal(readFileSync(log, 'utf8'), 'pve2,pve2,');
  });

  it('rejects a second --exec process, and does not repeat the step of one that has stopped', async () => {
    await service.admin('/nodes/pve2/packages', { action: 'offerKernel' });
    await exits(ok, 'rolling-update start --cluster lab --node pve2 --yes --detach');
    const show = () => json('rolling-update show --cluster lab');
    const log = write('calls', '');
    const exec = `--cluster lab --exec ${write('step', `echo >> ${log}; false`)}`;
    /** Claims the current step, as another process would. */
    const asOtherExecutor = async (work: () => Promise<unknown>) => {
      const { run_uuid: uuid, current } = await eventually(show, ({ state }) => state === 'waiting_for_user');
      await withServer({ url: service.urls[0] ?? '', keyFile: write('key', people.mira) }, (server) =>
        withExecutorLease(server, uuid, new FakeClock(), (claimStep) =>
          claimStep({ node: current.node, step: current.step }).then(work),
        ),
      );
    };
    await asOtherExecutor(async () => {
      await exits(ok, 'rolling-update pause --cluster lab');
      await exits(failed, `rolling-update resume ${exec}`);
      assert.equal((await show()).state, 'paused');
    });
    await exits(ok, 'rolling-update resume --cluster lab');
    await asOtherExecutor(() => exits(failed, `rolling-update follow ${exec}`));
    await exits(incomplete, `rolling-update follow ${exec}`);
    assert.equal(readFileSync(log, 'utf8'), '');
    await exits(incomplete, `rolling-update resume ${exec}`);
    assert.equal(readFileSync(log, 'utf8'), '\n');
  });

  it('lists nodes, storages, snapshots and runs, and shows a guest', async () => {
    await exits(ok, 'snapshot 110 --name before');
    const { nodes } = await json('nodes --cluster lab');
    assert.deepEqual(nodes.map(({ name }: { name: string }) => name).sort(), ['pve1', 'pve2', 'pve3']);
    const { storages } = await json('storages --cluster lab');
    assert.ok(storages[0].usedRatio >= storages.at(-1).usedRatio && storages.length > 1);
    await eventually(
      () => json('snapshots --cluster lab --name before'),
      ({ snapshots }) => snapshots.length === 1 && snapshots[0].vmid === 110,
    );
    const [{ run_uuid: uuid }] = (await json('runs')).runs;
    assert.match((await exits(ok, `runs ${uuid}`)).stdout, /ci-runner-1/);
    const shown = await json('show ci-runner-1');
    assert.deepEqual(
      [shown.vmid, shown.config.name, shown.snapshots.includes('before')],
      [110, 'ci-runner-1', true],
    );

    await service.admin('/nodes/pve3/power', { on: false });
    await eventually(
      () => json('nodes'),
      (result) => result.nodes[0].name === 'pve3' && result.nodes[0].tone === 'fail',
    );
  });

  it('finds a guest by its address, and refuses a question that it cannot answer', async () => {
    const { addresses } = await json('show 101');
    const address = addresses.find((text: string) => /^10\./.test(text)).split('/')[0];
    const { guests } = JSON.parse((await exits(ok, `guests ${address} --cluster lab --json`)).stdout);
    assert.deepEqual(
      guests.map(({ vmid }: { vmid: number }) => vmid),
      [101],
    );
    for (const query of ['cpu>50', 'is:storage']) await exits(failed, `guests ${query}`);
    assert.match((await exits(failed, 'guests node:pve-4 --cluster lab')).stderr, /pve2/);
    assert.match((await exits(failed, 'ok-to-stop pev2')).stderr, /"pve2"/);
    assert.match((await exits(failed, 'start ci-ruuner-1')).stderr, /"ci-runner-1"/);
    assert.match((await exits(failed, 'gests')).stderr, /"guests"/);
  });

  it('fits its tables and its help into 80 columns', async () => {
    await service.admin('/nodes/pve3/power', { on: false });
    await eventually(
      () => cli('alarms'),
      ({ stdout }) => stdout.includes('nodeLost'),
    );
    await inTerminal(async () => {
      for (const line of [
        'status',
        'alarms',
        'clusters',
        'guests',
        'nodes',
        'storages',
        '-h',
        'help drain',
        'login -h',
      ]) {
        const { stdout } = await cli(line);
        assert.notEqual(stdout, '', line);
        assert.deepEqual(
          stdout.split('\n').filter(({ length }) => length > 80),
          [],
          line,
        );
      }
      const [id] = /\b[0-9a-f]{8}(?=\)$)/m.exec((await cli('alarms')).stdout) ?? [];
      await exits(ok, `acknowledge ${id}`);
      assert.match((await cli('alarms')).stdout, /^ +proxbox backup --cluster/m);
      assert.match((await cli('guests web-1 --cluster lab')).stdout, /\d+%.*iB/s);
    });
  });

  it('uses a saved server, and sends its key nowhere else', async () => {
    const run = (line: string, env: Record<string, string> = {}) =>
      runCommand(line.split(' '), { XDG_CONFIG_HOME: folder, ...env }, runOperatorCommandLine);
    const url = service.urls[0] ?? '';
    assert.equal((await run(`login ${url}`, { PROXBOX_API_KEY: 'wrong' })).code, failed);
    for (let count = 0; count < 2; count++)
      assert.equal((await run(`login ${url}/ui/ --name lab`, { PROXBOX_API_KEY: people.mira })).code, ok);
    const file = path.join(folder, 'proxbox', 'servers.json');
    assert.equal(statSync(file).mode & 0o777, 0o600);
    assert.equal((await run('servers')).stdout.trim().split('\n').length, 2);
    for (const line of ['whoami', 'whoami --server lab', `whoami --url ${url}`])
      assert.equal((await run(line)).code, ok, line);
    assert.equal((await run(`whoami --url ${url.replace('127.0.0.1', 'localhost')}`)).code, failed);
    chmodSync(file, 0o644);
    assert.equal((await run('whoami')).code, failed);
    chmodSync(file, 0o600);
    assert.equal((await run('logout')).code, ok);
    assert.ok(!readFileSync(file, 'utf8').includes(people.mira));
    assert.equal((await run('whoami')).code, failed);
  });

  it('reads a piped key, and says which key it uses', async () => {
    const run = (line: string, env = {}) =>
      runCommand(line.split(' '), { XDG_CONFIG_HOME: folder, ...env }, runOperatorCommandLine);
    const pipe = Readable.from([Buffer.from(`${people.mira}\r\n`)]);
    const stdin = mock.getter(process, 'stdin', () => pipe);
    const login = await run(`login ${service.urls[0]}`).finally(() => stdin.mock.restore());
    assert.equal(login.code, ok, login.stderr);
    assert.equal((await run('whoami')).stderr, '');
    const { stdout, stderr } = await run('whoami --json', { PROXBOX_API_KEY: people.tom });
    assert.equal(JSON.parse(stdout).actor, 'mira');
    assert.match(stderr, /PROXBOX_API_KEY/);
  });

  it('accepts status, a redundant list and a short run ID', async () => {
    assert.deepEqual(
      (await json('status')).clusters.map(({ cluster }: { cluster: string }) => cluster),
      ['lab', 'rack'],
    );
    assert.equal((await json('guests list')).total, (await json('guests')).total);
    await exits(ok, 'nodes list');
    await exits(ok, 'snapshot 110 --cluster lab --name short');
    const [{ run_uuid: id }] = (await json('runs')).runs;
    assert.equal((await json(`runs ${id.slice(0, 6)}`)).run_uuid, id);
  });

  it('completes the names of nodes, guests and clusters', async () => {
    guest(111).name = '$(reboot)';
    await eventually(
      () => json('guests reboot'),
      ({ total }) => total === 1,
    );
    const complete = async (words: string) => (await cli(`completion names -- ${words}`)).stdout.split('\n');
    assert.deepEqual((await complete('drain --cluster lab')).sort(), ['', 'pve1', 'pve2', 'pve3']);
    assert.deepEqual(await complete('guests --cluster'), ['lab', 'rack', '']);
    const guests = await complete('start');
    assert.ok(guests.includes('ci-runner-1') && !guests.join().includes('reboot'));
  });

  it('completes the declared options of an operation in bash', async () => {
    const script = `${(await cli('completion bash')).stdout}COMP_WORDS=(proxbox move-disk --kee); COMP_CWORD=2; _proxbox; echo $COMPREPLY`;
    assert.equal(execFileSync('bash', ['-c', script], { encoding: 'utf8' }), '--keep-original\n');
  });
});
