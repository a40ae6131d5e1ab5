import { systemClock } from '../../src/base/clock.ts';
import { CommandError } from '../../src/cli/commandLine.ts';
import { withTarget } from '../../src/cli/serverConnection.ts';
import type { LocalFile } from '../../src/client/localFile.ts';
import { uploadFile } from '../../src/client/uploadFile.ts';
import type { Upload, UploadRequest } from '../../src/contract/operate/uploads.ts';

/** Returns a file in which a lost or repeated part changes the checksum. */
export function patternFile(sizeBytes: number, name = 'test.iso'): LocalFile {
  const period = (offset: number) => Uint8Array.from({ length: 251 }, (_, index) => (offset + index) % 251);
  return { name, sizeBytes, read: async (offset, length) => Buffer.alloc(length, period(offset)) };
}

/** Returns a file that runs an action once, while half of it has been sent. */
export function withHalfwayAction(file: LocalFile, action: () => unknown): LocalFile {
  let done: Promise<unknown> | undefined;
  return {
    ...file,
    async read(offset, length) {
      if (offset >= file.sizeBytes / 2) done ??= Promise.resolve(action());
      await done;
      return file.read(offset, length);
    },
  };
}

/** Uploads a file with the product's client. A refusal rejects with the `ServerRejectionError`. */
export function uploadTo(
  url: string,
  key: string,
  file: LocalFile,
  request: Omit<UploadRequest, 'size_bytes'>,
  cancelAtBytes = Number.POSITIVE_INFINITY,
): Promise<Upload> {
  let sentBytes = 0;
  return withTarget({ url, key }, ({ call }) =>
    uploadFile(call, file, request, {
      clock: systemClock,
      onProgress(upload) {
        sentBytes = upload.received_bytes;
      },
      isCanceled: () => sentBytes >= cancelAtBytes,
    }),
  ).catch((error: Error) => Promise.reject(error instanceof CommandError ? error.cause : error));
}
