import * as z from 'zod';
import { fingerprintSchema } from '../schemas/fingerprint.ts';

/** The settings that decide which certificate a server may present. */
export const tlsFields = {
  verifyTls: z
    .boolean()
    .optional()
    .describe("Verifies the certificate against the system's CAs or `caFile`. Default: `true`."),
  fingerprint: fingerprintSchema
    .optional()
    .describe('SHA-256 fingerprint of the only certificate to accept, regardless of its issuer.'),
  caFile: z.string().min(1).optional().describe("PEM file with the CAs to trust. Default: the system's CAs."),
};
