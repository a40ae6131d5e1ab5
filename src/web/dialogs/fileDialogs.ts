import { type LocalFile, LocalFileError } from '../../client/localFile.ts';
import { uploadExtensions } from '../../contract/operate/uploads.ts';
import type { Host } from '../../ui/host/host.ts';

/** Asks for a file, and reads it. */
export async function openFile(formats: readonly string[]): ReturnType<Host['openFile']> {
  const file = await selectFile(formats);
  return file && { name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) };
}

/** Asks for an image or a template. The browser itself refuses to read a file that has changed since. */
export async function pickUpload(): Promise<LocalFile | undefined> {
  const file = await selectFile(uploadExtensions);
  if (file === undefined) return undefined;
  return {
    name: file.name,
    sizeBytes: file.size,
    async read(offset, length) {
      try {
        return new Uint8Array(await file.slice(offset, offset + length).arrayBuffer());
      } catch (error) {
        throw new LocalFileError(file.name, error);
      }
    },
  };
}

async function selectFile(formats: readonly string[]): Promise<File | undefined> {
  const input = document.createElement('input');
  input.type = 'file';
  input.accept = formats.map((format) => `.${format}`).join();
  await new Promise((resolve) => {
    input.addEventListener('change', resolve);
    input.addEventListener('cancel', resolve);
    input.click();
  });
  return input.files?.[0];
}
