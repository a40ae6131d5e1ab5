import type { Random } from '../random.ts';

/** Returns an ID for a service state in the manager's format: 16 random bytes in unpadded base64. */
export function newUid(random: Random): string {
  return Buffer.from(random.hex(32), 'hex').toString('base64').replaceAll('=', '');
}
