import type { Disposable } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import type { Line, ListBlock, PageInput, Span } from '../../contract/pages/page.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import type { ListRow } from '../changes/listRow.ts';
import { problemRowTone } from '../pages/blocks.ts';
import type { PageServices } from '../pages/pageController.ts';
import { activityMessages as messages } from './activityMessages.ts';
import type { activityRows } from './activityRows.ts';

/** Shows rows of the Approvals and Activity views as a list on a page. */

/** The commands that a row offers if its context value matches. */
const rowCommands = [
  { command: 'proxbox.run.pause', label: messages.pause(), pattern: /^run\+active$/ },
  { command: 'proxbox.run.resume', label: messages.resume(), pattern: /^run\+paused$/ },
  { command: 'proxbox.run.cancel', label: messages.cancelRemaining(), pattern: /^run\+/ },
] as const;

/** A list of approval requests or runs. It polls while it is visible. */
export class ChangeList implements Disposable {
  readonly #toRows: typeof activityRows;
  readonly #services: PageServices;
  readonly #poller: ChangesPoller;
  readonly #onChange: () => void;
  readonly #polling: ToggledSubscription;
  readonly #subscription: Disposable;
  /** The rows that the user has expanded or collapsed. */
  readonly #expanded = new Map<string, boolean>();

  constructor(
    toRows: typeof activityRows,
    services: PageServices,
    poller: ChangesPoller,
    onChange: () => void,
  ) {
    this.#toRows = toRows;
    this.#services = services;
    this.#poller = poller;
    this.#onChange = onChange;
    this.#polling = new ToggledSubscription(() => poller.watch());
    this.#subscription = poller.onDidChange(onChange);
  }

  get isLoaded(): boolean {
    return this.#poller.snapshots.length > 0;
  }

  get supportsChanges(): boolean {
    return this.#poller.snapshots.some(({ supportsChanges }) => supportsChanges === true);
  }

  get hasRows(): boolean {
    return this.#rows().length > 0;
  }

  build(caption: string): ListBlock {
    return this.#list(caption, this.#rows());
  }

  dispose(): void {
    this.#polling.dispose();
    this.#subscription.dispose();
  }

  async handle({ name, value }: PageInput): Promise<void> {
    const { run } = this.#services;
    const row = this.#rows()
      .flatMap((parent) => [parent, ...parent.children])
      .find(({ id }) => id === value);
    if (row === undefined) return;
    if (name === 'open' && row.open !== null) return run(row.open.command, row.open.argument);
    const rowCommand = rowCommands.find(({ command }) => command === name);
    if (rowCommand !== undefined) return run(rowCommand.command, row);
    this.#expanded.set(row.id, !this.#isExpanded(row));
    this.#onChange();
  }

  setVisible(isVisible: boolean): void {
    this.#polling.set(isVisible);
  }

  #rows(): ListRow[] {
    const { model, clock } = this.#services;
    return this.#toRows(this.#poller.snapshots, (id) => clock.now() - model.clockOffsetMs(id));
  }

  #isExpanded({ id, isExpanded }: ListRow): boolean {
    return this.#expanded.get(id) ?? isExpanded;
  }

  #list(caption: string, rows: readonly ListRow[]): ListBlock {
    return {
      kind: 'list',
      caption,
      isHeaderHidden: true,
      columns: [{ title: messages.entryColumn() }, { title: messages.detailsColumn() }],
      rows: rows.map((row) => ({
        id: row.id,
        ...(row.state && problemRowTone(row.state)),
        cells: cellsOf(row),
        ...(row.children.length > 0 && {
          expander: {
            subject: row.label,
            action: { kind: 'input', name: 'toggle', value: row.id },
            details: this.#isExpanded(row) ? [this.#list(row.label, row.children)] : null,
          },
        }),
      })),
    };
  }
}

function cellsOf({
  id,
  label,
  description,
  fullDescription = description,
  state,
  open,
  contextValue,
}: ListRow): Line[] {
  const link = (name: string, caption: string): Span => ({
    link: caption,
    action: { kind: 'input', name, value: id },
  });
  const icon = state === null ? [] : [{ icon: state.icon, tone: state.tone, label: state.label }, ' '];
  const links = rowCommands
    .filter(({ pattern }) => pattern.test(contextValue))
    .flatMap((entry) => [' · ', link(entry.command, entry.label)]);
  return [
    [...icon, open === null ? label : link('open', label)],
    [{ muted: fullDescription }, ...links],
  ];
}
