import assert from 'node:assert/strict';
import { haCaptureNames, readCompressedFixture, readHaCapture } from '../support/fixtureFiles.ts';
import { specsWithOlderProd } from '../support/olderProd.ts';
import { type Row, WorldProbe } from './support/worldProbe.ts';

interface Frame {
  rows: Row[];
  changed: Record<string, unknown>;
}

/** The captures for the release that each cluster simulates. */
const capturesOf = [
  ['lab', '8.4', /^(09|19)-/],
  ['edge', '9.1', /^(16|18)-/],
  ['prod', '9.2', /^(0[1-8]|1[0-35-8]|20)/],
  ['prod', '9.3', /^(0[1-8]|1[0-35-8]|20)/],
] as const;

/** Real keys that are missing from the captures, which were recorded without locks, pools and node statistics. */
const unrecordedKeys: Record<string, string[]> = {
  '/cluster/resources': ['lock', 'pool', 'tags', 'cgroup-mode'],
};

const grammar: Record<string, RegExp> = {
  quorum: /^(OK|No quorum on node '[^']+'!)$/,
  master:
    /^\S+ \((active|old timestamp - dead\?|detected time drift!|idle), TIME\)( - disarm(ing|ed), resource mode: (freeze|ignore))?( - (static|dynamic) load CRS)?$/,
  fencing:
    /^(armed \(CRM watchdog active\)|standby \(CRM watchdog standby\)|disarm(ing|ed), resource mode: (freeze|ignore) \(CRM watchdog (active|released)\))$/,
  lrm: /^\S+ \((active|idle|wait_for_agent_lock|lost_agent_lock|maintenance|(maintenance|disarm|restart|shutdown) mode|old timestamp - dead\?|detected time drift!)(, watchdog (active|standby|released))?, TIME\)$|^\S+ \(unable to read lrm status\)$/,
  service: /^(vm|ct):\d+ \((\S+|---), [a-z_]+( [a-z]+)*\)$/,
};
const timeText =
  /(Mon|Tue|Wed|Thu|Fri|Sat|Sun) (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) [ 1-3]\d \d\d:\d\d:\d\d \d{4}/;

function checkGrammar(row: Row): void {
  const text = String(row.status).replace(timeText, 'TIME');
  assert.match(text, grammar[String(row.type)] ?? /never/, `status of ${row.id}`);
}

/** Runs all clusters through idle periods, migrations, failures and recoveries. */
async function runLifecycle(probe: WorldProbe, inspect: () => void): Promise<void> {
  const { world } = probe;
  const watch = async (seconds: number): Promise<void> => {
    for (let passed = 0; passed < seconds; passed += 5) {
      await probe.advanceSeconds(5);
      inspect();
    }
  };
  await watch(15);
  world.command('prod', (behavior, nowMs) => {
    behavior.migrateGuest(1021, 'px-05', nowMs);
    behavior.setHaResource('vm:1070', { state: 'stopped' }, nowMs);
    behavior.setHaResource('vm:1030', { crmState: 'error' }, nowMs);
  });
  await watch(60);
  world.command('prod', (behavior, nowMs) => behavior.setNodePower('px-05', false, nowMs));
  world.command('lab', (behavior, nowMs) => behavior.setNodePower('pve3', false, nowMs));
  await watch(340);
  world.command('prod', (behavior, nowMs) => behavior.setNodePower('px-05', true, nowMs));
  world.command('lab', (behavior, nowMs) => behavior.setNodePower('pve3', true, nowMs));
  await watch(90);
  world.command('prod', (behavior, nowMs) => behavior.setNodeMaintenance('px-04', true, nowMs));
  await watch(90);
  world.command('prod', (behavior, nowMs) => behavior.disarm('freeze', nowMs));
  await watch(40);
}

