import * as vscode from 'vscode';
import { formatNameList } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { toFleetError } from '../../client/clientError.ts';
import type { Certificate, FleetError } from '../../contract/model/fleetError.ts';
import { haSummaryRoute } from '../../domain/alarms/bannerBuilders.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import { showModal, withProgressNotification } from '../dialogs.ts';
import { localHomeUri } from '../localHomeUri.ts';
import { clusterNamePattern } from '../settings/connectionSettings.ts';
import type { ConnectionSecret, SecretReadResult } from '../storage/connectionSecrets.ts';
import {
  aggregatorAddressStep,
  kindStep,
  nodesStep,
  timeoutStep,
  tokenIdStep,
  tokenSecretStep,
  tokenSourceStep,
  useHttpsStep,
  verifySslStep,
} from './addConnectionSteps.ts';
import type { TrustedNodes } from './clusterNodes.ts';
import {
  type ConnectionDraft,
  type DraftNode,
  draftToSecret,
  draftToSetting,
  updateTlsSettings,
  verifiesSsl,
} from './connectionDraft.ts';
import { connectionSetupMessages } from './connectionSetupMessages.ts';
import { isEndpoint } from './endpointAddress.ts';
import { askForGuestScope, clusterNameStep } from './guestScopeStep.ts';
import { networkHints } from './networkHints.ts';
import { nodeTrustStep, trustReportedNodes } from './nodeTrustStep.ts';
import type { OpenConnectionOptions } from './openConnection.ts';
import { type ProbedCluster, type ProbeResult, probeConnection } from './probeConnection.ts';
import { findProvider, promptForCredential } from './singleSignOn.ts';
import { tlsPromptMessages } from './tlsPromptMessages.ts';
import { confirmCertificate, confirmFirstNode, confirmUnverified } from './trustCertificate.ts';
import {
  type PickItem,
  runWizard,
  type StepAnswer,
  type StepPosition,
  showInputStep,
  showPickStep,
  type WizardStep,
} from './wizardSteps.ts';

/** The wizard that adds or edits a connection and tests it before saving. */

export interface WizardOptions {
  readonly open: Omit<OpenConnectionOptions, 'secrets'>;
  /** Returns the secret to test with if the draft has none, as when editing a connection. */
  readonly storedSecret: () => Promise<SecretReadResult>;
  /** Called with a secret before it is tested, so that the log can redact it. */
  readonly registerSecret: (secret: ConnectionSecret) => void;
}

/** State that the steps share. */
interface WizardState {
  readonly draft: ConnectionDraft;
  probe: ProbeResult | null;
  /** Whether a new cluster is trusted with one confirmation. It is cleared when the user asks for other options. */
  isGuided: boolean;
  /** The draft as it was before discovered nodes were added. */
  beforeDiscovery: (TrustedNodes & { readonly cluster: ProbedCluster }) | null;
}

/** Determines which steps run. */
export interface WizardScope {
  readonly title: string;
  readonly includeKindStep: boolean;
  readonly includeSecretSteps: boolean;
  /** A new cluster's connection is named without a prompt, unless its name is one of these. */
  readonly usedNames?: readonly string[];
}

/**
 * Prompts for the details of a connection, tests it, and lets the user review untrusted certificates. Saves nothing.
 * Returns `false` if the user cancels.
 */
