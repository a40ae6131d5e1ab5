import { formatAge, formatDuration } from '../../base/format.ts';
import { formatTime } from '../../base/formatTime.ts';
import type { MessageFormat } from '../../base/messageCatalog.ts';
import { redactText } from '../../base/redact.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { minHaRoutesVersion } from '../../contract/http/version.ts';
import type { Certificate, FleetError, FleetErrorCode } from '../../contract/model/fleetError.ts';
import type { ActionButton, PageAction } from '../../contract/pages/pageElements.ts';
import { certificateNameAdvice, proxyPortAdvice } from './addressAdvice.ts';
import { connectionErrorMessages as messages } from './connectionErrorMessages.ts';

/** Explains the errors of connections and clusters to the user. */

/** The origin of an error, and what else is known about it. */
export interface ErrorContext {
  readonly connectionName: string;
  /** Set if the cluster failed rather than the connection. The error is then attributed to the cluster. */
  readonly clusterName?: string | undefined;
  /** Required for buttons that act on the connection. */
  readonly connectionId?: string | undefined;
  /** Whether the cluster's token is stored on an aggregator, where the extension cannot change it. */
  readonly isOnAggregator?: boolean | undefined;
  /** Whether the cluster has not delivered any data yet, so that its address may be wrong. */
  readonly hasNeverConnected?: boolean | undefined;
  readonly serverVersion?: string | null | undefined;
  /** When the displayed data was loaded, on the local clock. */
  readonly dataLoadedAtMs?: number | null | undefined;
  /** When the next attempt is due, on the local clock. */
  readonly retryAtMs?: number | null | undefined;
  readonly nowMs?: number | undefined;
  /** Whether the server is one of our aggregators rather than proxbox-api, if that is known. */
  readonly hasFleetApi?: boolean | undefined;
  /** The route that is required to load any cluster. Set only if the whole connection or cluster failed. */
  readonly requiredRoute?: string | undefined;
}

/** The context for errors that Proxmox returned. It attributes a 401 or 403 to the cluster's token, not the API key. */
export const proxmoxErrorContext: ErrorContext = { connectionName: '', clusterName: '' };

/** The description of an error. Every part except `source` consists of whole sentences. */
export interface ErrorText {
  /** The connection or cluster, optionally with its endpoint: "prod-api", "lab/10.0.0.11:8006". */
  readonly source: string;
  /** The failure. */
  readonly summary: string;
  /** The cause; `null` if it is unknown. */
  readonly cause: string | null;
  readonly nextStep: string;
  readonly buttons: readonly ActionButton[];
}

type ConnectionAction = Extract<PageAction, { readonly kind: 'connection' }>['command'];

interface ErrorTemplate {
  readonly summary: string;
  readonly cause: string | null;
  readonly nextStep: string;
  readonly actions: readonly (readonly [label: string, command: ConnectionAction])[];
  /** Whether `source` includes the endpoint. */
  readonly includesEndpoint?: boolean;
}

/** Describes an error for notifications, banners and tooltips. */
export function explainFleetError(error: FleetError, context: ErrorContext): ErrorText {
  const template = templateFor(error, context);
  const sourceName = plainText(context.clusterName ?? context.connectionName, 60);
  const endpoint =
    template.includesEndpoint && error.endpoint !== null ? plainText(error.endpoint, 80) : null;
  // A connection that has no name yet is named after its host, which must not appear twice.
  const isNamedAfterHost = endpoint !== null && endpoint.replace(/:\d+$/, '') === sourceName;
  const source = endpoint === null ? sourceName : isNamedAfterHost ? endpoint : `${sourceName}/${endpoint}`;
  const { connectionId } = context;
  const buttons: ActionButton[] =
    connectionId === undefined
      ? []
      : template.actions.map(([label, command]) => ({
          label,
          action: {
            kind: 'connection',
            connectionId,
            command,
            ...(appliesToEndpoint(command) && error.endpoint !== null ? { endpoint: error.endpoint } : {}),
          },
        }));
  if (buttons.length < 2) buttons.push({ label: messages.detailsButton(), action: { kind: 'openLog' } });
  return {
    source,
    summary: template.summary,
    cause: template.cause,
    nextStep: template.nextStep,
    buttons: buttons.slice(0, 2),
  };
}

/** Certificate actions apply to the endpoint that presented the certificate. */
function appliesToEndpoint(command: ConnectionAction): boolean {
  return command === 'disableVerify' || command === 'reviewCertificate';
}

/** Describes an error in one paragraph: "prod-api: The server rejected the key. … Enter a valid key." */
export function formatFleetError(error: FleetError, context: ErrorContext): string {
  const { source, summary, cause, nextStep } = explainFleetError(error, context);
  return [`${source}: ${summary}`, cause, nextStep].filter((part) => part !== null).join(' ');
}

