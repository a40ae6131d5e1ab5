import assert from 'node:assert/strict';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { previewMessages } from '../../../src/ui/preview/previewMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { worldOf } from './proxmoxCallCases.ts';

const guest = (vmid: number): string => `guest:main.lab/${vmid}`;
const withoutDisk = [600, 601, 602];
/** Stopped containers with the address of the running CT 610. */
const twins = [611, 612];

describe('a risk that a client meets', () => {
  const { isTTY } = process.stdin;
  let service: IntentService;
  let flows: FlowHarness;
  before(async () => {
    process.stdin.isTTY = false;
    service = await startIntentService();
    await enableWrites(service);
    await service.request('mira', 'PATCH', '/intent/settings', {
      intent_apply_authorization_self_approve_allowed: true,
    });
    const world = worldOf(service, 'lab');
    for (const vmid of withoutDisk) {
      putGuest(world, { vmid, node: 'pve1' });
      removeDisks(vmid);
    }
    putGuest(world, { vmid: 603, node: 'pve1' });
    for (const vmid of [610, ...twins]) {
      const { config } = putGuest(world, {
        vmid,
        node: 'pve1',
        type: 'lxc',
        status: vmid === 610 ? 'running' : 'stopped',
      });
      config.set('net0', `name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:02:${vmid - 600},ip=10.9.0.7/24`);
    }
    flows = await openFlows(service, 'aggregator');
    await flows.until(() => flows.context.model.guest(guest(612)) !== undefined);
  });
  after(async () => {
    process.stdin.isTTY = isTTY;
    flows.dispose();
    await service.stop();
  });

  function removeDisks(vmid: number): void {
    const { volumes } = worldOf(service, 'lab');
    for (const volume of volumes.listByGuest(vmid)) volumes.free(volume);
  }
  const cli = (line: string) =>
    runCommand(
      line.split(' '),
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );
  const statusOf = (vmid: number) => service.guest(vmid)?.status;

  for (const [line, vmid, status] of [
    ['shutdown 600 --yes', 600, 'stopped'],
    ['start 611 --yes', 611, 'running'],
  ] as const)
    it(`stops "${line}" until its advice is followed`, async () => {
      const before = statusOf(vmid);
      const { code, stdout, stderr } = await cli(line);
      assert.deepEqual([code, statusOf(vmid)], [exitCodes.blocked, before]);
      const [advice] = /--accept-risk \w+/.exec(stdout + stderr) ?? assert.fail(stdout + stderr);
      assert.deepEqual([(await cli(`${line} ${advice}`)).code, statusOf(vmid)], [exitCodes.ok, status]);
    });

  for (const [line, status] of [
    ['restore 610 --start --yes', 'stopped'],
    ['restore 610 --start --yes --disconnect-network', 'running'],
  ] as const)
    it(`leaves the copy of "${line}" ${status} beside its original`, async () => {
      const world = worldOf(service, 'lab');
      const backup = putBackup(world, 610);
      const before = new Set(world.guests.keys());
      const { stdout, stderr } = await cli(`${line} --backup ${backup}`);
      const copies = [...world.guests.keys()].filter((vmid) => !before.has(vmid));
      assert.deepEqual(copies.map(statusOf), [status], stdout + stderr);
    });

  it('is not accepted by the option for the outage of a node, nor by a misspelled name', async () => {
    assert.equal((await cli('reboot-node pve1 --yes --accept-risks')).code, exitCodes.blocked);
    assert.equal((await cli('stop 601 --yes --accept-risk loss')).code, exitCodes.failed);
    assert.equal(statusOf(601), 'running');
  });

  for (const [command, vmid, status] of [
    ['guest.shutdown', 601, 'stopped'],
    ['guest.start', 612, 'running'],
  ] as const)
    it(`is accepted in the one preview of ${command}`, async () => {
      const before = statusOf(vmid);
      await flows.run(command, guest(vmid), null);
      assert.equal(statusOf(vmid), before);
      const prompts = await flows.run(command, guest(vmid), 'yes');
      assert.match(prompts[0]?.review?.button ?? '', messagePattern(previewMessages.acceptRisks));
      assert.equal(statusOf(vmid), status);
    });

  it('is shown before it is accepted, if it arises after the preview', async () => {
    const loseDisk = (): string => {
      removeDisks(603);
      return 'yes';
    };
    const isRunningMeanwhile = (): string => (statusOf(603) === 'running' ? 'yes' : assert.fail());
    const [, second] = await flows.run('guest.stop', guest(603), loseDisk, isRunningMeanwhile);
    assert.deepEqual([second?.review?.preview.headline?.tone, statusOf(603)], ['loss', 'stopped']);
  });

  it('needs no second dialog to delete the guest that holds the last copy of its disk', async () => {
    await flows.run('guest.delete', guest(602), 'g-602');
    assert.equal(service.guest(602), undefined);
  });
});
