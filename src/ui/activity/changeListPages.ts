import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import type { Line, ListBlock, PageInput, Span } from '../../contract/page.ts';
import { approvalRequestRows } from '../approvals/approvalRequestRows.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';
import type { ListRow } from '../changes/listRow.ts';
import { BasePage } from '../pages/basePage.ts';
import { pageButton, problemRowTone, text } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { activityMessages as messages } from './activityMessages.ts';
import { activityRows } from './activityRows.ts';

/** Shows the rows of the Approvals and Activity views as pages. */

interface ListDefinition {
  readonly title: string;
  readonly rows: typeof activityRows;
  /** The labels of the page's buttons, by command. */
  readonly commands: Readonly<Partial<Record<CommandId, string>>>;
}

/** The commands that a row offers if its context value matches. */
const rowCommands = [
  { command: 'proxbox.run.pause', label: messages.pause(), pattern: /^run\+active$/ },
  { command: 'proxbox.run.resume', label: messages.resume(), pattern: /^run\+paused$/ },
  { command: 'proxbox.run.cancel', label: messages.cancelRemaining(), pattern: /^run\+/ },
] as const;

/** Opens the list of approval requests. */
export function openApprovalsPage(services: PageServices, poller: ChangesPoller): PageController {
  return new ChangeListPage(
    { title: messages.approvalsTitle(), rows: approvalRequestRows, commands: {} },
    services,
    poller,
  );
}

/** Opens the list of runs and journal entries. */
export function openActivityPage(services: PageServices, poller: ChangesPoller): PageController {
  const commands = {
    'proxbox.audit.verify': messages.verifyJournal(),
    'proxbox.audit.export': messages.exportJournal(),
  };
  return new ChangeListPage(
    { title: messages.activityTitle(), rows: activityRows, commands },
    services,
    poller,
  );
}

class ChangeListPage extends BasePage implements PageController {
  readonly pageKey = '';
  readonly #definition: ListDefinition;
  readonly #services: PageServices;
  readonly #poller: ChangesPoller;
  readonly #polling: ToggledSubscription;
  /** The rows that the user has expanded or collapsed. */
  readonly #expanded = new Map<string, boolean>();

  constructor(definition: ListDefinition, services: PageServices, poller: ChangesPoller) {
    super();
    this.#definition = definition;
    this.#services = services;
    this.#poller = poller;
    this.#polling = this.disposables.add(new ToggledSubscription(() => poller.watch()));
    this.disposables.add(poller.onDidChange(() => this.changed.fire()));
  }

  build(): PageContent {
    const { title, commands } = this.#definition;
    const isLoaded = this.#poller.snapshots.length > 0;
    return {
      tab: title,
      title,
      subtitle: '',
      state: '',
      summary: title,
      buttons: Object.entries(commands).map(([command, label]) => pageButton(command, label)),
      banners: [],
      blocks: [
        {
          id: 'change-list',
          ...(isLoaded ? this.#list(title, this.#rows()) : text(messages.waitingForServer())),
        },
      ],
    };
  }

  async handle({ name, value }: PageInput): Promise<void> {
    const { run } = this.#services;
    if (Object.hasOwn(this.#definition.commands, name)) return run(name as CommandId);
    const row = this.#rows()
      .flatMap((parent) => [parent, ...parent.children])
      .find(({ id }) => id === value);
    if (row === undefined) return;
    if (name === 'open' && row.open !== null) return run(row.open.command, row.open.argument);
    const rowCommand = rowCommands.find(({ command }) => command === name);
    if (rowCommand !== undefined) return run(rowCommand.command, row);
    this.#expanded.set(row.id, !this.#isExpanded(row));
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#polling.set(isVisible);
  }

  #rows(): ListRow[] {
    const { model, clock } = this.#services;
    return this.#definition.rows(this.#poller.snapshots, (id) => clock.now() - model.clockOffsetMs(id));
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
