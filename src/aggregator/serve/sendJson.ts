import { Readable } from 'node:stream';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { createGzip, gzipSync } from 'node:zlib';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type Clock, systemClock } from '../../base/clock.ts';
import { jsonChunks } from './jsonChunks.ts';

/** Sends JSON responses, with gzip compression and chunking for large ones. */

/** Shorter responses are not compressed, because that takes longer than sending them. */
const minGzipLength = 32 * 1024;

/** The fastest level. It shrinks fleet records 15-fold, and higher levels gain little. */
const gzipOptions = { level: 1 } as const;

/** How many characters are sent before yielding to the event loop. The minimum takes a few milliseconds to produce. */
const minBatchChars = 1_000_000;
const maxBatchChars = 4_000_000;

/** The gzip output buffer size. Each full buffer also costs an event loop turn. */
const gzipChunkBytes = 256 * 1024;

/** Sends plain data as JSON. Large values are streamed in chunks so that they do not block other requests. */
export function sendJson(request: FastifyRequest, reply: FastifyReply, body: unknown): FastifyReply {
  const chunks = jsonChunks(body);
  const text = chunks.next().value ?? '';
  const next = chunks.next();
  return next.done === true
    ? sendText(request, reply, text)
    : sendJsonChunks(request, reply, chain([text, next.value], chunks));
}

function* chain(...parts: readonly Iterable<string>[]): Generator<string, void> {
  for (const part of parts) yield* part;
}

/** Sends a complete text, compressed if it is long and the client accepts gzip. */
function sendText(request: FastifyRequest, reply: FastifyReply, text: string): FastifyReply {
  reply.type('application/json; charset=utf-8');
  if (text.length < minGzipLength) return reply.send(text);
  reply.header('vary', 'accept-encoding');
  if (!acceptsGzip(request.headers['accept-encoding'])) return reply.send(text);
  // Compress synchronously. It takes a few milliseconds, which is less than a thread pool round trip on a busy
  // machine.
  return reply.header('content-encoding', 'gzip').send(gzipSync(text, gzipOptions));
}

/** Streams lazily generated JSON, yielding between chunks. It is compressed if the client accepts gzip. */
export function sendJsonChunks(
  request: FastifyRequest,
  reply: FastifyReply,
  chunks: Iterable<string>,
): FastifyReply {
  // Stream strings. Allocating a buffer per chunk would trigger a full garbage collection during a large response.
  const text = Readable.from(batchAndYield(chunks), { highWaterMark: 1 });
  reply.type('application/json; charset=utf-8').header('vary', 'accept-encoding');
  if (!acceptsGzip(request.headers['accept-encoding'])) return reply.send(text);
  const compressed = createGzip({ ...gzipOptions, chunkSize: gzipChunkBytes });
  text.on('error', (error) => compressed.destroy(error));
  compressed.on('close', () => text.destroy());
  return reply.header('content-encoding', 'gzip').send(text.pipe(compressed));
}

/**
 * Batches small chunks, and yields to the event loop between batches. A busy process returns to the response rarely, so
 * a batch may take as long as the preceding wait did. Otherwise, polling a large fleet would starve the response.
 */
export async function* batchAndYield(
  chunks: Iterable<string>,
  clock: Pick<Clock, 'monotonicMs'> = systemClock,
): AsyncGenerator<string, void> {
  let text = '';
  let fillUntilMs = Number.NEGATIVE_INFINITY;
  for (const chunk of chunks) {
    text += chunk;
    if (text.length < (clock.monotonicMs() < fillUntilMs ? maxBatchChars : minBatchChars)) continue;
    const pausedAtMs = clock.monotonicMs();
    yield text;
    text = '';
    await yieldToEventLoop();
    const waitedMs = clock.monotonicMs() - pausedAtMs;
    fillUntilMs = clock.monotonicMs() + waitedMs;
  }
  if (text !== '') yield text;
}

/** Whether a client accepts gzip (RFC 9110, 12.5.3). Without the header, it does not. */
export function acceptsGzip(header: string | string[] | undefined): boolean {
  const weights = new Map<string, number>();
  for (const part of String(header ?? '').split(',')) {
    const [coding = '', ...parameters] = part.split(';').map((token) => token.trim().toLowerCase());
    const weight = parameters.find((parameter) => parameter.startsWith('q='))?.slice(2);
    weights.set(coding, weight === undefined ? 1 : Number(weight));
  }
  return (weights.get('gzip') ?? weights.get('x-gzip') ?? weights.get('*') ?? 0) > 0;
}
