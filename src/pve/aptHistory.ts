import * as z from 'zod';
import { pveNumber, pveText } from './values.ts';

/** One run of APT, from `/nodes/{node}/apt/history`. Its times are epoch seconds on the node's clock. */
export const pveAptTransaction = z.object({
  'start-time': pveNumber.pipe(z.number()),
  /** Set if the user ran APT through `sudo` or a similar program. */
  'requested-by': pveText,
  packages: z.array(z.object({ package: z.string(), 'old-version': pveText, 'new-version': pveText })),
});
export type PveAptTransaction = z.infer<typeof pveAptTransaction>;