function templateFor(error: FleetError, context: ErrorContext): ErrorTemplate {
  const isCluster = context.clusterName !== undefined;
  const nameAdvice = certificateNameAdvice(error.certificate);
  if (nameAdvice !== null)
    return {
      summary: messages.certificateForOtherName(),
      cause: messages.nothingSent(),
      nextStep: nameAdvice,
      actions: isCluster && context.isOnAggregator ? [testAction] : [editAction, reviewCertificateAction],
      includesEndpoint: true,
    };
  const general = templates[error.code](error, context, isCluster);
  const portAdvice = isCluster && context.hasNeverConnected ? proxyPortAdvice(error) : null;
  const template = { ...general, nextStep: joinSentences(general.nextStep, portAdvice) };
  if (!isCluster || context.isOnAggregator !== true) return template;
  return {
    ...template,
    nextStep: aggregatorNextSteps[error.code] ?? template.nextStep,
    actions: [testAction],
  };
}

type TemplateFactory = (error: FleetError, context: ErrorContext, isCluster: boolean) => ErrorTemplate;

const testAction = [messages.testConnectionButton(), 'test'] as const;
const editAction = [messages.editButton(), 'edit'] as const;
const updateKeyAction = [messages.updateKeyButton(), 'updateKey'] as const;
const reviewCertificateAction = [messages.reviewCertificateButton(), 'reviewCertificate'] as const;

/** Next steps for a cluster that is configured on an aggregator, where the extension's buttons have no effect. */
const aggregatorNextSteps: Readonly<Partial<Record<FleetErrorCode, string>>> = {
  hostNotFound: messages.correctAddressOnAggregator(),
  redirected: messages.correctAddressOnAggregator(),
  htmlInsteadOfJson: messages.correctAddressOnAggregator(),
  tlsToPlainPort: messages.correctAddressOnAggregator(),
  plainToTlsPort: messages.correctAddressOnAggregator(),
  tlsUntrusted: messages.trustOnAggregator(),
  tlsFingerprintMismatch: messages.pinOnAggregator(),
  unauthorized: messages.updateTokenOnAggregator(),
};

