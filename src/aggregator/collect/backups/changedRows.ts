/** Returns the rows to write, by VMID, and `null` for each one to remove. An unchanged row is the same object. */
export function changedRows<Row>(
  stored: ReadonlyMap<number, Row | undefined>,
  current: ReadonlyMap<number, Row>,
): Map<number, Row | null> {
  const changes = new Map<number, Row | null>();
  for (const [vmid, row] of current) if (stored.get(vmid) !== row) changes.set(vmid, row);
  for (const vmid of stored.keys()) if (!current.has(vmid)) changes.set(vmid, null);
  return changes;
}
