import * as z from 'zod';
import { confirmationPreviewSchema } from '../../../contract/intent/guestConfirmation.ts';
import { lazyObject } from '../../../contract/schemas/lazyObject.ts';

/** What a request stores about the confirmation of a guest. */
export const requestedConfirmationSchema = lazyObject(() => ({
  preview: confirmationPreviewSchema,
  /** The earlier times at which the guest is said to have existed, on the nodes' clock. */
  sinceSeconds: z.array(z.number()),
}));
export type RequestedConfirmation = z.infer<typeof requestedConfirmationSchema>;
