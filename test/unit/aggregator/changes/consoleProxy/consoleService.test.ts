import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import type { WebSocket } from 'ws';
import { ChangeRejectedError } from '../../../../../src/aggregator/changes/facts/changeRejectedError.ts';
import type { IntentCluster } from '../../../../../src/aggregator/changes/facts/clusterAccess.ts';
import { consoleProxyMessages } from '../../../../../src/aggregator/changes/workflows/consoleProxy/consoleProxyMessages.ts';
import {
  type ConsoleActor,
  ConsoleService,
} from '../../../../../src/aggregator/changes/workflows/consoleProxy/consoleService.ts';
import { nullLogger } from '../../../../../src/base/logger.ts';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import type { PveConsole } from '../../../../../src/pve/pveConsole.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';

/** A WebSocket stub without a peer. */
class FakeSocket extends EventEmitter {
  readonly readyState = 1;
  readonly bufferedAmount = 0;
  readonly isPaused = false;
  closedWith: readonly unknown[] | null = null;
  isTerminated = false;
  pings = 0;

  ping(): void {
    this.pings += 1;
  }

  close(...reason: readonly unknown[]): void {
    this.closedWith ??= reason;
    this.emit('close');
  }

  terminate(): void {
    this.isTerminated = true;
    this.emit('close');
  }
}

interface Written {
  readonly action: string;
  readonly result?: string;
  readonly message?: string | null;
}

function harness() {
  const clock = new FakeClock();
  const written: Written[] = [];
  const sockets: FakeSocket[] = [];
  const responses: Record<string, unknown> = {
    '/cluster/resources?type=vm': [
      { type: 'lxc', vmid: 201, node: 'n1', name: 'dns', status: 'running' },
      { type: 'qemu', vmid: 105, node: 'n1', name: 'db', status: 'running' },
    ],
    '/nodes': [
      { node: 'n1', status: 'online' },
      { node: 'n2', status: 'offline' },
    ],
    '/nodes/n1/lxc/201/status/current': { status: 'running' },
    '/nodes/n1/qemu/105/status/current': { status: 'running' },
    '/nodes/n1/qemu/105/config?current=1': { name: 'db' },
  };
  const state = {
    responses,
    /** While set, Proxmox fails to open consoles with this error. */
    rejection: null as HttpFailure | null,
    /** Opening a console waits for this promise. */
    opening: Promise.resolve(),
    isJournalDown: false,
    allowsWrites: true,
  };
  const cluster = {
    key: 'lab',
    endpointIds: [1],
    api: {
      get: async (path: string) => {
        const response = state.responses[path];
        if (response instanceof Error) throw response;
        return response;
      },
    },
  } as unknown as IntentCluster;
  const service = new ConsoleService({
    intent: {
      resolveCluster: () => cluster,
      settings: async () => ({
        writesEnabled: true,
        selfApprovalAllowed: false,
        warnPlaintextPassword: false,
        requestTtlDays: 7,
        allowsWrites: () => state.allowsWrites,
      }),
    },
    getConsoleApi: () => ({
      async openConsole() {
        await state.opening;
        if (state.rejection !== null) throw state.rejection;
        const socket = new FakeSocket();
        sockets.push(socket);
        return {
          socket: socket as unknown as WebSocket,
          receive: () => undefined,
          password: null,
          upid: 'UPID:n1:',
        } satisfies PveConsole;
      },
    }),
    journal: {
      async begin({ action }) {
        written.push({ action });
        return action;
      },
      async complete(action, { result, message }) {
        written.push({ action, result, message: message ?? null });
      },
      async event({ action, result, message }) {
        if (state.isJournalDown) throw new Error('the store is unreachable');
        written.push({ action, result, message: message ?? null });
      },
    },
    clock,
    logger: nullLogger,
  });
  const rejection = async (body: Parameters<ConsoleService['open']>[0]): Promise<ChangeRejectedError> => {
    try {
      await service.open(body, mira);
    } catch (error) {
      if (error instanceof ChangeRejectedError) return error;
      throw error;
    }
    return assert.fail('it was opened');
  };
  return { clock, written, sockets, state, service, rejection };
}

const mira: ConsoleActor = { actor: 'mira', keyId: 'k1' };

