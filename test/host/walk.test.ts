import { strict as assert } from 'node:assert';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { writesPhrase } from '../../src/contract/intent/settings.ts';
import { type EmbeddedAggregator, startEmbeddedAggregator } from '../../src/extension/aggregatorHost.ts';
import { snapshotScheme } from '../../src/extension/documentSchemes.ts';
import type { TestAccess } from '../../src/extension/extension.ts';
import { startSimulator } from '../../src/simulator/simulator.ts';
import { access, closePages, eventually, extensionId, openTabs, setConnections } from './support/access.ts';
import { command, typedInTerminals } from './support/operator.ts';

/** Two people with a console each, over one aggregator. */
const people = ['mira', 'tom'] as const;
const node = 'node:mira.lab/pve1';
const waitMs = 120_000;

describe('a day of an operator', function () {
  this.timeout(420_000);
  let parts: TestAccess;
  let simulator: Awaited<ReturnType<typeof startSimulator>>;
  let server: EmbeddedAggregator;
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-walk-'));

  before(async () => {
    parts = await access();
    simulator = await startSimulator({ clusters: ['lab'], calm: true, speed: 100, listenersPerCluster: 3 });
    const programs = vscode.extensions.getExtension(extensionId)?.extensionPath;
    assert.ok(programs);
    server = await startEmbeddedAggregator(
      {
        clusters: simulator.clusters.map(({ name, token, endpoints }) => ({
          name,
          endpoints: endpoints.map(({ url, fingerprint }) => ({
            url,
            token,
            ...(fingerprint === null ? {} : { fingerprint }),
          })),
        })),
        pollIntervalMs: 1_000,
        store: { sqlite: path.join(folder, 'store.db') },
      },
      people,
      { programFolder: path.join(programs, 'dist'), logger: parts.services.logger },
    );
    const { hostname, port } = new URL(server.url);
    for (const { actor, apiKey } of server.identities)
      await parts.services.secrets.store(actor, { kind: 'aggregator', apiKey });
    await setConnections(
      people.map((id) => ({
        ...{ id, name: id, kind: 'aggregator', enabled: true },
        ...{ host: hostname, port: Number(port), useHttps: false },
      })),
    );
    await eventually(
      'both consoles to show the cluster',
      () =>
        people.every((id) => parts.services.model.cluster(`cluster:${id}.lab`)?.quorum.state === 'quorate')
          ? true
          : undefined,
      () => parts.services.model.connections.map(({ connection }) => connection.state),
    );
  });
  after(async () => {
    await closePages();
    await setConnections([]);
    server.dispose();
    await server.ended;
    await simulator.close();
    rmSync(folder, { recursive: true, force: true });
  });

  /** The row of a record as the tree shows it. */
  const row = (id: string): string =>
    parts.services.tree.row(parts.services.tree.rowOf(id))?.description ?? 'no row';
  const shows = (id: string, expected: RegExp): Promise<true> =>
    eventually(
      `${id} to read ${expected}`,
      () => (expected.test(row(id)) ? true : undefined),
      () => row(id),
      waitMs,
    );
  const guest = (vmid: number): string => `guest:mira.lab/${vmid}`;
  const runningOn = (name: string): number[] =>
    [...parts.services.model.index('cluster:mira.lab').guestsOn(name)]
      .flatMap((id) => {
        const found = parts.services.model.guest(id);
        return found?.status === 'running' ? [found.vmid] : [];
      })
      .sort();
  const admin = async (route: string, body: object): Promise<void> => {
    const { url, token } = simulator.admin;
    const reply = await fetch(`${url}/clusters/lab${route}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify(body),
    });
    assert.ok(reply.ok, await reply.text());
  };
  /** Presses Enter in the node's shell that the console opened, which is played here. */
  const shell = async (name: string): Promise<void> => {
    const [text = ''] = await typedInTerminals(() => command(name, node));
    const [, word, host] =
      /^ssh root@192\.0\.2\.\d+ ha-manager crm-command node-maintenance (enable|disable) (\S+)$/.exec(text) ??
      [];
    assert.ok(host, text);
    await admin(`/nodes/${host}/maintenance`, { enabled: word === 'enable' });
  };

  /**
   * A node has bad memory. Proxmox's API has no word for that, only the kernel's log on the node, so the walk begins with what the
   * operator knows: everything leaves the node, it is switched off for new modules, and gets its guests back.
   */
  const changeMemory = async (): Promise<void> => {
    const before = runningOn('pve1');
    assert.deepEqual(before, [101, 103, 251]);
    const drained = await command('proxbox.node.drain', node, { buttons: ['Drain…'], typed: 'pve1' });
    assert.match(drained[0] ?? '', /^Drain pve1\?\n2 guests move: .*\n.*\n1 guest is moved by HA once/);
    assert.match(drained.at(-1) ?? '', /incomplete.*vm 101 /);
    assert.match(drained[1] ?? '', /^[A-Z][\w ]+ pve1: 2 of 2 guests done\./);
    await shell('proxbox.node.enterMaintenance');
    await shows(guest(101), /started · pve[23]/);
    assert.deepEqual(runningOn('pve1'), []);
    const down = await command('proxbox.node.shutDown', node, { typed: 'pve1' });
    assert.deepEqual(down, ['node pve1: Shut down.\n']);
    await shows(node, /^maintenance/);
    assert.deepEqual(await command('proxbox.node.wake', node), ['node pve1: Awake.\n']);
    await shell('proxbox.node.leaveMaintenance');
    await shows(guest(101), /started · pve1/);
    const back = await command('proxbox.node.returnGuests', node, { buttons: ['Bring Back'] });
    assert.match(back[1] ?? '', /^[A-Z][\w ]+ pve1: 2 of 2 guests done\./);
    for (const vmid of before) await shows(guest(vmid), /(running|started) · pve1/);
  };

  const clearError = async (): Promise<void> => {
    const licence = 'ha:mira.lab/vm:104';
    await admin('/tasks/fault', { kind: 'fail', type: 'qmstart', vmid: 104, error: 'no such dongle' });
    await command('proxbox.ha.setState', licence, { picks: ['stopped'], buttons: ['Set Requested State'] });
    await command('proxbox.ha.setState', licence, { picks: ['started'] });
    await shows(licence, /error/);
    await admin('/tasks/faults/clear', {});
    const said = await command('proxbox.ha.recover', licence, { buttons: ['Recover'] });
    assert.match(said[0] ?? '', /HA gave up on it on pve3: qmstart at \d\d:\d\d failed, no such dongle/);
    assert.equal(said[1], 'vm 104 cad-licence: HA has it started.\n');
  };

  const rollBackByTwo = async (): Promise<void> => {
    const snapshot = 'before-upgrade';
    await command('proxbox.guest.compareSnapshots', { id: guest(103), snapshot });
    const comparison = `vm 103 db-01: ${snapshot} ↔ now`;
    const titles = (): string[] => openTabs().map(({ label }) => label);
    await eventually('the comparison', () => (titles().includes(comparison) ? true : undefined), titles);
    const sides = vscode.workspace.textDocuments.filter(({ uri }) => uri.scheme === snapshotScheme);
    assert.deepEqual(
      sides.map((side) => /^cores: 4$/m.test(side.getText())),
      [true, true],
    );
    const line = 'the upgrade broke the search';
    await command('proxbox.guest.rollBack', guest(103), { picks: [snapshot], line });
    const { desk } = await parts.write.load();
    const requestId = desk.picture('mira')?.requests[0]?.id;
    const decide = (verb: 'approve' | 'execute', connectionId: string, typed: string) =>
      command(`proxbox.deletion.${verb}`, { connectionId, requestId }, { typed });
    assert.match((await decide('approve', 'mira', '103'))[0] ?? '', /somebody else decides/);
    assert.match((await decide('approve', 'tom', '103'))[0] ?? '', /rollback approved/);
    assert.match(
      (await decide('execute', 'mira', 'db-01'))[0] ?? '',
      /rolled back\. The guest is back at the snapshot/,
    );
  };

  /** What was done, oldest first, as the journal has it. */
  const readJournal = async (): Promise<string[]> => {
    await command('proxbox.audit.open', undefined, { picks: ['mira'] });
    const text = vscode.window.activeTextEditor?.document.getText() ?? '';
    return text
      .split('\n')
      .flatMap((line) => {
        const deed = /^\S+ \S+ {2}#\d+ {2}(.*)$/.exec(line)?.[1] ?? '';
        return deed === '' || /\/run\/|settings:/.test(deed) ? [] : [deed];
      })
      .reverse();
  };

  it('needs nothing outside the console: a node known to have bad memory, a guest in error, a rollback by two', async () => {
    await command('proxbox.intent.turnOnWrites', 'cluster:mira.lab', { typed: writesPhrase });
    await changeMemory();
    await clearError();
    await rollBackByTwo();
    const reported = await readJournal();
    // Two guests move at a time, in any order.
    for (const at of [0, 4]) reported.splice(at, 2, ...reported.slice(at, at + 2).sort());
    assert.deepEqual(reported, [
      'done  mira  operate migrate lab/lxc/251',
      'done  mira  operate migrate lab/qemu/103',
      'done  mira  operate shut down node lab/node/pve1',
      'done  mira  operate wake node lab/node/pve1',
      'done  mira  operate migrate lab/lxc/251',
      'done  mira  operate migrate lab/qemu/103',
      'done  mira  operate set ha state lab/qemu/104',
      'refused  mira  operate set ha state lab/qemu/104',
      'done  mira  operate set ha state lab/qemu/104',
      'done  mira  operate set ha state lab/qemu/104',
      'done  mira  rollback request create lab/qemu/103 to before-upgrade',
      'done  tom  rollback request approve lab/qemu/103 to before-upgrade',
      'done  mira  rollback request execute lab/qemu/103 to before-upgrade',
    ]);
  });
});
