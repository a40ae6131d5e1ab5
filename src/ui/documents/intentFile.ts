/** How an intent document is written down. */
export type IntentLanguage = 'yaml' | 'json';

/** Language of an intent document by its name; `null` for every other file. */
export function intentLanguageOf(fileName: string): IntentLanguage | null {
  const ending = /\.proxbox-intent\.(ya?ml|json)$/i.exec(fileName)?.[1]?.toLowerCase();
  if (ending === undefined) return null;
  return ending === 'json' ? 'json' : 'yaml';
}

/** Pattern of all intent documents, for file searches and language features. */
export const intentFileGlob = '**/*.proxbox-intent.{yaml,yml,json}';
