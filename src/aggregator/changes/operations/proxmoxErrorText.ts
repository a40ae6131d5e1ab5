import { changeServiceMessages } from '../changeServiceMessages.ts';
import { operationStepMessages } from './operationStepMessages.ts';

/** Formats Proxmox errors for operation results. */

/** Proxmox's error when a backup without pruning would exceed the retention of its storage. */
export const backupLimitPattern = /There is a max backup limit/;

/** Advice for Proxmox errors that do not say what to do. */
const hints: readonly (readonly [RegExp, string])[] = [
  [/^can't lock file '.*lock-\d+\.conf'/, operationStepMessages.hintConfigLocked()],
  [backupLimitPattern, operationStepMessages.hintBackupLimit()],
  [/Wide character/, operationStepMessages.hintWideCharacter()],
  [/^No wake on LAN MAC address defined/, operationStepMessages.hintWakeOnLan()],
];

/** Quotes a Proxmox error as a sentence, followed by advice if there is any. */
export function formatProxmoxError(error: string): string {
  const quoted = changeServiceMessages.proxmoxError({ error: error.replace(/(?<![.!\s])[.!\s]+$/, '') });
  const hint = hints.find(([pattern]) => pattern.test(error))?.[1];
  return hint === undefined ? quoted : `${quoted} ${hint}`;
}
