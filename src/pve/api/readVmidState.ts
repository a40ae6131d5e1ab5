import { HttpFailure } from '../../http/httpFailure.ts';
import { pveApi } from './pveApi.ts';
import type { PveSource } from './reader.ts';

/**
 * Whether a guest has a VMID, and whether a new guest may take it. No guest has one that is `usedBefore` or `outOfRange`,
 * but the datacenter's option `next-id` forbids it. `unknown` is a refusal for another reason.
 */
export type VmidState = 'available' | 'inUse' | 'usedBefore' | 'outOfRange' | 'unknown';

/** Proxmox looks for a guest first, and applies the option only if there is none. */
const refusals: readonly (readonly [RegExp, VmidState])[] = [
  [/already (?:exists|in use)/, 'inUse'],
  [/was used before/, 'usedBefore'],
  [/of the next-id range/, 'outOfRange'],
];

/**
 * Asks Proxmox about a VMID. The answer includes the guests that the token cannot see. Rejects with `HttpFailure` if
 * there is no answer, and returns `null` if it is about another VMID.
 */
export async function readVmidState(source: PveSource, vmid: number): Promise<VmidState | null> {
  try {
    return (await pveApi.nextVmid.read(source, { vmid })) === vmid ? 'available' : null;
  } catch (error) {
    if (!(error instanceof HttpFailure) || error.code !== 'httpError' || error.httpStatus !== 400)
      throw error;
    return refusals.find(([pattern]) => pattern.test(error.message))?.[1] ?? 'unknown';
  }
}

/** Returns whether a state proves that no guest has the VMID. */
export function isVacant(state: VmidState | null): boolean {
  return state === 'available' || state === 'usedBefore' || state === 'outOfRange';
}