export async function runConnectionWizard(
  draft: ConnectionDraft,
  scope: WizardScope,
  options: WizardOptions,
): Promise<boolean> {
  const state: WizardState = { draft, probe: null, isGuided: scope.includeKindStep, beforeDiscovery: null };
  const withDraft =
    (step: WizardStep<ConnectionDraft>): WizardStep<WizardState> =>
    (current, position) =>
      step(current.draft, position);
  const probe: WizardStep<WizardState> = (current, position) => probeStep(current, position, options);
  const nodes: WizardStep<WizardState> = async (current, position) => {
    const cluster = current.probe?.state === 'connected' ? current.probe.clusters[0] : undefined;
    if (!position.isGoingBack)
      current.beforeDiscovery =
        cluster === undefined ? null : { cluster, nodes: current.draft.nodes, ca: current.draft.ca };
    if (current.beforeDiscovery === null) return position.isGoingBack ? 'back' : 'next';
    // When the user goes back, start over from the addresses that were entered.
    current.draft.nodes = current.beforeDiscovery.nodes;
    current.draft.ca = current.beforeDiscovery.ca;
    const probeAgain = async (): Promise<ProbeResult> => {
      const outcome = await probeDraft(current.draft, options);
      if (isSuccessful(outcome)) current.probe = outcome;
      if (current.probe !== null) suggestNames(current.draft, current.probe);
      return outcome;
    };
    const discovered = current.beforeDiscovery.cluster;
    if (!current.isGuided || verifiesSsl(draft) !== true)
      return nodeTrustStep(draft, position, discovered, probeAgain);
    if (position.isGoingBack) return 'back';
    await trustReportedNodes(draft, discovered, probeAgain);
    return 'next';
  };
  return runWizard(
    scope.title,
    state,
    ({ draft: current }) => [
      ...(scope.includeKindStep ? [withDraft(kindStep)] : []),
      ...addressSteps(current, scope).map(withDraft),
      ...(scope.includeSecretSteps ? secretSteps(current, options).map(withDraft) : []),
      probe,
      ...(current.kind === 'proxmox' && !current.onlyMyGuests ? [nodes] : []),
      ...(current.onlyMyGuests && scope.includeKindStep ? [withDraft(clusterNameStep)] : []),
      ...(current.kind === 'proxmox' && !scope.includeKindStep ? [withDraft(timeoutStep)] : []),
      withDraft(nameStep(state, scope)),
    ],
    [probe],
  );
}

function addressSteps(
  draft: ConnectionDraft,
  { includeKindStep }: WizardScope,
): WizardStep<ConnectionDraft>[] {
  switch (draft.kind) {
    case 'demo':
      return [];
    case 'aggregator':
      return [
        aggregatorAddressStep,
        ...(draft.hasExplicitScheme === true ? [] : [useHttpsStep]),
        // Without HTTPS there is no certificate to verify.
        ...(draft.useHttps ? [verifySslStep] : []),
      ];
    case 'proxmox':
      return includeKindStep ? [newNodesStep] : [nodesStep, verifySslStep];
  }
}

/** New connections verify certificates. The user can opt out if a certificate is rejected. */
const newNodesStep: WizardStep<ConnectionDraft> = async (draft, position) => {
  const outcome = await nodesStep(draft, position);
  updateTlsSettings(draft, { verifySsl: true });
  return outcome;
};

function secretSteps(draft: ConnectionDraft, options: WizardOptions): WizardStep<ConnectionDraft>[] {
  if (draft.kind === 'aggregator') return [credentialStep(options)];
  if (draft.kind !== 'proxmox') return [];
  return [tokenSourceStep, tokenIdStep, ...(draft.hasFullToken ? [] : [tokenSecretStep])];
}

/** Signing in needs a connection, so an untrusted certificate is reviewed first. The test reports any other failure. */
function credentialStep({ open }: WizardOptions): WizardStep<ConnectionDraft> {
  const step: WizardStep<ConnectionDraft> = async (draft, position) => {
    const setting = draftToSetting(draft, 'test');
    if (setting.kind !== 'aggregator') return 'next';
    const { provider, error } = await findProvider({ setting, open }).then(
      (found) => ({ provider: found, error: null }),
      (failure: unknown) => ({ provider: null, error: toFleetError(failure) }),
    );
    if (error?.certificate) {
      const choice = await promptAfterFailure(position, failureOf(draft, { state: 'failed', error }, open));
      const result = typeof choice === 'object' ? await applyChoice(choice.value, draft, error) : choice;
      if (result !== 'next') return result ?? step(draft, position);
    }
    const answer = await promptForCredential(position, { setting, open }, provider);
    if (typeof answer !== 'object') return answer;
    draft.secret = answer.value;
    return 'next';
  };
  return step;
}

