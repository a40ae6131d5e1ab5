import assert from 'node:assert/strict';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { operatorCommands } from '../../../src/cli/operator/commandTable.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { cliCommandOf, operationNames } from '../../../src/contract/operate/operations.ts';
import { putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

describe('the commands of operations', () => {
  let service: IntentService;
  let writeCount = 0;
  const world = (cluster = 'lab') => service.simulator.world.cluster(cluster).world;
  before(async () => {
    service = await startIntentService({ hasRack: true });
    await enableWrites(service, ['lab', 'rack']);
    for (const { writes } of service.simulator.world.clusters.values()) writes.event(() => writeCount++);
    for (const vmid of [700, 701, 702])
      putGuest(world('rack'), { vmid, node: 'rack-n01', storage: 'ceph-vm' });
    await eventually(
      () => cli('add-to-ha 700 701 702 --dry-run', 'rack'),
      ({ code }) => code === exitCodes.ok,
    );
  });
  after(() => service.stop());

  const cli = (line: string, cluster = 'lab') =>
    runCommand(
      [...line.split(' '), '--cluster', cluster],
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );

  async function assertNoWrite(line: string, expectedCode: number, cluster?: string) {
    const before = writeCount;
    const result = await cli(line, cluster);
    assert.deepEqual([result.code, writeCount], [expectedCode, before], line + result.stdout + result.stderr);
    return result;
  }

  /** Runs a command as a dry run, which must not write, and then for real. */
  async function run(line: string, cluster?: string): Promise<void> {
    const before = writeCount;
    const dry = await cli(`${line} --dry-run --json --yes`, cluster);
    assert.notEqual(dry.stdout, '', dry.stderr);
    assert.deepEqual([JSON.parse(dry.stdout).refusals, writeCount], [[], before]);
    const { code, stdout, stderr } = await cli(`${line} --json --yes`, cluster);
    assert.equal(code, exitCodes.ok, stdout + stderr);
    assert.equal(cliCommandOf(JSON.parse(stdout).results[0].op), line.split(' ')[0]);
    assert.ok(writeCount > before, line);
  }

  it('exist for every operation, with --json and a way to preview it', async () => {
    for (const operation of operationNames) {
      const entry = operatorCommands.get(cliCommandOf(operation)) ?? assert.fail(operation);
      const flags = (await entry.load()).declare(entry).options.map(({ long }) => long);
      assert.ok(flags.includes('--json'), operation);
      assert.ok(flags.includes('--dry-run') || entry.name === 'apply', operation);
      assert.equal(new Set(flags).size, flags.length, operation);
    }
  });

  it('manage an HA resource', async () => {
    const resource = () => world('rack').store.resources.get('vm:700');
    await run('add-to-ha 700 --comment first', 'rack');
    await run('change-ha-resource 700 --max-restart 3 --no-failback --no-comment', 'rack');
    assert.deepEqual(
      [resource()?.max_restart, resource()?.failback, resource()?.comment || null],
      [3, 0, null],
    );
    await run('migrate-with-ha 700 --target rack-n02', 'rack');
    await run('relocate-with-ha 700 --target rack-n03', 'rack');
    await run('set-ha-state 700 --state disabled', 'rack');
    await assertNoWrite('remove-from-ha 700', exitCodes.failed, 'rack');
    await run('remove-from-ha 700', 'rack');
    assert.equal(resource(), undefined);
  });

  it('change only the given settings of an HA group', async () => {
    const group = () => world().store.groups.get('front');
    await run('create-ha-group front --nodes pve1:2,pve2 --restricted --comment shop');
    const created = structuredClone(group());
    await run('change-ha-group front --nofailback');
    assert.deepEqual(group(), { ...created, nofailback: 1 });
    await run('change-ha-group front --no-restricted');
    assert.ok(!group()?.restricted && group()?.nofailback);
    await assertNoWrite('delete-ha-group front', exitCodes.failed);
    await run('delete-ha-group front');
    assert.equal(group(), undefined);
  });

  it('manage both types of HA rule', async () => {
    await run('add-to-ha 701 702', 'rack');
    const rule = () => world('rack').store.rules.get('pair');
    for (const flags of ['--nodes rack-n01:2 --nodes rack-n02 --strict', '--affinity positive']) {
      await run(`create-ha-rule pair --resources vm:701,vm:702 ${flags}`, 'rack');
      const created = structuredClone(rule());
      await run('change-ha-rule pair --comment shop', 'rack');
      assert.deepEqual(rule(), { ...created, comment: 'shop' });
      await run('delete-ha-rule pair', 'rack');
      assert.equal(rule(), undefined);
    }
  });

  it('disarm HA only after a confirmation, and arm it again', async () => {
    await assertNoWrite('disarm-ha --mode freeze', exitCodes.failed, 'rack');
    await run('disarm-ha --mode freeze', 'rack');
    await run('arm-ha', 'rack');
  });

  it('download files, but never over an existing one', async () => {
    const iso = 'download-iso pve1 --storage nas --filename a.iso --from https://images.example/a.iso';
    await run(iso);
    await assertNoWrite(`${iso} --dry-run`, exitCodes.blocked);
    await run('download-template pve1 --storage local --filename a.tar.xz --from https://images.example/a');
    assert.ok(world().volumes.find('pve1', 'local:vztmpl/a.tar.xz'));
  });

  it('name the flag that is wrong', async () => {
    for (const [line, flag] of [
      ['change-ha-resource 101 --max-restart many', '--max-restart'],
      ['create-ha-group front --nodes pve1:high', '--nodes'],
      ['create-ha-rule pair --resources vm:101', '--nodes'],
      ['create-ha-rule pair --resources vm:101,vm:102 --affinity negative --strict', '--strict'],
      ['download-iso pve1 --storage nas --filename b.iso --from b.iso', '--from'],
    ] as const)
      assert.match((await assertNoWrite(`${line} --yes`, exitCodes.failed)).stderr, new RegExp(flag));
  });

  it('only check a guest operation or a test restore in a dry run', async () => {
    await assertNoWrite('stop 101 --dry-run --yes', exitCodes.ok);
    await assertNoWrite('test-restore 700 --dry-run --yes', exitCodes.blocked, 'rack');
  });

  it('start a service', async () => {
    Object.assign(world().nodes.get('pve1') ?? {}, { stoppedServices: ['cron'] });
    await run('start-service pve1 cron');
  });

  it('shut down a node, but not a second one that quorum needs', async () => {
    Object.assign(world().nodes.get('pve3') ?? {}, { wakeOnLanMac: '02:00:00:00:00:03' });
    await assertNoWrite('shutdown-node pve3 --accept-risks', exitCodes.failed);
    await assertNoWrite('shutdown-node pve2 pve3 --yes', exitCodes.failed);
    await run('shutdown-node pve3 --accept-risks');
    for (const command of ['shutdown-node', 'reboot-node']) {
      await assertNoWrite(`${command} pve2 --yes`, exitCodes.blocked);
      await assertNoWrite(`${command} pve2 --dry-run`, exitCodes.blocked);
      await assertNoWrite(`${command} pve2 --dry-run --accept-risks --yes`, exitCodes.ok);
    }
    await run('wake-node pve3');
  });
});