describe('simulated payloads', () => {
  it('match the real grammar of status texts, also during failures', async () => {
    const probe = new WorldProbe();
    await runLifecycle(probe, () => {
      for (const [cluster, node] of [
        ['prod', 'px-01'],
        ['lab', 'pve1'],
        ['edge', 'edge-01'],
      ] as const) {
        for (const row of probe.rows(cluster, node, '/cluster/ha/status/current')) checkGrammar(row);
      }
    });
    probe.dispose();
  });

  it('list rows in the order quorum, master, fencing, nodes, services', () => {
    const probe = new WorldProbe();
    const order = probe.rows('prod', 'px-01', '/cluster/ha/status/current').map((row) => row.type);
    assert.deepEqual([...new Set(order)], ['quorum', 'master', 'fencing', 'lrm', 'service']);
    probe.dispose();
  });

  describe('compared with recorded responses', () => {
    const framesOf = (pattern: RegExp): Frame[] =>
      haCaptureNames()
        .filter((name) => pattern.test(name))
        .flatMap((name) => readHaCapture<Frame>(name));

    it('the grammar holds for the recorded texts too', () => {
      for (const frame of framesOf(/./)) for (const row of frame.rows) checkGrammar(row);
    });

    const paths = [
      '/cluster/ha/status/current',
      '/cluster/status',
      '/cluster/resources',
      '/nodes',
      '/cluster/ha/resources',
      '/cluster/ha/groups',
      '/cluster/ha/rules',
    ];
    for (const [cluster, release, pattern] of capturesOf) {
      it(`${release}: rows have exactly the keys and value types seen on that release`, async () => {
        const shapes = recordedShapes(framesOf(pattern), paths);
        if (release === '9.3') applyNewerShapes(shapes, paths);
        const probe = new WorldProbe(1, release === '9.2' ? specsWithOlderProd() : undefined);
        assert.equal(probe.world.cluster(cluster).world.release.name, release);
        const node = probe.world.cluster(cluster).world.nodes.keys().next().value ?? '';
        const check = (): void => {
          for (const path of paths) {
            let rows: Row[];
            try {
              rows = probe.rows(cluster, node, path);
            } catch {
              continue;
            }
            for (const row of rows) checkShape(shapes, path, row);
          }
        };
        await runLifecycle(probe, check);
        probe.dispose();
      });
    }

    it('prod: the manager status has the recorded structure', () => {
      const probe = new WorldProbe();
      const recorded = framesOf(/^02-/)[0]?.changed['/cluster/ha/status/manager_status'];
      const ours = probe.get('prod', 'px-01', '/cluster/ha/status/manager_status');
      // A real manager writes the quorum flag as a string.
      const { quorum, ...real } = skeleton(recorded) as { quorum: object };
      assert.deepEqual(skeleton(ours), { ...real, quorum: { ...quorum, quorate: 'string' } });
      probe.dispose();
    });

    it('lab and prod: individual calls return the recorded errors', () => {
      const probe = new WorldProbe(1, specsWithOlderProd());
      const message = (cluster: string, node: string, path: string): string => {
        try {
          probe.get(cluster, node, path);
        } catch (error) {
          return (error as Error).message;
        }
        return '';
      };
      for (const [cluster, node, name] of [
        ['lab', 'pve1', '8.4'],
        ['prod', 'px-01', '9.2'],
      ] as const) {
        const calls = readCompressedFixture<
          {
            method: string;
            path: string;
            params: object;
            error?: { message: string };
          }[]
        >(`haCalls/${name}`);
        const failing = calls.filter((call) => call.method === 'GET' && call.error !== undefined);
        assert.ok(failing.length >= 2);
        for (const call of failing) assert.equal(message(cluster, node, call.path), call.error?.message);
      }
      probe.dispose();
    });
  });
});

interface Shape {
  readonly required: Set<string>;
  readonly types: Map<string, Set<string>>;
}

/** Classifies a row by its type, and nodes and guests also by how much is known about them. */
function kindOf(path: string, row: Row): string {
  const known =
    path === '/cluster/resources' || path === '/nodes' ? `${'cpu' in row}/${'maxcpu' in row}` : '';
  return `${path} ${row.type} ${known}`;
}

