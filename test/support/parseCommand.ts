export type Options = Record<string, string>;

/** Splits a simple command into words and `--name value` pairs. Returns `null` for other syntax, or a placeholder. */
export function parseCommand(line: string): { words: string[]; options: Options } | null {
  const parts = line.replace(/ 2>\/dev\/null(?: \|\| .*echo '[^']*')?$/, '').match(/'[^']*'|\S+/g) ?? [];
  if (parts.some((part) => !part.startsWith("'") && /[|;&<>$`'"]|^(?:--)?[A-Z]{3,}(?:$|,)/.test(part)))
    return null;
  const rest = parts.map((part) => part.replace(/^'|'$/g, ''));
  const words: string[] = [];
  const options: Options = {};
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith('--')) words.push(word);
    else options[word.slice(2)] = rest[0]?.startsWith('--') ? '1' : (rest.shift() ?? '1');
  }
  return { words, options };
}
