import { PveError } from '../pveError.ts';
import { parseOptions } from '../world/propertyString.ts';
import { requirePrivileges, type WriteContext } from './writeContext.ts';

/** Throws unless the caller may use the USB and PCI devices of a configuration. */
export function requireDeviceAccess(context: WriteContext, config: ReadonlyMap<string, string>): void {
  for (const [key, value] of context.user === 'root@pam' ? [] : config) {
    if (key.startsWith('virtiofs'))
      requirePrivileges(context, {
        path: `/mapping/dir/${parseOptions(value, 'dirid').get('dirid')}`,
        privileges: ['Mapping.Use'],
      });
    const type = /^(?:host)?(usb|pci)\d+$/.exec(key)?.[1];
    if (type === undefined) continue;
    const options = parseOptions(value, 'host');
    if (options.has('mapping'))
      requirePrivileges(context, {
        path: `/mapping/${type}/${options.get('mapping')}`,
        privileges: ['Mapping.Use'],
      });
    else if (options.get('host') !== 'spice')
      throw new PveError(
        500,
        `only root can set '${key}' config for ${type === 'usb' ? 'real' : 'non-mapped'} devices\n`,
      );
  }
}
