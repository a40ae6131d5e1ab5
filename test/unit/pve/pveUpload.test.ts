import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { PveUpload, type UploadConnection } from '../../../src/pve/pveUpload.ts';
import { pveproxyIdleTimeoutMs } from '../../../src/simulator/connections.ts';
import { receiveUpload } from '../../../src/simulator/receiveUpload.ts';
import { FakeClock } from '../../support/fakeClock.ts';

describe('an upload to Proxmox', () => {
  const content = Buffer.alloc(2_000, 'abcdefg\r\n--');
  const target = {
    node: 'pve1',
    storage: 'local',
    content: 'iso',
    filename: 'a.iso',
    sizeBytes: content.length,
  } as const;
  const open = (clock: FakeClock, post: UploadConnection['post']) =>
    new PveUpload(target, { endpoint: 'pve1', post, dispose: () => undefined }, clock);

  it('survives pauses of its sender unchanged, and is incomplete until it is committed', async () => {
    const clock = new FakeClock();
    let dataAtMs = clock.monotonicMs();
    let checksum: string | undefined;
    const upload = open(clock, async (_path, headers, body) => {
      const request = Object.assign(new IncomingMessage(new Socket()), { headers });
      body.on('data', (chunk) => request.push(chunk));
      const { file } = await receiveUpload(request, content.length, () => {
        dataAtMs = clock.monotonicMs();
      });
      checksum = file.checksum;
    });
    for (const part of [content.subarray(0, 1_000), content.subarray(1_000)]) {
      await upload.write(part);
      for (let seconds = 0; seconds < 95; seconds += 1) {
        await clock.advance(1_000);
        assert.ok(clock.monotonicMs() - dataAtMs < pveproxyIdleTimeoutMs);
      }
    }
    await clock.advance(300_000);
    assert.equal(checksum, undefined);
    await upload.commit();
    assert.equal(checksum, createHash('sha256').update(content).digest('hex'));
    assert.equal(clock.pendingTimers, 0);
  });

  it('rejects a waiting write when the connection breaks', async () => {
    const failure = new HttpFailure('connectionReset', 'pve1', 'reset');
    await assert.rejects(
      open(new FakeClock(), () => Promise.reject(failure)).write(Buffer.alloc(1_000_000)),
      failure,
    );
  });
});
