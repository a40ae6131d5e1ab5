import { HttpFailure } from '../../../src/http/httpFailure.ts';
import type { TokenPermission } from '../../../src/simulator/auth.ts';
import type { Step } from '../alarmLifecycle/scenario.ts';
import type { Site } from '../alarmLifecycle/site.ts';
import { type Degradation, type ReaderName, readerOf } from '../degradedResponses/degrader.ts';
import type { RefusalSite } from './refusalSite.ts';

/** The ways to give a guard less information. */

/** `apply` withholds information, and returns the function that provides it again. */
export type Withholding = readonly [title: string, apply: () => () => void];

/** The privileges by which Proxmox filters its lists. */
const filteringPrivileges = ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', 'Pool.Audit', 'VM.Backup'];

/** Fails each of these requests by itself. */
export function failedReads(site: Site, paths: readonly string[]): Withholding[] {
  return paths.flatMap((path) => {
    const reader = readerOf(path);
    return reader === undefined ? [] : [degrade(site, { reader, mode: 'failed', path })];
  });
}

/** Degrades each endpoint that these requests use. */
export function degradedReaders(
  site: Site,
  paths: readonly string[],
  modes: readonly Degradation['mode'][],
): Withholding[] {
  const readers = new Set(paths.map(readerOf));
  return site.degrader
    .degradations()
    .filter(({ reader, mode }) => readers.has(reader) && modes.includes(mode))
    .map((degradation) => degrade(site, degradation));
}

/** Without these, a response describes a harmless cluster. A backup's type and VMID then come from its name. */
const defaultedFields =
  /^(?:snapshots .* snapstate|resources .* (?:hastate|pool)|.* (?:enabled|protected|prune-backups|keep-\w+)|options .*|storageContent .* (?:subtype|vmid|state))$/;

/** Omits each field of the endpoints that these requests use. */
export function omittedFields(site: Site, paths: readonly string[]): Withholding[] {
  return degradedReaders(site, paths, ['missingField']).filter(([title]) => !defaultedFields.test(title));
}

/** Takes one privilege or one path from the token, which keeps its other privileges for changes. */
export async function filteringTokens(site: RefusalSite): Promise<Withholding[]> {
  const original = site.permissions;
  const granted = original ?? (await allPermissions(site));
  return [...filteringPrivileges, '/vms', '/storage', '/nodes'].map((lost) => [
    `token without ${lost}`,
    () => {
      site.setPermissions(without(granted, lost));
      return () => site.setPermissions(original);
    },
  ]);
}

/** Gives the token everything except these privileges and paths. */
export const revoke =
  (...lost: string[]): Step =>
  async (site) =>
    site.setPermissions(lost.reduce(without, await allPermissions(site)));

/** Lets the token see only these guests. */
export const showOnly =
  (...vmids: number[]): Step =>
  async (site) =>
    site.setPermissions([
      ...without(await allPermissions(site), 'VM.Audit'),
      ...vmids.map((vmid) => ({ path: `/vms/${vmid}`, privileges: ['VM.Audit'] })),
    ]);

/** Fails an endpoint from now on, for the paths that match. */
export const failRead =
  (reader: ReaderName, pattern = /./): Step =>
  (site) =>
    site.responseEdits.set(reader, (data, path) => {
      if (!pattern.test(path)) return data;
      throw new HttpFailure('httpError', 'simulator', 'internal error', { httpStatus: 500 });
    });

function degrade({ degrader }: Site, degradation: Degradation): Withholding {
  return [
    Object.values(degradation).join(' '),
    () => {
      degrader.current = degradation;
      return () => {
        degrader.current = null;
      };
    },
  ];
}

let allPrivileges: string[] | undefined;

async function allPermissions({ operatorApi }: Site): Promise<TokenPermission[]> {
  allPrivileges ??= Object.keys(((await operatorApi.get('/access/permissions')) as { '/': object })['/']);
  return [{ path: '/', privileges: [...allPrivileges, 'VM.Monitor', 'VM.GuestAgent.Audit'] }];
}

function without(granted: readonly TokenPermission[], lost: string): TokenPermission[] {
  return lost.startsWith('/')
    ? [...granted, { path: lost, privileges: [] }]
    : granted.map(({ path, privileges }) => ({
        path,
        privileges: privileges.filter((name) => name !== lost),
      }));
}
