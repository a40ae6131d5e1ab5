import { createHash } from 'node:crypto';
import * as vscode from 'vscode';
import { textName } from '../../ui/flows/readText.ts';
import type { TextSource } from '../../ui/host/textSource.ts';
import { serverTextSchema } from '../../ui/host/textSource.ts';
import { textSchemes } from '../documentSchemes.ts';

/** When the limit is exceeded, the oldest text can no longer be reopened. */
const maxStoredTexts = 100;

/** Maps read-only texts to URIs and back. The URI of a server's text holds its source, so it survives a reload. */
export class TextDocuments {
  readonly #stored = new Map<string, TextSource>();
  readonly #reload: (uri: vscode.Uri) => void;

  constructor(reload: (uri: vscode.Uri) => void) {
    this.#reload = reload;
  }

  /** Returns the URI of a text, and reloads its document if that is open. */
  prepare(source: TextSource): vscode.Uri {
    const path = `/${textName(source).replaceAll('/', ' ')}`;
    const uri = vscode.Uri.from({ scheme: textSchemes[source.kind], path, query: this.#queryFor(source) });
    this.#reload(uri);
    return uri;
  }

  sourceOf({ scheme, query }: vscode.Uri): TextSource | undefined {
    if (scheme === textSchemes.text) return this.#stored.get(query);
    if (scheme === textSchemes.journal) return { kind: 'journal', connectionId: query };
    try {
      return serverTextSchema.parse({
        ...JSON.parse(query),
        kind: Object.entries(textSchemes).find(([, name]) => name === scheme)?.[0],
      });
    } catch {
      return undefined;
    }
  }

  #queryFor(source: TextSource): string {
    if (source.kind === 'journal') return source.connectionId;
    if (source.kind !== 'text') return JSON.stringify(source);
    const hash = createHash('sha256').update(source.content).digest('hex');
    this.#stored.set(hash, source);
    for (const key of [...this.#stored.keys()].slice(0, -maxStoredTexts)) this.#stored.delete(key);
    return hash;
  }
}
