import assert from 'node:assert/strict';
import { gunzipSync } from 'node:zlib';
import { jsonChunks } from '../../../../src/aggregator/serve/jsonChunks.ts';
import { acceptsGzip, batchAndYield } from '../../../../src/aggregator/serve/sendJson.ts';
import { serializeSnapshot } from '../../../../src/aggregator/serve/serializeSnapshot.ts';
import { fleetSnapshotSchema } from '../../../../src/contract/model/fleet.ts';
import { buildGuest, buildSnapshot } from '../../../support/fleetBuilders.ts';
import { parseResponse } from '../../../support/parseResponse.ts';
import { FakeReader, read } from './fakeCollector.ts';
import { startTestServer, testKey } from './harness.ts';

const guests = Array.from({ length: 450 }, (_, at) => buildGuest(100 + at));

describe('a serialized snapshot', () => {
  it('round-trips for any number of records', () => {
    for (const count of [0, 1, 199, 200, 201, 400, 450]) {
      const snapshot = buildSnapshot({ guests: guests.slice(0, count) });
      const sent = JSON.parse([...serializeSnapshot(snapshot)].join(''));
      assert.deepEqual(parseResponse(fleetSnapshotSchema, sent), snapshot);
    }
  });

  it('comes in chunks of a few hundred records', () => {
    const pieces = [...serializeSnapshot(buildSnapshot({ guests }))];
    assert.ok(pieces.length >= 3);
    assert.ok(Math.max(...pieces.map(({ length }) => length)) < 200_000);
  });
});

describe('a chunked JSON response', () => {
  const rows = Array.from({ length: 10_000 }, (_, at) => ({
    vmid: at,
    name: `"guest" ${at}`,
    tags: undefined,
  }));
  const bodies: readonly [string, unknown][] = [
    ['rows', rows],
    ['rows by cluster', [{ lab: rows }, { prod: [] }, { edge: rows.slice(0, 201) }]],
    [
      'sections',
      { status: rows, left: undefined, groups: [], errors: [undefined, null, [1, [2]]], none: null },
    ],
    ['lists in rows', rows.map((row) => ({ ...row, nodes: [row.vmid, { deep: [row] }] }))],
    ['anything deep', { a: [{ b: [{ c: [{ d: [{ e: rows }] }] }] }] }],
    ...[null, 0, '', 'text', [], {}, [[]], { only: undefined, list: undefined }].map(
      (value): [string, unknown] => [JSON.stringify(value), value],
    ),
  ];
  for (const [what, body] of bodies)
    it(`equals JSON.stringify: ${what}`, () => {
      assert.equal([...jsonChunks(body)].join(''), JSON.stringify(body));
    });

  it('is streamed, so that a large fleet does not block other requests', async () => {
    const readers = ['lab', 'prod'].map((key) => new FakeReader(key, { resources: read(...rows) }));
    const { aggregator } = startTestServer(readers);
    const { payload, headers } = await aggregator.app.inject({
      url: '/proxmox/cluster/resources',
      headers: { 'x-proxbox-api-key': testKey },
    });
    assert.equal(headers['content-length'], undefined);
    const pieces = [...jsonChunks(JSON.parse(payload))];
    assert.equal(pieces.join(''), payload);
    assert.ok(payload.length > 5_000_000);
    assert.ok(Math.max(...pieces.map(({ length }) => length)) < 600_000);
  });
});

describe('the batches of a streamed response', () => {
  /** Returns the batch sizes for ten chunks of a million characters that each take 10 ms to produce. */
  async function batchSizes(waitMs: number): Promise<number[]> {
    let nowMs = 0;
    function* chunks(): Generator<string, void> {
      for (let count = 0; count < 10; count += 1) {
        nowMs += 10;
        yield 'x'.repeat(1_000_000);
      }
    }
    const sizes: number[] = [];
    for await (const batch of batchAndYield(chunks(), { monotonicMs: () => nowMs })) {
      sizes.push(batch.length / 1_000_000);
      nowMs += waitMs;
    }
    return sizes;
  }

  it('are small in an idle process', async () => {
    assert.deepEqual(await batchSizes(1), Array(10).fill(1));
  });

  it('grow with the wait in a busy process, up to a limit', async () => {
    assert.deepEqual(await batchSizes(30), [1, 3, 3, 3]);
    assert.deepEqual(await batchSizes(1_000), [1, 4, 4, 1]);
  });
});

describe('a large response', () => {
  const rows = guests.map((guest) => ({ ...guest, type: 'qemu' }));

  for (const path of ['/fleet', '/proxmox/cluster/resources']) {
    it(`from ${path} is compressed for clients that accept gzip`, async () => {
      const { aggregator, collector } = startTestServer([
        new FakeReader('lab', { resources: read(...rows) }),
      ]);
      collector.snapshot = () => buildSnapshot({ guests });
      const ask = (encoding?: string) =>
        aggregator.app.inject({
          url: path,
          headers: {
            'x-proxbox-api-key': testKey,
            ...(encoding === undefined ? {} : { 'accept-encoding': encoding }),
          },
        });
      const plain = await ask();
      assert.equal(plain.headers['content-encoding'], undefined);
      const packed = await ask('br, gzip');
      assert.equal(packed.headers['content-encoding'], 'gzip');
      assert.equal(packed.headers.vary, 'accept-encoding');
      assert.equal(packed.headers['content-type'], plain.headers['content-type']);
      assert.ok(packed.rawPayload.length < plain.rawPayload.length / 5);
      assert.equal(gunzipSync(packed.rawPayload).toString(), plain.payload);
      assert.ok(JSON.parse(plain.payload));
    });
  }

  it('is compressed only if Accept-Encoding allows it', () => {
    for (const header of ['gzip', 'deflate, GZIP;q=0.5', '*', 'x-gzip'])
      assert.equal(acceptsGzip(header), true, header);
    for (const header of [undefined, '', 'br', 'gzip;q=0', 'gzip; q=0.0, *', 'identity', 'gzip;q=x'])
      assert.equal(acceptsGzip(header), false, header);
  });
});
