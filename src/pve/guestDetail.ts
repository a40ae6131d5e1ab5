import * as z from 'zod';
import { redactFreeText, redactSettings } from '../base/freeText.ts';
import { isSecretName } from '../base/secretWords.ts';
import { pveFlag, pveKeyNumber, pveNumber, pveText } from './values.ts';

/** Point of `/nodes/{node}/{type}/{vmid}/rrddata`; a gap lacks its figures. */
export const pveRrdPoint = z.object({
  time: pveKeyNumber,
  cpu: pveNumber,
  mem: pveNumber,
  maxmem: pveNumber,
});

/** What we use of `/nodes/{node}/{type}/{vmid}/status/current`. */
export const pveGuestStatus = z.object({
  status: pveText,
  /** What QEMU says: a paused machine runs, as far as its process is concerned. */
  qmpstatus: pveText,
  name: pveText,
  lock: pveText,
  template: pveFlag,
  ha: z.object({ managed: pveFlag }).nullable().catch(null).default(null),
  uptime: pveNumber,
  cpu: pveNumber,
  cpus: pveNumber,
  mem: pveNumber,
  maxmem: pveNumber,
  maxdisk: pveNumber,
});
export type PveGuestStatus = z.infer<typeof pveGuestStatus>;

/**
 * Keys whose values are secrets or may be: cloud-init's `cipassword` and `sshkeys`, and `env`, the environment that a
 * container from an application image is started with (PVE 9.1). `keyboard` is not one of them.
 */
const isSecretConfigKey = (key: string): boolean => isSecretName(key) || /^env$|keys?\d*$/i.test(key);

/** Guest configuration as texts, without the keys that hold secrets; secrets inside other values are blacked out. */
export function readableConfig(config: unknown): Record<string, string> | null {
  if (typeof config !== 'object' || config === null || Array.isArray(config)) return null;
  return Object.fromEntries(
    Object.entries(config)
      .filter(
        ([key, value]) => !isSecretConfigKey(key) && ['string', 'number', 'boolean'].includes(typeof value),
      )
      .map(([key, value]) => [key, (key === 'description' ? redactFreeText : redactSettings)(String(value))]),
  );
}
