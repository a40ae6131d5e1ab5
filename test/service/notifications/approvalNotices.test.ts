import assert from 'node:assert/strict';
import { announcesEnd } from '../../../src/aggregator/alarms/notifications/noticeKinds.ts';
import { notificationTextMessages as messages } from '../../../src/aggregator/alarms/notifications/notificationTextMessages.ts';
import { listNotices } from '../../../src/aggregator/changes/workflows/notices/listNotices.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { enableWrites, type IntentService, type Person, startIntentService } from '../intentHarness.ts';

describe('the notices about an approval request', () => {
  let service: IntentService;
  const target = { vmid: 150, kind: 'qemu', node: '' };

  before(async () => {
    service = await startIntentService();
    await enableWrites(service);
    target.node = service.simulator.world.cluster('lab').world.store.guestNodes.get(150) ?? '';
  });
  after(() => service.stop());

  const post = async (person: Person, route: string, body: object) => {
    const reply = await service.request(person, 'POST', `/intent/deletion-requests${route}`, body);
    assert.ok(reply.status < 300, reply.text);
    return Number(reply.body.id);
  };
  const request = () => post('mira', '', { cluster: 'lab', ...target });
  const noticeOf = async (id: number, offsetMs = 0) => {
    const store = service.opened[0]?.writeServices?.store ?? assert.fail();
    const notices = await listNotices(store, Date.now() + offsetMs);
    return notices.find((notice) => new RegExp(`request:${id}\\b`).test(notice.id));
  };

  it('name who rejected or withdrew it, with the reason, for an hour', async () => {
    for (const [actor, format] of [
      ['tom', messages.requestRejected],
      ['mira', messages.requestWithdrawn],
    ] as const) {
      const id = await request();
      await post(actor, `/${id}/reject`, { reason: 'Still in use' });
      const notice = await noticeOf(id);
      assert.match(notice?.summary ?? '', messagePattern(format, { actor }));
      assert.match(notice?.explanation ?? '', /Still in use/);
      assert.equal(await noticeOf(id, 2 * 3_600_000), undefined);
    }
  });

  it('report the approval and then the result, instead of a resolution in chat', async () => {
    const id = await request();
    const waiting = (await noticeOf(id)) ?? assert.fail();
    assert.deepEqual(
      [announcesEnd(waiting, { type: 'ntfy' }), announcesEnd(waiting, { type: 'pagerduty' })],
      [false, true],
    );
    await post('tom', `/${id}/approve`, target);
    assert.match(
      (await noticeOf(id))?.summary ?? '',
      messagePattern(messages.requestApproved, { actor: 'tom' }),
    );
    await post('mira', `/${id}/execute`, target);
    await service.opened[0]?.changes?.intent.allSettled();
    assert.match(
      (await noticeOf(id))?.summary ?? '',
      messagePattern(messages.requestSucceeded, { actor: 'mira' }),
    );
  });
});
