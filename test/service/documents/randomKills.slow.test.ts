import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as wait } from 'node:timers/promises';
import { maxStartDelayMs } from '../../../src/aggregator/changes/execution/tasks/taskJob.ts';
import { changeServiceMessages } from '../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { operationStepMessages } from '../../../src/aggregator/changes/workflows/operations/operationStepMessages.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import type { OperationStep } from '../../../src/contract/operate/operationRoutes.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { createRandom } from '../../../src/simulator/world/random.ts';
import { bundleAggregator, startKillable } from '../../support/killableAggregator.ts';
import { putGuest } from '../../support/putGuest.ts';
import { configFor } from '../harness.ts';
import { type ApiResponse, enableWrites, type IntentService, people } from '../intentHarness.ts';
import {
  type ActualState,
  type CallCase,
  type ChangeRequest,
  guestCallCases,
  type ReportedResult,
  runRequest,
  worldOf,
} from '../operations/proxmoxCallCases.ts';

/** Number of kills. For more: `PROXBOX_RANDOM_KILLS=500 npm test -- service test/service/documents/randomKills.slow.test.ts`. */
const kills = Number(process.env.PROXBOX_RANDOM_KILLS ?? 6);
/** The first seed. Set it to continue a series or to reproduce one kill. */
const firstSeed = Number(process.env.PROXBOX_RANDOM_KILLS_FROM ?? 1);

/** Maximum number of requests to Proxmox before the kill. */
const maxRequests = 60;

/** Guests that a drain moves or shuts down, two at a time. */
const drained = [
  ...['moving a running VM', 'moving a running VM', 'moving a running container'],
  ...['moving a running VM', 'shutting a VM down', 'shutting a container down'],
];

/** One step of a scenario, and how to check its actual effect. */
interface Part {
  readonly vmid: number;
  actualState(): ActualState;
}

/** One request, with its steps in order. */
interface Scenario {
  readonly name: string;
  readonly changeRequest: ChangeRequest;
  readonly parts: readonly Part[];
  /** Maximum number of tasks of one type per guest. */
  readonly maxTasks: number;
}

