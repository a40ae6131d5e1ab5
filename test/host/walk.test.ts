import { strict as assert } from 'node:assert';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { effectMessages } from '../../src/aggregator/changes/checks/findings/findingMessages.ts';
import { approvalRequestMessages } from '../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import { haStepMessages } from '../../src/aggregator/changes/workflows/operations/haStepMessages.ts';
import { operationStepMessages } from '../../src/aggregator/changes/workflows/operations/operationStepMessages.ts';
import { operations } from '../../src/contract/operate/operations.ts';
import { guestStateMessages } from '../../src/domain/states/guestStateMessages.ts';
import { haResourceStateMessages } from '../../src/domain/states/haResourceStateMessages.ts';
import { nodeStateMessages } from '../../src/domain/states/nodeStateMessages.ts';
import { type EmbeddedAggregator, startEmbeddedAggregator } from '../../src/extension/aggregatorHost.ts';
import { textSchemes } from '../../src/extension/documentSchemes.ts';
import type { TestApi } from '../../src/extension/extension.ts';
import { startSimulator } from '../../src/simulator/simulator.ts';
import { activityMessages } from '../../src/ui/activity/activityMessages.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { rollbackRequestMessages } from '../../src/ui/changes/rollbackRequestMessages.ts';
import { runStateMessages } from '../../src/ui/changes/runStateMessages.ts';
import { haCommandMessages } from '../../src/ui/flows/operations/haCommandMessages.ts';
import { operationCommandMessages } from '../../src/ui/flows/operations/operationCommandMessages.ts';
import { guestPageMessages } from '../../src/ui/guest/guestPageMessages.ts';
import { haImpactMessages } from '../../src/ui/operations/haImpactMessages.ts';
import { nodeImpactMessages } from '../../src/ui/operations/nodeImpactMessages.ts';
import { inOrder, startsWith } from '../support/expectedTexts.ts';
import { vmTitle } from '../support/guestLabels.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { access, closePages, eventually, extensionId, openTabs, setConnections } from './support/access.ts';
import { runCommand, typedInTerminals } from './support/scriptedCommands.ts';

/** Two users, each with their own connection to the same aggregator. */
const people = ['mira', 'tom'] as const;
const node = 'node:mira.lab/pve1';
const waitMs = 120_000;
const bothGuestsMoved = messagePattern(runStateMessages.guestsCompleted, {
  activity: /^[A-Z][\w ]+ pve1/,
  succeeded: 2,
  total: 2,
});

