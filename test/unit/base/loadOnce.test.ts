import { strict as assert } from 'node:assert';
import { loadOnce } from '../../../src/base/loadOnce.ts';

describe('loadOnce', () => {
  it('shares one load between all callers, including concurrent ones', async () => {
    let loads = 0;
    const load = loadOnce(async () => ({ number: ++loads }));
    const [first, second] = await Promise.all([load(), load()]);
    assert.equal(first, second);
    assert.equal(await load(), first);
    assert.equal(loads, 1);
  });

  it('retries after a failure', async () => {
    let loads = 0;
    const load = loadOnce(async () => {
      if (++loads === 1) throw new Error('not yet');
      return 'loaded';
    });
    await assert.rejects(load, /not yet/);
    assert.equal(await load(), 'loaded');
  });
});
