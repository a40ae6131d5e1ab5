import assert from 'node:assert/strict';
import { parseTagColors } from '../../../src/pve/tagStyle.ts';

describe('colours of tags', () => {
  it('are read from both forms of the option, without that of the text and without what is none', () => {
    const map = 'prod:C62828:ffffff;odd:red;web:1e88e5';
    for (const style of [{ 'color-map': map }, `shape=full,color-map=${map}`])
      assert.deepEqual(Object.fromEntries(parseTagColors({ 'tag-style': style })), {
        prod: 'c62828',
        web: '1e88e5',
      });
  });

  it('are none where nobody chose any', () => {
    for (const options of [null, {}, { 'tag-style': { shape: 'full' } }])
      assert.equal(parseTagColors(options).size, 0);
  });
});