describe("an operator's day", function () {
  this.timeout(420_000);
  let parts: TestApi;
  let simulator: Awaited<ReturnType<typeof startSimulator>>;
  let server: EmbeddedAggregator;
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-walk-'));

  before(async () => {
    parts = await access();
    simulator = await startSimulator({
      clusters: ['lab'],
      noActivity: true,
      speed: 100,
      listenersPerCluster: 3,
    });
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
        id,
        name: id,
        kind: 'aggregator',
        enabled: true,
        host: hostname,
        port: Number(port),
        useHttps: false,
      })),
    );
    await eventually(
      'both connections to show the cluster',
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
    await server.exited;
    await simulator.close();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Returns the unshortened description of a record's tree row. */
  const row = (id: string): string =>
    parts.services.tree.row(parts.services.tree.rowOf(id))?.fullDescription ?? 'no row';
  const shows = (id: string, expected: RegExp): Promise<true> =>
    eventually(
      `${id} to show ${expected}`,
      () => (expected.test(row(id)) ? true : undefined),
      () => row(id),
      waitMs,
    );
  const guest = (vmid: number): string => `guest:mira.lab/${vmid}`;
  /** Waits until the tree shows a guest as running below one of the nodes. */
  const showsRunningOn = (vmid: number, ...nodes: string[]): Promise<true> => {
    const { tree } = parts.services;
    const isBelow = (name: string): boolean =>
      parts.treeView.provider
        .getChildren({ id: `node:mira.lab/${name}` })
        .some(({ id }) => id === tree.rowOf(guest(vmid)));
    return eventually(
      `guest ${vmid} to run on ${nodes.join(' or ')}`,
      () => (nodes.some(isBelow) && row(guest(vmid)).startsWith(guestStateMessages.running())) || undefined,
      () => row(guest(vmid)),
      waitMs,
    );
  };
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
  /** Simulates pressing Enter in the node shell that the command opened. */
  const shell = async (name: string): Promise<void> => {
    const [text = ''] = await typedInTerminals(() => runCommand(name, node));
    const [, action, host] =
      /^ssh root@127\.200\.0\.\d+ ha-manager crm-command node-maintenance (enable|disable) (\S+)$/.exec(
        text,
      ) ?? [];
    assert.ok(host, text);
    await admin(`/nodes/${host}/maintenance`, { enabled: action === 'enable' });
  };

  /**
   * Replaces a node's faulty memory: drains the node, shuts it down, wakes it and brings its guests back. Only the
   * node's kernel log would show the fault, not the Proxmox API, so the scenario starts with the operator already
   * knowing about it.
   */
  const changeMemory = async (): Promise<void> => {
    const before = runningOn('pve1');
    assert.deepEqual(before, [101, 103, 251]);
    const drained = await runCommand('proxbox.node.drain', node, {
      buttons: [operationCommandMessages.drainButton()],
      typed: 'pve1',
    });
    assert.match(
      drained[0] ?? '',
      startsWith(
        `${operationCommandMessages.drainQuestion({ node: 'pve1' })}\n`,
        effectMessages.restartsToMove.finding().value,
        effectMessages.movedByHa.finding().value,
      ),
    );
    assert.match(
      drained.at(-1) ?? '',
      inOrder(messagePattern(nodeImpactMessages.incomplete, { node: 'pve1' }), vmTitle(101, 'web-1')),
    );
    await eventually(
      'only the guest that HA moves to remain',
      () => runningOn('pve1').join() === '101' || undefined,
      () => runningOn('pve1'),
      waitMs,
    );
    await shell('proxbox.node.enterMaintenance');
    await showsRunningOn(101, 'pve2', 'pve3');
    assert.deepEqual(runningOn('pve1'), []);
    const down = await runCommand('proxbox.node.shutDown', node, { typed: 'pve1' });
    assert.deepEqual(down, [
      `${changeTextMessages.node({ name: 'pve1' })}: ${operationStepMessages.nodeShutDown()}\n`,
    ]);
    await shows(node, startsWith(nodeStateMessages.maintenance()));
    assert.deepEqual(await runCommand('proxbox.node.wake', node), [
      `${changeTextMessages.node({ name: 'pve1' })}: ${operationStepMessages.nodePoweredOn()}\n`,
    ]);
    await shell('proxbox.node.leaveMaintenance');
    await showsRunningOn(101, 'pve1');
    const back = await runCommand('proxbox.node.returnGuests', node, {
      buttons: [operationCommandMessages.returnButton()],
    });
    assert.match(back[1] ?? '', bothGuestsMoved);
    for (const vmid of before) await showsRunningOn(vmid, 'pve1');
  };

  const clearError = async (): Promise<void> => {
    const licence = 'ha:mira.lab/vm:104';
    await admin('/tasks/fault', { kind: 'fail', type: 'qmstart', vmid: 104, error: 'no such dongle' });
    await runCommand('proxbox.ha.setState', licence, {
      picks: ['stopped'],
      buttons: [operations.set_ha_state.title],
    });
    await runCommand('proxbox.ha.setState', licence, { picks: ['started'] });
    await shows(licence, messagePattern(haResourceStateMessages.error));
    await admin('/tasks/faults/clear', {});
    const shownMessages = await runCommand('proxbox.ha.recover', licence, {
      buttons: [haCommandMessages.recover()],
    });
    assert.match(
      shownMessages[0] ?? '',
      inOrder(
        messagePattern(haImpactMessages.inErrorOnNode, { node: 'pve3' }),
        messagePattern(haImpactMessages.taskFailedAt, {
          task: 'qmstart',
          time: /\d\d:\d\d/,
          status: 'no such dongle',
        }),
      ),
    );
    assert.equal(
      shownMessages[1],
      `${vmTitle(104, 'cad-licence')}: ${haStepMessages.stateSet({ state: 'started' })}\n`,
    );
  };

  const rollBackWithApproval = async (): Promise<void> => {
    const snapshot = 'before-upgrade';
    await runCommand('proxbox.guest.compareSnapshots', { id: guest(103), snapshot });
    const comparison = `${vmTitle(103, 'db-01')}: ${snapshot} ↔ ${guestPageMessages.currentConfig()}`;
    const titles = (): string[] => openTabs().map(({ label }) => label);
    await eventually('the comparison', () => (titles().includes(comparison) ? true : undefined), titles);
    const sides = vscode.workspace.textDocuments.filter(({ uri }) => uri.scheme === textSchemes.snapshot);
    assert.deepEqual(
      sides.map((side) => /^cores: 4$/m.test(side.getText())),
      [true, true],
    );
    const line = 'the upgrade broke the search';
    await runCommand('proxbox.guest.rollBack', guest(103), { picks: [snapshot], line });
    const { poller } = await parts.changes.load();
    const requestId = poller.snapshot('mira')?.requests[0]?.id;
    const decide = (decision: 'approve' | 'execute', connectionId: string, typed: string) =>
      runCommand(`proxbox.deletion.${decision}`, { connectionId, requestId }, { typed });
    assert.match(
      (await decide('approve', 'mira', '103'))[0] ?? '',
      messagePattern(approvalRequestMessages.ownRequest),
    );
    assert.match(
      (await decide('approve', 'tom', '103'))[0] ?? '',
      messagePattern(rollbackRequestMessages.approvedNotification),
    );
    assert.match(
      (await decide('execute', 'mira', 'db-01'))[0] ?? '',
      messagePattern(rollbackRequestMessages.succeededExplanation),
    );
  };

  /** Returns the actions in the audit journal, oldest first. */
  const readJournal = async (): Promise<string[]> => {
    await runCommand('proxbox.audit.open', undefined, { picks: ['mira'] });
    const text = vscode.window.activeTextEditor?.document.getText() ?? '';
    return text
      .split('\n')
      .flatMap((line) => {
        const entry = /^\S+ \S+ {2}#\d+ {2}(.*)$/.exec(line)?.[1] ?? '';
        return entry === '' || /\/run\/|settings:/.test(entry) ? [] : [entry];
      })
      .reverse();
  };

  it('handles node maintenance, an HA error and an approved rollback entirely in the extension', async () => {
    await runCommand('proxbox.intent.turnOnWrites', 'cluster:mira.lab', { typed: 'lab' });
    await changeMemory();
    await clearError();
    await rollBackWithApproval();
    const reported = await readJournal();
    // Two guests migrate in parallel, so their order varies.
    for (const at of [0, 4]) reported.splice(at, 2, ...reported.slice(at, at + 2).sort());
    const succeeded = activityMessages.succeeded();
    const rejected = activityMessages.rejected();
    const toSnapshot = (action: string): string =>
      activityMessages.actionWithSnapshot({ action, snapshot: 'before-upgrade' });
    assert.deepEqual(reported, [
      `${succeeded}  mira  operate migrate lab/lxc/251`,
      `${succeeded}  mira  operate migrate lab/qemu/103`,
      `${succeeded}  mira  operate shut down node lab/node/pve1`,
      `${succeeded}  mira  operate wake node lab/node/pve1`,
      `${succeeded}  mira  operate migrate lab/lxc/251`,
      `${succeeded}  mira  operate migrate lab/qemu/103`,
      `${succeeded}  mira  operate set ha state lab/qemu/104`,
      `${rejected}  mira  operate set ha state lab/qemu/104`,
      `${succeeded}  mira  operate set ha state lab/qemu/104`,
      `${succeeded}  mira  operate set ha state lab/qemu/104`,
      `${succeeded}  mira  ${toSnapshot('rollback request create lab/qemu/103')}`,
      `${succeeded}  tom  ${toSnapshot('rollback request approve lab/qemu/103')}`,
      `${succeeded}  mira  ${toSnapshot('rollback request execute lab/qemu/103')}`,
    ]);
  });
});
