import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import { FindingsMonitor } from '../../domain/prediction/findingsMonitor.ts';
import { clusterSnapshotOf } from '../../domain/prediction/modelSnapshot.ts';
import { type HaDocument, haDocument } from '../../ui/checks/haDocument.ts';
import { alarmProblems, findingProblems, type Problem, type ProblemRange } from '../../ui/checks/problems.ts';
import { virtualDocumentMessages } from '../../ui/flows/commandMessages.ts';
import { haDocumentScheme } from '../documentSchemes.ts';
import type { Services } from '../services.ts';
import { disarmedLimitMs, disarmedSetting } from '../settings/disarmedSetting.ts';
import { isOnInEither } from '../settings/strictestSetting.ts';
import { getOwnAndMerged } from '../settings/userSettings.ts';

/** Publishes HA findings and alarms in the Problems panel, if the user has turned that on. */

const problemsSetting = 'problems.enabled';

const severities: Readonly<Record<Problem['severity'], vscode.DiagnosticSeverity>> = {
  error: vscode.DiagnosticSeverity.Error,
  // VS Code has no severity for "unknown", and a hint would suggest that nothing is wrong.
  unknown: vscode.DiagnosticSeverity.Warning,
  warning: vscode.DiagnosticSeverity.Warning,
  information: vscode.DiagnosticSeverity.Information,
};

/** Returns the URI of the read-only document with a cluster's HA configuration. */
function haDocumentUri(clusterId: string, name: string): vscode.Uri {
  return vscode.Uri.from({
    scheme: haDocumentScheme,
    // The path is only for display. The query identifies the cluster.
    path: `/${name.replaceAll(/[/\\]/g, '_')}.ha.cfg`,
    query: clusterId,
  });
}

/** Attaches each finding as a diagnostic to its line in the cluster's HA configuration document. */
export class FindingDiagnostics implements Disposable {
  readonly #services: Services;
  readonly #notifyChanged: (uri: vscode.Uri) => void;
  readonly #disposables = new DisposableStore();
  readonly #collection = vscode.languages.createDiagnosticCollection('proxbox-ha');
  /** The last published document of each cluster. */
  readonly #published = new Map<
    string,
    { readonly uri: vscode.Uri; readonly text: string | null; readonly alarms: string }
  >();
  readonly #monitor: FindingsMonitor;

  /** @param notifyChanged notifies VS Code that a document's content has changed. */
  constructor(services: Services, notifyChanged: (uri: vscode.Uri) => void) {
    this.#services = services;
    this.#notifyChanged = notifyChanged;
    const { model } = services;
    this.#monitor = this.#disposables.add(new FindingsMonitor(model, systemClock, disarmedLimitMs));
    this.#disposables.add(toDisposable(() => this.#collection.dispose()));
    this.#disposables.add(this.#monitor.onDidCheck((clusterId) => this.#publish(clusterId)));
    this.#disposables.add(
      model.onDidChange(({ changed, connections, removed }) => {
        if (connections.size > 0 || removed.size > 0) this.#syncConnections();
        for (const [clusterId, { alarms }] of this.#published)
          if (changed.has(clusterId) && alarms !== signatureOf(model.alarms.forCluster(clusterId)))
            this.#refreshAlarms(clusterId);
      }),
    );
    const settings = vscode.workspace.onDidChangeConfiguration((event) => {
      if (event.affectsConfiguration(disarmedSetting)) this.#monitor.checkAll();
      if (event.affectsConfiguration(`proxbox.${problemsSetting}`))
        for (const { id } of model.clusters()) this.#publish(id);
    });
    this.#disposables.add(toDisposable(() => settings.dispose()));
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  /** Returns the current content of a document. */
  textOf({ query: clusterId }: vscode.Uri): string {
    return this.#documentOf(clusterId)?.text ?? `# ${virtualDocumentMessages.clusterUnavailable()}\n`;
  }

  #documentOf(clusterId: string): HaDocument | null {
    const { model } = this.#services;
    const entry = model.clusterEntry(clusterId);
    const snapshot = clusterSnapshotOf(model, clusterId);
    return entry === undefined || snapshot === null
      ? null
      : haDocument(snapshot, clusterDisplayName(model, entry));
  }

  #publish(clusterId: string): void {
    const { model } = this.#services;
    const entry = model.clusterEntry(clusterId);
    const findings = model.findings(clusterId);
    if (entry === undefined || findings === undefined || isPaused(entry.connection)) return;
    const uri = haDocumentUri(clusterId, clusterDisplayName(model, entry));
    const before = this.#published.get(clusterId);
    if (before !== undefined && before.uri.toString() !== uri.toString()) this.#collection.delete(before.uri);
    // The text is long for a large cluster, so build it only if it is open or has diagnostics.
    const isOpen = vscode.workspace.textDocuments.some(
      (openDocument) => openDocument.uri.toString() === uri.toString(),
    );
    const alarms = model.alarms.forCluster(clusterId);
    const isEnabled = isOnInEither(getOwnAndMerged(problemsSetting), false);
    const isNeeded = (isEnabled && findings.length + alarms.length > 0) || isOpen;
    const document = isNeeded ? this.#documentOf(clusterId) : null;
    this.#published.set(clusterId, { uri, text: document?.text ?? null, alarms: signatureOf(alarms) });
    if (isOpen && before?.text !== document?.text) this.#notifyChanged(uri);
    this.#collection.set(
      uri,
      document === null || !isEnabled
        ? []
        : [...alarmProblems(alarms, document), ...findingProblems(findings, document)].map((problem) =>
            toDiagnostic(uri, problem),
          ),
    );
  }

  /**
   * Republishes the alarms. If the document also changed, waits for the next check, so that findings stay on the
   * right lines.
   */
  #refreshAlarms(clusterId: string): void {
    const text = this.#published.get(clusterId)?.text ?? null;
    if (text === null || text === this.#documentOf(clusterId)?.text) this.#publish(clusterId);
  }

  /** Removes the diagnostics of removed and paused clusters, and publishes those of new and resumed ones. */
  #syncConnections(): void {
    const { model } = this.#services;
    for (const [clusterId, { uri }] of [...this.#published]) {
      const entry = model.clusterEntry(clusterId);
      if (entry !== undefined && !isPaused(entry.connection)) continue;
      this.#collection.delete(uri);
      this.#published.delete(clusterId);
      if (entry === undefined) this.#notifyChanged(uri);
    }
    for (const { id } of model.clusters()) if (!this.#published.has(id)) this.#publish(id);
  }
}

/** Returns a value that changes when an alarm is added, removed or changed, but not as its duration grows. */
function signatureOf(alarms: readonly Alarm[]): string {
  return alarms.map(({ id, explanation }) => `${id} ${explanation}`).join('\n');
}

/** A connection is paused while no view needs its data, so its findings would be out of date. */
function isPaused({ connection }: Services['model']['connections'][number]): boolean {
  return connection.state.kind === 'idle';
}

function toDiagnostic(
  uri: vscode.Uri,
  { code, severity, message, range, related }: Problem,
): vscode.Diagnostic {
  const diagnostic = new vscode.Diagnostic(toRange(range), message, severities[severity]);
  diagnostic.source = 'Proxbox';
  diagnostic.code = code;
  diagnostic.relatedInformation = related.map(
    (other) =>
      new vscode.DiagnosticRelatedInformation(new vscode.Location(uri, toRange(other.range)), other.message),
  );
  return diagnostic;
}

function toRange({ line, start, end }: ProblemRange): vscode.Range {
  return new vscode.Range(line, start, line, end);
}
