import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { CheckResult } from '../../../src/cli/check/checkResult.ts';
import { loadConfig } from '../../../src/cli/configFile.ts';
import { addBackupServer } from '../../../src/cli/init/addCommands.ts';
import { initVariables } from '../../../src/cli/init/initArguments.ts';
import type { BackupServerListener } from '../../../src/simulator/backupServer/backupServerListener.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { useLocalBackupServer } from '../../support/localBackupStorages.ts';
import { captureOutput, runCommand } from '../../support/runCommand.ts';

describe('adding a backup server to a configuration', () => {
  let simulator: Simulator;
  let main: BackupServerListener;
  let offsite: BackupServerListener;
  let file: string;
  let initOutput: string;
  const add = ({ url, server }: BackupServerListener, more: string[] = [], token = server.token) =>
    runCommand(['add-backup-server', '--config', file, '--no-input', '--url', url, ...more], {
      [initVariables.backupServerToken]: token,
    });
  const failedChecks = async () => {
    const { stdout } = await runCommand(['check', '--config', file, '--json']);
    const { checks } = JSON.parse(stdout) as { checks: CheckResult[] };
    return checks.filter(({ state }) => state === 'failed').map(({ subject }) => subject);
  };

  before(async () => {
    simulator = await startSimulator({ clusters: ['prod'], backupServers: true, noActivity: true });
    useLocalBackupServer(simulator);
    [main = assert.fail(), offsite = assert.fail()] = simulator.backupServers;
    file = path.join(mkdtempSync(path.join(tmpdir(), 'proxbox-setup-')), 'aggregator.yaml');
    const { url, token, fingerprint } = simulator.clusters[0] ?? assert.fail();
    const args = ['--no-input', '--no-discover', '--url', url, '--fingerprint', fingerprint ?? ''];
    initOutput = (await runCommand(['init', '--config', file, ...args], { [initVariables.token]: token }))
      .stderr;
  });
  after(async () => {
    await simulator.close();
    rmSync(path.dirname(file), { recursive: true });
  });

  it('is suggested by init', () => {
    assert.ok(initOutput.includes(`add-backup-server --url ${main.url}`), initOutput);
  });

  it('suggests the server of the cluster, trusts the certificate that its storage pins, and asks until a token works', async () => {
    const { token } = main.server;
    const [id, value] = token.split(':');
    const pasted = `Result: { "tokenid": "${id}", "value": "${value}" }`;
    const secrets = [offsite.server.token, pasted];
    const questions: string[] = [];
    const prompter = {
      async ask(question: string) {
        questions.push(question);
        return '';
      },
      askSecret: async () => secrets.shift() ?? assert.fail('too many questions'),
    };
    await captureOutput(() => addBackupServer({ config: file, discover: true, input: true }, prompter));
    assert.equal(questions.length, 1);
    assert.partialDeepStrictEqual(loadConfig(file).backupServers, [{ name: 'pbs', url: main.url, token }]);
    assert.ok(!readFileSync(file, 'utf8').includes(value ?? ''));
  });

  it('changes nothing for a configured server, an unknown certificate or a wrong token', async () => {
    const before = readFileSync(file, 'utf8');
    assert.equal((await add(main)).code, 2);
    assert.equal((await add(offsite)).code, 2);
    assert.deepEqual(offsite.requests, []);
    assert.equal(
      (await add(offsite, ['--fingerprint', offsite.server.fingerprint], main.server.token)).code,
      2,
    );
    assert.equal(readFileSync(file, 'utf8'), before);
  });

  it('fails the check only for a server that must be on', async () => {
    const { code, stderr } = await add(offsite, [
      '--fingerprint',
      offsite.server.fingerprint,
      '--may-be-off',
    ]);
    assert.equal(code, 0, stderr);
    assert.deepEqual(await failedChecks(), []);
    main.server.fault = 'down';
    offsite.server.fault = 'down';
    assert.deepEqual(await failedChecks(), [`pbs ${main.url}`]);
  });
});
