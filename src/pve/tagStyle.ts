import { parsePropertyString } from '../base/propertyString.ts';
import { isJsonObject } from './values.ts';

/**
 * Returns the custom tag colors (`rrggbb`) by tag from the datacenter options (`/cluster/options`). `tag-style` can
 * be an object or a property string.
 */
export function parseTagColors(options: unknown): ReadonlyMap<string, string> {
  const style = isJsonObject(options) ? options['tag-style'] : null;
  const map = isJsonObject(style)
    ? style['color-map']
    : parsePropertyString(String(style)).pairs.get('color-map');
  return new Map(
    (typeof map === 'string' ? map.split(';') : []).flatMap((entry): [string, string][] => {
      const [, tag, color] = /^([^:]+):([0-9a-f]{6})(?::|$)/i.exec(entry) ?? [];
      return tag === undefined || color === undefined ? [] : [[tag, color.toLowerCase()]];
    }),
  );
}
