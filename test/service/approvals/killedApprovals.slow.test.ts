import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { ApprovalRequest } from '../../../src/contract/intent/approvalRequest.ts';
import { approvalRequestSchema } from '../../../src/contract/intent/approvalRequest.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { createRandom } from '../../../src/simulator/world/random.ts';
import {
  bundleAggregator,
  type KillableAggregator,
  startKillable,
} from '../../support/killableAggregator.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { configFor } from '../harness.ts';
import { type Person, people } from '../intentHarness.ts';

/** Kills per action. For more: `PROXBOX_TEST_KILLS=60 npm test -- service test/service/approvals/killedApprovals.slow.test.ts`. */
const kills = Number(process.env.PROXBOX_TEST_KILLS ?? 3);
const random = createRandom(Number(process.env.PROXBOX_TEST_SEED ?? 1));

/** Speed factor of the killed aggregator's clock. */
const factor = 20;

describe('approval requests on an aggregator that is killed repeatedly', () => {
  const startedMs = Date.now();
  let simulator: Simulator;
  let folder: string;
  let server: KillableAggregator | null = null;
  /** Duration of the last uninterrupted workflow. The next kill happens within that time. */
  let workflowMs = 500;

  before(async () => {
    simulator = await startSimulator({ clusters: ['lab'], noActivity: true, speed: 20 });
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-walk-'));
    const config = configFor(simulator.clusters, {
      apiKeys: Object.entries(people).map(([actor, key]) => ({ actor, key, permissions: [...permissions] })),
      callDeadlineMs: 100_000,
      store: { sqlite: path.join(folder, 'store.db') },
    });
    writeFileSync(path.join(folder, 'config.json'), JSON.stringify(config));
    await bundleAggregator(folder);
  });
  after(async () => {
    server?.child.kill('SIGKILL');
    await simulator.close();
    rmSync(folder, { recursive: true });
  });

  const start = async (): Promise<string> => {
    const started = await startKillable(folder, factor, startedMs);
    server = started;
    started.child.once('exit', () => {
      server = null;
    });
    return started.url;
  };

  /**
   * Sends a request, restarting the aggregator first if it was killed. Returns `null` if it is killed during the
   * request.
   */
  const send = async (person: Person, method: string, route: string, body?: object) => {
    const url = server?.url ?? (await start());
    try {
      const reply = await fetch(`${url}${route}`, {
        method,
        headers: { 'x-proxbox-api-key': people[person] },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      return { status: reply.status, text: await reply.text() };
    } catch {
      return null;
    }
  };
  const guests = () => {
    const [lab] = simulator.world.clusters.values();
    assert.ok(lab);
    return lab.world.guests;
  };

  interface Workflow {
    readonly target: object;
    readonly request: object;
    readonly isDone: () => boolean;
  }

  /** Requests, approves and executes until the request succeeds, and returns how often it had to be created. */
  const runWorkflow = async (
    { target, request, isDone }: Workflow,
    killAfterMs: number,
    isAfterApproval: boolean,
  ) => {
    let hasApproval = false;
    let repeatedRequests = 0;
    let killedIn = 'nothing';
    let last: ApprovalRequest | undefined;
    const workflowStartMs = performance.now();
    let killing: Promise<void> | null = null;
    const killLater = async (): Promise<void> => {
      await pause(killAfterMs);
      if (last?.state === 'succeeded' || server === null) return;
      killedIn = last?.state ?? 'asking';
      const { child } = server;
      child.kill('SIGKILL');
      await once(child, 'exit');
    };
    if (!isAfterApproval) killing = killLater();
    for (let id: number | null = null; ; await pause(20)) {
      if (id === null) {
        if (hasApproval) repeatedRequests += 1;
        const filed = await send('mira', 'POST', '/intent/deletion-requests', request);
        if (filed === null) continue;
        const { deletion_request_id: knownState, id: created } = JSON.parse(filed.text);
        id = created ?? knownState ?? null;
        assert.notEqual(id, null, filed.text);
      }
      const route = `/intent/deletion-requests/${id}`;
      const read = await send('tom', 'GET', route);
      if (read?.status !== 200) continue;
      last = parseResponse(approvalRequestSchema, JSON.parse(read.text));
      hasApproval ||= last.approved_at !== null;
      if (hasApproval) killing ??= killLater();
      if (last.state === 'succeeded') break;
      if (last.state === 'failed' || last.state === 'rejected') id = null;
      if (last.state === 'pending') await send('tom', 'POST', `${route}/approve`, target);
      if (last.state === 'approved' && last.executed_at === null)
        await send('mira', 'POST', `${route}/execute`, target);
    }
    if (killedIn === 'nothing') workflowMs = performance.now() - workflowStartMs;
    await killing;
    assert.ok(isDone(), 'the request succeeded, and the guest is not as it says');
    return { askedAgain: repeatedRequests, killedIn };
  };

  const scenario = async (next: (round: number) => Promise<Workflow>) => {
    const killed: Record<string, number> = {};
    let repeatedRequests = 0;
    for (let round = 0; round < kills; round += 1) {
      const result = await runWorkflow(await next(round), random.next() * workflowMs, round % 4 > 0);
      repeatedRequests += result.askedAgain;
      killed[result.killedIn] = (killed[result.killedIn] ?? 0) + 1;
    }
    if (process.env.PROXBOX_TEST_KILLS !== undefined)
      process.stdout.write(
        `killed in ${JSON.stringify(killed)}; asked for again after an approval: ${repeatedRequests}\n`,
      );
    assert.equal(repeatedRequests, 0);
  };

  it('enables write access', async () => {
    const settings = {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'lab', allow_writes: true }],
    };
    const reply = await send('mira', 'PATCH', '/intent/settings', settings);
    assert.equal(reply?.status, 200, reply?.text);
  });

  it('destroys each guest once, and never needs a new request after an approval', () =>
    scenario(async (round) => {
      const guest = { vmid: 7_000 + round, node: 'pve2', kind: 'qemu' };
      const run = {
        run_uuid: `make-${round}`,
        diffs: [{ op: 'create', kind: 'qemu', payload: { ...guest, kind: undefined, name: `old-${round}` } }],
      };
      const created = await send('mira', 'POST', '/intent/apply?cluster=lab', run);
      assert.ok(guests().has(guest.vmid), created?.text);
      return {
        target: guest,
        request: { ...guest, cluster: 'lab' },
        isDone: () => !guests().has(guest.vmid),
      };
    }));

  it('rolls a guest back, and never needs a new request after an approval', () =>
    scenario(async () => {
      const target = {
        vmid: 103,
        node: 'pve1',
        kind: 'qemu',
        action: 'rollback',
        snapshot: 'before-upgrade',
      };
      guests().get(103)?.config.set('cores', '16');
      return {
        target,
        request: { ...target, cluster: 'lab' },
        isDone: () => guests().get(103)?.config.get('cores') === '4',
      };
    }));
});
