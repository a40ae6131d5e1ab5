import assert from 'node:assert/strict';
import { toActorName } from '../../../../src/contract/intent/actorName.ts';
import { actorSchema } from '../../../../src/contract/intent/permissions.ts';

describe('actor names', () => {
  it('are derived from any operating system user name', () => {
    for (const [name, expected] of [
      ['mira', 'mira'],
      ['Jürgen Groß', 'Jurgen Gro'],
      ['DOM\\mira', 'DOM-mira'],
      ['мира', 'operator'],
      ['', 'operator'],
      ['a\uFE0F\u3164', 'a'],
      ['x'.repeat(200), 'x'.repeat(80)],
    ] as const) {
      assert.equal(toActorName(name), expected);
      assert.ok(actorSchema.safeParse(toActorName(name)).success, name);
    }
  });
});
