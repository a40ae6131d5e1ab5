import assert from 'node:assert/strict';
import { confirmationMessages } from '../../../src/aggregator/changes/workflows/approvals/confirmations/confirmationMessages.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

describe('the clients that confirm a guest', () => {
  const { isTTY } = process.stdin;
  let service: IntentService;
  let flows: FlowHarness;
  const vmid = 300;
  const world = () => service.simulator.world.cluster('lab').world;

  async function cli(expected: number, line: string, key: string = people.mira): Promise<string> {
    const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: key };
    const { code, stdout, stderr } = await runCommand(line.split(' '), environment, runOperatorCommandLine);
    assert.equal(code, expected, stdout + stderr);
    return stdout + stderr;
  }
  const select = () => runPageAction(flows.context, { kind: 'confirmGuest', id: `guest:main.lab/${vmid}` });
  async function isConfirmed(): Promise<boolean> {
    const body = { cluster: 'lab', vmid };
    const reply = await service.request('mira', 'POST', '/intent/guest-confirmations/preview', body);
    return reply.body.reason === 'nothing_to_confirm';
  }
  function protect(): void {
    for (const { backup } of world().volumes.listByGuest(vmid))
      Object.assign(backup ?? {}, { isProtected: true });
  }

  beforeEach(async () => {
    process.stdin.isTTY = false;
    service = await startIntentService();
    // Without a network device, a container shares only its name with its backups.
    putGuest(world(), { vmid, type: 'lxc', node: 'pve1' }).config.delete('net0');
    putBackup(world(), vmid);
    flows = await openFlows(service, 'aggregator');
    await flows.until(() => flows.context.model.guest(`guest:main.lab/${vmid}`) !== undefined);
  });
  afterEach(async () => {
    process.stdin.isTTY = isTTY;
    flows.dispose();
    await service.stop();
  });

  it('create a request that a second person approves', async () => {
    await enableWrites(service);
    const warning = confirmationMessages.permitsPruning();
    assert.ok((await cli(exitCodes.ok, `confirm-guest ${vmid} --dry-run`)).startsWith(warning));
    await cli(exitCodes.failed, `confirm-guest ${vmid}`);
    await cli(exitCodes.incomplete, `confirm-guest ${vmid} --yes`);
    await cli(exitCodes.failed, `approve 1 --confirm ${vmid}`);
    assert.ok((await cli(exitCodes.ok, `approve 1 --confirm ${vmid}`, people.tom)).includes(warning));
    assert.equal(await isConfirmed(), false);
    await cli(exitCodes.ok, `execute 1 --confirm ${vmid}`);
    assert.equal(await isConfirmed(), true);
  });

  it('take one typed confirmation from a user who may approve their own requests', async () => {
    await enableWrites(service);
    await service.request('mira', 'PATCH', '/intent/settings', {
      intent_apply_authorization_self_approve_allowed: true,
    });
    await flows.context.poller.refresh();
    flows.answers.push(String(vmid));
    await select();
    assert.equal(await isConfirmed(), true);
  });

  it('finish their own request on the command line with --self-approve', async () => {
    await enableWrites(service);
    await service.request('mira', 'PATCH', '/intent/settings', {
      intent_apply_authorization_self_approve_allowed: true,
    });
    await cli(exitCodes.failed, `confirm-guest ${vmid} --self-approve 301`);
    assert.equal(await isConfirmed(), false);
    await cli(exitCodes.ok, `confirm-guest ${vmid} --self-approve ${vmid}`);
    assert.equal(await isConfirmed(), true);
  });

  it('confirm on a page without write access if all backups are protected', async () => {
    protect();
    flows.answers.push('confirm');
    await select();
    assert.equal(await isConfirmed(), true);
  });

  it('confirm on the command line at once if all backups are protected', async () => {
    protect();
    await cli(exitCodes.ok, `confirm-guest ${vmid} --yes`);
    assert.equal(await isConfirmed(), true);
  });
});
