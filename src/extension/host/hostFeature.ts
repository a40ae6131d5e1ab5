import * as vscode from 'vscode';
import { Emitter } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { DisposableStore } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import { registerCommand } from '../commands/commandRegistry.ts';
import { textSchemes } from '../documentSchemes.ts';
import type { Services } from '../services.ts';
import type { EditorHost, HostParts } from './editorHost.ts';

/** The part of package.json that declares the commands. */
export interface CommandManifest {
  readonly contributes: { readonly commands: readonly { readonly command: string }[] };
}

/** Registers the commands and the read-only documents. Flows and pages are loaded when the first one is needed. */
export class HostFeature implements Disposable {
  readonly load: () => Promise<EditorHost>;
  readonly #disposables = new DisposableStore();

  constructor(services: Services, parts: HostParts, manifest: CommandManifest) {
    const textChanged = this.#disposables.add(new Emitter<vscode.Uri>());
    this.load = loadOnce(async () => {
      const [{ createEditorHost }] = await Promise.all([import('./editorHost.ts'), services.registry.ready]);
      return this.#disposables.add(await createEditorHost(services, parts, (uri) => textChanged.fire(uri)));
    });
    for (const { command } of manifest.contributes.commands)
      this.#disposables.add(
        registerCommand(command, services.logger, async (argument, selection) => {
          const handler = (await this.load()).commands.get(command);
          if (handler === undefined) throw new Error(`${command} has no handler`);
          await handler(argument, selection);
        }),
      );
    for (const scheme of Object.values(textSchemes))
      this.#disposables.add(
        vscode.workspace.registerTextDocumentContentProvider(scheme, {
          onDidChange: textChanged.event,
          provideTextDocumentContent: async (uri) => (await this.load()).readDocument(uri),
        }),
      );
  }

  dispose(): void {
    this.#disposables.dispose();
  }
}
