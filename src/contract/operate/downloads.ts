import * as z from 'zod';
import { intentValidationMessages } from '../intent/intentValidationMessages.ts';
import { downloadMessages } from './optionValidationMessages.ts';

/** Proxmox's checksum algorithms, by the length of their checksums in hexadecimal. */
export const checksumAlgorithms: Readonly<Record<number, string>> = {
  32: 'md5',
  40: 'sha1',
  56: 'sha224',
  64: 'sha256',
  96: 'sha384',
  128: 'sha512',
};

/** Proxmox would replace other characters in a file name, so that the check for an existing file would miss it. */
const filename = (extension: string, message: string) =>
  z
    .string()
    .max(200, message)
    .regex(new RegExp(`^\\w[\\w.-]*\\.(?:${extension})$`, 'i'), message);

/** The schemas of the texts that a user enters for a download. */
export const downloadInputs = {
  url: z
    .string()
    .max(8192)
    .regex(
      /^https?:\/\/(?:[^/?#]*@)?(?:[\w.-]+|\[[\da-fA-F:]+\])(?::\d+)?(?:[/?#]|$)/,
      downloadMessages.invalidUrl(),
    )
    .regex(/^[^\s\p{Cc}]+$/u, downloadMessages.invalidUrl()),
  checksum: z
    .string()
    .refine(
      (text) => /^[\da-f]+$/i.test(text) && text.length in checksumAlgorithms,
      downloadMessages.invalidChecksum(),
    ),
  iso: filename('iso|img', downloadMessages.invalidIsoName()),
  vztmpl: filename('tar(?:\\.(?:gz|xz|zst|bz2))?', downloadMessages.invalidTemplateName()),
  diskImage: z
    .string()
    .max(200)
    .regex(/^\w[\w.-]*\.(?:qcow2|raw|vmdk)$/),
  storage: z.string().regex(/^[A-Za-z][\w.-]{0,62}$/, intentValidationMessages.invalidName()),
};
