import { clockText } from '../../base/clockText.ts';
import { formatAge, formatDuration } from '../../base/format.ts';
import type { MessageFormat } from '../../base/messageCatalog.ts';
import { redactText } from '../../base/redact.ts';
import { plainText } from '../../base/text.ts';
import type { Certificate, FleetError, FleetErrorCode } from '../../contract/model/fleetError.ts';
import type { ActionButton, PageAction } from '../../contract/panels.ts';
import { haRoutesFloor } from '../../contract/version.ts';
import { connectionErrorMessages as messages } from './connectionErrorMessages.ts';

/** The origin of an error, and what else is known about it. */
export interface ErrorContext {
  readonly connectionName: string;
  /** Set if the cluster failed rather than the connection. The error is then attributed to the cluster. */
  readonly clusterName?: string | undefined;
  /** Required for buttons that act on the connection. */
  readonly connectionId?: string | undefined;
  /** Whether the cluster's token is stored on an aggregator, where the extension cannot change it. */
  readonly hasServer?: boolean | undefined;
  readonly serverVersion?: string | null | undefined;
  /** When the displayed data was loaded, on the local clock. */
  readonly dataFromMs?: number | null | undefined;
  /** When the next attempt is due, on the local clock. */
  readonly retryAtMs?: number | null | undefined;
  readonly nowMs?: number | undefined;
  /** The requested route, if the caller knows it. */
  readonly route?: string | undefined;
}

/** The description of an error. Every part except `who` consists of whole sentences. */
export interface ErrorText {
  /** The connection or cluster, optionally with its endpoint: "prod-api", "lab/10.0.0.11:8006". */
  readonly who: string;
  /** The failure. */
  readonly what: string;
  /** The cause; `null` if it is unknown. */
  readonly why: string | null;
  readonly next: string;
  readonly buttons: readonly ActionButton[];
}

type ConnectionAction = Extract<PageAction, { readonly kind: 'connection' }>['verb'];

interface ErrorTemplate {
  readonly what: string;
  readonly why: string | null;
  readonly next: string;
  readonly actions: readonly (readonly [label: string, verb: ConnectionAction])[];
  /** Whether `who` includes the endpoint. */
  readonly atEndpoint?: boolean;
}

/** Describes an error for notifications, banners and tooltips. */
export function explainFleetError(error: FleetError, context: ErrorContext): ErrorText {
  const template = templateFor(error, context);
  const owner = plainText(context.clusterName ?? context.connectionName, 60);
  const endpoint = template.atEndpoint && error.endpoint !== null ? plainText(error.endpoint, 80) : null;
  // A connection that has no name yet is named after its host, which must not appear twice.
  const isOwnerTheHost = endpoint !== null && endpoint.replace(/:\d+$/, '') === owner;
  const who = endpoint === null ? owner : isOwnerTheHost ? endpoint : `${owner}/${endpoint}`;
  const { connectionId } = context;
  const buttons: ActionButton[] =
    connectionId === undefined
      ? []
      : template.actions.map(([label, verb]) => ({
          label,
          action: {
            kind: 'connection',
            connectionId,
            verb,
            ...(isAboutAddress(verb) && error.endpoint !== null ? { endpoint: error.endpoint } : {}),
          },
        }));
  if (buttons.length < 2) buttons.push({ label: messages.detailsButton(), action: { kind: 'openLog' } });
  return {
    who,
    what: template.what,
    why: template.why,
    next: template.next,
    buttons: buttons.slice(0, 2),
  };
}

/** Certificate actions apply to the endpoint that presented the certificate. */
function isAboutAddress(verb: ConnectionAction): boolean {
  return verb === 'disableVerify' || verb === 'reviewCertificate';
}

/** Describes an error in one paragraph: "prod-api: The server rejected the key. … Enter the current key." */
export function errorSentence(error: FleetError, context: ErrorContext): string {
  const { who, what, why, next } = explainFleetError(error, context);
  return [`${who}: ${what}`, why, next].filter((part) => part !== null).join(' ');
}

function templateFor(error: FleetError, context: ErrorContext): ErrorTemplate {
  const isCluster = context.clusterName !== undefined;
  const template = textByCode[error.code](error, context, isCluster);
  if (!isCluster || context.hasServer !== true) return template;
  return { ...template, next: nextAtServer[error.code] ?? template.next, actions: [testAction] };
}

type TemplateFactory = (error: FleetError, context: ErrorContext, isCluster: boolean) => ErrorTemplate;

const testAction = [messages.testConnectionButton(), 'test'] as const;
const editAction = [messages.editButton(), 'edit'] as const;
const updateKeyAction = [messages.updateKeyButton(), 'updateKey'] as const;
const reviewCertificateAction = [messages.reviewCertificateButton(), 'reviewCertificate'] as const;

