import * as z from 'zod';
import { lazyStrictObject } from '../schemas/lazyObject.ts';

/** The option schema of the operation that updates a guest within a run, such as a new clone. */

const nic = lazyStrictObject(() => ({
  key: z.string().regex(/^net(?:[12]?\d|3[01])$/),
  bridge: z
    .string()
    .regex(/^[\w.-]{1,63}$/)
    .optional(),
  tag: z.union([z.number().int().min(1).max(4094), z.literal('none')]).optional(),
}));

const address = z
  .strictObject({ ip: z.union([z.cidrv4(), z.literal('dhcp')]), gw: z.ipv4().optional() })
  .describe('The IPv4 address of `net0`. A VM gets it through cloud-init.');

/** The options are a part of an update's payload. They are stored, so no field may be able to hold a secret. */
export const configureOptionsSchema = z.strictObject({
  nics: z.array(nic).min(1).max(32),
  address: address.optional(),
});
export type ConfigureOptions = z.output<typeof configureOptionsSchema>;
