import assert from 'node:assert/strict';
import { makersOf } from '../../../../src/aggregator/identity/keyMakers.ts';
import type { StoredKey } from '../../../../src/aggregator/identity/keyRepository.ts';

/** A key of an administrator unless said otherwise, made at a time. */
function key(
  actor: string,
  createdBy: string,
  createdAtMs: number,
  more: Partial<StoredKey> = {},
): StoredKey {
  return {
    id: `${actor}-${createdAtMs}`,
    actor,
    label: null,
    permissions: ['view', 'admin'],
    digest: '',
    createdAtMs,
    createdBy,
    rotatedAtMs: null,
    rotatedBy: null,
    earlierRotations: [],
    lastUsedAtMs: null,
    expiresAtMs: null,
    revokedAtMs: null,
    ...more,
  };
}

describe('who could have a key', () => {
  const max = key('max', 'root on the machine', 1);
  const zed = key('zed', 'Max', 2);
  const una = key('una', 'zed', 3);
  const bob = key('bob', 'una', 4, { permissions: ['view', 'authorize_deletion_request'] });

  it('are all who made the keys behind it, however many there are', () => {
    assert.deepEqual(makersOf(bob, [bob, una, zed, max]), ['una', 'zed', 'Max', 'root on the machine']);
    const chain = Array.from({ length: 5_000 }, (_, index) => key(`p${index + 1}`, `p${index}`, index + 1));
    assert.equal(makersOf(chain.at(-1)!, chain).length, 5_000);
  });

  it('are not those of keys that came later, could make none, or were replaced before', () => {
    const later = key('una', 'eve', 5);
    const weak = key('una', 'eve', 3, { permissions: ['view'] });
    assert.ok(!makersOf(bob, [bob, una, zed, max, later, weak]).includes('eve'));
    const rotated = { ...una, rotatedAtMs: 3.5, rotatedBy: 'root on the machine' };
    assert.deepEqual(makersOf(bob, [bob, rotated, zed, max]), ['una', 'root on the machine']);
    const after = { ...una, rotatedAtMs: 9, rotatedBy: 'root on the machine' };
    assert.ok(makersOf(bob, [bob, after, zed, max]).includes('Max'));
  });

  it('end where two made keys for each other', () => {
    const circle = [key('a', 'b', 3), key('b', 'a', 2), key('a', 'root', 1)];
    assert.deepEqual(makersOf(circle[0]!, circle), ['b', 'a', 'root']);
  });
});
