/**
 * A parsed Proxmox property string, `first,k=v,k=v`. The first part is the volume for a disk and `model=MAC` for a
 * network device.
 */
export interface PropertyString {
  /** The part without a key, or `null` if there is none. */
  readonly head: string | null;
  readonly pairs: ReadonlyMap<string, string>;
}

/** Splits a property string into its first part and its key-value pairs. */
export function parsePropertyString(text: string): PropertyString {
  let head: string | null = null;
  const pairs = new Map<string, string>();
  for (const part of text.split(',')) {
    const equals = part.indexOf('=');
    if (equals > 0) pairs.set(part.slice(0, equals), part.slice(equals + 1));
    else if (part !== '' && head === null) head = part;
  }
  return { head, pairs };
}

/** The inverse of {@link parsePropertyString}. */
export function formatPropertyString({ head, pairs }: PropertyString): string {
  return [...(head === null ? [] : [head]), ...[...pairs].map(([key, value]) => `${key}=${value}`)].join(',');
}
