import * as z from 'zod';
import { intentValidationMessages } from '../intent/intentValidationMessages.ts';
import { downloadInputs } from './downloads.ts';
import { haAttempts, haComment, haDigest, haNodes, haResources, haSectionName } from './haSchemas.ts';

/** The types of options that a schema defines. A declaration refers to them by name, so that it need not load zod. */
export const optionTypes = {
  ...downloadInputs,
  pool: z
    .string()
    .max(255)
    .regex(/^[\w.-]+(?:\/[\w.-]+){0,2}$/, intentValidationMessages.invalidName()),
  /** An empty string removes a resource from its group. */
  haGroup: z.union([z.literal(''), haSectionName]),
  haAttempts,
  haComment,
  haDigest,
  haNodes,
  haResources,
};
