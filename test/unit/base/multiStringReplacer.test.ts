import assert from 'node:assert/strict';
import { MultiStringReplacer } from '../../../src/base/multiStringReplacer.ts';

describe('replacing many strings at once', () => {
  const replace = (texts: string[], text: string) => new MultiStringReplacer(texts).replace(text, '*');

  it('finds every string, including overlapping and nested ones', () => {
    assert.equal(replace(['he', 'she', 'hers', 'ushers!'], 'ushers and he'), 'u* and *');
    assert.equal(replace(['bcd', 'abcde'], 'abcd bcd abcde'), 'a* * *');
    assert.equal(replace(['aab'], 'aaab'), 'a*');
    assert.equal(replace([], 'as it was'), 'as it was');
    assert.equal(replace(['', 'x'], 'axxb'), 'a**b');
  });

  it('matches the result of searching for each string separately', () => {
    let seed = 7;
    const next = (below: number) => {
      seed = (seed * 48_271) % 2_147_483_647;
      return seed % below;
    };
    const word = (length: number) => Array.from({ length }, () => 'ab€'[next(3)]).join('');
    for (let round = 0; round < 300; round += 1) {
      const texts = Array.from({ length: 1 + next(5) }, () => word(1 + next(4)));
      const text = word(30);
      const isHidden = Array.from(text, () => false);
      for (const one of texts)
        for (let at = text.indexOf(one); at !== -1; at = text.indexOf(one, at + 1))
          isHidden.fill(true, at, at + one.length);
      const kept = [...text].filter((_, at) => !isHidden[at]).join('');
      assert.equal(new MultiStringReplacer(texts).replace(text, ''), kept, `${texts.join()} in ${text}`);
    }
  });
});
