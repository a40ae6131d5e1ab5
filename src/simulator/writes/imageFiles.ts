import { allowedValues, type Rules, required, text } from '../parameters.ts';
import type { Volume } from '../world/volumes.ts';

/** What downloads and uploads of images and templates share. */

export const fileExtensions = {
  import: /.\.(?:ova|qcow2|raw|vmdk)$/,
  iso: /.\.(?:iso|img)$/i,
  vztmpl: /.\.tar(?:\.(?:gz|xz|zst|bz2))?$/i,
};

export const fileRules: Rules = {
  content: required(allowedValues('iso', 'vztmpl', 'import')),
  filename: required(text({ maxLength: 255 })),
  checksum: text(),
  'checksum-algorithm': allowedValues('md5', 'sha1', 'sha224', 'sha256', 'sha384', 'sha512'),
};

/** Removes the folder from a name, and replaces the characters that Proxmox does not keep. */
export function normalizeFilename(filename: string): string {
  return filename.replace(/^.*[/\\]/, '').replace(/[^\w.-]/g, '_');
}

/** Returns the volume of a new file. */
export function fileVolume(
  { storage, shared }: { readonly storage: string; readonly shared: boolean },
  node: string,
  {
    content,
    filename,
    sizeBytes,
  }: { content: keyof typeof fileExtensions; filename: string; sizeBytes: number },
  nowMs: number,
): Volume {
  return {
    volid: `${storage}:${content}/${filename}`,
    storage,
    content,
    sizeBytes,
    node: shared ? '' : node,
    format: content === 'iso' ? 'iso' : `${content === 'vztmpl' ? 't' : ''}${filename.split('.').at(-1)}`,
    vmid: null,
    parent: null,
    ctime: Math.floor(nowMs / 1000),
    allocatedBytes: sizeBytes,
  };
}
