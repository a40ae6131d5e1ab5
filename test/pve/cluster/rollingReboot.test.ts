import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { rollingPreviewSchema } from '../../../src/contract/rolling/rollingPreview.ts';
import { type RollingUpdate, rollingUpdateSchema } from '../../../src/contract/rolling/rollingUpdate.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { isLrmActive, listNodes } from '../support/clusterState.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 3,
  define: (lab) => describe('rolling reboot', () => defineTests(lab)),
} satisfies AcceptanceTests;

interface Task {
  readonly upid: string;
  readonly node: string;
  readonly type: string;
  readonly id: string;
}

function defineTests(lab: Lab): void {
  const { aggregator, settings, pve } = lab;
  const { cluster } = aggregator;
  const guests: Guest[] = [];
  after(() => lab.destroy(...guests));

  const listTasks = async (nodes: readonly string[]): Promise<Task[]> =>
    (
      await Promise.all(
        nodes.map((node) => pve.get<Task[]>(`/nodes/${node}/tasks`, { source: 'all', limit: 200 })),
      )
    ).flat();

  it('matches its preview, and restarts no VM', async function () {
    if (settings.nodePower === 'none') lab.skip(this, 'PROXBOX_TEST_PVE_NODE_POWER is not set');
    const { drainNode, nodeB } = lab.layout;
    const all = (await listNodes(pve)).map(({ name }) => name);
    const nodes = settings.rebootsAllNodes ? all : [drainNode];
    for (const node of nodes) await lab.requireFreeNode(this, node);
    const haGuest = await lab.createStartable(drainNode);
    const plainGuest = await lab.createStartable(settings.rebootsAllNodes ? nodeB : drainNode);
    guests.push(haGuest, plainGuest, await lab.createContainer(drainNode));
    await Promise.all(guests.map((guest) => guest.ensure('running')));
    await haGuest.ensureHa('started');
    await pve.until(`the LRM of ${drainNode} to become active`, () => isLrmActive(pve, drainNode));
    await Promise.all(guests.map((guest) => guest.waitForBoot(settings.bootSeconds)));
    const homes = await Promise.all(guests.map((guest) => guest.state()));

    // Proxmox lists a guest as running up to ten seconds after its start.
    const preview = await pve.until('a preview with all guests', async () => {
      const request = { cluster, mode: 'reboot', nodes };
      const found = parseResponse(
        rollingPreviewSchema,
        await aggregator.ok('POST', '/rolling-updates/preview', request),
      );
      return found.nodes.flatMap((node) => node.guests).length === guests.length ? found : null;
    });
    const planned = preview.nodes.flatMap((node) => node.guests);
    assert.deepEqual(preview.blockers, []);
    assert.deepEqual(
      planned.map(({ vmid, action, downtime }) => `${vmid} ${action} ${downtime}`).sort(),
      guests.map(({ vmid, kind }) => `${vmid} migrate ${kind === 'qemu' ? 'none' : 'restart'}`).sort(),
    );

    const earlierTasks = new Set((await listTasks(all)).map(({ upid }) => upid));
    const uuid = randomUUID();
    const startedAt = performance.now();
    await aggregator.ok('POST', '/rolling-updates', {
      run_uuid: uuid,
      cluster,
      preview_id: preview.preview_id,
    });
    let run: RollingUpdate | undefined;
    try {
      for (const { node } of preview.nodes)
        run = await pve.until(`${node} to be done`, async () => {
          const current = parseResponse(
            rollingUpdateSchema,
            await aggregator.ok('GET', `/rolling-updates/${uuid}`),
          );
          // The documented roles cannot change the flag, so the suite acts as the user.
          const manualStep = current.manual_step?.step;
          if (manualStep === 'set_noout' || manualStep === 'clear_noout') {
            await pve.write('PUT', '/cluster/ceph/flags/noout', {
              value: Number(manualStep === 'set_noout'),
            });
            return null;
          }
          const isPast =
            current.ended_at !== null || (current.current !== null && current.current.node !== node);
          const isDone = isPast && current.nodes.find((other) => other.node === node)?.state === 'done';
          return isDone || current.state === 'paused' || current.state === 'waiting_for_user'
            ? current
            : null;
        });
    } finally {
      if (run?.ended_at == null) await aggregator.send('POST', `/rolling-updates/${uuid}/cancel`);
    }
    assert.deepEqual(
      [run?.state, run?.reason, run?.manual_step, run?.leftovers],
      ['succeeded', null, null, []],
    );
    assert.deepEqual(
      run?.nodes.map(({ node, steps }) => [node, steps.map(({ kind }) => kind)]),
      preview.nodes.map(({ node, steps }) => [node, steps.map(({ kind }) => kind)]),
    );
    assert.deepEqual(await Promise.all(guests.map((guest) => guest.state())), homes);

    for (const node of nodes) {
      const { uptime } = await pve.get<{ uptime: number }>(`/nodes/${node}/status`);
      assert.ok(uptime <= Math.ceil((performance.now() - startedAt) / 1000), `${node} has not restarted`);
    }
    const tasks = (await listTasks(all)).filter(({ upid }) => !earlierTasks.has(upid));
    for (const [index, { vmid, kind }] of guests.entries()) {
      const own = tasks.filter(({ id }) => id === String(vmid));
      const migrations = own.filter(({ type }) => type === 'qmigrate' || type === 'vzmigrate');
      const target = planned.find((guest) => guest.vmid === vmid)?.target;
      assert.deepEqual(
        migrations.map(({ node }) => node).sort(),
        [homes[index]?.node, target].sort(),
        `sources of ${vmid}`,
      );
      if (kind === 'lxc') continue;
      // A live migration starts a process on its target, which receives the running VM.
      assert.ok(
        own.filter(({ type }) => type === 'qmstart').length <= migrations.length,
        `${vmid} was started`,
      );
      assert.deepEqual(
        own.filter(({ type }) => /^qm(?:shutdown|stop|reboot|reset)$/.test(type)),
        [],
      );
      for (const { node, upid } of migrations) {
        const log = await pve.get<{ t: string }[]>(`/nodes/${node}/tasks/${encodeURIComponent(upid)}/log`, {
          limit: 500,
        });
        assert.ok(
          log.some(({ t }) => t.includes('online/live migration')),
          `${upid} was not live`,
        );
      }
    }
  });
}
