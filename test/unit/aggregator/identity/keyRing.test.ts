import assert from 'node:assert/strict';
import { KeyRing } from '../../../../src/aggregator/identity/keyRing.ts';
import {
  type GeneratedKey,
  generateApiKey,
  hashKey,
} from '../../../../src/aggregator/store/accounts/keyFormat.ts';
import type { StoredKey } from '../../../../src/aggregator/store/accounts/keyRepository.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';

function storedOf({ id, key }: GeneratedKey): StoredKey {
  return {
    id,
    actor: 'mira',
    label: null,
    permissions: ['view'],
    clusters: null,
    digest: hashKey(key),
    createdAtMs: 0,
    createdBy: 'root',
    rotatedAtMs: null,
    rotatedBy: null,
    earlierRotations: [],
    lastUsedAtMs: null,
    expiresAtMs: null,
    revokedAtMs: null,
    suspendedAtMs: null,
  };
}

describe('KeyRing', () => {
  const mira = generateApiKey();
  let stored: StoredKey[];
  let reads: number;
  let ring: KeyRing;
  let clock: FakeClock;
  let recorded: string[];

  beforeEach(async () => {
    stored = [storedOf(mira)];
    reads = 0;
    clock = new FakeClock();
    recorded = [];
    ring = new KeyRing({
      keys: {
        list: async () => {
          reads += 1;
          await settle();
          return stored;
        },
        find: async (id) => stored.find((one) => one.id === id) ?? null,
        recordUse: async (ids) => {
          recorded.push(...ids);
        },
      },
      clock,
      logger: nullLogger,
    });
    await ring.refresh();
    reads = 0;
  });
  afterEach(() => ring.dispose());

  it('verifies a valid key for a read without querying the store', async () => {
    assert.equal((await ring.verify(mira.key, false))?.actor, 'mira');
    assert.equal(reads, 0);
  });

  it('queries the store once for concurrent invalid keys', async () => {
    const wrong = Array.from({ length: 200 }, (_, index) =>
      // Every second key has the ID of an existing key.
      generateApiKey(index % 2 === 0 ? mira.id : undefined),
    );
    const results = await Promise.all(wrong.map(({ key }, index) => ring.verify(key, index % 3 === 0)));
    assert.ok(results.every((result) => result === null));
    assert.equal(reads, 1);
  });

  const rounds = async (count: number): Promise<void> => {
    for (let round = 0; round < count; round += 1) await clock.advance(2_000);
  };

  it('revokes a key when the clock jumps past its expiration, and accepts it when the clock returns', async () => {
    const dayMs = 24 * 3_600_000;
    stored = [{ ...storedOf(mira), expiresAtMs: clock.now() + dayMs }];
    const ended: string[] = [];
    ring.onDidRevoke((id) => ended.push(id));
    await ring.start();
    clock.shiftWallClock(40 * dayMs);
    await rounds(3);
    assert.deepEqual(ended, [mira.id]);
    assert.equal(await ring.verify(mira.key, false), null);
    clock.shiftWallClock(-40 * dayMs);
    await rounds(1);
    assert.equal((await ring.verify(mira.key, false))?.actor, 'mira');
    clock.shiftWallClock(dayMs);
    await rounds(1);
    assert.deepEqual(ended, [mira.id, mira.id]);
  });

  it('records usage within a minute, even after the clock was set back', async () => {
    await ring.start();
    clock.shiftWallClock(-3_600_000);
    await ring.verify(mira.key, false);
    await rounds(31);
    assert.deepEqual(recorded, [mira.id]);
  });

  it('finds a key that another process created during a reload', async () => {
    const first = ring.verify(generateApiKey().key, false);
    await Promise.resolve();
    await Promise.resolve();
    assert.equal(reads, 1, 'the first reload is in progress');
    const created = generateApiKey();
    stored = [...stored, storedOf(created)];
    assert.equal((await ring.verify(created.key, false))?.id, created.id);
    assert.equal(await first, null);
  });
});
