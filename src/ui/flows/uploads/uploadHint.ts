import type { LocalFile } from '../../../client/localFile.ts';
import { uploadKindOf } from '../../../contract/operate/uploads.ts';
import { uploadPromptMessages as messages } from './uploadPromptMessages.ts';

const qcowMagic = 'QFI\u00fb';

/** Returns a warning if a file's name would make Proxmox store it as something that it is not. Rejects with `LocalFileError`. */
export async function uploadHint(file: LocalFile, filename: string): Promise<string | null> {
  const content = uploadKindOf(filename)?.content;
  if (content === 'vztmpl' && filename.startsWith('vzdump-')) return messages.backupAsTemplate();
  if (content !== 'iso' || file.sizeBytes < qcowMagic.length) return null;
  return String.fromCharCode(...(await file.read(0, qcowMagic.length))) === qcowMagic
    ? messages.diskAsIso()
    : null;
}
