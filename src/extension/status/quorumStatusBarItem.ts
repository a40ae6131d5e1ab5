import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import { type QuorumSummary, summarizeQuorum } from '../../ui/quorum/quorumSummary.ts';
import { StartupHold } from '../../ui/quorum/startupHold.ts';
import { isOnInEither } from '../settings/strictestSetting.ts';
import { getOwnAndMerged } from '../settings/userSettings.ts';

const backgrounds = {
  none: undefined,
  warning: new vscode.ThemeColor('statusBarItem.warningBackground'),
  error: new vscode.ThemeColor('statusBarItem.errorBackground'),
} as const;

/** The extension's status bar item. It shows the votes and the worst problem of one cluster. */
export class QuorumStatusBarItem implements Disposable {
  readonly #item: vscode.StatusBarItem;
  readonly #model: FleetModel;
  readonly #disposables = new DisposableStore();
  readonly #hold = new StartupHold();
  #tickTimer: Disposable | null = null;
  #isShown = false;
  readonly #dataLease: ToggledSubscription;

  /** @param acquireData acquires a lease on live data, which is held while the item is enabled. */
  constructor(model: FleetModel, acquireData: () => Disposable) {
    this.#model = model;
    this.#dataLease = this.#disposables.add(new ToggledSubscription(acquireData));
    this.#item = vscode.window.createStatusBarItem('proxbox.quorum', vscode.StatusBarAlignment.Left, -10);
    this.#item.name = hostMessages.statusBarName();
    this.#disposables.add(this.#item);
    this.#disposables.add(model.onDidChange(() => this.#render()));
    this.#disposables.add(
      vscode.workspace.onDidChangeConfiguration((event) => {
        if (event.affectsConfiguration('proxbox.statusBar')) this.#render();
      }),
    );
    this.#render();
  }

  /** The VS Code item, or `null` while it is hidden. */
  get visibleItem(): Readonly<vscode.StatusBarItem> | null {
    return this.#isShown ? this.#item : null;
  }

  dispose(): void {
    this.#tickTimer?.dispose();
    this.#disposables.dispose();
  }

  #render(): void {
    this.#tickTimer?.dispose();
    this.#tickTimer = null;
    const summary = this.#hold.apply(
      summarizeQuorum(this.#model, systemClock.now()),
      systemClock.monotonicMs(),
    );
    const enabled = isOnInEither(getOwnAndMerged('statusBar.enabled'), true);
    this.#dataLease.set(enabled);
    this.#isShown = summary.visible && enabled;
    if (!this.#isShown) {
      this.#item.hide();
      return;
    }
    this.#update(summary);
    this.#item.show();
    if (summary.nextTickMs !== null)
      this.#tickTimer = systemClock.setTimeout(() => this.#render(), summary.nextTickMs);
  }

  #update(summary: QuorumSummary): void {
    const tooltip = new vscode.MarkdownString(summary.tooltipMarkdown, true);
    tooltip.isTrusted = {
      enabledCommands: [
        'proxbox.cluster.openHaStatus',
        'proxbox.cluster.whatIf',
        'proxbox.view.refresh',
        'proxbox.alarm.silence',
        'proxbox.view.openLog',
        'proxbox.connection.test',
      ],
    };
    this.#item.text = summary.text;
    this.#item.tooltip = tooltip;
    this.#item.backgroundColor = backgrounds[summary.background];
    this.#item.accessibilityInformation = { label: summary.accessibleLabel };
    this.#setCommand(summary.target);
  }

  /**
   * Sets the command only if it changed. VS Code discards the previous command's handle, which would drop a click in
   * flight.
   */
  #setCommand({ command, argument }: QuorumSummary['target']): void {
    const currentCommand = this.#item.command;
    if (
      typeof currentCommand === 'object' &&
      currentCommand.command === command &&
      currentCommand.arguments?.[0] === argument
    )
      return;
    this.#item.command = {
      title: hostMessages.open(),
      command,
      arguments: argument === undefined ? [] : [argument],
    };
  }
}
