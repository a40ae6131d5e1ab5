/** The file format of an intent document. */
export type IntentLanguage = 'yaml' | 'json';

/** Returns the format of an intent document from its file name; `null` for any other file. */
export function intentLanguageOf(fileName: string): IntentLanguage | null {
  const ending = /\.proxbox-intent\.(ya?ml|json)$/i.exec(fileName)?.[1]?.toLowerCase();
  if (ending === undefined) return null;
  return ending === 'json' ? 'json' : 'yaml';
}

/** The glob that matches all intent documents, for file searches and language features. */
export const intentFileGlob = '**/*.proxbox-intent.{yaml,yml,json}';
