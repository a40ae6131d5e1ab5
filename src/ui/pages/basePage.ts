import { Emitter } from '../../base/event.ts';
import { DisposableStore } from '../../base/lifecycle.ts';

/** Base class for pages. Provides the change event, and disposes the page's resources when it closes. */
export abstract class BasePage {
  protected readonly disposables = new DisposableStore();
  protected readonly changed = this.disposables.add(new Emitter<void>());
  readonly onDidChange = this.changed.event;

  dispose(): void {
    this.disposables.dispose();
  }
}
