import { PveError, parameterError } from '../pveError.ts';
import { parseAllocation } from '../world/guestDisks.ts';
import type { Options } from '../world/propertyString.ts';
import { StorageError, storageOf, type Volume, type VolumeStore } from '../world/volumes.ts';
import { requirePrivileges, type WriteContext } from './writeContext.ts';

/** Handles disks that are created from an image, as in `STORAGE:0,import-from=VOLID`. */

const requiredOptions: Readonly<Record<string, readonly string[]>> = {
  efidisk0: ['efitype', 'pre-enrolled-keys'],
  tpmstate0: ['version'],
};

/** Checks the syntax of an import, and the caller's access to its source. The source need not exist yet. */
export function checkImport(context: WriteContext, key: string, options: Options): void {
  const source = options.get('import-from');
  if (source === undefined) return;
  if (parseAllocation(options.get('file') ?? '')?.gib !== 0)
    throw parameterError({
      [key]: "'import-from' requires special syntax - use <storage ID>:0,import-from=<source>",
    });
  const missing = requiredOptions[key]?.find((option) => !options.has(option));
  if (missing !== undefined)
    throw parameterError({ [key]: `need to specify '${missing}' when using 'import-from'` });
  const storage = storageOf(source);
  if (storage === '') throw new PveError(500, 'Only root can pass arbitrary filesystem paths.\n');
  if (context.view.cluster.volumes.storage(storage) === undefined)
    throw new PveError(500, `storage '${storage}' does not exist\n`);
  const file = source.slice(storage.length + 1);
  const wrongContent = /^(backup|iso|snippets|vztmpl)\//.exec(file)?.[1];
  if (wrongContent !== undefined)
    throw parameterError({
      [key]: `${source} has wrong type '${wrongContent}' - needs to be 'images' or 'import'`,
    });
  const owner = /(?:^|\/)(?:base|vm)-(\d+)-[^/]+$/.exec(file)?.[1];
  if (/^import\/[\w.+=-]+\.(?:qcow2|raw|vmdk)$/.test(file))
    requirePrivileges(context, {
      path: `/storage/${storage}`,
      privileges: ['Datastore.AllocateSpace', 'Datastore.Audit'],
      any: true,
    });
  else if (owner !== undefined)
    requirePrivileges(context, { path: `/vms/${owner}`, privileges: ['VM.Clone'] });
  else throw new PveError(500, `unable to parse directory volume name '${file}'\n`);
}

/** Returns the volume that a disk is imported from, if any. Throws {@link StorageError} if the node lacks it. */
export function importSource(volumes: VolumeStore, node: string, options: Options): Volume | undefined {
  const source = options.get('import-from');
  if (source === undefined) return undefined;
  const volume = volumes.find(node, source);
  if (volume !== undefined) return volume;
  const [storage = '', file = ''] = source.split(':');
  throw new StorageError(
    file.startsWith('import/')
      ? `failed to stat '${volumes.storage(storage)?.configuration.path ?? ''}/${file}'`
      : `cannot import from '${source}' - could not get size of ${source}`,
  );
}
