import * as z from 'zod';

/**
 * An acknowledgment of an alarm, which the server shares with all clients. Alarms are evaluated by the clients, so
 * the server knows an alarm only by the ID that they give it.
 */
export const sharedAcknowledgementSchema = z.object({
  /** The alarm's ID, which contains this server's record IDs. */
  alarm: z.string(),
  /** The actor of the API key. */
  by: z.string(),
  /** Epoch milliseconds. */
  atMs: z.number(),
  /** VMIDs of the guests that were affected at that time. */
  guests: z.array(z.number()),
});
export type SharedAcknowledgement = z.infer<typeof sharedAcknowledgementSchema>;
