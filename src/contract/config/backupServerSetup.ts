import { groupBy } from '../../base/groupBy.ts';
import type { StorageSite } from '../model/storage/backupCopy.ts';
import { backupServerConfigSchema, defaultPbsPort } from './backupServerConfig.ts';

/** What the editor and the command line share when they add a backup server. */

/** A backup server that clusters use. */
export interface SuggestedServer {
  readonly url: string;
  /** The certificate that the clusters trust. */
  readonly fingerprint: string | null;
  readonly clusters: readonly string[];
}

/** Converts a host name, or an address from the browser, to a server's URL. Returns `null` for anything else. */
export function toBackupServerUrl(text: string): string | null {
  const [, scheme = 'https://', rest = ''] = /^(https?:\/\/)?([^/?#]*)/i.exec(text.trim()) ?? [];
  const host = /^[^[]*:.*:/.test(rest) ? `[${rest}]` : rest;
  const url = `${scheme}${host}${/:\d+$/.test(host) ? '' : `:${defaultPbsPort}`}`.toLowerCase();
  return !/\s/.test(host) && backupServerConfigSchema.shape.url.safeParse(url).success ? url : null;
}

/** Returns each backup server of these storages once. */
export function suggestBackupServers(
  storages: readonly (StorageSite & { readonly cluster: string })[],
): SuggestedServer[] {
  const byUrl = groupBy(
    storages.filter(({ type }) => type === 'pbs'),
    ({ address, port }) => toBackupServerUrl(address ?? '')?.replace(/\d+$/, String(port ?? defaultPbsPort)),
  );
  return [...byUrl].flatMap(([url, uses]) =>
    url === undefined
      ? []
      : {
          url,
          fingerprint: uses.find(({ fingerprint }) => fingerprint !== null)?.fingerprint ?? null,
          clusters: [...new Set(uses.map(({ cluster }) => cluster))],
        },
  );
}

/** Derives an unused name from a server's host name. */
export function suggestServerName(url: string, existing: readonly { readonly name: string }[]): string {
  const base = /\/\/([a-z][\w-]{0,50})/.exec(url)?.[1] ?? 'pbs';
  let name = base;
  for (let count = 2; existing.some((server) => server.name === name); count++) name = `${base}-${count}`;
  return name;
}

/** Returns whether a certificate is the one that the clusters trust for a server. */
export function isSuggestedCertificate(
  suggestion: SuggestedServer | undefined,
  fingerprint: string,
): boolean {
  return suggestion?.fingerprint?.toLowerCase() === fingerprint.toLowerCase();
}
