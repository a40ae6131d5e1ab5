/** The parts of a document that are applied before its guests. */

import * as z from 'zod';
import { downloadInputs } from '../operate/downloads.ts';
import { optionTypes } from '../operate/optionTypes.ts';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { nodeSchema } from './guestPayload.ts';
import { intentValidationMessages } from './intentValidationMessages.ts';

/** A pool in a document. */
export const documentPoolSchema = lazyStrictObject(() => ({
  name: optionTypes.pool.describe('Name of the pool. List a nested pool after its parent.'),
}));

/** A file that a node downloads, unless it already has one with this name. */
export const documentDownloadSchema = z
  .strictObject({
    node: nodeSchema.describe('Node that downloads the file.'),
    file: z
      .string()
      .max(200)
      .regex(
        /^[A-Za-z][\w.-]{0,62}:(?:import\/\w[\w.-]*\.(?:qcow2|raw|vmdk)|vztmpl\/\w[\w.-]*\.tar(?:\.(?:gz|xz|zst|bz2))?|iso\/\w[\w.-]*\.(?:iso|img))$/,
        intentValidationMessages.invalidDownload(),
      )
      .describe('Where to save the file, such as `local:import/debian-13.qcow2`.'),
    url: downloadInputs.url
      .optional()
      .describe("Source of the file. Omit it for a container template from Proxmox's catalog."),
    checksum: downloadInputs.checksum
      .optional()
      .describe('MD5 or SHA checksum in hexadecimal. Its length selects the algorithm.'),
  })
  .refine(
    ({ file, url, checksum }) => url !== undefined || (file.includes(':vztmpl/') && checksum === undefined),
    { path: ['url'], error: intentValidationMessages.urlRequired() },
  );
export type DocumentDownload = z.infer<typeof documentDownloadSchema>;
