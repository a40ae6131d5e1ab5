import * as z from 'zod';
import { noParams, noQuery, route, segment } from '../http/routeDefinition.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientText, openEnum } from '../schemas/lenient.ts';
import { downloadInputs } from './downloads.ts';
import { uploadValidationMessages as messages } from './optionValidationMessages.ts';
import { downloadKinds } from './preparations.ts';

/** The routes and file names of uploads. */

/** The maximum size of one part of a file. It is nginx's default limit for a request. */
export const maxUploadPartBytes = 1024 * 1024;

/** The last extension of every file that can be uploaded. */
export const uploadExtensions = [
  'iso',
  'img',
  'gz',
  'xz',
  'zst',
  'bz2',
  'tar',
  'qcow2',
  'raw',
  'vmdk',
  'ova',
];

/** Returns the content type of a file, and the download whose permission it needs; `null` for an invalid name. */
export function uploadKindOf(filename: string) {
  const operation = downloadOf(filename);
  return operation && { operation, ...downloadKinds[operation] };
}
export type UploadKind = NonNullable<ReturnType<typeof uploadKindOf>>;

function downloadOf(filename: string): keyof typeof downloadKinds | null {
  if (downloadInputs.iso.safeParse(filename).success) return 'download_iso';
  if (downloadInputs.vztmpl.safeParse(filename).success) return 'download_template';
  const isAppliance = /^\w[\w.-]{0,195}\.ova$/.test(filename);
  return isAppliance || downloadInputs.diskImage.safeParse(filename).success ? 'download_image' : null;
}

/** Replaces the characters that Proxmox would replace, and a leading period, which hides a file from its lists. */
export function toUploadName(localName: string): string {
  return localName.replace(/^\W|[^\w.-]/gu, '_');
}

const uploadRequestSchema = z.strictObject({
  cluster: z.string().min(1).max(63),
  storage: downloadInputs.storage,
  node: segment.optional().describe('Required if several nodes have a local storage with this name.'),
  filename: z
    .string()
    .refine((name) => uploadKindOf(name) !== null, messages.invalidName())
    .describe('The name on the storage. Its extension selects the content type.'),
  size_bytes: z.number().int().min(1, messages.empty()),
  checksum: downloadInputs.checksum.optional().describe('The expected MD5, SHA-1 or SHA-2 checksum.'),
});
export type UploadRequest = z.output<typeof uploadRequestSchema>;

const uploadSchema = lazyObject(() => ({
  upload_id: z.string(),
  state: openEnum(['receiving', 'copying', 'succeeded', 'failed', 'cancelled', 'outcome_unknown']),
  node: z.string(),
  volume: z.string(),
  received_bytes: z.number(),
  sha256: lenientText.describe('The checksum of the received file, once it is complete.'),
  upid: lenientText.describe('The task that copies the file to the storage.'),
  reason: lenientText.describe('The code of a failure.'),
  message: lenientText,
}));
export type Upload = z.output<typeof uploadSchema>;

const oneUpload = {
  path: '/uploads/{upload_id}',
  isPublic: false,
  scope: 'filtered',
  params: z.strictObject({ upload_id: z.uuid() }),
  query: noQuery,
  reply: uploadSchema,
} as const;

/** Routes of uploads. An upload is visible only to the key or person that started it. */
export const uploadRoutes = {
  start: route({
    method: 'POST',
    path: '/uploads',
    isPublic: false,
    oneOf: ['intent_create_vm', 'intent_create_lxc'],
    scope: 'cluster',
    summary: 'Checks and starts the upload of an ISO image, a container template or a disk image',
    params: noParams,
    query: noQuery,
    body: uploadRequestSchema,
    reply: uploadSchema,
  }),
  sendPart: route({
    ...oneUpload,
    method: 'PUT',
    summary: 'Adds up to 1 MiB to an upload of the caller. Bytes that were already received are ignored',
    query: z.strictObject({ offset: z.coerce.number().int().min(0) }),
    isFilePart: true,
    maxBodyBytes: maxUploadPartBytes,
  }),
  read: route({ ...oneUpload, method: 'GET', summary: 'Returns the state of an upload of the caller' }),
  cancel: route({
    ...oneUpload,
    method: 'DELETE',
    summary: 'Cancels an upload of the caller, unless the node is already copying the file',
  }),
} as const;
