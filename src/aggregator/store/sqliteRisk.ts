import { compareNatural } from '../../base/text.ts';
import { storeMessages } from './storeMessages.ts';

/** The fix is in SQLite 3.51.3, and was backported to 3.44.6 and 3.50.7. */
const backports = /^3\.(?:44\.[6-9]|50\.[7-9])$/;

/**
 * Returns a warning if this SQLite can corrupt a file when one process writes during the checkpoint of another;
 * otherwise `null`.
 */
export function sqliteRisk(
  { node, sqlite }: Readonly<Record<string, string | undefined>> = process.versions,
): string | null {
  if (sqlite === undefined || backports.test(sqlite) || compareNatural(sqlite, '3.51.3') >= 0) return null;
  return storeMessages.sqliteCanCorrupt({ sqlite, node: node ?? '' });
}
