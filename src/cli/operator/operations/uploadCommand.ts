import { systemClock } from '../../../base/clock.ts';
import { formatBytes } from '../../../base/format.ts';
import { type LocalFile, LocalFileError } from '../../../client/localFile.ts';
import { openLocalFile } from '../../../client/openLocalFile.ts';
import { uploadFile } from '../../../client/uploadFile.ts';
import { downloadInputs } from '../../../contract/operate/downloads.ts';
import {
  downloadMessages,
  uploadValidationMessages,
} from '../../../contract/operate/optionValidationMessages.ts';
import {
  toUploadName,
  type Upload,
  type UploadRequest,
  uploadKindOf,
} from '../../../contract/operate/uploads.ts';
import { uploadHint } from '../../../ui/flows/uploads/uploadHint.ts';
import { uploadProgressText } from '../../../ui/flows/uploads/uploadProgress.ts';
import { uploadPromptMessages } from '../../../ui/flows/uploads/uploadPromptMessages.ts';
import { CommandError, printNotes, UsageError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { confirmOnCluster } from '../common/confirmOnCluster.ts';
import { defineCommand, withCluster, withYes } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, showProgress } from '../common/output.ts';
import { clusterOfNodes } from '../common/targets.ts';

interface Options {
  readonly node?: string;
  readonly filename?: string;
  readonly checksum?: string;
}

/** Uploads an image or a template. Ctrl+C cancels it. */
export const uploadCommand = defineCommand<Options>(
  (command) =>
    withYes(withCluster(command))
      .argument('<FILE>')
      .argument('<STORAGE>')
      .option('--node <NODE>', messages.storageNodeOption())
      .option('--filename <NAME>', messages.uploadNameOption())
      .option('--checksum <HEX>', messages.uploadChecksumOption()),
  async (server, [path = '', storage = ''], options) => {
    const file = await openLocalFile(path).catch(explainFileError);
    const { node, checksum, filename = toUploadName(file.name) } = options;
    if (uploadKindOf(filename) === null)
      throw new UsageError(
        options.filename === undefined
          ? uploadPromptMessages.unsupportedFile({ name: filename })
          : uploadValidationMessages.invalidName(),
      );
    if (file.sizeBytes === 0) throw new UsageError(uploadValidationMessages.empty());
    if (!downloadInputs.checksum.optional().safeParse(checksum).success)
      throw new UsageError(downloadMessages.invalidChecksum());
    const cluster = await clusterOfNodes(server, node === undefined ? [] : [node], options.cluster);
    const summary = uploadPromptMessages.summary({
      filename,
      size: formatBytes(file.sizeBytes),
      storage: node === undefined ? storage : uploadPromptMessages.localStorage({ storage, node }),
      cluster,
    });
    const hint = await uploadHint(file, filename).catch(explainFileError);
    if (hint !== null) printNotes(hint);
    await confirmOnCluster(server, cluster, uploadPromptMessages.upload(), [summary], options);
    const upload = await send(server, file, { cluster, storage, node, filename, checksum });
    printResult(options, upload, () => [upload.message ?? upload.state]);
    if (upload.state === 'succeeded') return exitCodes.ok;
    return upload.state === 'failed' || upload.state === 'cancelled'
      ? exitCodes.incomplete
      : exitCodes.unknown;
  },
);

async function send(
  { call }: ServerConnection,
  file: LocalFile,
  request: Omit<UploadRequest, 'size_bytes'>,
): Promise<Upload> {
  let isCanceled = false;
  const cancel = (): void => {
    isCanceled = true;
  };
  process.once('SIGINT', cancel).once('SIGTERM', cancel);
  try {
    return await uploadFile(call, file, request, {
      clock: systemClock,
      onProgress: (upload) => showProgress(uploadProgressText(upload, file.sizeBytes)),
      isCanceled: () => isCanceled,
    }).catch(explainFileError);
  } finally {
    process.off('SIGINT', cancel).off('SIGTERM', cancel);
    showProgress('');
  }
}

function explainFileError(error: unknown): never {
  throw error instanceof LocalFileError ? new CommandError(error.message) : error;
}
