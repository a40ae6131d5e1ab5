import assert from 'node:assert/strict';
import { readPveList, scanPveList } from '../../../src/pve/clusterLists.ts';
import { RowScanner } from '../../../src/pve/rowScanner.ts';
import { createRandom, type Random } from '../../../src/simulator/world/random.ts';

const fields = ['vmid', 'name', 'status', 'cpu', 'mem', 'template', 'lock'];
const names = [...fields, 'netin', 'uptime', 'tags', 'cgroup-mode', '__proto__', ''];
const texts = ['running', 'a "b" \\ [{,:}]', 'tab\t', 'Käse 🧀', '', '\u2028', '12', 'x'.repeat(50), 'null'];

type Row = Record<string, unknown>;

const pick = (rows: readonly Row[]): Row[] =>
  rows.map((row) =>
    Object.fromEntries(fields.map((name) => [name, Object.hasOwn(row, name) ? row[name] : undefined])),
  );

/** Splits a body into chunks at a random position, which can be inside a character. */
function splitRandomly(body: Buffer, random: Random): Buffer[] {
  const at = random.between(0, body.length);
  return random.pick([[body], [body.subarray(0, at), body.subarray(at)]]);
}

/** Returns the scanned rows, or `null` if the scanner falls back to `JSON.parse`. */
function scan(scanner: RowScanner, chunks: readonly Buffer[]): Row[] | null {
  const rows: Row[] = [];
  const isRead = scanner.read(chunks, (values) =>
    rows.push(Object.fromEntries(fields.map((name, place) => [name, values[place]]))),
  );
  return isRead ? rows : null;
}

const bodyOf = (rows: unknown): Buffer => Buffer.from(JSON.stringify({ data: rows }));

function randomNumber(random: Random): number {
  const sizes = [1, 10, 1e6, 1e15, 1e19, 1e-7, 1e300];
  const value = (random.next() - 0.3) * random.pick(sizes);
  // Proxmox sends 15 digits, while other servers send full precision.
  return random.pick([Math.trunc(value), Number(value.toPrecision(15)), value, 0]);
}

function randomRows(random: Random): Row[] {
  const value = (): unknown =>
    random.pick([randomNumber(random), randomNumber(random), random.pick(texts), null, true, false]);
  return Array.from({ length: random.between(0, 6) }, () =>
    Object.fromEntries(
      random
        .shuffle(names)
        .slice(random.between(0, names.length))
        .map((name) => [name, value()]),
    ),
  );
}

describe('RowScanner', () => {
  it('returns the same values as JSON.parse for any field order', () => {
    const random = createRandom(7);
    const scanner = new RowScanner(fields);
    for (let round = 0; round < 3_000; round += 1) {
      const rows = randomRows(random);
      const scanned = scan(scanner, splitRandomly(bodyOf(rows), random));
      assert.deepEqual(scanned, pick(JSON.parse(JSON.stringify(rows)) as Row[]));
    }
  });

  it('never accepts invalid JSON or misreads a corrupted response', () => {
    const random = createRandom(11);
    const scanner = new RowScanner(fields);
    for (let round = 0; round < 10_000; round += 1) {
      const body = bodyOf(randomRows(random));
      const at = random.between(0, body.length - 1);
      const odd = Buffer.from(
        random.pick(['"', '\\', '{', '}', '[', ',', ':', '0', '-', '.', 'e', ' ', '\n', '\xff']),
        'latin1',
      );
      const damaged = random.pick([
        Buffer.concat([body.subarray(0, at), odd, body.subarray(at)]),
        Buffer.concat([body.subarray(0, at), odd, body.subarray(at + 1)]),
        Buffer.concat([body.subarray(0, at), body.subarray(at + 1)]),
        body.subarray(0, at),
      ]);
      const scanned = scan(scanner, splitRandomly(damaged, random));
      if (scanned === null) continue;
      const { data } = JSON.parse(damaged.toString('utf8')) as { data: Row[] };
      assert.deepEqual(scanned, pick(data), damaged.toString());
    }
  });

  it('falls back for every other format', () => {
    const scanner = new RowScanner(fields);
    const others = [
      '',
      '{}',
      '[]',
      '{"data":null}',
      '{"data":[1]}',
      '{"data":[{"vmid":[1]}]}',
      '{"data":[]}x',
      '{"data": []}',
    ];
    for (const text of [
      ...others,
      '{"data":[],"total":0}',
      '{"data":[{}]]}',
      '{"data":[{"a":01}]}',
      '{"data":[{"é":1}]}',
    ])
      assert.equal(scan(scanner, [Buffer.from(text)]), null, text);
    assert.deepEqual(scan(scanner, [Buffer.from('{"data":[]}')]), []);
  });

  it('extracts every field that the long lists use', () => {
    const random = createRandom(3);
    const lists = {
      resources: [
        {
          type: 'qemu',
          vmid: 100,
          node: 'pve1',
          name: 'a',
          status: 'running',
          hastate: 'started',
          template: 0,
          lock: 'backup',
          tags: 'x;y',
          pool: 'p',
          cpu: 0.25,
          maxcpu: 2,
          mem: 5e8,
          maxmem: 1e9,
          maxdisk: 7,
          netin: 5,
        },
        {
          type: 'node',
          node: 'pve1',
          status: 'online',
          hastate: 'online',
          cpu: 0.1,
          maxcpu: 8,
          mem: 3,
          maxmem: 4,
          disk: 5,
          maxdisk: 6,
          uptime: 7,
          level: 'c',
          ssl_fingerprint: 'AA',
        },
        {
          type: 'storage',
          storage: 'local',
          node: 'pve1',
          status: 'available',
          shared: 0,
          disk: 5,
          maxdisk: 60,
          plugintype: 'dir',
          content: 'iso',
        },
        { type: 'pool', pool: 'p' },
        { id: 'nothing' },
      ],
      haStatus: [
        { type: 'quorum', id: 'quorum', node: 'pve1', status: 'OK', quorate: 1 },
        { type: 'fencing', id: 'fencing', 'armed-state': 'armed', resource_mode: 'freeze', timestamp: 5 },
        {
          type: 'service',
          id: 'service:vm:1',
          sid: 'vm:1',
          node: 'pve1',
          state: 'started',
          crm_state: 'started',
          request_state: 'started',
          max_restart: 2,
          max_relocate: 3,
          failback: 0,
          group: 'g',
          comment: 'é',
        },
      ],
      haResources: [
        {
          sid: 'vm:1',
          type: 'vm',
          state: 'started',
          group: 'g',
          max_restart: 2,
          max_relocate: 3,
          failback: 1,
          comment: 'c',
          digest: 'd',
        },
      ],
    };
    for (const name of ['resources', 'haStatus', 'haResources'] as const) {
      const rows = lists[name].map((row) => Object.fromEntries(random.shuffle(Object.entries(row))));
      const quick = scanPveList(name, splitRandomly(bodyOf(rows), random));
      assert.ok(quick);
      const whole = readPveList(name, rows);
      assert.deepEqual(quick.parsed, whole?.parsed);
      assert.deepEqual([quick.rows, quick.count], [rows, rows.length]);
    }
  });
});
