import { formatBytes, formatPercent } from '../../../base/format.ts';
import type { Upload } from '../../../contract/operate/uploads.ts';
import { uploadPromptMessages as messages } from './uploadPromptMessages.ts';

/** Describes an upload that is in progress. */
export function uploadProgressText(
  { state, node, received_bytes: sentBytes }: Upload,
  sizeBytes: number,
): string {
  if (state === 'copying') return messages.copying({ node });
  return messages.progress({
    sent: formatBytes(sentBytes),
    size: formatBytes(sizeBytes),
    percent: formatPercent(sentBytes / sizeBytes),
  });
}
