import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { decompress } from '../../../src/http/responseBody.ts';

describe('a compressed response', () => {
  const body = gzipSync('ä'.repeat(1_000));

  it('is decompressed across chunks', async () => {
    const text = await decompress([body.subarray(0, 5), body.subarray(5)], 2_000, 'pve1:8006');
    assert.equal(text.toString(), 'ä'.repeat(1_000));
  });

  it('is rejected if it expands beyond the limit', () =>
    assert.rejects(decompress([body], 1_999, 'pve1:8006'), { code: 'bodyTooLarge' }));

  it('is rejected if it is cut off', () =>
    assert.rejects(decompress([body.subarray(0, -4)], 2_000, 'pve1:8006'), { code: 'invalidJson' }));
});
