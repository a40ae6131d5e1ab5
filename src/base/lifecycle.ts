/** Types and helpers for releasing resources. */

/** An object that holds a resource until it is disposed. Structurally compatible with `vscode.Disposable`. */
export interface Disposable {
  dispose(): void;
}

/** Wraps a function as a Disposable that runs it at most once. */
export function toDisposable(release: () => void): Disposable {
  let released = false;
  return {
    dispose() {
      if (released) return;
      released = true;
      release();
    },
  };
}

/**
 * Disposes its members in reverse order of registration. A member added after disposal is disposed immediately, so
 * that a late asynchronous start cannot leak.
 */
export class DisposableStore implements Disposable {
  readonly #disposables: Disposable[] = [];
  #disposed = false;

  get isDisposed(): boolean {
    return this.#disposed;
  }

  add<T extends Disposable>(disposable: T): T {
    if (this.#disposed) disposable.dispose();
    else this.#disposables.push(disposable);
    return disposable;
  }

  dispose(): void {
    if (this.#disposed) return;
    this.#disposed = true;
    for (const disposable of this.#disposables.splice(0).reverse()) disposable.dispose();
  }
}
