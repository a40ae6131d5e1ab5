import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parse } from 'yaml';
import { setUpAnsible } from '../../../scripts/lib/ansible.mjs';
import { rootDir } from '../../../scripts/lib/base.mjs';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

/** Returns the YAML example below a heading of the manual. */
function example(heading: string): string {
  const manual = readFileSync(path.join(rootDir, 'docs/guide/automation.md'), 'utf8');
  return /```yaml\n(.*?)```/s.exec(manual.split(`## ${heading}\n`)[1] ?? '')?.[1] ?? assert.fail(heading);
}

describe('the examples in the manual', function () {
  this.timeout(600_000);
  let service: IntentService;
  let folder: string;
  const write = (name: string, text: string): void =>
    writeFileSync(path.join(folder, name), text, { mode: 0o700 });
  const read = (name: string): string => readFileSync(path.join(folder, name), 'utf8');
  const world = () => service.simulator.world.cluster('lab').world;

  beforeEach(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-manual-'));
    service = await startIntentService({ pollIntervalMs: 500 });
    await enableWrites(service);
    write(
      'proxbox',
      `#!/bin/sh\nexec '${process.execPath}' '${path.join(rootDir, 'src/cli/proxbox.ts')}' "$@"\n`,
    );
  });
  afterEach(async () => {
    await service.stop();
    rmSync(folder, { recursive: true });
  });

  async function shell(line: string): Promise<{ readonly code: number; readonly output: string }> {
    const env = {
      ...process.env,
      PATH: `${folder}${path.delimiter}${process.env.PATH}`,
      LC_ALL: 'C.UTF-8',
      PROXBOX_URL: service.urls[0],
      PROXBOX_API_KEY: people.mira,
      PROXBOX_GUEST_SECRET_LAB_LOGIN: 'plum-orchard-41',
      ANSIBLE_HOME: folder,
      ANSIBLE_REMOTE_TMP: folder,
      ANSIBLE_PIPELINING: '1',
    };
    // Ansible refuses the non-blocking pipes that Node would give it.
    const child = spawn('sh', ['-c', `(${line}) > output.txt 2>&1`], { cwd: folder, env, stdio: 'ignore' });
    const [code] = await once(child, 'exit');
    return { code, output: read('output.txt') };
  }

  for (const name of ['cloud-image', 'clones', 'containers'])
    it(`build and start the guests of "${name}", and change nothing the second time`, async () => {
      const file = path.join(rootDir, 'docs/examples', `${name}.proxbox-intent.yaml`);
      const { code, output } = await shell(`proxbox apply '${file}' --yes && proxbox plan - < '${file}'`);
      assert.equal(code, 0, output);
      for (const { vmid, node } of parse(readFileSync(file, 'utf8'), { merge: true }).guests)
        assert.deepEqual(
          [world().guests.get(vmid)?.status, world().store.guestNodes.get(vmid)],
          ['running', node],
        );
    });

  it('build on an empty host, but only with the password from its own variable', async () => {
    const file = path.join(rootDir, 'docs/examples/empty-host.proxbox-intent.yaml');
    const count = world().guests.size;
    const refused = await shell(
      `LAB_LOGIN=other-value PROXBOX_GUEST_SECRET_LAB_LOGIN= proxbox apply '${file}' --yes`,
    );
    assert.ok(
      refused.code !== 0 && refused.output.includes('PROXBOX_GUEST_SECRET_LAB_LOGIN'),
      refused.output,
    );
    assert.deepEqual(
      [world().guests.size, world().volumes.find('pve1', 'local:import/debian-13.qcow2')],
      [count, undefined],
    );
    const { code, output } = await shell(`proxbox apply '${file}' --yes && proxbox plan '${file}'`);
    assert.equal(code, 0, output);
    assert.ok(
      !output.includes('plum-orchard-41') && !output.includes('newid') && output.includes('memory_mib 1024'),
      output,
    );
    assert.equal(output.match(/not compared/gi)?.length, 1, output);
    assert.deepEqual(
      [801, 802, 803].map((vmid) => world().guests.get(vmid)?.status),
      ['running', 'running', 'running'],
    );
  });

  it('plan and apply a document in a pipeline, and change nothing the second time', async () => {
    const jobs: Record<string, { script: string[] }> = parse(example('Plans in CI'));
    const runJob = (name: string) => shell(jobs[name]?.script.join(' && ') ?? assert.fail(name));
    const document = (vmid: number): string =>
      `version: 1\ncluster: lab\nguests:\n  - { op: create, kind: qemu, vmid: ${vmid}, node: pve1, name: shop-1, memory_mib: 512 }\n`;
    write('shop.proxbox-intent.yaml', document(160));
    const plans: string[] = [];
    for (const _pipeline of [1, 2]) {
      for (const job of ['plan', 'apply']) {
        const { code, output } = await runJob(job);
        assert.equal(code, 0, output);
      }
      plans.push(read('plan.md'));
    }
    assert.notEqual(plans[0], plans[1]);
    assert.equal(world().guests.get(160)?.name, 'shop-1');
    assert.equal(
      [...world().tasks.all].filter(({ type, id }) => type === 'qmcreate' && id === '160').length,
      1,
    );
    write('shop.proxbox-intent.yaml', document(101));
    assert.notEqual((await runJob('plan')).code, 0);
  });

  describe('of a playbook', () => {
    let ansible: string | undefined;

    before(async function () {
      this.timeout(600_000);
      ansible = await setUpAnsible();
      if (ansible === undefined) this.skip();
    });

    beforeEach(() => {
      const { url, token } = service.simulator.admin;
      write(
        'ha-manager',
        `#!${process.execPath}
        const [action, node] = process.argv.slice(4);
        require('node:fs').appendFileSync('${folder}/steps.txt', action + '\\n');
        fetch('${url}/clusters/lab/nodes/' + node + '/maintenance', {
          method: 'POST',
          headers: { authorization: 'Bearer ${token}' },
          body: JSON.stringify({ enabled: action === 'enable' }),
        }).then(({ ok }) => process.exit(ok ? 0 : 1));`,
      );
      write(
        'hosts',
        '[pve]\npve2 ansible_connection=local ansible_python_interpreter="{{ ansible_playbook_python }}"\n',
      );
      write('maintenance.yml', `- ansible.builtin.shell: echo work >> ${folder}/steps.txt\n`);
    });

    /** Runs the playbook with shorter waits, because the simulated cluster is faster than a real one. */
    function play(retries: number) {
      write(
        'playbook.yml',
        example('Maintenance with Ansible')
          .replaceAll('delay: 10', 'delay: 1')
          .replaceAll('retries: 60', `retries: ${retries}`),
      );
      return shell(`'${ansible}' -i hosts playbook.yml`);
    }
    const maintenanceEnds = () =>
      eventually(
        async () => world().store.managerStatus?.node_status.pve2,
        (status) => status === 'online',
      );

    it('drain a node and bring its guests back, twice', async () => {
      for (const _run of [1, 2]) {
        const { code, output } = await play(60);
        assert.equal(code, 0, output);
        await maintenanceEnds();
        assert.equal(world().store.guestNodes.get(110), 'pve2');
      }
      assert.equal(read('steps.txt'), 'enable\nwork\ndisable\n'.repeat(2));
    });

    it('skip the work and end the maintenance if a guest cannot move', async () => {
      await service.admin('/tasks/fault', { kind: 'fail', type: 'qmigrate', vmid: 110 });
      const { code, output } = await play(1);
      assert.notEqual(code, 0, output);
      assert.equal(read('steps.txt'), 'enable\ndisable\n', output);
      await maintenanceEnds();
      assert.equal(world().guests.get(110)?.status, 'running');
    });
  });
});
