import { Lexer, Parser } from 'yaml';

interface YamlLimits {
  readonly depth: number;
  /** The keys of one map. */
  readonly keys: number;
}

/** Finds where YAML first exceeds a limit, in linear time. A full parse recurses, and compares all pairs of keys. */
export function findExceededLimit(
  text: string,
  { depth, keys }: YamlLimits,
): { readonly limit: keyof YamlLimits; readonly offset: number } | null {
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    const node = parser.stack.at(-1);
    if (node === undefined || !('items' in node)) continue;
    // The stack starts with the document.
    if (parser.stack.length - 1 > depth) return { limit: 'depth', offset: node.offset };
    const isMap = node.type === 'flow-collection' ? node.start.source === '{' : node.type === 'block-map';
    if (isMap && node.items[keys]?.key != null) return { limit: 'keys', offset: node.offset };
  }
  return null;
}
