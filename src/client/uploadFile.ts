import { type Clock, delay } from '../base/clock.ts';
import type { RouteCaller } from '../contract/http/routeCall.ts';
import {
  maxUploadPartBytes,
  type Upload,
  type UploadRequest,
  uploadRoutes,
} from '../contract/operate/uploads.ts';
import { longTimeoutMs, ServerRejectionError } from './apiCaller.ts';
import { ClientError } from './clientError.ts';
import type { LocalFile } from './localFile.ts';

/** Sends a file to a storage through an aggregator. */

export interface UploadObserver {
  readonly clock: Clock;
  onProgress(upload: Upload): void;
  isCanceled(): boolean;
}

/** Parts grow and shrink to take about this long, so that progress and cancellation stay prompt on a slow link. */
const partDurationMs = 1_000;
const minPartBytes = 32 * 1024;
const pollIntervalMs = 1_000;
const retryLimitMs = 80_000;

/**
 * Uploads a file, and resolves to its final state, which may be a failure. Rejects like `call` if the upload is refused
 * or the aggregator stays unreachable, and with `LocalFileError`.
 */
export async function uploadFile(
  call: RouteCaller,
  file: LocalFile,
  request: Omit<UploadRequest, 'size_bytes'>,
  { clock, onProgress, isCanceled }: UploadObserver,
): Promise<Upload> {
  const body = { ...request, size_bytes: file.sizeBytes };
  let upload = await call(uploadRoutes.start, { body, timeoutMs: longTimeoutMs });
  const params = { upload_id: upload.upload_id };
  let partBytes = minPartBytes;
  let polls = 0;

  async function advance({ state, received_bytes: offset }: Upload): Promise<Upload> {
    if (state === 'receiving' && isCanceled()) return call(uploadRoutes.cancel, { params });
    if (offset === file.sizeBytes) {
      polls += 1;
      await delay(clock, Math.min(pollIntervalMs, polls * 100));
      return call(uploadRoutes.read, { params });
    }
    const bytes = await file.read(offset, Math.min(partBytes, file.sizeBytes - offset));
    return call(uploadRoutes.sendPart, { params, query: { offset }, bytes });
  }

  let respondedAtMs = clock.monotonicMs();
  while (upload.state === 'receiving' || upload.state === 'copying') {
    onProgress(upload);
    const wasCanceled = isCanceled();
    try {
      upload = await advance(upload);
      const factor = clock.monotonicMs() - respondedAtMs < partDurationMs ? 2 : 0.5;
      partBytes = Math.max(minPartBytes, Math.min(maxUploadPartBytes, partBytes * factor));
      respondedAtMs = clock.monotonicMs();
    } catch (error) {
      if (!isTransient(error) || wasCanceled || clock.monotonicMs() - respondedAtMs > retryLimitMs) {
        await call(uploadRoutes.cancel, { params }).catch(() => undefined);
        throw error;
      }
      partBytes = minPartBytes;
      await delay(clock, pollIntervalMs);
    }
  }
  return upload;
}

function isTransient(error: unknown): boolean {
  if (error instanceof ServerRejectionError) return error.status >= 500;
  if (!(error instanceof ClientError)) return false;
  const status = error.fleetError.httpStatus;
  return status === null || status === 408 || status === 429 || status >= 500;
}
