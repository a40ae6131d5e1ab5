import assert from 'node:assert/strict';
import { type Documents, startDocuments } from '../documents/documentHarness.ts';

describe('the notes in a document', () => {
  let documents: Documents;
  before(async () => {
    documents = await startDocuments();
  });
  after(() => documents.service.stop());

  it('reach the guest, but neither the audit journal nor the history', async () => {
    const entry = documents.newGuest('qemu', 801);
    for (const description of ['| root | hunter1 |', '| root | hunter2 |'])
      await documents.apply({ ...entry, description });
    assert.match(String((await documents.config(801)).description), /hunter2/);
    for (const route of ['/audit', '/fleet/history']) {
      const { text } = await documents.service.request('mira', 'GET', route);
      assert.match(text, /description/);
      assert.doesNotMatch(text, /hunter/);
    }
  });
});
