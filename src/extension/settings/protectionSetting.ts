import { type ProtectionLevel, protectionLevels } from '../../ui/changes/applyConfirmation.ts';
import { setUserValue, userValue } from './userValue.ts';

/**
 * How much is asked before a cluster is changed. Only the user's own value counts, so a folder can lower nothing; a word
 * that is no level reads as the strictest, a cluster that is not named as `guarded`.
 */
export function protectionOf(clusterId: string): ProtectionLevel {
  const value = levels()[settingKey(clusterId)];
  if (value === undefined) return 'guarded';
  return protectionLevels.find((level) => level === value) ?? 'protected';
}

export async function setProtection(clusterId: string, level: ProtectionLevel): Promise<void> {
  const next = { ...levels(), [settingKey(clusterId)]: level };
  await setUserValue('protection', next);
}

/** `demo.prod`: connection and cluster key. */
function settingKey(clusterId: string): string {
  return clusterId.slice('cluster:'.length);
}

function levels(): Readonly<Record<string, unknown>> {
  const value = userValue('protection');
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? { ...value } : {};
}
