import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type SimulatedCluster, type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { advanceUntilSettled } from './support/advanceUntilSettled.ts';
import { type CallOptions, type CallResult, call } from './support/call.ts';
import { knownDifferences } from './support/knownDifferences.ts';
import { shapeDifferences, shapeOf } from './support/shape.ts';
import { standaloneNode, testlab } from './support/testlab.ts';

/** A recorded call to a real cluster and its response, with one row of each kind. */
interface Recording {
  readonly scene: 'quiet' | 'writes' | 'freshGuest' | 'lostNode' | 'noQuorum' | 'release8';
  readonly name: string;
  readonly method: string;
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: Readonly<Record<string, string>>;
  readonly status: number;
  readonly reason?: string;
  readonly answer: { readonly data: unknown; readonly message?: string; readonly errors?: unknown } | string;
}

const recordings = readFileSync(new URL('fixtures/realAnswers.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Recording);

const auditor = [
  'Datastore.Audit',
  'Mapping.Audit',
  'Pool.Audit',
  'SDN.Audit',
  'Sys.Audit',
  'VM.Audit',
  'VM.GuestAgent.Audit',
];

describe('simulated responses compared with recordings', () => {
  const clock = new FakeClock();
  const seen = new Set<string>();
  let simulator: Simulator;
  let lab: SimulatedCluster;
  let lone: SimulatedCluster;
  let auditToken = '';
  /** The UPIDs of tasks, by the recording that started them. */
  const tasks = new Map<string, string>();

  before(async () => {
    simulator = await startSimulator({
      clock,
      noActivity: true,
      specs: [testlab, standaloneNode],
      listenersPerCluster: 3,
    });
    [lab, lone] = simulator.clusters as [SimulatedCluster, SimulatedCluster];
    const created = await admin('/clusters/testlab/tokens', {
      action: 'set',
      id: 'auditor@pve!read',
      permissions: [{ path: '/', privileges: auditor }],
    });
    auditToken = String((JSON.parse(created.body) as { token: string }).token);
    // Creates a task with a token, for the task lists.
    await ask(lab, 0, { method: 'POST', path: '/nodes/pve1/qemu/131/status/stop' });
    await ask(lone, 0, { method: 'POST', path: '/nodes/pve4/qemu/101/status/stop' });
    // Creates a pending change on a running VM.
    await ask(lab, 0, { method: 'PUT', path: '/nodes/pve1/qemu/130/config', body: { memory: '48' } });
  });
  after(() => simulator.close());

  const admin = (path: string, body: unknown): Promise<CallResult> =>
    call(`${simulator.admin.url}${path}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${simulator.admin.token}` },
      body: JSON.stringify(body),
    });

  async function ask(
    cluster: SimulatedCluster,
    endpoint: number,
    { method, path, query, body }: Pick<Recording, 'method' | 'path' | 'query' | 'body'>,
    options: CallOptions = {},
  ): Promise<CallResult> {
    const search = query === undefined ? '' : `?${new URLSearchParams(query)}`;
    const asked = call(`${cluster.endpoints[endpoint]?.url}/api2/json${path}${search}`, {
      method,
      headers: {
        authorization: `PVEAPIToken=${cluster.token}`,
        'content-type': 'application/x-www-form-urlencoded',
      },
      ...(body === undefined ? {} : { body: new URLSearchParams(body).toString() }),
      ...options,
    });
    return (await advanceUntilSettled(clock, asked)).result;
  }

  /** Calls that were not made with a valid token and a form body. */
  const specialCalls: Readonly<Record<string, () => CallOptions>> = {
    'no-ticket': () => ({ headers: {} }),
    'bad-token': () => ({ headers: { authorization: 'PVEAPIToken=auditor@pve!read=wrong' } }),
    permission: () => ({ headers: { authorization: `PVEAPIToken=${auditToken}` } }),
    auditor: () => ({ headers: { authorization: `PVEAPIToken=${auditToken}` } }),
    'json-bad': () => json('{"cores"'),
    xml: () => ({ headers: { ...json('').headers, 'content-type': 'text/xml' }, body: '<a/>' }),
  };
  const json = (body: string): CallOptions => ({
    headers: { authorization: `PVEAPIToken=${lab.token}`, 'content-type': 'application/json' },
    body,
  });
  const optionsFor = ({ name, scene, method }: Recording): CallOptions => {
    if (name === 'access-ticket') {
      const { username, password } = lab;
      return { body: new URLSearchParams({ username, password }).toString() };
    }
    const [, special] = /^(?:pve8-)?(?:error|write)-(?:create-)?(.+)$/.exec(name) ?? [];
    const created = specialCalls[special ?? '']?.();
    if (created !== undefined) return created;
    return scene === 'quiet' && method === 'GET'
      ? { headers: { authorization: `PVEAPIToken=${auditToken}` } }
      : {};
  };

  /** The events between the recorded calls. */
  const steps: Readonly<Record<string, () => Promise<unknown>>> = {
    'write-delete-running': () => act('POST', '/nodes/pve1/qemu/120/status/start'),
    'write-pending2': () => act('PUT', '/nodes/pve1/qemu/120/config', { cores: '2' }),
    'write-delete-ha-guest': () => act('POST', '/cluster/ha/resources', { sid: 'vm:123', state: 'stopped' }),
    'write-delete-protected': () => act('PUT', '/nodes/pve1/qemu/123/config', { protection: '1' }),
    'write-ha-add-again': () => act('PUT', '/nodes/pve1/qemu/123/config', { protection: '0' }),
    'write-ha-del-again': () => act('DELETE', '/cluster/ha/resources/vm:123'),
    'fresh-guest-cluster-resources': async () => {
      const node = simulator.world.cluster('testlab').world.nodes.get('pve1');
      // Waits until the node has just broadcast its guests, so that the next broadcast is ten seconds away.
      while ((node?.nextStatsAtMs ?? 0) - clock.now() < 9500) await clock.advance(100);
      await act('POST', '/nodes/pve1/qemu', { vmid: '150', name: 'fresh', memory: '32' });
    },
    // Waits for the manager to become active.
    'pve8-cluster-ha-status-current': () => clock.advance(60_000),
    'just-started-cluster-resources': () => act('POST', '/nodes/pve1/qemu/150/status/start'),
  };
  async function act(method: string, path: string, body: Record<string, string> = {}): Promise<void> {
    const { status, reason, json: parsed } = await ask(lab, 0, { method, path, body });
    assert.equal(status, 200, `${path}: ${reason}`);
    await finish(String(parsed().data));
  }
  /** Advances the simulation until a task has ended. */
  async function finish(upid: string): Promise<void> {
    if (!upid.startsWith('UPID:')) return;
    const task = [...simulator.world.clusters.values()]
      .map(({ world }) => world.tasks.byUpid(upid))
      .find((found) => found !== undefined);
    while (task?.status === undefined) await clock.advance(500);
  }

  const scenes: readonly [scene: Recording['scene'], begin: () => Promise<unknown>][] = [
    ['quiet', () => clock.advance(20_000)],
    ['writes', () => Promise.resolve()],
    ['freshGuest', () => clock.advance(10_000)],
    [
      'lostNode',
      async () => {
        await admin('/clusters/testlab/nodes/pve3/power', { on: false });
        await clock.advance(90_000);
      },
    ],
    [
      'noQuorum',
      async () => {
        await admin('/clusters/testlab/nodes/pve3/power', { on: true });
        await clock.advance(90_000);
        await admin('/clusters/testlab/nodes/pve3/partition', { isolated: true });
        await clock.advance(40_000);
      },
    ],
    ['release8', () => Promise.resolve()],
  ];
  for (const [scene, begin] of scenes) {
    describe(scene, () => {
      before(begin);
      for (const recording of recordings.filter((one) => one.scene === scene)) {
        it(`${recording.name}: ${recording.method} ${recording.path.replace(/UPID:[^/]+/, 'UPID')}`, async () => {
          await steps[recording.name]?.();
          const cluster = scene === 'release8' ? lone : lab;
          const upid = tasks.get(recording.name.replace(/-task$/, ''));
          const path = recording.path.replace(/UPID:[^/]+/, upid ?? '$&');
          const result = await ask(
            cluster,
            scene === 'noQuorum' ? 2 : 0,
            { ...recording, path },
            optionsFor(recording),
          );
          assert.deepEqual(unexplained(recording, result), []);
          if (result.status !== 200 || recording.method === 'GET') return;
          tasks.set(recording.name, String(result.json().data));
          await finish(String(result.json().data));
        });
      }
    });
  }

  // A separate suite, so that it runs after all others.
  describe('the table of known differences', () => {
    it('has no obsolete entries', () => {
      assert.deepEqual(
        knownDifferences.filter(({ difference }) => !seen.has(difference.source)),
        [],
      );
    });
  });

  function unexplained(recording: Recording, result: CallResult): string[] {
    return differences(recording, result).filter((text) => {
      const known = knownDifferences.find(({ difference }) => difference.test(`${recording.name} ${text}`));
      if (known !== undefined) seen.add(known.difference.source);
      return known === undefined;
    });
  }
});

function differences({ status, reason = 'OK', answer }: Recording, result: CallResult): string[] {
  const found: string[] = [];
  const compare = (what: string, expected: unknown, actual: unknown): void => {
    const [one, other] = [expected, actual].map((value) => normalize(JSON.stringify(value) ?? 'nothing'));
    if (one !== other) found.push(`${what}: ${other} in place of ${one}`);
  };
  compare('status', status, result.status);
  compare('reason', reason, result.reason);
  if (typeof answer === 'string') {
    compare('body', answer, result.body);
    return found;
  }
  if (result.status !== status) return found;
  const { data, message, errors } = result.json();
  compare('message', answer.message, message);
  compare('errors', sorted(answer.errors), sorted(errors));
  return [...found, ...shapeDifferences(shapeOf(answer.data), shapeOf(data))];
}

/** Masks process ids, which differ between calls. */
function normalize(text: string): string {
  return text.replace(/\.tmp\.\d+/g, '.tmp.N');
}

function sorted(errors: unknown): unknown {
  return errors === undefined ? undefined : Object.entries(errors as object).sort();
}
