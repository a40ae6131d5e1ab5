import assert from 'node:assert/strict';
import { traceIssuers } from '../../../../src/aggregator/identity/keyIssuers.ts';
import type { StoredKey } from '../../../../src/aggregator/store/accounts/keyRepository.ts';

/** Builds a stored key, with the admin permission by default. */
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
    clusters: null,
    digest: '',
    createdAtMs,
    createdBy,
    rotatedAtMs: null,
    rotatedBy: null,
    earlierRotations: [],
    lastUsedAtMs: null,
    expiresAtMs: null,
    revokedAtMs: null,
    suspendedAtMs: null,
    ...more,
  };
}

describe('the issuers of a key', () => {
  const max = key('max', 'root on the machine', 1);
  const zed = key('zed', 'Max', 2);
  const una = key('una', 'zed', 3);
  const bob = key('bob', 'una', 4, { permissions: ['view', 'authorize_deletion_request'] });

  it('include the whole chain of issuers, at any length', () => {
    assert.deepEqual(traceIssuers(bob, [bob, una, zed, max]), ['una', 'zed', 'Max', 'root on the machine']);
    const chain = Array.from({ length: 5_000 }, (_, index) => key(`p${index + 1}`, `p${index}`, index + 1));
    assert.equal(traceIssuers(chain.at(-1)!, chain).length, 5_000);
  });

  it('exclude issuers of later, non-admin or already rotated keys', () => {
    const later = key('una', 'eve', 5);
    const weak = key('una', 'eve', 3, { permissions: ['view'] });
    assert.ok(!traceIssuers(bob, [bob, una, zed, max, later, weak]).includes('eve'));
    const rotated = { ...una, rotatedAtMs: 3.5, rotatedBy: 'root on the machine' };
    assert.deepEqual(traceIssuers(bob, [bob, rotated, zed, max]), ['una', 'root on the machine']);
    const after = { ...una, rotatedAtMs: 9, rotatedBy: 'root on the machine' };
    assert.ok(traceIssuers(bob, [bob, after, zed, max]).includes('Max'));
  });

  it('are finite when two people issued keys to each other', () => {
    const circle = [key('a', 'b', 3), key('b', 'a', 2), key('a', 'root', 1)];
    assert.deepEqual(traceIssuers(circle[0]!, circle), ['b', 'a', 'root']);
  });
});
