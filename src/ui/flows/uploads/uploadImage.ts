import { formatBytes } from '../../../base/format.ts';
import { joinSentences, plainText } from '../../../base/text.ts';
import { ServerRejectionError } from '../../../client/apiCaller.ts';
import { type LocalFile, LocalFileError } from '../../../client/localFile.ts';
import { uploadFile } from '../../../client/uploadFile.ts';
import { uploadValidationMessages } from '../../../contract/operate/optionValidationMessages.ts';
import {
  toUploadName,
  type Upload,
  type UploadRequest,
  uploadKindOf,
} from '../../../contract/operate/uploads.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { parseChecksum } from '../downloads/downloadFile.ts';
import { fetchFrom, promptForValue } from '../drafts/prompts.ts';
import type { FlowContext } from '../flowContext.ts';
import { type ClusterAccess, checkClusterAccess, confirmIfProtected } from '../operations/clusterAccess.ts';
import { pickMonitoredClusterId } from '../pickCluster.ts';
import { pickUploadStorage, storageLabel } from './pickUploadStorage.ts';
import { uploadHint } from './uploadHint.ts';
import { uploadProgressText } from './uploadProgress.ts';
import { uploadPromptMessages as messages } from './uploadPromptMessages.ts';
import { waitForStorages } from './waitForStorages.ts';

/** The user's choices, which survive a change of the file's name. */
interface Draft {
  readonly file: LocalFile;
  readonly clusterId: string;
  readonly filename: string;
  /** The row that selects or limits the storage. */
  readonly row: unknown;
}

const reportIntervalMs = 250;

/**
 * Uploads an ISO image, a container template or a disk image.
 *
 * @param argument a cluster, a node, a storage, or a file of the host
 */
export async function uploadImage(context: FlowContext, argument: unknown): Promise<void> {
  // A browser opens its file dialog only right after a click.
  const file = await context.host.pickUpload(argument).catch(explainFileError);
  if (file === undefined) return;
  if (file.sizeBytes === 0) throw new UserFacingError(uploadValidationMessages.empty());
  const dataLease = context.acquireData();
  try {
    await waitForStorages(context);
    const clusterId = await pickMonitoredClusterId(context, argument, messages.selectCluster());
    if (clusterId === undefined) return;
    await waitForStorages(context, clusterId);
    await confirmAndUpload(context, { file, clusterId, filename: toUploadName(file.name), row: argument });
  } finally {
    dataLease.dispose();
  }
}

async function confirmAndUpload(context: FlowContext, draft: Draft): Promise<void> {
  const { file, clusterId, filename } = draft;
  const title = messages.title();
  const kind = uploadKindOf(filename);
  if (kind === null) throw new UserFacingError(messages.unsupportedFile({ name: plainText(file.name, 80) }));
  const access = await checkClusterAccess(context, clusterId, title, kind.operation);
  if (access === null) return;
  const storage = await pickUploadStorage(context, clusterId, draft.row, { filename, content: kind.content });
  if (storage === undefined) return;
  const { cluster } = access;
  const placed = { ...draft, row: storage.rowId };
  const choice = await context.host.ask(
    `${title}?`,
    joinSentences(
      messages.summary({
        filename,
        size: formatBytes(file.sizeBytes),
        // A standalone host has the name of its node.
        storage: storage.node === cluster ? storage.name : storageLabel(storage),
        cluster,
      }),
      await uploadHint(file, filename).catch(explainFileError),
    ),
    { upload: messages.upload(), checksum: messages.withChecksum(), rename: messages.rename() },
  );
  if (choice === undefined) return;
  if (choice === 'rename') return rename(context, placed, messages.filename());
  const checksum =
    choice === 'checksum'
      ? await promptForValue(context, { title, prompt: messages.checksum() }, parseChecksum)
      : undefined;
  if (checksum === null || !(await confirmIfProtected(context, clusterId, title))) return;
  const target = { cluster, storage: storage.name, node: storage.node ?? undefined };
  try {
    const { state, message } = await send(context, access, file, {
      ...target,
      filename,
      checksum: checksum?.value,
    });
    context.runFinished.fire();
    const severity = state === 'succeeded' || state === 'cancelled' ? 'info' : 'error';
    void context.host.notify(severity, plainText(message ?? state, 600));
  } catch (error) {
    const cause = error instanceof UserFacingError ? error.cause : null;
    if (!(cause instanceof ServerRejectionError) || cause.reason !== 'file_exists') throw error;
    await rename(context, placed, cause.message);
  }
}

async function rename(context: FlowContext, draft: Draft, prompt: string): Promise<void> {
  const name = await promptForValue<string>(
    context,
    { title: messages.title(), prompt, value: draft.filename },
    (text) =>
      uploadKindOf(text.trim()) === null
        ? { error: uploadValidationMessages.invalidName() }
        : { value: text.trim() },
  );
  if (name !== null) await confirmAndUpload(context, { ...draft, filename: name.value });
}

function send(
  { host, clock }: FlowContext,
  access: ClusterAccess,
  file: LocalFile,
  request: Omit<UploadRequest, 'size_bytes'>,
): Promise<Upload> {
  return host.progress(
    messages.uploading({ filename: request.filename }),
    (report, onDidCancel) => {
      let isCanceled = false;
      let reported = { bytes: 0, atMs: Number.NEGATIVE_INFINITY };
      const cancellation = onDidCancel(() => {
        isCanceled = true;
      });
      const onProgress = (upload: Upload): void => {
        if (clock.monotonicMs() - reported.atMs < reportIntervalMs) return;
        const bytes = upload.received_bytes;
        report(uploadProgressText(upload, file.sizeBytes), (100 * (bytes - reported.bytes)) / file.sizeBytes);
        reported = { bytes, atMs: clock.monotonicMs() };
      };
      return fetchFrom(access, ({ call }) =>
        uploadFile(call, file, request, { clock, onProgress, isCanceled: () => isCanceled }).catch(
          explainFileError,
        ),
      ).finally(() => cancellation.dispose());
    },
    { cancellable: true, needsWindow: true },
  );
}

function explainFileError(error: unknown): never {
  throw error instanceof LocalFileError ? new UserFacingError(plainText(error.message, 600)) : error;
}