const templates: Readonly<Record<FleetErrorCode, TemplateFactory>> = {
  timeout: (error, context) => ({
    summary: messages.timeout({ server: serverName(error) }),
    cause: null,
    nextStep: describeLastData(context) ?? messages.timeoutNextStep(),
    actions: [testAction],
  }),
  connectionRefused: (error, { clusterName }) => ({
    summary: messages.connectionRefused({ server: serverName(error) }),
    cause: null,
    nextStep:
      clusterName === undefined ? messages.connectionRefusedNextStep() : messages.nodeRefusedNextStep(),
    actions: [testAction, editAction],
  }),
  connectionReset: (error, context) => ({
    summary: messages.connectionReset({ server: serverName(error) }),
    cause: null,
    nextStep: describeLastData(context) ?? messages.connectionResetNextStep(),
    actions: [testAction],
  }),
  hostNotFound: ({ endpoint }) => ({
    summary:
      endpoint === null
        ? messages.unnamedHostNotFound()
        : messages.hostNotFound({ endpoint: plainText(endpoint, 80) }),
    cause: null,
    nextStep: messages.hostNotFoundNextStep(),
    actions: [editAction, testAction],
  }),
  unreachable: (error) => ({
    summary: messages.unreachable({ server: serverName(error) }),
    cause: quoteMessage(error),
    nextStep: messages.unreachableNextStep(),
    actions: [testAction],
  }),
  tlsUntrusted: (error) => ({
    summary: messages.certificateUntrusted(),
    cause: join(describeCertificate(error.certificate), quoteMessage(error), messages.nothingSent()),
    nextStep: messages.certificateUntrustedNextStep(),
    actions: [reviewCertificateAction, [messages.disableVerifyButton(), 'disableVerify']],
    includesEndpoint: true,
  }),
  tlsFingerprintMismatch: (error) => ({
    summary: messages.certificateChanged(),
    cause: join(describeFingerprints(error), messages.keyNotSent()),
    nextStep: messages.certificateChangedNextStep(),
    actions: [reviewCertificateAction],
    includesEndpoint: true,
  }),
  tlsToPlainPort: (error, _context, isCluster) =>
    isCluster
      ? {
          summary: messages.nodePortNotHttps({ port: portName(error) }),
          cause: messages.nothingSent(),
          nextStep: messages.correctNodeAddress(),
          actions: [editAction],
        }
      : {
          summary: messages.portNotHttps({ port: portName(error) }),
          cause: messages.noDataLoaded(),
          nextStep: messages.portNotHttpsNextStep(),
          actions: [[messages.disableHttpsButton(), 'disableHttps'], editAction],
        },
  plainToTlsPort: (error, _context, isCluster) => ({
    summary: (isCluster ? messages.nodePortRequiresHttps : messages.portRequiresHttps)({
      port: portName(error),
    }),
    cause: messages.noDataLoaded(),
    nextStep: isCluster ? messages.correctNodeAddress() : messages.portRequiresHttpsNextStep(),
    actions: isCluster ? [editAction] : [[messages.enableHttpsButton(), 'enableHttps'], editAction],
  }),
  tlsTooOld: (error) => ({
    summary: messages.tlsTooOld(),
    cause: join(quoteMessage(error), messages.nothingSent()),
    nextStep: messages.tlsTooOldNextStep(),
    actions: [testAction],
    includesEndpoint: true,
  }),
  tlsHandshake: (error) => ({
    summary: messages.tlsHandshake(),
    cause: join(quoteMessage(error), messages.nothingSent()),
    nextStep: messages.tlsHandshakeNextStep(),
    actions: [testAction, editAction],
    includesEndpoint: true,
  }),
  unauthorized: (error, _context, isCluster) =>
    isCluster
      ? {
          summary: messages.tokenRejected(),
          cause: quoteMessage(error),
          nextStep: messages.tokenRejectedNextStep(),
          actions: [updateKeyAction],
        }
      : {
          summary: messages.keyRejected(),
          cause: error.httpStatus === 429 ? messages.keyRejectedRepeatedly() : messages.pollingStopped(),
          nextStep: messages.keyRejectedNextStep(),
          actions: [updateKeyAction],
        },
  signedOut: () => ({
    summary: messages.signedOut(),
    cause: null,
    nextStep: messages.signedOutNextStep(),
    actions: [[messages.signInButton(), 'updateKey']],
  }),
  forbidden: (error, _context, isCluster) =>
    isCluster
      ? {
          summary: messages.tokenForbidden(),
          cause: quoteMessage(error) ?? messages.missingPrivilege(),
          nextStep: messages.tokenForbiddenNextStep(),
          actions: [testAction],
        }
      : {
          summary: messages.keyForbidden(),
          cause: quoteMessage(error),
          nextStep: messages.keyForbiddenNextStep(),
          actions: [updateKeyAction],
        },
  rateLimited: (error, context) => ({
    summary: messages.rateLimited(),
    cause: describeRetry(messages.pollingResumes, error, context),
    nextStep: [...describeDataAge(context), messages.rateLimitedNextStep()].join(' '),
    actions: [],
  }),
  lockedOut: (error, context) => ({
    summary: messages.lockedOut(),
    cause: describeRetry(messages.lockoutEnds, error, context),
    nextStep: messages.lockedOutNextStep(),
    actions: [updateKeyAction],
  }),
  unsupported: (_error, { requiredRoute, serverVersion, hasFleetApi }) =>
    requiredRoute === undefined
      ? { ...describeMissingData(hasFleetApi), cause: null, actions: [] }
      : {
          summary: describeMissingRoute(requiredRoute, serverVersion),
          cause: messages.haRequiresVersion({ version: minHaRoutesVersion }),
          nextStep: messages.updateServer({ version: minHaRoutesVersion }),
          actions: [testAction],
        },
  nodeUnreachable: (error) => ({
    summary: messages.nodeUnreachable(),
    cause: quoteMessage(error) ?? messages.otherDataCurrent(),
    nextStep: messages.nodeUnreachableNextStep(),
    actions: [],
  }),
  httpError: (error, { clusterName }) => ({
    summary:
      error.httpStatus === null
        ? messages.httpError()
        : messages.httpErrorWithStatus({ status: error.httpStatus }),
    cause: quoteMessage(error),
    nextStep: clusterName === undefined ? messages.httpErrorNextStep() : messages.nodeErrorNextStep(),
    actions: [],
  }),
  redirected: (error) => ({
    summary: messages.redirected(),
    cause: join(quoteMessage(error), messages.keyNotForwarded()),
    nextStep: messages.correctAddress(),
    actions: [editAction],
  }),
  htmlInsteadOfJson: (error) => ({
    summary: messages.htmlResponse(),
    cause: join(quoteMessage(error), messages.htmlResponseCause(), messages.keyNotForwarded()),
    nextStep: messages.correctAddress(),
    actions: [editAction],
  }),
  invalidJson: (error) => ({
    summary: messages.invalidJson(),
    cause: quoteMessage(error) ?? messages.invalidJsonCause(),
    nextStep: messages.checkAggregatorAddress(),
    actions: [editAction],
  }),
  unexpectedShape: (error) => ({
    summary: messages.unexpectedResponse(),
    cause: quoteMessage(error) ?? messages.unexpectedResponseCause(),
    nextStep: messages.unexpectedResponseNextStep(),
    actions: [testAction],
  }),
  bodyTooLarge: (error) => ({
    summary: messages.responseTooLarge(),
    cause: quoteMessage(error),
    nextStep: messages.checkAggregatorAddress(),
    actions: [editAction],
  }),
  secretUnavailable: (error) => ({
    summary: messages.keyUnavailable(),
    cause: join(quoteMessage(error), messages.nothingSent()),
    nextStep: messages.keyUnavailableNextStep(),
    actions: [updateKeyAction],
  }),
  secretWithheld: () => ({
    summary: messages.keyWithheld(),
    cause: messages.keyWithheldCause(),
    nextStep: messages.keyWithheldNextStep(),
    actions: [[messages.reviewSettingsButton(), 'reviewSettings'], updateKeyAction],
  }),
  cancelled: () => ({
    summary: messages.canceled(),
    cause: null,
    nextStep: messages.canceledNextStep(),
    actions: [],
  }),
  internal: (error) => ({
    summary: messages.internal(),
    cause: quoteMessage(error),
    nextStep: messages.internalNextStep(),
    actions: [],
  }),
  unknown: (error) => ({
    summary: messages.unknown(),
    cause: quoteMessage(error),
    nextStep: messages.unknownNextStep(),
    actions: [],
  }),
};

