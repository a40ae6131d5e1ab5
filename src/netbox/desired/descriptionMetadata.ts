import { isRecord, parseJson } from '../../base/parseJson.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { splitNotes } from './notes.ts';

/** Parses the `netbox-metadata` block in a guest's notes. */

/** The `netbox-metadata` block of a guest's notes. */
export interface DescriptionMetadata {
  /** NetBox IDs by field of the virtual machine. */
  readonly ids: ReadonlyMap<string, number>;
  /** Parse errors. Valid entries still apply. */
  readonly errors: readonly string[];
}

/** Parses the last `netbox-metadata` block of a guest's notes: a JSON object whose values are NetBox IDs. */
export function parseDescriptionMetadata(notes: string | null): DescriptionMetadata {
  const { metadata, isUnclosed } = splitNotes(notes);
  const ids = new Map<string, number>();
  const errors = isUnclosed ? [netboxFindingMessages.metadataUnclosed()] : [];
  if (metadata === null) return { ids, errors };
  const block = parseJson(metadata) ?? null;
  if (!isRecord(block)) return { ids, errors: [...errors, netboxFindingMessages.metadataNotObject()] };
  for (const [key, value] of Object.entries(block)) {
    if (typeof value === 'number' && Number.isSafeInteger(value) && value > 0) ids.set(key, value);
    else errors.push(netboxFindingMessages.metadataNotId({ key: key.slice(0, 40) }));
  }
  return { ids, errors };
}
