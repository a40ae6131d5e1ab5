import assert from 'node:assert/strict';
import { type Clock, systemClock } from '../../../src/base/clock.ts';
import type { SshClient } from '../../../src/ui/host/host.ts';
import { formatDestination } from '../../../src/ui/ssh/sshDestination.ts';
import { sshMessages } from '../../../src/ui/ssh/sshMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { type IntentService, startIntentService } from '../intentHarness.ts';

const vm = 'guest:main.lab/101';
const node = 'node:main.lab/pve1';

/** The SSH client only records its calls, so nothing is dialed. The e2e suite has a real server. */
describe('the SSH commands', () => {
  let service: IntentService;
  let flows: FlowHarness;
  let opened: string[];
  before(async () => {
    service = await startIntentService({ clusters: ['lab', 'prod'] });
    const { world } = service.simulator.world.cluster('lab');
    // Without its loopback addresses, the cluster counts as real.
    for (const member of world.nodes.values()) Object.assign(member, { ip: '' });
    world.guests.get(101)?.config.set('ciuser', 'ops');
    world.guests.get(102)?.config.set('ciuser', '-oProxyCommand=x');
  });
  afterEach(() => flows.dispose());
  after(() => service.stop());

  async function start(kind: 'proxmox' | 'demo' = 'proxmox', cluster = 'lab'): Promise<void> {
    flows = await openFlows(service, kind, 'mira', cluster);
    opened = [];
    const ssh: SshClient = {
      openTerminal: async (_name, destination) => void opened.push(formatDestination(destination)),
      openWindow: async (destination) => void opened.push(formatDestination(destination)),
      test: () => assert.fail(),
    };
    Object.assign(flows.context.host, { ssh });
    // The commands wait only five seconds for a guest's addresses, which a busy machine can exceed.
    const setTimeout: Clock['setTimeout'] = (callback, ms) => systemClock.setTimeout(callback, 10 * ms);
    Object.assign(flows.context, { clock: { ...systemClock, setTimeout } });
  }

  it('ask once, and use the same destination for a terminal, a window and the clipboard', async () => {
    await start();
    const destination = (await flows.run('row.openSsh', vm, 'ops@'))[0]?.choices[0] ?? '';
    assert.match(destination, /^ops@[\d.]+$/);
    await flows.run('row.openRemoteWindow', vm);
    await flows.run('row.copySshCommand', vm);
    assert.deepEqual([...opened, flows.shown.clipboard], [destination, destination, `ssh ${destination}`]);
  });

  it('do not suggest a user that ssh would take for an option', async () => {
    await start();
    const [prompt] = await flows.run('row.openSsh', 'guest:main.lab/102', null);
    assert.match(prompt?.choices[0] ?? '', /^[\d.]+$/);
    assert.deepEqual(opened, []);
  });

  it('ask again if the address has changed, or the VMID has another guest', async () => {
    await start();
    const { host, model } = flows.context;
    const text = 'admin@192.0.2.99';
    await host.settings.setSshDestination(vm, { text, guestName: model.guest(vm)?.name, wasReported: true });
    await flows.run('row.openSsh', vm, 'admin@');
    await host.settings.setSshDestination(vm, { text, guestName: 'deleted', wasReported: false });
    await flows.run('row.openSsh', vm, 'ops@');
    assert.deepEqual(
      opened.map((destination) => destination.includes('192.0.2.99')),
      [false, false],
    );
  });

  it("use a node's chosen host for its prepared commands too", async () => {
    await start();
    await flows.run('row.changeSshDestination', node, sshMessages.enterOther(), 'me@Lab_1:2222');
    await flows.run('row.openSsh', node);
    assert.deepEqual(opened, ['me@Lab_1:2222']);
    await flows.run('node.enterMaintenance', node);
    assert.match(JSON.stringify(flows.shown.texts), /ssh -p 2222 root@Lab_1 ha-manager/);
  });

  for (const [kind, cluster] of [
    ['demo', 'lab'],
    ['proxmox', 'prod'],
  ] as const)
    it(`only show the command for ${kind === 'demo' ? 'the demo' : 'a simulator'}`, async () => {
      await start(kind, cluster);
      const { model } = flows.context;
      const id = [...model.index(`cluster:main.${cluster}`).ids.guest].find(
        (guest) => model.guest(guest)?.status === 'running',
      );
      await flows.run('row.openSsh', id, ({ choices }) => choices[0] ?? null);
      await flows.run('row.openRemoteWindow', id);
      await flows.run('row.copySshCommand', id);
      assert.deepEqual([opened, flows.shown.clipboard], [[], '']);
      assert.match(flows.shown.notifications[2] ?? '', messagePattern(sshMessages.simulated));
    });
});
