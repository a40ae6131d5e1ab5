import * as z from 'zod';

/*
 * The messages between a window and a shared aggregator. Different versions exchange them after an update, so fields
 * and kinds can only be added.
 */

/** A window's only message. The window is attached until it closes the channel. */
export const joinMessageSchema = z.object({
  kind: z.literal('join'),
  version: z.string(),
  /** Each tab of a browser has its own copy of the secrets, which include the channels and backup servers. */
  hasOutdatedSecrets: z.boolean(),
  /** Whether this process should send the notifications, instead of another one of the same connection. */
  seizesChannels: z.boolean(),
  /** The aggregator's configuration according to this window's settings. */
  config: z.looseObject({
    thresholds: z.looseObject({}).optional(),
    locations: z.array(z.unknown()).optional(),
  }),
});
export type JoinMessage = z.infer<typeof joinMessageSchema>;

export const aggregatorMessageSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('joined'),
    version: z.string(),
    pid: z.number(),
    /** The local socket of the HTTP API. */
    socketPath: z.string(),
    apiKey: z.string(),
  }),
  z.object({ kind: z.literal('refused'), reason: z.string() }),
  /** The process ends, so that a window of this later version can start its own. */
  z.object({ kind: z.literal('superseded'), version: z.string() }),
  z.object({ kind: z.literal('log'), line: z.string() }),
]);
export type AggregatorMessage = z.infer<typeof aggregatorMessageSchema>;

/** Returns whether one version of the extension, such as `0.10.0`, is later than another. */
export function isLaterVersion(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) > 0;
}
