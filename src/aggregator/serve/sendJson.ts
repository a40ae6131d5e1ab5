import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createGzip, gzipSync } from 'node:zlib';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { jsonPieces } from './jsonPieces.ts';

/** Shorter answers are sent as they are: packing them takes longer than sending them. */
const packedFromLength = 32 * 1024;

/** The quickest level: fleet records shrink to a fifteenth with it, and hardly more with any other. */
const gzipOptions = { level: 1 } as const;

/** Characters that are sent before others have a turn: some milliseconds of work. */
const turnLength = 1_000_000;

/** Room for what they are packed to, bytes: each time it is full costs a turn as well. */
const packedTurnLength = 256 * 1024;

/** Sends plain data as JSON: in one go, or piece by piece where that would keep others waiting. */
export function sendJson(request: FastifyRequest, reply: FastifyReply, body: unknown): FastifyReply {
  const pieces = jsonPieces(body);
  const text = pieces.next().value ?? '';
  const next = pieces.next();
  return next.done === true
    ? sendText(request, reply, text)
    : sendJsonPieces(request, reply, chain([text, next.value], pieces));
}

function* chain(...parts: readonly Iterable<string>[]): Generator<string, void> {
  for (const part of parts) yield* part;
}

/** Packed where the client takes that and the text is long. */
function sendText(request: FastifyRequest, reply: FastifyReply, text: string): FastifyReply {
  reply.type('application/json; charset=utf-8');
  if (text.length < packedFromLength) return reply.send(text);
  reply.header('vary', 'accept-encoding');
  if (!acceptsGzip(request.headers['accept-encoding'])) return reply.send(text);
  // A piece is packed in some milliseconds; to hand it to another thread and back takes longer on a busy machine.
  return reply.header('content-encoding', 'gzip').send(gzipSync(text, gzipOptions));
}

/** Sends JSON text that is made while it is sent, with turns for others in between, and packed where the client takes that. */
export function sendJsonPieces(
  request: FastifyRequest,
  reply: FastifyReply,
  pieces: Iterable<string>,
): FastifyReply {
  // As text: with a buffer for each piece V8 would look through all of its memory in the middle of a large answer.
  const text = Readable.from(inTurns(pieces), { highWaterMark: 1 });
  reply.type('application/json; charset=utf-8').header('vary', 'accept-encoding');
  if (!acceptsGzip(request.headers['accept-encoding'])) return reply.send(text);
  const packed = createGzip({ ...gzipOptions, chunkSize: packedTurnLength });
  text.on('error', (error) => packed.destroy(error));
  packed.on('close', () => text.destroy());
  return reply.header('content-encoding', 'gzip').send(text.pipe(packed));
}

/** Small pieces go together: in a busy process every turn that is given away is a long one. */
async function* inTurns(pieces: Iterable<string>): AsyncGenerator<string, void> {
  let text = '';
  for (const piece of pieces) {
    text += piece;
    if (text.length < turnLength) continue;
    yield text;
    text = '';
    await nextTurn();
  }
  if (text !== '') yield text;
}

/** Whether a client takes gzip (RFC 9110, 12.5.3); one that says nothing gets plain text. */
export function acceptsGzip(header: string | string[] | undefined): boolean {
  const weights = new Map<string, number>();
  for (const part of String(header ?? '').split(',')) {
    const [coding = '', ...parameters] = part.split(';').map((word) => word.trim().toLowerCase());
    const weight = parameters.find((parameter) => parameter.startsWith('q='))?.slice(2);
    weights.set(coding, weight === undefined ? 1 : Number(weight));
  }
  return (weights.get('gzip') ?? weights.get('x-gzip') ?? weights.get('*') ?? 0) > 0;
}
