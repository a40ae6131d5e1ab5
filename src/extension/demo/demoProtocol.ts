// The protocol between a window and the demo host: one JSON message per line.
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import * as z from 'zod';
import { parseJson } from '../../base/parseJson.ts';

const loopbackUrl = z.url({ protocol: /^https?$/, hostname: /^127\.0\.0\.1$/ });
const identity = z.object({ actor: z.string(), apiKey: z.string() });

const accessSchema = z.object({
  url: loopbackUrl,
  identities: z.tuple([identity], identity).readonly(),
  simulatorAdmin: z.object({ url: loopbackUrl, token: z.string() }),
});

/** URLs and credentials of the demo's aggregator and simulator. */
export type DemoAccess = z.infer<typeof accessSchema>;

export const windowMessageSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('join') }),
  z.object({ kind: z.literal('actAs'), actor: z.string() }),
  z.object({ kind: z.literal('end') }),
]);
export type WindowMessage = z.infer<typeof windowMessageSchema>;

export const hostMessageSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('joined'), access: accessSchema, actor: z.string() }),
  z.object({ kind: z.literal('failed'), reason: z.string() }),
  z.object({ kind: z.literal('removed') }),
  z.object({ kind: z.literal('log'), line: z.string() }),
]);
export type HostMessage = z.infer<typeof hostMessageSchema>;

/** Sends a message, unless the socket is closed. */
export function sendMessage(socket: Socket, message: WindowMessage | HostMessage): void {
  if (socket.writable) socket.write(`${JSON.stringify(message)}\n`);
}

/** Calls the listener for each incoming message. An invalid message closes the socket. */
export function onMessage<T>(socket: Socket, schema: z.ZodType<T>, listener: (message: T) => void): void {
  createInterface({ input: socket })
    .on('error', () => socket.destroy())
    .on('line', (line) => {
      const parsed = schema.safeParse(parseJson(line));
      if (parsed.success) listener(parsed.data);
      else socket.destroy();
    });
}
