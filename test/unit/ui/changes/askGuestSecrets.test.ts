import assert from 'node:assert/strict';
import { askGuestSecrets } from '../../../../src/ui/flows/intent/askGuestSecrets.ts';
import type { GuestSecretStorage } from '../../../../src/ui/host/host.ts';

describe('the passwords of a document in the editor', () => {
  const saved = new Map<string, string>();
  beforeEach(() => saved.clear());
  const ask = async (cluster: string, typed: string | undefined, ...choices: number[]) => {
    const guestSecrets: GuestSecretStorage = {
      get: async (key) => saved.get(key),
      store: async (key, value) => void saved.set(key, value),
      delete: async (key) => void saved.delete(key),
    };
    const values = await askGuestSecrets(
      { guestSecrets, input: async () => typed, pick: async (items) => items[choices.shift() ?? -1] },
      cluster,
      ['LOGIN'],
    );
    return values?.get('LOGIN');
  };

  it('are not saved by default', async () => {
    assert.deepEqual([await ask('lab', 'first', 0), saved.size], ['first', 0]);
  });

  it('are reused only for the same cluster, and only if the user agrees', async () => {
    await ask('lab', 'first', 1);
    assert.deepEqual(
      [await ask('lab', undefined, 0), await ask('lab', undefined), await ask('prod', undefined, 0)],
      ['first', undefined, undefined],
    );
  });

  it('can be deleted', async () => {
    await ask('lab', 'first', 1);
    assert.deepEqual([await ask('lab', 'second', 1, 0), saved.size], ['second', 0]);
  });
});
