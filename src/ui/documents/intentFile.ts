/** Recognizes intent documents (YAML or JSON files that describe changes to guests) by their file names. */

/** The file format of an intent document. */
export type IntentLanguage = 'yaml' | 'json';

/** Returns the format of an intent document from its file name; `null` for any other file. */
export function intentLanguageOf(fileName: string): IntentLanguage | null {
  const extension = /\.proxbox-intent\.(ya?ml|json)$/i.exec(fileName)?.[1]?.toLowerCase();
  if (extension === undefined) return null;
  return extension === 'json' ? 'json' : 'yaml';
}

/** The glob that matches all intent documents, for file searches and language features. */
export const intentFileGlob = '**/*.proxbox-intent.{yaml,yml,json}';
