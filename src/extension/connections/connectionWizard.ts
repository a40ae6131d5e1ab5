import * as vscode from 'vscode';
import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { Certificate, FleetError } from '../../contract/model/fleetError.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { askModal, withNotice } from '../messages.ts';
import type { ConnectionSecret, SecretReading } from '../storage/connectionSecrets.ts';
import {
  aggregatorAddressStep,
  deadlineStep,
  keyStep,
  kindStep,
  nodesStep,
  tokenIdStep,
  tokenSecretStep,
  useHttpsStep,
  verifySslStep,
} from './addConnectionSteps.ts';
import type { TrustedNodes } from './clusterNodes.ts';
import {
  type ConnectionDraft,
  chooseTls,
  type DraftNode,
  draftToSecret,
  draftToSetting,
} from './connectionDraft.ts';
import { isEndpoint } from './endpointAddress.ts';
import { nodeTrustStep } from './nodeTrustStep.ts';
import type { OpenConnectionOptions } from './openConnection.ts';
import { type ProbedCluster, type ProbeResult, probeConnection } from './probeConnection.ts';
import {
  askPick,
  askText,
  type PickItem,
  runWizard,
  type StepAnswer,
  type StepPosition,
  type WizardStep,
} from './quickSteps.ts';
import { confirmCertificate } from './trustCertificate.ts';

export interface WizardOptions {
  readonly open: Omit<OpenConnectionOptions, 'secrets'>;
  /** Secret to test with when the draft brings none (editing without a new key). */
  readonly storedSecret: () => Promise<SecretReading>;
  /** Told of a secret before it is tried. */
  readonly noteSecret: (secret: ConnectionSecret) => void;
}

/** What the steps know beside the draft. */
interface WizardState {
  readonly draft: ConnectionDraft;
  probe: ProbeResult | null;
  /** The draft before further nodes of its cluster were added. */
  typed: (TrustedNodes & { readonly cluster: ProbedCluster }) | null;
}

/** Which of the steps run. */
export interface WizardScope {
  readonly title: string;
  readonly askKind: boolean;
  readonly askSecret: boolean;
}

/**
 * Asks for everything a connection needs, tries it, and lets the operator look at an untrusted certificate before
 * anything is saved. Returns false when the operator stopped.
 */
export async function runConnectionWizard(
  draft: ConnectionDraft,
  scope: WizardScope,
  options: WizardOptions,
): Promise<boolean> {
  const state: WizardState = { draft, probe: null, typed: null };
  const onDraft =
    (step: WizardStep<ConnectionDraft>): WizardStep<WizardState> =>
    (current, position) =>
      step(current.draft, position);
  const probe: WizardStep<WizardState> = (current, position) => probeStep(current, position, options);
  const nodes: WizardStep<WizardState> = async (current, position) => {
    const cluster = current.probe?.state === 'reached' ? current.probe.clusters[0] : undefined;
    if (!position.isBack)
      current.typed =
        cluster === undefined ? null : { cluster, nodes: current.draft.nodes, ca: current.draft.ca };
    if (current.typed === null) return position.isBack ? 'back' : 'next';
    // Who comes back chooses anew for the addresses that were typed.
    current.draft.nodes = current.typed.nodes;
    current.draft.ca = current.typed.ca;
    return nodeTrustStep(current.draft, position, current.typed.cluster, async () => {
      const outcome = await probeDraft(current.draft, options);
      if (isGood(outcome)) current.probe = outcome;
      if (current.probe !== null) proposeNames(current.draft, current.probe);
      return outcome;
    });
  };
  return runWizard(scope.title, state, ({ draft: current }) => [
    ...(scope.askKind ? [onDraft(kindStep)] : []),
    ...addressSteps(current, scope).map(onDraft),
    ...(scope.askSecret ? secretSteps(current).map(onDraft) : []),
    probe,
    ...(current.kind === 'proxmox' ? [nodes] : []),
    ...(current.kind === 'proxmox' && !scope.askKind ? [onDraft(deadlineStep)] : []),
    onDraft(nameStep(state)),
  ]);
}

function addressSteps(draft: ConnectionDraft, { askKind }: WizardScope): WizardStep<ConnectionDraft>[] {
  switch (draft.kind) {
    case 'demo':
      return [];
    case 'aggregator':
      // Without HTTPS there is no certificate to verify, so the second choice is not asked.
      return draft.useHttps
        ? [aggregatorAddressStep, useHttpsStep, verifySslStep]
        : [aggregatorAddressStep, useHttpsStep];
    case 'proxmox':
      return askKind ? [newNodesStep] : [nodesStep, verifySslStep];
  }
}

