/** Parses and formats Proxmox property strings and sizes. */

/**
 * A parsed Proxmox property string, `first,key=value,…`, in its original order. The optional unnamed first part is
 * stored under the format's default key.
 */
export type Options = Map<string, string>;

/** Parses a property string. Parts without `=` belong to `defaultKey`. */
export function parseOptions(text: string, defaultKey: string): Options {
  const options: Options = new Map();
  for (const part of text.split(',')) {
    if (part === '') continue;
    const separatorIndex = part.indexOf('=');
    if (separatorIndex === -1) options.set(defaultKey, part);
    else options.set(part.slice(0, separatorIndex), part.slice(separatorIndex + 1));
  }
  return options;
}

/** Formats a property string as Proxmox does: the default part first, then the others sorted by name. */
export function formatPropertyString(options: Options, defaultKey: string): string {
  const first = options.get(defaultKey);
  const named = [...options].filter(([key]) => key !== defaultKey).sort(([a], [b]) => (a < b ? -1 : 1));
  return [...(first === undefined ? [] : [first]), ...named.map(([key, value]) => `${key}=${value}`)].join(
    ',',
  );
}

const units: Readonly<Record<string, number>> = { K: 1024, M: 1024 ** 2, G: 1024 ** 3, T: 1024 ** 4 };

/** Parses a size such as `32G`, `512M` or `1.5T` into bytes. A bare number is bytes. Returns `null` if invalid. */
export function parseSize(text: string): number | null {
  const match = /^(\d+(?:\.\d+)?)([KMGT])?$/.exec(text);
  if (match === null) return null;
  return Math.floor(Number(match[1]) * (units[match[2] ?? ''] ?? 1));
}

/** Formats a size in its shortest exact form, as in guest configurations. */
export function formatSize(bytes: number): string {
  for (const unit of ['T', 'G', 'M', 'K'] as const) {
    const size = units[unit] ?? 1;
    if (bytes >= size && bytes % size === 0 && !(unit === 'T' && bytes < 10 * size))
      return `${bytes / size}${unit}`;
  }
  return String(bytes);
}
