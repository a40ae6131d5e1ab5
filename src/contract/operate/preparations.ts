import { noEffects } from './effects.ts';
import { poolPrivileges } from './guest/setPool.ts';
import { type OperationDeclaration, type OperationTable, privilegesOn } from './operationDeclaration.ts';
import { operationMessages as messages } from './operationMessages.ts';
import type { OptionsOf } from './optionDeclarations.ts';
import { downloadMessages } from './optionValidationMessages.ts';

/** The formats that Proxmox can unpack after a download. It does so only for ISO images. */
export const isoCompressions = ['gz', 'lzo', 'zst', 'bz2'] as const;

/** The storage content type that each download creates, and the permission that it requires. */
export const downloadKinds = {
  download_iso: { content: 'iso', permission: 'intent_create_vm' },
  download_image: { content: 'import', permission: 'intent_create_vm' },
  download_template: { content: 'vztmpl', permission: 'intent_create_lxc' },
} as const;

const download = {
  subject: 'storage',
  effects: noEffects,
  shortTitle: messages.downloadTo(),
  progressTitle: messages.downloadProgress(),
  requiredPrivileges: ({ nodePath, options: { storage, url } }) => [
    ...(storage === undefined ? [] : privilegesOn(`/storage/${storage}`, 'Datastore.AllocateTemplate')),
    ...(url === undefined ? [] : privilegesOn(nodePath, 'Sys.AccessNetwork')),
  ],
  preconditions: { quorum: 'always' },
  isCancellable: true,
} as const satisfies Partial<OperationDeclaration>;

const source = {
  storage: { type: 'storage', description: messages.storageOption() },
  // `--url` is the address of the aggregator.
  url: { type: 'url', description: messages.urlOption(), cli: '--from' },
  checksum: { type: 'checksum', description: messages.checksumOption(), isOptional: true },
} as const;

/** The operations that provide what new guests need. */
export const preparationOperations = {
  download_iso: {
    ...download,
    ...downloadKinds.download_iso,
    title: messages.downloadIso(),
    command: 'proxbox.node.downloadIso',
    cli: { summary: messages.downloadIsoSummary() },
    options: {
      ...source,
      filename: { type: 'iso', description: messages.filenameOption() },
      compression: {
        type: 'enum',
        values: isoCompressions,
        description: messages.compressionOption(),
        isOptional: true,
      },
    },
  },
  download_template: {
    ...download,
    ...downloadKinds.download_template,
    title: messages.downloadTemplate(),
    command: 'proxbox.node.downloadTemplate',
    cli: { summary: messages.downloadTemplateSummary() },
    options: {
      ...source,
      url: { ...source.url, isOptional: true },
      filename: { type: 'vztmpl', description: messages.templateOption() },
    },
    validate: ({ url, checksum }) =>
      url === undefined && checksum !== undefined ? downloadMessages.checksumWithoutUrl() : null,
  },
  download_image: {
    ...download,
    ...downloadKinds.download_image,
    title: messages.downloadImage(),
    command: null,
    cli: { stepOf: 'apply' },
    options: { ...source, filename: { type: 'diskImage', description: messages.filenameOption() } },
  },
  ensure_pool: {
    subject: 'pool',
    title: messages.createPool(),
    progressTitle: messages.createPoolProgress(),
    command: null,
    cli: { stepOf: 'apply' },
    options: { pool: { type: 'pool', description: messages.poolOption() } },
    permission: 'operate_guests',
    requiredPrivileges: poolPrivileges,
    preconditions: { quorum: 'always' },
    effects: noEffects,
  },
} as const satisfies OperationTable;

export type DownloadOptions = OptionsOf<typeof preparationOperations.download_template.options> & {
  compression?: string | undefined;
};