type ProbeChoice = 'save' | 'retry' | 'back' | 'pin' | 'caFile' | 'unverified';

async function probeStep(
  state: WizardState,
  position: StepPosition,
  options: WizardOptions,
): Promise<'next' | 'back' | 'cancelled'> {
  if (position.isGoingBack && isSuccessful(state.probe)) return 'back';
  let hasAskedForScope = false;
  for (;;) {
    const probe = await probeDraft(state.draft, options);
    state.probe = probe;
    const scope = hasAskedForScope ? null : await askForGuestScope(state.draft, probe, position);
    if (typeof scope === 'string') return scope;
    if (scope !== null) hasAskedForScope = true;
    if (scope !== null && scope.value !== (state.draft.onlyMyGuests ?? false)) {
      state.draft.onlyMyGuests = scope.value;
      continue;
    }
    if (isSuccessful(probe)) {
      suggestNames(state.draft, probe);
      return 'next';
    }
    const failure = failureOf(state.draft, probe, options.open);
    const trust = await offerClusterTrust(state, failure.error);
    if (trust === undefined) return 'cancelled';
    if (trust === 'trust') continue;
    const choice = await promptAfterFailure(position, failure);
    if (choice === 'back' || choice === 'cancelled') return choice;
    const result = await applyChoice(choice.value, state.draft, failure.error);
    if (result !== null) return result;
  }
}

/** Treats the untrusted certificate of a new cluster as the normal case. Returns `other` for any other failure. */
async function offerClusterTrust(
  state: WizardState,
  error: FleetError | null,
): Promise<'trust' | 'other' | undefined> {
  const { draft } = state;
  const isFirstContact =
    state.isGuided &&
    draft.kind === 'proxmox' &&
    draft.nodes.every(({ fingerprint }) => fingerprint === undefined);
  if (!isFirstContact || error?.certificate == null || error.endpoint === null) return 'other';
  const answer = await confirmFirstNode(error.certificate, error.endpoint);
  if (answer === 'trust')
    updateTlsSettings(
      draft,
      { fingerprint: error.certificate.fingerprint256 },
      filterByFailingEndpoint(draft, error),
    );
  else state.isGuided = false;
  return answer;
}

/** Prompts for what to do after a failed test. A quick pick shows only one line, so an item opens the full message. */
async function promptAfterFailure(
  position: StepPosition,
  { summary, details, error }: Failure,
): Promise<StepAnswer<ProbeChoice>> {
  const showMessageItem = {
    label: `$(info) ${connectionSetupMessages.showFullMessage()}`,
    detail: details,
    value: 'explain' as const,
  };
  const choices = choicesFor(error);
  // Proxmox nodes have self-signed certificates by default, so trusting one is the default choice.
  const items = error?.certificate ? [...choices, showMessageItem] : [showMessageItem, ...choices];
  for (;;) {
    const answer = await showPickStep<ProbeChoice | 'explain'>(position, summary, items);
    if (answer === 'back' || answer === 'cancelled') return answer;
    if (answer.value !== 'explain') return { value: answer.value };
    await showModal(summary, details);
  }
}

function isSuccessful(probe: ProbeResult | null): boolean {
  return probe?.state === 'connected' && probe.clusters.every((cluster) => cluster.error === null);
}