describe('opening consoles', () => {
  it('explains that an older Proxmox version does not accept API tokens', async () => {
    const { state, rejection, written } = harness();
    state.rejection = new HttpFailure(
      'httpError',
      'n1:8006',
      "value 'ops@pve!console' does not look like a valid user name",
      { httpStatus: 500 },
    );
    const { reason, detail } = await rejection({ node: 'n1' });
    assert.equal(reason, 'token_not_allowed');
    assert.ok(detail.includes(consoleProxyMessages.nodeShellVersion()), detail);
    assert.ok(detail.endsWith(consoleProxyMessages.upgradeNode({ endpoint: 'n1:8006' })), detail);
    assert.deepEqual(written.at(-1)?.result, 'failed');
  });

  it("names the privilege that the cluster's token lacks", async () => {
    const { state, rejection } = harness();
    const lacking = 'Permission check failed (/vms/201, VM.Console)';
    state.rejection = new HttpFailure('forbidden', 'n1:8006', lacking, { httpStatus: 403 });
    const { reason, detail } = await rejection({ vmid: 201 });
    assert.equal(reason, 'proxmox_permission_missing');
    assert.match(detail, messagePattern(consoleProxyMessages.proxmoxFailed, { reason: lacking }));
    assert.ok(detail.endsWith(consoleProxyMessages.grantPrivileges()), detail);
  });

  it('distinguishes a migrated guest from an unresponsive node', async () => {
    const { state, rejection } = harness();
    const path = '/nodes/n1/lxc/201/status/current';
    state.responses[path] = new HttpFailure(
      'httpError',
      'n1:8006',
      "Configuration file 'nodes/n1/lxc/201.conf' does not exist",
      { httpStatus: 500 },
    );
    assert.equal((await rejection({ vmid: 201 })).reason, 'guest_moved');
    state.responses[path] = new HttpFailure('nodeUnreachable', 'n1:8006', 'No route to host', {
      httpStatus: 595,
    });
    const { reason, detail } = await rejection({ vmid: 201 });
    assert.equal(reason, 'node_unreachable');
    const guest = consoleProxyMessages.guestInCluster({ guest: 'CT 201 (dns)', cluster: 'lab' });
    assert.equal(
      detail,
      consoleProxyMessages.nodeUnreachable({ guest, node: 'n1', reason: 'No route to host' }),
    );
    assert.equal((await rejection({ node: 'n2' })).reason, 'node_offline');
    state.responses['/cluster/resources?type=vm'] = new HttpFailure(
      'timeout',
      'n1:8006',
      'no answer within 5 s',
    );
    assert.equal((await rejection({ vmid: 201 })).reason, 'cluster_unreachable');
  });

  it('closes a console whose client never connects', async () => {
    const { clock, service, sockets, written } = harness();
    const { console_id } = await service.open({ vmid: 201 }, mira);
    assert.ok(service.isJoinableBy(console_id, 'k1') && !service.isJoinableBy(console_id, 'k2'));
    await clock.advance(10_000);
    assert.ok(!service.isJoinableBy(console_id, 'k1'));
    assert.ok(sockets[0]?.closedWith !== null);
    assert.deepEqual(written.at(-1), {
      action: 'console_close',
      result: 'succeeded',
      message: consoleProxyMessages.sessionEnded({
        reason: consoleProxyMessages.neverConnected(),
        duration: '10s',
      }),
    });
  });

  it('closes a console whose client stops responding', async () => {
    const { clock, service, written } = harness();
    const client = new FakeSocket();
    service.join((await service.open({ vmid: 201 }, mira)).console_id, client as unknown as WebSocket);
    client.emit('pong');
    await clock.advance(30_000);
    assert.deepEqual([client.pings, client.isTerminated], [2, false]);
    await clock.advance(30_000);
    assert.ok(client.isTerminated);
    assert.equal(written.at(-1)?.action, 'console_close');
  });

  it('closes the consoles of a cluster when writes are disabled', async () => {
    const { clock, service, state, sockets, written } = harness();
    const client = new FakeSocket();
    service.join((await service.open({ vmid: 201 }, mira)).console_id, client as unknown as WebSocket);
    await clock.advance(5_000);
    assert.equal(client.closedWith, null);
    state.allowsWrites = false;
    clock.shiftWallClock(-3_600_000);
    await clock.advance(5_000);
    assert.deepEqual(client.closedWith, [4002, consoleProxyMessages.writesDisabled()]);
    assert.ok(sockets[0]?.closedWith !== null);
    assert.equal(
      written.at(-1)?.message,
      consoleProxyMessages.sessionEnded({ reason: consoleProxyMessages.writesDisabled(), duration: '10s' }),
    );
  });

  it('closes a console whose key is revoked while it is opening', async () => {
    const { service, state, sockets, written } = harness();
    let open = (): void => undefined;
    state.opening = new Promise((resolve) => {
      open = resolve;
    });
    const opening = service.open({ vmid: 201 }, mira);
    const refused = assert.rejects(opening, { reason: 'console_closed' });
    await new Promise(setImmediate);
    service.closeConsolesForKey('k1');
    open();
    await refused;
    assert.ok(sockets[0]?.closedWith !== null);
    await service.dispose();
    assert.deepEqual(
      written.map(({ action, result }) => [action, result]),
      [
        ['console_open', undefined],
        ['console_open', 'succeeded'],
        ['console_close', 'succeeded'],
      ],
    );
  });

  it('journals the end of a session once the store recovers', async () => {
    const { clock, service, state, written } = harness();
    await service.open({ vmid: 201 }, mira);
    state.isJournalDown = true;
    service.closeConsolesForKey('k1');
    await clock.advance(15_000);
    assert.ok(!written.some(({ action }) => action === 'console_close'));
    state.isJournalDown = false;
    await clock.advance(10_000);
    assert.equal(
      written.at(-1)?.message,
      consoleProxyMessages.sessionEnded({ reason: consoleProxyMessages.keyRevoked(), duration: '0s' }),
    );
  });
});
