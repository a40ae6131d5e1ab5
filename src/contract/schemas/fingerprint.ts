import * as z from 'zod';
import { configSchemaMessages } from '../config/configSchemaMessages.ts';

/** A SHA-256 fingerprint in uppercase or lowercase hex, with or without colons. */
export const fingerprintSchema = z
  .string()
  .regex(/^([0-9a-fA-F]{2}:?){31}[0-9a-fA-F]{2}$/, configSchemaMessages.invalidFingerprint());
