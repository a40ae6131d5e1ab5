import { CST, Lexer, Parser } from 'yaml';

interface YamlLimits {
  readonly depth: number;
  /** The keys of one map. */
  readonly keys: number;
  /** The entries of all lists and maps together. */
  readonly items: number;
}

/** The parser needs about 1 KB for an item, so this many fit into a heap of 256 MB. */
export const maxYamlItems = 210_000;

/** The tokens that begin an item. An anchor, a tag or a directive costs as much. */
const itemTokens: ReadonlySet<CST.TokenType | null> = new Set([
  'seq-item-ind',
  'map-value-ind',
  'explicit-key-ind',
  'flow-seq-start',
  'flow-map-start',
  'comma',
  'anchor',
  'tag',
  'directive-line',
] as const);

/**
 * Finds where YAML first exceeds a limit, in linear time. A full parse recurses, compares all pairs of keys, and
 * needs several times the memory.
 */
export function findExceededLimit(
  text: string,
  { depth, keys, items }: YamlLimits,
): { readonly limit: keyof YamlLimits; readonly offset: number } | null {
  const parser = new Parser();
  let itemCount = 0;
  let isScalar = false;
  for (const token of new Lexer().lex(text)) {
    const { offset } = parser;
    // The text of a scalar follows its marker, and can look like any token.
    const type = isScalar ? null : CST.tokenType(token);
    isScalar = token === CST.SCALAR;
    for (const completed of parser.next(token)) if (completed.type === 'error') itemCount += 1;
    const node = parser.stack.at(-1);
    const isFlowMap = node?.type === 'flow-collection' && node.start.source === '{';
    // In braces, the comma has already counted the pair.
    if (itemTokens.has(type) && !(isFlowMap && type === 'map-value-ind')) itemCount += 1;
    if (itemCount > items) return { limit: 'items', offset };
    if (node === undefined || !('items' in node)) continue;
    // The stack starts with the document.
    if (parser.stack.length - 1 > depth) return { limit: 'depth', offset: node.offset };
    const isMap = isFlowMap || node.type === 'block-map';
    if (isMap && node.items[keys]?.key != null) return { limit: 'keys', offset: node.offset };
  }
  return null;
}
