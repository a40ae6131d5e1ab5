/** The Proxmox tag of a guest with an open deletion request. Only the aggregator sets it. */
export const pendingTag = 'proxbox-pending-deletion';

/** Splits a Proxmox tag list, which may be separated by semicolons, commas or spaces. */
export function parseTags(text: string): string[] {
  return text.split(/[;, ]+/).filter((tag) => tag !== '');
}

/**
 * Returns the desired tags, with the pending-deletion tag exactly if the guest has it. An update neither sets nor
 * removes that tag.
 */
export function preservePendingTag(live: string, desired: string): string {
  const others = parseTags(desired).filter((tag) => tag !== pendingTag);
  return (parseTags(live).includes(pendingTag) ? [...others, pendingTag] : others).join(';');
}