/** A new connection is verified; who wants it otherwise says so when a certificate is refused. */
const newNodesStep: WizardStep<ConnectionDraft> = async (draft, position) => {
  const outcome = await nodesStep(draft, position);
  chooseTls(draft, { verifySsl: true });
  return outcome;
};

function secretSteps(draft: ConnectionDraft): WizardStep<ConnectionDraft>[] {
  if (draft.kind === 'aggregator') return [keyStep];
  if (draft.kind !== 'proxmox') return [];
  return draft.isTokenWhole ? [tokenIdStep] : [tokenIdStep, tokenSecretStep];
}

type ProbeChoice = 'save' | 'again' | 'back' | 'pin' | 'caFile' | 'unverified';

async function probeStep(
  state: WizardState,
  position: StepPosition,
  options: WizardOptions,
): Promise<'next' | 'back' | 'cancelled'> {
  if (position.isBack && isGood(state.probe)) return 'back';
  for (;;) {
    const probe = await probeDraft(state.draft, options);
    state.probe = probe;
    if (isGood(probe)) {
      proposeNames(state.draft, probe);
      return 'next';
    }
    const failure = failureOf(state.draft, probe);
    const choice = await askChoice(position, failure);
    if (choice === 'back' || choice === 'cancelled') return choice;
    const next = await applyChoice(choice.value, state.draft, failure.error);
    if (next !== null) return next;
  }
}

/** Asks what to do about a failed test. A pick has one short line for a question, so the whole message can be opened. */
async function askChoice(
  position: StepPosition,
  { what, more, error }: Failure,
): Promise<StepAnswer<ProbeChoice>> {
  const explain = { label: '$(info) Show Whole Message…', detail: more, value: 'explain' as const };
  const choices = choicesFor(error);
  // Every node signs its own certificate at first: to trust it is the usual way, so Enter leads there.
  const items = error?.certificate ? [...choices, explain] : [explain, ...choices];
  for (;;) {
    const answer = await askPick<ProbeChoice | 'explain'>(position, what, items);
    if (answer === 'back' || answer === 'cancelled') return answer;
    if (answer.value !== 'explain') return { value: answer.value };
    await askModal(what, more);
  }
}

function isGood(probe: ProbeResult | null): boolean {
  return probe?.state === 'reached' && probe.clusters.every((cluster) => cluster.error === null);
}

/** Acts on what the operator chose after a failed test; `null` means "test again". */
async function applyChoice(
  choice: ProbeChoice,
  draft: ConnectionDraft,
  error: FleetError | null,
): Promise<'next' | 'back' | null> {
  switch (choice) {
    case 'save':
      return 'next';
    case 'back':
      return 'back';
    case 'again':
      return null;
    case 'pin':
      if (error?.certificate) {
        const who = draft.name || draft.host || draft.nodes[0]?.host || 'this server';
        if (await confirmCertificate(error.certificate, who, error.endpoint))
          chooseTls(draft, { fingerprint: error.certificate.fingerprint256 }, offeredBy(draft, error));
      }
      return null;
    case 'caFile': {
      const chosen = await vscode.window.showOpenDialog({
        title: 'Authorities to trust for this connection (PEM)',
        canSelectMany: false,
        filters: { Certificates: ['pem', 'crt', 'cer'] },
      });
      if (chosen?.[0] !== undefined) chooseTls(draft, { caFile: chosen[0].fsPath }, offeredBy(draft, error));
      return null;
    }
    case 'unverified': {
      const connect = 'Connect Unverified';
      const answer = await askModal(
        'Connect without checking the certificate?',
        'Anybody in between could read the key. The status stays marked "not verified".',
        connect,
      );
      if (answer === connect) chooseTls(draft, { verifySsl: false }, offeredBy(draft, error));
      return null;
    }
  }
}

/** What is chosen about a certificate holds where it was offered: of several nodes only for the one at that address. */
function offeredBy({ nodes }: ConnectionDraft, error: FleetError | null): (node: DraftNode) => boolean {
  return (node) => nodes.length === 1 || isEndpoint(node, error?.endpoint ?? null);
}

async function probeDraft(draft: ConnectionDraft, options: WizardOptions): Promise<ProbeResult> {
  // A new connection may have been led to other nodes since it was tried last; a stored token lies under the old name.
  if (draft.kind === 'proxmox' && draft.secret !== '') draft.clusterName = clusterNameFrom(draft);
  const setting = draftToSetting({ ...draft, name: draft.name || 'test' }, 'test');
  const secret = draft.secret === '' ? null : draftToSecret(draft);
  if (secret !== null) options.noteSecret(secret);
  const secrets = {
    read: (): Promise<SecretReading> =>
      secret === null ? options.storedSecret() : Promise.resolve({ state: 'found', secret }),
  };
  return withNotice(
    draft.kind === 'demo' ? 'Starting the simulated clusters…' : 'Testing the connection…',
    (_report, token) => {
      const abort = new AbortController();
      token.onCancellationRequested(() => abort.abort());
      return probeConnection(setting, { ...options.open, secrets }, abort.signal, {
        withAddresses: draft.kind === 'proxmox',
      });
    },
    { cancellable: true },
  );
}