/** Quotes the original error message, truncated and with secrets redacted. */
function quoteMessage(error: FleetError): string | null {
  const message = plainText(redactText(error.message), 300).trim();
  return message === '' ? null : messages.details({ message: message.replace(/\.$/, '') });
}

function join(...parts: readonly (string | null)[]): string | null {
  const text = parts.filter((part) => part !== null && part !== '').join(' ');
  return text === '' ? null : text;
}

function serverName({ endpoint }: FleetError): string {
  return endpoint === null ? messages.unnamedServer() : plainText(endpoint, 80);
}

function portName({ endpoint }: FleetError): string {
  const number = /:(\d+)$/.exec(endpoint ?? '')?.[1];
  return number === undefined ? messages.unnamedPort() : messages.port({ number });
}

function describeLastData({ dataLoadedAtMs }: ErrorContext): string | null {
  return dataLoadedAtMs == null ? null : messages.showingStaleData({ time: formatTime(dataLoadedAtMs) });
}

function describeDataAge({ dataLoadedAtMs, nowMs }: ErrorContext): string[] {
  return dataLoadedAtMs == null
    ? []
    : [messages.dataAge({ age: formatAge((nowMs ?? dataLoadedAtMs) - dataLoadedAtMs) })];
}

function describeRetry(
  format: MessageFormat<'duration'>,
  { retryAfterSeconds }: FleetError,
  { retryAtMs, nowMs }: ErrorContext,
): string | null {
  if (retryAtMs != null && nowMs !== undefined)
    return format({ duration: formatDuration(retryAtMs - nowMs) });
  return retryAfterSeconds === null ? null : format({ duration: formatDuration(retryAfterSeconds * 1000) });
}

/**
 * Describes a route that the server lacks. Suggests an update only for an aggregator, because no version of proxbox-api
 * has these routes.
 */
function describeMissingData(hasFleetApi: boolean | undefined): Pick<ErrorText, 'summary' | 'nextStep'> {
  if (hasFleetApi === undefined)
    return { summary: messages.dataNotProvided(), nextStep: messages.useCurrentAggregator() };
  return hasFleetApi
    ? { summary: messages.aggregatorLacksData(), nextStep: messages.updateAggregator() }
    : { summary: messages.proxboxApiLacksData(), nextStep: messages.useAggregator() };
}

function describeMissingRoute(route: string, serverVersion: string | null | undefined): string {
  const server =
    serverVersion == null
      ? messages.unknownVersion()
      : messages.version({ version: plainText(serverVersion, 40) });
  return messages.routeMissing({ server, route });
}

function describeCertificate(certificate: Certificate | null): string | null {
  if (certificate === null) return null;
  return messages.certificateDetails({
    subject: plainText(certificate.subject, 80),
    issuer: plainText(certificate.issuer, 80),
    validTo: plainText(certificate.validTo, 40),
  });
}

function describeFingerprints({ certificate, expectedFingerprint }: FleetError): string | null {
  return join(
    expectedFingerprint === null
      ? null
      : messages.pinnedFingerprint({ fingerprint: shortFingerprint(expectedFingerprint) }),
    certificate === null
      ? null
      : messages.presentedFingerprint({
          fingerprint: shortFingerprint(certificate.fingerprint256),
          validFrom: plainText(certificate.validFrom, 40),
        }),
  );
}

function shortFingerprint(fingerprint: string): string {
  return `${plainText(fingerprint, 95).slice(0, 11)}…`;
}
