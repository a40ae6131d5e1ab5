import * as z from 'zod';
import { redactAnswer } from './redactAnswer.ts';
import { parsePveRows, pveFlag, pveNumber, pveText } from './values.ts';

const pveSnapshot = z.object({
  name: z.string().min(1),
  /** Epoch seconds. */
  snaptime: pveNumber,
  description: pveText,
  parent: pveText,
  vmstate: pveFlag,
  /** What Proxmox was doing with it when it stopped; `null` for a whole one. */
  snapstate: pveText,
});
export type PveSnapshot = z.infer<typeof pveSnapshot>;

/**
 * Snapshots of a guest (`/nodes/{node}/{type}/{vmid}/snapshot`) without the row `current`, which stands for the guest as it is
 * now, and without secrets in their descriptions; `null` when the data is no list.
 */
export function parseSnapshots(data: unknown): readonly PveSnapshot[] | null {
  return Array.isArray(data)
    ? parsePveRows(pveSnapshot, redactAnswer(data)).rows.filter(({ name }) => name !== 'current')
    : null;
}