/** A key for the cluster until its own name is known: the first node's host name. */
function clusterNameFrom(draft: ConnectionDraft): string {
  const label = draft.nodes[0]?.host.replace(/[^A-Za-z0-9._-]/g, '-') ?? 'cluster';
  return /^[A-Za-z0-9]/.test(label) ? label.slice(0, 63) : 'cluster';
}

/** A failed test in words. */
interface Failure {
  /** Who and what, one short sentence. */
  readonly what: string;
  /** Why, and the next step. */
  readonly more: string;
  readonly error: FleetError | null;
}

function failureOf(draft: ConnectionDraft, probe: ProbeResult): Failure {
  const connectionName = draft.name || draft.host || draft.nodes[0]?.host || 'connection';
  const failed = probe.state === 'reached' ? probe.clusters.find(({ error }) => error !== null) : undefined;
  const error = probe.state === 'failed' ? probe.error : (failed?.error ?? null);
  if (error === null) {
    const isStopped = probe.state === 'stopped';
    return {
      what: `${plainText(connectionName, 60)}: ${isStopped ? 'the test was stopped.' : 'no answer in time.'}`,
      more: isStopped
        ? 'Nothing is known about it yet. Try again.'
        : 'Check address and port, then try again.',
      error,
    };
  }
  const { who, what, why, next } = explainFleetError(error, { connectionName, clusterName: failed?.name });
  return { what: `${who}: ${what}`, more: why === null ? next : `${why} ${next}`, error };
}

function choicesFor(error: FleetError | null): PickItem<ProbeChoice>[] {
  const certificate = error?.certificate ?? null;
  const items: PickItem<ProbeChoice>[] = [];
  if (certificate !== null) {
    items.push({
      label: '$(shield) Trust This Certificate…',
      detail: certificateText(certificate),
      value: 'pin',
    });
    items.push({ label: '$(file) Use a CA File…', value: 'caFile' });
  }
  items.push({ label: '$(refresh) Try Again', value: 'again' });
  items.push({ label: '$(arrow-left) Back', value: 'back' });
  items.push({
    label: '$(save) Save Anyway',
    description: 'the connection stays and says why it fails',
    value: 'save',
  });
  if (certificate !== null) items.push({ label: '$(unlock) Connect Unverified…', value: 'unverified' });
  return items;
}

/** Certificate in one line for comparison by eye. */
function certificateText(certificate: Certificate): string {
  return [
    `${plainText(certificate.subject, 60)}, issued by ${plainText(certificate.issuer, 60)}`,
    `valid ${plainText(certificate.validFrom, 30)} to ${plainText(certificate.validTo, 30)}`,
    `SHA-256 ${plainText(certificate.fingerprint256, 100)}`,
  ].join(' · ');
}

function proposeNames(draft: ConnectionDraft, probe: ProbeResult): void {
  if (probe.state !== 'reached') return;
  const found = probe.clusters[0]?.name;
  if (draft.kind === 'proxmox' && found !== undefined && /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(found))
    draft.clusterName = found;
  const proposal =
    draft.kind === 'demo' ? 'Demo' : plainText(draft.kind === 'proxmox' ? (found ?? '') : draft.host, 60);
  if (draft.name === draft.proposedName) draft.name = proposal;
  draft.proposedName = proposal;
}

function nameStep(state: WizardState): WizardStep<ConnectionDraft> {
  return async (draft, position) => {
    const answer = await askText(position, {
      prompt: `${foundText(state.probe)}Name of this connection.`,
      value: draft.name,
      check: (text) =>
        text.length === 0 ? 'A name is needed.' : text.length > 60 ? 'At most 60 characters.' : null,
    });
    if (answer === 'back' || answer === 'cancelled') return answer;
    draft.name = answer.value;
    return 'next';
  };
}

function foundText(probe: ProbeResult | null): string {
  if (probe?.state !== 'reached' || probe.clusters.length === 0) return '';
  const clusters = probe.clusters.map(
    (cluster) => `${plainText(cluster.name, 40)} (${plural(cluster.nodeCount, 'node')})`,
  );
  const silent = probe.clusters.flatMap(({ endpoints }) =>
    endpoints.flatMap(({ address, error }) => (error === null ? [] : [address])),
  );
  const lack =
    silent.length === 0
      ? ''
      : `${plainText(silent.join(', '), 120)} can't be read now and will be tried again. `;
  return `Found ${clusters.join(', ')}. ${lack}`;
}
