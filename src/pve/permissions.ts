import { isRow } from './values.ts';

/** Privileges by path. The value indicates whether the privilege propagates to subpaths. */
export type PvePermissions = ReadonlyMap<string, ReadonlyMap<string, boolean>>;

/** Parses the caller's privileges from `/access/permissions`. Returns `null` if the data is invalid. */
export function parsePermissions(data: unknown): PvePermissions | null {
  if (!isRow(data)) return null;
  return new Map(
    Object.entries(data).flatMap(([path, privileges]) =>
      isRow(privileges)
        ? [[path, new Map(Object.entries(privileges).map(([name, flag]) => [name, isSet(flag)]))]]
        : [],
    ),
  );
}

function isSet(flag: unknown): boolean {
  return flag === 1 || flag === '1' || flag === true;
}
