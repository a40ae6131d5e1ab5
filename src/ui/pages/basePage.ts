import { Emitter } from '../../base/event.ts';
import { DisposableStore } from '../../base/lifecycle.ts';

/** What pages have in common: they say when they read differently, and let go of what is theirs when they close. */
export abstract class BasePage {
  protected readonly owned = new DisposableStore();
  protected readonly changed = this.owned.add(new Emitter<void>());
  readonly onDidChange = this.changed.event;

  dispose(): void {
    this.owned.dispose();
  }
}
