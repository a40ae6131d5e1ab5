import * as z from 'zod';
import { configSchemaMessages } from '../config/configSchemaMessages.ts';

/** A single line without control, invisible or bidirectional formatting characters. */
export const plainLine = z
  .string()
  .regex(/^[^\p{Cc}\p{Cf}\p{Zl}\p{Zp}]*$/u, configSchemaMessages.notOneLine());
