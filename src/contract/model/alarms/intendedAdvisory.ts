/** The marks that declare a lasting advisory as intended, such as a guest that needs no backup. */

/** The kinds of advisories that can be marked for a guest. The mark of `noBackup` covers the others. */
export const intendedGuestKinds = [
  'noBackup',
  'backupsAtRisk',
  'backupOnSameHardware',
  'stoppedCopies',
] as const;

/** The kinds of advisories that can be marked. The last is marked for a whole cluster. */
export const intendedKinds = [...intendedGuestKinds, 'failureTolerance'] as const;
export type IntendedKind = (typeof intendedKinds)[number];

/** What a mark declares as intended. */
export interface IntendedAdvisory {
  readonly kind: IntendedKind;
  /** `null` for a whole cluster. */
  readonly vmid: number | null;
}

/** Returns the mark of an advisory. */
export function intendedMark({ kind, vmid }: IntendedAdvisory): { type: 'advisory'; name: string } {
  return { type: 'advisory', name: vmid === null ? kind : `${kind}:${vmid}` };
}

/** Reads a mark of {@link intendedMark}; `null` for any other. */
export function parseIntendedMark({ type, name }: { type: string; name: string }): IntendedAdvisory | null {
  const [, text, vmid] = /^(\w+)(?::([1-9]\d{2,8}))?$/.exec(name) ?? [];
  const kind = intendedKinds.find((each) => each === text);
  if (type !== 'advisory' || kind === undefined || isMarkedPerGuest(kind) !== (vmid !== undefined))
    return null;
  return { kind, vmid: vmid === undefined ? null : Number(vmid) };
}

/** Whether the mark of a kind names a guest. */
export function isMarkedPerGuest(kind: IntendedKind): boolean {
  return intendedGuestKinds.some((each) => each === kind);
}