describe('an aggregator that is killed at random moments and restarted', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-kills-'));
  const storeFile = path.join(folder, 'store.db');
  let simulator: Simulator;
  let child: ChildProcess;
  let url = '';
  let startedMs = 0;

  /** Starts the real aggregator on the store of the previous one. */
  const start = async (): Promise<void> => {
    startedMs = Date.now();
    ({ child, url } = await startKillable(folder));
  };
  const send: IntentService['request'] = async (person, method, route, body): Promise<ApiResponse> => {
    const reply = await fetch(`${url}${route}`, {
      method,
      headers: { 'x-proxbox-api-key': people[person] },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    const text = await reply.text();
    return { status: reply.status, text, body: text === '' ? {} : JSON.parse(text) };
  };

  before(async () => {
    simulator = await startSimulator({ clusters: ['lab'], noActivity: true, speed: 200 });
    await bundleAggregator(folder);
    const config = configFor(simulator.clusters, {
      apiKeys: Object.entries(people).map(([actor, key]) => ({ actor, key, permissions: [...permissions] })),
      callDeadlineMs: 5_000,
      rateLimitPerMinute: 100_000,
      store: { sqlite: storeFile },
    });
    writeFileSync(path.join(folder, 'config.json'), JSON.stringify(config));
    await start();
    await enableWrites({ request: send } as IntentService);
  });
  after(async () => {
    child.kill('SIGKILL');
    await simulator.close();
    rmSync(folder, { recursive: true });
  });

  /** Kills the aggregator shortly after Proxmox has received this many more requests or writes. */
  const killAfter = (requests: number, label: 'requests' | 'writes', delayMs: number): Promise<void> => {
    const log = simulator.requests.get('lab');
    assert.ok(log);
    const count = log.count.bind(log);
    const victim = child;
    let left = requests;
    log.count = (template, endpoint) => {
      count(template, endpoint);
      if (label === 'writes' && template.startsWith('GET')) return;
      left -= 1;
      if (left === 0) setTimeout(() => victim.kill('SIGKILL'), delayMs);
    };
    return new Promise((resolve) => {
      victim.once('exit', () => {
        log.count = count;
        resolve();
      });
    });
  };

  const hasUnfinishedWork = (): boolean => {
    const store = new DatabaseSync(storeFile);
    const found = store
      .prepare(
        `SELECT 1 FROM intent_runs WHERE id = (SELECT max(id) FROM intent_runs) AND state <> 'done' AND created_at_ms >= :sinceMs
         UNION SELECT 1 FROM deletion_requests WHERE id = (SELECT max(id) FROM deletion_requests) AND state = 'executing' AND created_at_ms >= :sinceMs`,
      )
      .get({ sinceMs: startedMs });
    store.close();
    return found !== undefined;
  };

  /** Expires all leases, so that the next process takes over immediately. */
  const expireLeases = (): void => {
    const store = new DatabaseSync(storeFile);
    store.exec("UPDATE intent_runs SET lease_expires_at_ms = 1 WHERE state <> 'done'");
    store.exec("UPDATE deletion_requests SET lease_expires_at_ms = 1 WHERE state = 'executing'");
    // Also skip the time in which Proxmox may still start a call's task. After it, a bulk run sends the call again.
    store.exec(`UPDATE intent_run_items
      SET sent_json = json_set(sent_json, '$.sentMs', (sent_json ->> 'sentMs') - ${maxStartDelayMs})
      WHERE ended_at_ms IS NULL AND upid IS NULL AND sent_json ->> 'sentMs' IS NOT NULL
        AND run_uuid IN (SELECT run_uuid FROM intent_runs WHERE key_id IS NOT NULL)`);
    store.close();
  };

  /**
   * Returns whether the aggregator is still checking the result of a call that was in flight at the kill. That takes
   * ten minutes, because Proxmox may start the task that late.
   */
  const isRecovering = (vmid: number): boolean => {
    const store = new DatabaseSync(storeFile, { readOnly: true });
    const found = store
      .prepare(
        `SELECT vmid FROM deletion_requests
          WHERE vmid = :vmid AND state = 'executing' AND upid IS NULL AND lease_expires_at_ms > :nowMs
         UNION SELECT vmid FROM intent_run_items
          WHERE vmid = :vmid AND status = 'running' AND message LIKE '%is being looked up.'`,
      )
      .get({ vmid, nowMs: Date.now() });
    store.close();
    return found !== undefined;
  };

  /** Returns the stored result of a step; `null` while it is neither finished nor being recovered. */
  const storedResult = (vmid: number): ReportedResult | null => {
    if (isRecovering(vmid)) return { status: 'running', outcome: null, message: 'being looked up' };
    const store = new DatabaseSync(storeFile, { readOnly: true });
    const found = store
      .prepare('SELECT status, outcome, message FROM intent_run_items WHERE vmid = ? AND ended_at_ms > 0')
      .get(vmid);
    store.close();
    return found === undefined ? null : ({ ...found } as unknown as ReportedResult);
  };

  const isCorrect = ({ status, outcome, message }: ReportedResult, actualState: ActualState): boolean => {
    // A step that had not started is canceled.
    if (status === 'cancelled') return actualState === 'before';
    // A step can also be blocked before it is sent, for example while HA is picking up a guest.
    if (outcome === null && status === 'failed')
      return (
        actualState === 'before' &&
        [changeServiceMessages.stepChangedNothing(), operationStepMessages.notSent()].some((text) =>
          message?.endsWith(text),
        )
      );
    if (status === 'running') return actualState === 'before' || actualState === 'between';
    if (actualState === 'wanted') return outcome === 'done' || outcome === 'done_with_warnings';
    if (actualState === 'waiting') return outcome === 'waits_for_restart';
    return actualState === 'before' ? outcome === 'refused' : outcome === 'partly_done';
  };

  it(`repeats nothing, loses nothing and reports correctly in ${kills} kills`, async function () {
    this.timeout(60_000 + kills * 30_000);
    const sent = guestCallCases({ simulator, request: send });
    const { world, workers } = simulator.world.cluster('lab');
    const mismatches: string[] = [];
    let vmid = 3_000;
    const scenario = async (
      name: string,
      parts: readonly (readonly [string, CallCase])[],
    ): Promise<Scenario> => {
      const own = parts.map(([, item]) => {
        vmid += 1;
        return { vmid, sent: item };
      });
      for (const part of own) await part.sent.prepare(part.vmid);
      const [first] = own;
      assert.ok(first);
      const steps = own.flatMap((part) => part.sent.step?.(part.vmid) ?? []);
      const changeRequest =
        own.length === 1
          ? first.sent.changeRequest(first.vmid)
          : runRequest({ simulator, request: send }, steps, { concurrency: 2 });
      const checkedParts = own.map((part) => ({
        vmid: part.vmid,
        actualState: () => part.sent.actualState(part.vmid),
      }));
      return { name, changeRequest, parts: checkedParts, maxTasks: 1 };
    };
    /** Two steps whose tasks have the same type and guest, so that one can be mistaken for the other. */
    const twoSteps = (operation: 'backup' | 'clone' | 'snapshot', type: 'qemu' | 'lxc'): Scenario => {
      vmid += 1;
      const guest = putGuest(world, { vmid, type, node: 'pve1', storage: 'local-zfs', status: 'stopped' });
      const names = operation === 'backup' ? ['nas', 'local'] : [`first-${vmid}`, `second-${vmid}`];
      const exists = (name: string): boolean => {
        if (operation === 'snapshot') return guest.snapshots.has(name);
        if (operation === 'clone')
          return [...world.guests.values()].some((copy) => copy.name === name && copy.lock === null);
        return world.volumes
          .listByGuest(guest.vmid)
          .some(
            ({ content, storage, sizeBytes }) => content === 'backup' && storage === name && sizeBytes > 0,
          );
      };
      const steps = names.map(
        (name): OperationStep => ({
          operation,
          vmid,
          options: operation === 'backup' ? { storage: name } : { name },
        }),
      );
      const parts = names.map(
        (name): Part => ({ vmid, actualState: () => (exists(name) ? 'wanted' : 'before') }),
      );
      return {
        name: `${operation} twice on one ${type} guest`,
        changeRequest: runRequest({ simulator, request: send }, steps),
        parts,
        maxTasks: 2,
      };
    };
    const counts = { drains: 0, drainsCompleted: 0, twoSteps: 0, killedUnfinished: 0 };
    for (let seed = firstSeed; seed < firstSeed + kills; seed += 1) {
      const random = createRandom(seed);
      const drain = drained.map((label): [string, CallCase] => [label, sent[label] as CallCase]);
      const single = random.pick(Object.entries(sent));
      const guarded = random.pick(
        Object.entries(sent).filter(([label]) => /^(?:destroying|rolling|restoring over)/.test(label)),
      );
      const kind = seed % 4;
      const { name, changeRequest, parts, maxTasks } = await (kind === 0
        ? scenario('a drain', drain)
        : kind === 1
          ? scenario(guarded[0], [guarded])
          : kind === 2
            ? twoSteps(
                random.pick(['backup', 'clone', 'snapshot'] as const),
                random.pick(['qemu', 'lxc'] as const),
              )
            : scenario(single[0], [single]));
      // Tasks outlive the process that requested them.
      workers.faults.add({ kind: 'slow', factor: random.between(2, 20) });
      // A dead worker leaves its guest locked and partly changed, which would make the two steps unverifiable.
      const injectedFault = random.pick([
        null,
        null,
        'fail',
        'stop',
        kind === 2 ? null : 'die',
        'warn',
      ] as const);
      const victim = injectedFault === null ? null : random.pick(parts).vmid;
      if (injectedFault !== null && victim !== null)
        workers.faults.add({ kind: injectedFault, vmid: victim, times: 1 });
      // Most mistakes are possible around the write itself.
      const what = random.pick(['requests', 'writes'] as const);
      const max = what === 'writes' ? 1 : maxRequests;
      const requests = random.between(1, max * (kind === 0 ? 3 : parts.length));
      const died = killAfter(requests, what, random.between(0, 20));
      const response = send(changeRequest.person, 'POST', changeRequest.route, changeRequest.body).then(
        ({ status }) => status,
        () => null,
      );
      // If the run finishes before the kill, kill the aggregator afterward.
      const finished = response.then(async () => {
        while (
          child.exitCode === null &&
          child.signalCode === null &&
          (await changeRequest.results().catch(() => null)) === null
        )
          await wait(50);
        child.kill('SIGKILL');
      });
      await died;
      await finished;
      workers.faults.clear();
      if (hasUnfinishedWork()) counts.killedUnfinished += 1;
      expireLeases();
      await start();
      // Retry after a lost response, as the extension does.
      if ((await response) === null)
        await send(changeRequest.person, 'POST', changeRequest.route, changeRequest.body);
      let results: readonly ReportedResult[] | null = null;
      for (let check = 0; results === null && check < 1_200; check += 1) {
        results = await changeRequest.results();
        if (results !== null) break;
        await wait(50);
        if (check <= 40 || parts.length > 1 || !parts.some((part) => isRecovering(part.vmid))) continue;
        const reportedSoFar = parts.flatMap((part) => storedResult(part.vmid) ?? []);
        if (reportedSoFar.length === parts.length) results = reportedSoFar;
      }
      const label = `seed ${seed}, ${name}${injectedFault === null ? '' : ` (${injectedFault})`} after ${requests} ${what}`;
      if (results === null) mismatches.push(`${label}: forgotten`);
      for (const [index, part] of parts.entries()) {
        const reported = results?.[index];
        const actualState = part.actualState();
        // Proxmox itself does not know the result of a dead worker.
        const isOpen = injectedFault === 'die' && reported?.outcome === 'unknown';
        if (reported !== undefined && !isOpen && !isCorrect(reported, actualState))
          mismatches.push(
            `${label}: ${reported.status} ${reported.outcome} (${reported.message}), and it is ${actualState}`,
          );
        const tasks = [...world.tasks.all].filter(
          ({ id, user }) => id === String(part.vmid) && user !== 'root@pam',
        );
        const types = tasks.map(({ type }) => type);
        if (types.some((type) => types.filter((other) => other === type).length > maxTasks))
          mismatches.push(`${label}: done twice: ${types.join(', ')}`);
      }
      if (parts.length === 1) continue;
      // The injected fault may cost one step, and the kill none.
      const incomplete = parts.filter((part) => part.actualState() !== 'wanted');
      const isComplete =
        results !== null &&
        incomplete.length <= 1 &&
        incomplete.every((part) => part.vmid === victim && injectedFault !== 'warn');
      if (!isComplete)
        mismatches.push(`${label}: not continued: ${results?.map(({ message }) => message).join(' | ')}`);
      counts[kind === 0 ? 'drains' : 'twoSteps'] += 1;
      if (kind === 0 && isComplete) counts.drainsCompleted += 1;
    }
    if (process.env.PROXBOX_RANDOM_KILLS !== undefined)
      process.stdout.write(`${JSON.stringify({ kills, ...counts, wrong: mismatches.length })}\n`);
    const { body } = await send('tom', 'GET', '/audit/verify');
    assert.equal(body.intact, true);
    assert.deepEqual(mismatches, []);
    assert.equal(worldOf({ simulator, request: send }, 'lab').quorate, true);
  });
});
