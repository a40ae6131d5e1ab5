import * as z from 'zod';
import { optionValidationMessages } from './optionValidationMessages.ts';
import { isStartableService, startableServices } from './startableServices.ts';

/** The option schema of the operation that starts a service or an OSD on a node. */

export const serviceOperations = {
  start_service: z.strictObject({
    service: z
      .string()
      .refine(
        isStartableService,
        optionValidationMessages.invalidService({ services: startableServices.join(', ') }),
      ),
  }),
} as const;

export type StartServiceOptions = z.output<typeof serviceOperations.start_service>;
