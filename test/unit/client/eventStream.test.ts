import assert from 'node:assert/strict';
import { clientMessages } from '../../../src/client/clientMessages.ts';
import { EventStreamParser, type StreamEvent } from '../../../src/client/eventStream.ts';

function read(chunks: readonly string[], maxEventLength?: number): StreamEvent[] {
  const events: StreamEvent[] = [];
  const parser = new EventStreamParser((event) => events.push(event), maxEventLength);
  for (const chunk of chunks) parser.push(chunk);
  return events;
}

// A CR at the very end could be half of a CRLF, so the stream ends with a comment. `TextDecoder` has already removed any BOM.
const text =
  ': hello\r\nid: a.1\r\nevent: delta\r\ndata: {"a":\r\ndata: 1}\r\n\r\ndata:x\n\nid: a.2\revent: e\rdata: y\r\r:\n';
const expected = [
  { event: 'delta', data: '{"a":\n1}', id: 'a.1' },
  { event: 'message', data: 'x', id: 'a.1' },
  { event: 'e', data: 'y', id: 'a.2' },
];

describe('EventStreamParser', () => {
  it('parses events with any line ending, comments and several data lines', () => {
    assert.deepEqual(read([text]), expected);
  });
  it('returns the same events wherever the text is split', () => {
    for (let cut = 1; cut < text.length; cut += 1) {
      assert.deepEqual(read([text.slice(0, cut), text.slice(cut)]), expected, `cut at ${cut}`);
    }
    assert.deepEqual(read([...text]), expected);
  });
  it('keeps the blank line after a CRLF that was split across chunks', () => {
    const two = ['data: a\r', '\n', '\ndata: b\r', '\n', '', '\n'];
    assert.deepEqual(
      read(two).map(({ data }) => data),
      ['a', 'b'],
    );
    const mixed = 'data: a\r\n\ndata: b\n\r\ndata: c\r\r\ndata: d\n\n';
    assert.deepEqual(read([...mixed]), read([mixed]));
    assert.equal(read([mixed]).length, 4);
  });
  it('ignores frames that have no data or are unfinished', () => {
    assert.deepEqual(read(['event: e\n\ndata: never ended\n']), []);
  });
  it('ignores unknown and invalid fields', () => {
    assert.deepEqual(read(['color: red\nretry: soon\ndata: a\n\n']), [
      { event: 'message', data: 'a', id: '' },
    ]);
  });
  it('throws when an unfinished event exceeds the size limit', () => {
    const tooLarge = { message: clientMessages.streamEventTooLarge() };
    assert.throws(() => read(['data: ', 'x'.repeat(60), 'x'.repeat(60)], 100), tooLarge);
    assert.throws(() => read(Array(20).fill('data: 0123456789\n'), 100), tooLarge);
    assert.equal(read(Array(20).fill('data: 0123456789\n\n'), 100).length, 20);
  });
});