function recordedShapes(frames: readonly Frame[], paths: readonly string[]): Map<string, Shape> {
  const shapes = new Map<string, Shape>();
  for (const frame of frames) {
    for (const path of paths) {
      const rows = path.endsWith('/current') ? frame.rows : frame.changed[path];
      if (!Array.isArray(rows)) continue;
      for (const row of rows as Row[]) {
        const kind = kindOf(path, row);
        const shape = shapes.get(kind) ?? { required: new Set(Object.keys(row)), types: new Map() };
        for (const key of shape.required) if (!(key in row)) shape.required.delete(key);
        for (const [key, value] of Object.entries(row)) {
          shape.types.set(key, (shape.types.get(key) ?? new Set()).add(typeOf(value)));
        }
        shapes.set(kind, shape);
      }
    }
  }
  return shapes;
}

/** Applies the keys that version 9.3 has added or dropped. Its recording has fewer situations than the captures. */
function applyNewerShapes(shapes: Map<string, Shape>, paths: readonly string[]): void {
  const changed = readCompressedFixture<Record<string, Row[]>>('clusterRows93');
  const rows = changed['/cluster/ha/status/current'] ?? [];
  for (const [kind, { required, types }] of recordedShapes([{ rows, changed }], paths)) {
    const shape = shapes.get(kind);
    if (shape === undefined) continue;
    for (const key of shape.required) if (!types.has(key)) shape.required.delete(key);
    for (const [key, keyTypes] of types) {
      if (shape.types.has(key)) continue;
      shape.types.set(key, keyTypes);
      if (required.has(key) && !unrecordedKeys['/cluster/resources']?.includes(key)) shape.required.add(key);
    }
  }
}

function checkShape(shapes: Map<string, Shape>, path: string, row: Row): void {
  const shape = shapes.get(kindOf(path, row));
  if (shape === undefined) {
    assert.ok(
      ['storage', 'pool', 'network', 'sdn'].includes(String(row.type)) || row.type === 'node-affinity',
      kindOf(path, row),
    );
    return;
  }
  for (const key of shape.required) {
    // Whether a guest is managed depends on the world, not on the format.
    if (key !== 'hastate') assert.ok(key in row, `${row.id ?? row.sid ?? row.rule} lacks ${key} in ${path}`);
  }
  for (const [key, value] of Object.entries(row)) {
    if (unrecordedKeys[path]?.includes(key)) continue;
    const types = shape.types.get(key);
    if (
      types === undefined &&
      [
        'comment',
        'group',
        'max_restart',
        'max_relocate',
        'failback',
        'state',
        'strict',
        'disable',
        'errors',
      ].includes(key)
    )
      continue;
    assert.ok(types !== undefined, `${key} of ${row.id ?? row.sid} in ${path} was never recorded`);
    assert.ok(types.has(typeOf(value)), `${key} of ${row.id ?? row.sid} in ${path} is ${typeOf(value)}`);
  }
}

function typeOf(value: unknown): string {
  return value === null ? 'null' : Array.isArray(value) ? 'list' : typeof value;
}

/** Reduces a value to its keys and types. The entries of a map by name are merged into one. */
function skeleton(value: unknown): unknown {
  if (value === null || typeof value !== 'object') return typeof value;
  const entries = Object.entries(value);
  const isMap =
    entries.some(([key]) => /^(p(ve|x-)\d+|(vm|ct):\d+|[A-Za-z0-9+/]{22})$/.test(key)) ||
    entries.length === 0;
  if (isMap) return { '*': skeletonOfAny(entries.map(([, inner]) => inner)) };
  return Object.fromEntries(
    entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, inner]) => [key, skeleton(inner)]),
  );
}

function skeletonOfAny(values: readonly unknown[]): unknown {
  const merged: Record<string, unknown> = {};
  for (const value of values) {
    const shape = skeleton(value);
    if (typeof shape !== 'object' || shape === null) return shape;
    Object.assign(merged, shape);
  }
  return Object.fromEntries(Object.entries(merged).sort(([a], [b]) => (a < b ? -1 : 1)));
}