/** Applies the user's choice after a failed test. Returns `null` to test again. */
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
    case 'retry':
      return null;
    case 'pin':
      if (error?.certificate) {
        const serverName =
          draft.name || draft.host || draft.nodes[0]?.host || connectionSetupMessages.unnamedServer();
        if (await confirmCertificate(error.certificate, serverName, error.endpoint))
          updateTlsSettings(
            draft,
            { fingerprint: error.certificate.fingerprint256 },
            filterByFailingEndpoint(draft, error),
          );
      }
      return null;
    case 'caFile': {
      const chosen = await vscode.window.showOpenDialog({
        defaultUri: localHomeUri(),
        title: tlsPromptMessages.caFileDialogTitle(),
        canSelectMany: false,
        filters: { Certificates: ['pem', 'crt', 'cer'] },
      });
      if (chosen?.[0] !== undefined)
        updateTlsSettings(draft, { caFile: chosen[0].fsPath }, filterByFailingEndpoint(draft, error));
      return null;
    }
    case 'unverified': {
      const isConfirmed = await confirmUnverified(
        tlsPromptMessages.connectUnverifiedQuestion(),
        tlsPromptMessages.connectUnverifiedButton(),
      );
      if (isConfirmed) updateTlsSettings(draft, { verifySsl: false }, filterByFailingEndpoint(draft, error));
      return null;
    }
  }
}

/** Matches the node that presented the rejected certificate, so that the user's choice applies only to that node. */
function filterByFailingEndpoint(
  { nodes }: ConnectionDraft,
  error: FleetError | null,
): (node: DraftNode) => boolean {
  return (node) => nodes.length === 1 || isEndpoint(node, error?.endpoint ?? null);
}

