import assert from 'node:assert/strict';
import { parseTagColors } from '../../../src/pve/tagStyle.ts';

describe('tag colors', () => {
  it('are read from both option formats, ignoring text colors and invalid entries', () => {
    const map = 'prod:C62828:ffffff;odd:red;web:1e88e5';
    for (const style of [{ 'color-map': map }, `shape=full,color-map=${map}`])
      assert.deepEqual(Object.fromEntries(parseTagColors({ 'tag-style': style })), {
        prod: 'c62828',
        web: '1e88e5',
      });
  });

  it('are empty if none are configured', () => {
    for (const options of [null, {}, { 'tag-style': { shape: 'full' } }])
      assert.equal(parseTagColors(options).size, 0);
  });
});