/** Next steps for a cluster that is configured on an aggregator, where the extension's buttons have no effect. */
const nextAtServer: Readonly<Partial<Record<FleetErrorCode, string>>> = {
  hostNotFound: messages.correctAddressOnAggregator(),
  redirected: messages.correctAddressOnAggregator(),
  htmlInsteadOfJson: messages.correctAddressOnAggregator(),
  tlsToPlainPort: messages.correctAddressOnAggregator(),
  plainToTlsPort: messages.correctAddressOnAggregator(),
  tlsUntrusted: messages.trustOnAggregator(),
  tlsFingerprintMismatch: messages.pinOnAggregator(),
  unauthorized: messages.updateTokenOnAggregator(),
};

const textByCode: Readonly<Record<FleetErrorCode, TemplateFactory>> = {
  timeout: (error, context) => ({
    what: messages.timeout({ server: serverName(error) }),
    why: null,
    next: lastData(context) ?? messages.timeoutNextStep(),
    actions: [testAction],
  }),
  connectionRefused: (error) => ({
    what: messages.connectionRefused({ server: serverName(error) }),
    why: null,
    next: messages.connectionRefusedNextStep(),
    actions: [testAction, editAction],
  }),
  connectionReset: (error, context) => ({
    what: messages.connectionReset({ server: serverName(error) }),
    why: null,
    next: lastData(context) ?? messages.connectionResetNextStep(),
    actions: [testAction],
  }),
  hostNotFound: ({ endpoint }) => ({
    what:
      endpoint === null
        ? messages.unnamedHostNotFound()
        : messages.hostNotFound({ endpoint: plainText(endpoint, 80) }),
    why: null,
    next: messages.hostNotFoundNextStep(),
    actions: [editAction, testAction],
  }),
  unreachable: (error) => ({
    what: messages.unreachable({ server: serverName(error) }),
    why: quoted(error),
    next: messages.unreachableNextStep(),
    actions: [testAction],
  }),
  tlsUntrusted: (error) => ({
    what: messages.certificateUntrusted(),
    why: join(describeCertificate(error.certificate), quoted(error), messages.nothingSent()),
    next: messages.certificateUntrustedNextStep(),
    actions: [reviewCertificateAction, [messages.disableVerifyButton(), 'disableVerify']],
    atEndpoint: true,
  }),
  tlsFingerprintMismatch: (error) => ({
    what: messages.certificateChanged(),
    why: join(describeFingerprints(error), messages.keyNotSent()),
    next: messages.certificateChangedNextStep(),
    actions: [reviewCertificateAction],
    atEndpoint: true,
  }),
  tlsToPlainPort: (error, _context, isCluster) =>
    isCluster
      ? {
          what: messages.nodePortNotHttps({ port: portName(error) }),
          why: messages.nothingSent(),
          next: messages.correctNodeAddress(),
          actions: [editAction],
        }
      : {
          what: messages.portNotHttps({ port: portName(error) }),
          why: messages.noDataLoaded(),
          next: messages.portNotHttpsNextStep(),
          actions: [[messages.disableHttpsButton(), 'disableHttps'], editAction],
        },
  plainToTlsPort: (error, _context, isCluster) => ({
    what: (isCluster ? messages.nodePortRequiresHttps : messages.portRequiresHttps)({
      port: portName(error),
    }),
    why: messages.noDataLoaded(),
    next: isCluster ? messages.correctNodeAddress() : messages.portRequiresHttpsNextStep(),
    actions: isCluster ? [editAction] : [[messages.enableHttpsButton(), 'enableHttps'], editAction],
  }),
  tlsTooOld: (error) => ({
    what: messages.tlsTooOld(),
    why: join(quoted(error), messages.nothingSent()),
    next: messages.tlsTooOldNextStep(),
    actions: [testAction],
    atEndpoint: true,
  }),
  tlsHandshake: (error) => ({
    what: messages.tlsHandshake(),
    why: join(quoted(error), messages.nothingSent()),
    next: messages.tlsHandshakeNextStep(),
    actions: [testAction, editAction],
    atEndpoint: true,
  }),
  unauthorized: (error, _context, isCluster) =>
    isCluster
      ? {
          what: messages.tokenRejected(),
          why: quoted(error),
          next: messages.tokenRejectedNextStep(),
          actions: [updateKeyAction],
        }
      : {
          what: messages.keyRejected(),
          why: error.httpStatus === 429 ? messages.keyRejectedRepeatedly() : messages.pollingStopped(),
          next: messages.keyRejectedNextStep(),
          actions: [updateKeyAction],
        },
  forbidden: (error, _context, isCluster) =>
    isCluster
      ? {
          what: messages.tokenForbidden(),
          why: quoted(error) ?? messages.missingPrivilege(),
          next: messages.tokenForbiddenNextStep(),
          actions: [testAction],
        }
      : {
          what: messages.keyForbidden(),
          why: quoted(error),
          next: messages.keyForbiddenNextStep(),
          actions: [updateKeyAction],
        },
  rateLimited: (error, context) => ({
    what: messages.rateLimited(),
    why: describeRetry(messages.pollingResumes, error, context),
    next: [...describeDataAge(context), messages.rateLimitedNextStep()].join(' '),
    actions: [],
  }),
  lockedOut: (error, context) => ({
    what: messages.lockedOut(),
    why: describeRetry(messages.lockoutEnds, error, context),
    next: messages.lockedOutNextStep(),
    actions: [updateKeyAction],
  }),
  unsupported: (_error, context) => ({
    what: describeMissingRoute(context),
    why: messages.haRequiresVersion({ version: haRoutesFloor }),
    next: messages.updateServer({ version: haRoutesFloor }),
    actions: [testAction],
  }),
  nodeUnreachable: (error) => ({
    what: messages.nodeUnreachable(),
    why: quoted(error) ?? messages.otherDataCurrent(),
    next: messages.nodeUnreachableNextStep(),
    actions: [],
  }),
  httpError: (error) => ({
    what:
      error.httpStatus === null
        ? messages.httpError()
        : messages.httpErrorWithStatus({ status: error.httpStatus }),
    why: quoted(error),
    next: messages.httpErrorNextStep(),
    actions: [],
  }),
  redirected: (error) => ({
    what: messages.redirected(),
    why: join(quoted(error), messages.keyNotForwarded()),
    next: messages.correctAddress(),
    actions: [editAction],
  }),
  htmlInsteadOfJson: (error) => ({
    what: messages.htmlResponse(),
    why: join(quoted(error), messages.htmlResponseCause(), messages.keyNotForwarded()),
    next: messages.correctAddress(),
    actions: [editAction],
  }),
  invalidJson: (error) => ({
    what: messages.invalidJson(),
    why: quoted(error) ?? messages.invalidJsonCause(),
    next: messages.checkAggregatorAddress(),
    actions: [editAction],
  }),
  unexpectedShape: (error) => ({
    what: messages.unexpectedResponse(),
    why: quoted(error) ?? messages.unexpectedResponseCause(),
    next: messages.unexpectedResponseNextStep(),
    actions: [testAction],
  }),
  bodyTooLarge: (error) => ({
    what: messages.responseTooLarge(),
    why: quoted(error),
    next: messages.checkAggregatorAddress(),
    actions: [editAction],
  }),
  secretUnavailable: (error) => ({
    what: messages.keyUnavailable(),
    why: join(quoted(error), messages.nothingSent()),
    next: messages.keyUnavailableNextStep(),
    actions: [updateKeyAction],
  }),
  cancelled: () => ({ what: messages.canceled(), why: null, next: messages.canceledNextStep(), actions: [] }),
  internal: (error) => ({
    what: messages.internal(),
    why: quoted(error),
    next: messages.internalNextStep(),
    actions: [],
  }),
  unknown: (error) => ({
    what: messages.unknown(),
    why: quoted(error),
    next: messages.unknownNextStep(),
    actions: [],
  }),
};

/** Quotes the original error message, truncated and with secrets redacted. */
function quoted(error: FleetError): string | null {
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

function lastData({ dataFromMs }: ErrorContext): string | null {
  return dataFromMs == null ? null : messages.showingDataFrom({ time: clockText(dataFromMs) });
}

function describeDataAge({ dataFromMs, nowMs }: ErrorContext): string[] {
  return dataFromMs == null ? [] : [messages.dataAge({ age: formatAge((nowMs ?? dataFromMs) - dataFromMs) })];
}

function describeRetry(
  format: MessageFormat<'duration'>,
  { retryAfterS }: FleetError,
  { retryAtMs, nowMs }: ErrorContext,
): string | null {
  if (retryAtMs != null && nowMs !== undefined)
    return format({ duration: formatDuration(retryAtMs - nowMs) });
  return retryAfterS === null ? null : format({ duration: formatDuration(retryAfterS * 1000) });
}

function describeMissingRoute({ serverVersion, route }: ErrorContext): string {
  const server =
    serverVersion == null
      ? messages.unnamedVersion()
      : messages.version({ version: plainText(serverVersion, 40) });
  return route === undefined
    ? messages.haRoutesMissing({ server })
    : messages.routeMissing({ server, route });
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