async function probeDraft(draft: ConnectionDraft, options: WizardOptions): Promise<ProbeResult> {
  // Regenerate the cluster key for a new connection, because its nodes may have changed since the last test. An edited
  // connection has no secret in its draft, and keeps the key that its token is stored under.
  if (draft.kind === 'proxmox' && draft.secret !== '' && !draft.onlyMyGuests)
    draft.clusterName = clusterNameFrom(draft);
  const setting = draftToSetting({ ...draft, name: draft.name || 'test' }, 'test');
  const secret = draft.secret === '' ? null : draftToSecret(draft);
  if (secret !== null) options.registerSecret(secret);
  const secrets = {
    read: (): Promise<SecretReadResult> =>
      secret === null ? options.storedSecret() : Promise.resolve({ state: 'found', secret }),
  };
  return withProgressNotification(
    draft.kind === 'demo' ? connectionSetupMessages.startingDemo() : connectionSetupMessages.testing(),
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

/** Derives a temporary cluster key from the first node's host name, until the real name is known. */
function clusterNameFrom(draft: ConnectionDraft): string {
  const label = draft.nodes[0]?.host.replace(/[^A-Za-z0-9._-]/g, '-') ?? 'cluster';
  return /^[A-Za-z0-9]/.test(label) ? label.slice(0, 63) : 'cluster';
}

/** The description of a failed test. */
interface Failure {
  /** One short sentence that says what failed. */
  readonly summary: string;
  /** The cause and the next step. */
  readonly details: string;
  readonly error: FleetError | null;
}

function failureOf(draft: ConnectionDraft, probe: ProbeResult, { remote }: WizardOptions['open']): Failure {
  const connectionName =
    draft.name || draft.host || draft.nodes[0]?.host || connectionSetupMessages.unnamedServer();
  const failed = probe.state === 'connected' ? probe.clusters.find(({ error }) => error !== null) : undefined;
  const error = probe.state === 'failed' ? probe.error : (failed?.error ?? null);
  if (error === null) {
    const isCanceled = probe.state === 'canceled';
    return {
      summary: (isCanceled ? connectionSetupMessages.testCanceled : connectionSetupMessages.testTimedOut)({
        name: plainText(connectionName, 60),
      }),
      details: isCanceled
        ? connectionSetupMessages.testCanceledNextStep()
        : joinSentences(connectionSetupMessages.testTimedOutNextStep(), ...networkHints(null, remote)),
      error,
    };
  }
  const { source, summary, cause, nextStep } = explainFleetError(error, {
    connectionName,
    clusterName: failed?.name,
    requiredRoute: haSummaryRoute,
  });
  // An aggregator reaches its clusters from its own machine.
  const hints = failed !== undefined && draft.kind !== 'proxmox' ? [] : networkHints(error, remote);
  return {
    summary: `${source}: ${summary}`,
    details: joinSentences(cause, nextStep, ...hints),
    error,
  };
}

function choicesFor(error: FleetError | null): PickItem<ProbeChoice>[] {
  const certificate = error?.certificate ?? null;
  const items: PickItem<ProbeChoice>[] = [];
  if (certificate !== null) {
    items.push({
      label: `$(shield) ${tlsPromptMessages.trustCertificateItem()}`,
      detail: certificateText(certificate),
      value: 'pin',
    });
    items.push({ label: `$(file) ${tlsPromptMessages.useCaFile()}`, value: 'caFile' });
  }
  items.push({ label: `$(refresh) ${connectionSetupMessages.tryAgain()}`, value: 'retry' });
  items.push({ label: `$(arrow-left) ${connectionSetupMessages.back()}`, value: 'back' });
  items.push({
    label: `$(save) ${connectionSetupMessages.saveAnyway()}`,
    description: connectionSetupMessages.saveAnywayDescription(),
    value: 'save',
  });
  if (certificate !== null)
    items.push({ label: `$(unlock) ${tlsPromptMessages.connectUnverifiedItem()}`, value: 'unverified' });
  return items;
}

/** Summarizes a certificate on one line. */
function certificateText(certificate: Certificate): string {
  return tlsPromptMessages.certificateSummary({
    subject: plainText(certificate.subject, 60),
    issuer: plainText(certificate.issuer, 60),
    validFrom: plainText(certificate.validFrom, 30),
    validTo: plainText(certificate.validTo, 30),
    fingerprint: plainText(certificate.fingerprint256, 100),
  });
}

function suggestNames(draft: ConnectionDraft, probe: ProbeResult): void {
  if (probe.state !== 'connected') return;
  const reportedName = probe.clusters[0]?.name;
  if (draft.kind === 'proxmox' && reportedName !== undefined && clusterNamePattern.test(reportedName))
    draft.clusterName = reportedName;
  const suggestion =
    draft.kind === 'demo'
      ? connectionSetupMessages.kindDemo()
      : plainText(draft.kind === 'proxmox' ? (reportedName ?? '') : draft.host, 60);
  if (draft.name === draft.suggestedName) draft.name = suggestion;
  draft.suggestedName = suggestion;
}

function nameStep(state: WizardState, { usedNames = [] }: WizardScope): WizardStep<ConnectionDraft> {
  return async (draft, position) => {
    const hasUniqueName = draft.name !== '' && !usedNames.includes(draft.name);
    if (state.isGuided && draft.kind === 'proxmox' && isSuccessful(state.probe) && hasUniqueName)
      return 'next';
    const answer = await showInputStep(position, {
      prompt: [
        ...(draft.onlyMyGuests ? [] : describeProbe(state.probe)),
        connectionSetupMessages.namePrompt(),
      ].join(' '),
      value: draft.name,
      check: (text) =>
        text.length === 0
          ? connectionSetupMessages.nameRequired()
          : text.length > 60
            ? hostMessages.maxLength({ max: 60 })
            : null,
    });
    if (answer === 'back' || answer === 'cancelled') return answer;
    draft.name = answer.value;
    return 'next';
  };
}

function describeProbe(probe: ProbeResult | null): string[] {
  if (probe?.state !== 'connected' || probe.clusters.length === 0) return [];
  const clusters = probe.clusters.map((cluster) =>
    connectionSetupMessages.clusterWithNodes({ name: plainText(cluster.name, 40), count: cluster.nodeCount }),
  );
  const unreachable = probe.clusters.flatMap(({ endpoints }) =>
    endpoints.flatMap(({ address, error }) => (error === null ? [] : [address])),
  );
  return [
    connectionSetupMessages.foundClusters({ clusters: formatNameList(clusters, 3) }),
    ...(unreachable.length === 0
      ? []
      : [
          connectionSetupMessages.unreachableAddresses({
            addresses: plainText(formatNameList(unreachable, 3), 200),
          }),
        ]),
  ];
}
