import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { PassThrough } from 'node:stream';
import type { IntentService } from '../../../../src/aggregator/changes/workflows/intentService.ts';
import { RunEventStreams } from '../../../../src/aggregator/serve/stream/runEventStreams.ts';
import { Emitter } from '../../../../src/base/event.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

describe('migration progress streams', () => {
  it('end when their key is revoked, and otherwise when the server stops', () => {
    const item = { upid: 'UPID:pve1', ended_at_ms: null, progress: null };
    const intent = {
      onDidChangeRun: new Emitter<string>().event,
      runs: { isWorkingOn: () => true },
      store: { runs: { find: async () => ({ items: [item] }) } },
    } as unknown as IntentService;
    const streams = new RunEventStreams({
      intent,
      clock: new FakeClock(),
      logger: nullLogger,
      maxStreams: 5,
    });
    const replies = ['revoked', 'valid'].map((keyId) => {
      const reply = Object.assign(new PassThrough().resume(), { writeHead: () => undefined });
      const migration = { uuid: 'run-1', vmid: 101, upid: item.upid };
      streams.openMigration(reply as unknown as ServerResponse, keyId, migration);
      return reply;
    });
    const ended = (): boolean[] => replies.map(({ writableEnded }) => writableEnded);
    streams.endStreamsOfKey('revoked');
    assert.deepEqual(ended(), [true, false]);
    streams.dispose();
    assert.deepEqual(ended(), [true, true]);
  });
});
