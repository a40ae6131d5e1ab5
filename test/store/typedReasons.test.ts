import assert from 'node:assert/strict';
import { firstStep, request } from './support/approvalRequestRecords.ts';
import { describeOnEngines } from './support/engines.ts';

const secret = '4b2f7c11-0d5e-4f7a-9a6e-2f1c7b9e8d33';
const ownKey = 'a-key-of-the-configuration-of-32-letters';

describeOnEngines('a user-entered reason', (stores) => {
  it('is stored without its secrets', async () => {
    const { approvalRequests } = await stores.fresh([ownKey]);
    const reason = `gone, see ops@pve!console=${secret} and ${ownKey}`;
    const filed = await approvalRequests.create(request({ reason }), { ...firstStep, note: reason });
    assert.ok(filed !== null);
    const change = { state: 'rejected', reject_reason: `wrong password=${secret}` } as const;
    const rejected = await approvalRequests.change(filed, change, {
      ...firstStep,
      note: change.reject_reason,
    });
    const stored = JSON.stringify([filed, rejected, await approvalRequests.history(filed.id)]);
    for (const hidden of [secret, ownKey]) assert.ok(!stored.includes(hidden), stored);
    assert.match(filed.reason ?? '', /^gone, see /);
  });

  it('that an earlier release stored in a comment is redacted when the store is opened', async () => {
    const location = await stores.next();
    const mark = { type: 'node', name: 'pve1', by: 'mira', atMs: 1, expiresAtMs: null } as const;
    await (await stores.open(location)).silences.saveMark('lab', {
      ...mark,
      comment: `spare, ${ownKey}, password: ${secret}`,
    });
    const { silences, redact } = await stores.open(location, [ownKey]);
    const comment = (await silences.listMarks()).get('lab')?.[0]?.comment ?? '';
    assert.ok(comment.startsWith('spare') && !comment.includes(secret) && !comment.includes(ownKey), comment);
    assert.equal(redact(comment), comment);
  });
});
