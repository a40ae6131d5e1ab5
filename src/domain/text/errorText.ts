import { clockText } from '../../base/clockText.ts';
import { formatAge, formatDuration } from '../../base/format.ts';
import { redactText } from '../../base/redact.ts';
import { plainText } from '../../base/text.ts';
import type { Certificate, FleetError, FleetErrorCode } from '../../contract/model/fleetError.ts';
import type { ActionButton, PageAction } from '../../contract/panels.ts';
import { haRoutesFloor } from '../../contract/version.ts';

/** Whose error it is, and what is known around it. */
export interface ErrorContext {
  readonly connectionName: string;
  /** Names the cluster instead of the connection when the failure is the cluster's own. */
  readonly clusterName?: string | undefined;
  /** Lets buttons act on the connection. */
  readonly connectionId?: string | undefined;
  /** Its clusters' tokens lie on a server, so that no key of this console helps them. */
  readonly hasServer?: boolean | undefined;
  readonly serverVersion?: string | null | undefined;
  /** When the shown data was read, console clock. */
  readonly dataFromMs?: number | null | undefined;
  /** When the next try is due, console clock. */
  readonly retryAtMs?: number | null | undefined;
  readonly nowMs?: number | undefined;
  /** Route that was asked for, where the caller knows it. */
  readonly route?: string | undefined;
}

/** An error in the console's one form. Each part is a whole sentence but `who`. */
export interface ErrorText {
  /** "prod-api", "lab/10.0.0.11:8006". */
  readonly who: string;
  /** What did not work. */
  readonly what: string;
  /** Why, as far as known; `null` when nothing is known. */
  readonly why: string | null;
  readonly next: string;
  readonly buttons: readonly ActionButton[];
}

type Verb = Extract<PageAction, { readonly kind: 'connection' }>['verb'];

interface Words {
  readonly what: string;
  readonly why: string | null;
  readonly next: string;
  readonly verbs: readonly (readonly [label: string, verb: Verb])[];
  /** Name the endpoint behind the connection or cluster. */
  readonly atEndpoint?: boolean;
}

/** An error with who, what, why and next, for toasts, banners and hovers. */
export function explainFleetError(error: FleetError, context: ErrorContext): ErrorText {
  const words = wordsOf(error, context);
  const owner = plainText(context.clusterName ?? context.connectionName, 60);
  const endpoint = words.atEndpoint && error.endpoint !== null ? plainText(error.endpoint, 80) : null;
  // A connection without a name yet goes by its address.
  const isSaid = endpoint !== null && endpoint.replace(/:\d+$/, '') === owner;
  const who = endpoint === null ? owner : isSaid ? endpoint : `${owner}/${endpoint}`;
  const { connectionId } = context;
  const buttons: ActionButton[] =
    connectionId === undefined
      ? []
      : words.verbs.map(([label, verb]) => ({
          label,
          action: {
            kind: 'connection',
            connectionId,
            verb,
            ...(isAboutAddress(verb) && error.endpoint !== null ? { endpoint: error.endpoint } : {}),
          },
        }));
  if (buttons.length < 2) buttons.push({ label: 'Details', action: { kind: 'openLog' } });
  return {
    who,
    what: words.what,
    why: words.why,
    next: words.next,
    buttons: buttons.slice(0, 2),
  };
}

/** What is done about a certificate is done for the address that offered it. */
function isAboutAddress(verb: Verb): boolean {
  return verb === 'disableVerify' || verb === 'reviewCertificate';
}

/** The whole error as one paragraph: "prod-api: the server rejects this key. … Enter the current key." */
export function errorSentence(error: FleetError, context: ErrorContext): string {
  const { who, what, why, next } = explainFleetError(error, context);
  return [`${who}: ${what}`, why, next].filter((part) => part !== null).join(' ');
}

function wordsOf(error: FleetError, context: ErrorContext): Words {
  const isCluster = context.clusterName !== undefined;
  const words = textByCode[error.code](error, context, isCluster);
  if (!isCluster || context.hasServer !== true) return words;
  return { ...words, next: nextAtServer[error.code] ?? words.next, verbs: [testVerb] };
}

type Wording = (error: FleetError, context: ErrorContext, isCluster: boolean) => Words;

const testVerb = ['Test Connection', 'test'] as const;
const editVerb = ['Edit', 'edit'] as const;
const keyVerb = ['Update Key', 'updateKey'] as const;
const certificateVerb = ['Review Certificate', 'reviewCertificate'] as const;

const correctAtServer = "Correct the node's address in the configuration of the server.";

/** What helps a cluster whose addresses and certificates are configured on a server, where no button here reaches. */
const nextAtServer: Readonly<Partial<Record<FleetErrorCode, string>>> = {
  hostNotFound: correctAtServer,
  redirected: correctAtServer,
  htmlInsteadOfJson: correctAtServer,
  tlsToPlainPort: correctAtServer,
  plainToTlsPort: correctAtServer,
  tlsUntrusted:
    "Compare the fingerprint with the node, then enter it, or the cluster's authority, in the configuration of the server.",
  tlsFingerprintMismatch:
    'If it was renewed, enter the new fingerprint in the configuration of the server; if nobody renewed it, treat it as an attack.',
  unauthorized: 'Give the server a valid token for it.',
};

const textByCode: Readonly<Record<FleetErrorCode, Wording>> = {
  timeout: (error, context) => ({
    what: `no answer in time${at(error)}.`,
    why: null,
    next: lastData(context) ?? 'Check that the server runs and can be reached from here.',
    verbs: [testVerb],
  }),
  connectionRefused: (error) => ({
    what: `nothing listens${at(error)}.`,
    why: null,
    next: 'Check the port and that the service runs.',
    verbs: [testVerb, editVerb],
  }),
  connectionReset: (error, context) => ({
    what: `the connection${at(error)} was cut off.`,
    why: null,
    next: lastData(context) ?? 'Test the connection; a proxy or firewall may cut it.',
    verbs: [testVerb],
  }),
  hostNotFound: (error) => ({
    what: `the host name${error.endpoint === null ? '' : ` in ${plainText(error.endpoint, 80)}`} was not found.`,
    why: null,
    next: 'Check the spelling and the name server.',
    verbs: [editVerb, testVerb],
  }),
  unreachable: (error) => ({
    what: `no route to the server${at(error)}.`,
    why: error.message.startsWith('the proxy ') ? `T${error.message.slice(1)}.` : null,
    next: 'Check network, VPN and firewall.',
    verbs: [testVerb],
  }),
  tlsUntrusted: (error) => ({
    what: 'the certificate is not trusted.',
    why: join(certificateWords(error.certificate), quoted(error), 'Nothing was sent.'),
    next: 'Compare the fingerprint with the server, then trust it, or turn off Verify SSL for a network you trust.',
    verbs: [certificateVerb, ['Turn Off Verify SSL', 'disableVerify']],
    atEndpoint: true,
  }),
  tlsFingerprintMismatch: (error) => ({
    what: 'the certificate is not the pinned one.',
    why: join(changedWords(error), 'The key was not sent.'),
    next: 'If it was renewed, review the new one; if nobody renewed it, treat it as an attack.',
    verbs: [certificateVerb],
    atEndpoint: true,
  }),
  tlsToPlainPort: (error, _context, isCluster) =>
    isCluster
      ? {
          what: `${port(error)} does not speak HTTPS, as Proxmox does.`,
          why: 'Nothing was sent.',
          next: 'Correct the address of the node.',
          verbs: [editVerb],
        }
      : {
          what: `${port(error)} does not speak HTTPS, the connection is set to HTTPS.`,
          why: 'Nothing was read.',
          next: 'Turn off Use HTTPS, or correct the port.',
          verbs: [['Turn Off Use HTTPS', 'disableHttps'], editVerb],
        },
  plainToTlsPort: (error, _context, isCluster) => ({
    what: `${port(error)} expects HTTPS, the ${isCluster ? 'address' : 'connection'} is set to HTTP.`,
    why: 'Nothing was read.',
    next: isCluster ? 'Correct the address of the node.' : 'Enable Use HTTPS, or correct the port.',
    verbs: isCluster ? [editVerb] : [['Enable Use HTTPS', 'enableHttps'], editVerb],
  }),
  tlsTooOld: (error) => ({
    what: 'the server speaks only an old version of TLS.',
    why: join(quoted(error), 'Nothing was sent.'),
    next: 'Update the server, or the proxy in front of it, to TLS 1.2 or later.',
    verbs: [testVerb],
    atEndpoint: true,
  }),
  tlsHandshake: (error) => ({
    what: 'no encrypted connection could be made.',
    why: join(quoted(error), 'Nothing was sent.'),
    next: 'Check that the address is right, and whether the server asks for a client certificate.',
    verbs: [testVerb, editVerb],
    atEndpoint: true,
  }),
  unauthorized: (error, _context, isCluster) =>
    isCluster
      ? {
          what: 'Proxmox rejects the token; it may be expired.',
          why: quoted(error),
          next: 'Enter a valid token.',
          verbs: [keyVerb],
        }
      : {
          what: 'the server rejects this key.',
          why:
            error.httpStatus === 429
              ? 'Too many wrong keys came from this address; the right one is taken at once.'
              : 'Reading has stopped so that your address is not locked out.',
          next: 'Enter the current key.',
          verbs: [keyVerb],
        },
  forbidden: (error, _context, isCluster) =>
    isCluster
      ? {
          what: 'the token may not read this part.',
          why: quoted(error) ?? 'A privilege is missing.',
          next: 'Give it the role PVEAuditor on /.',
          verbs: [testVerb],
        }
      : {
          what: 'the key may not read here.',
          why: quoted(error),
          next: 'Use a key with read access, or change its rights on the server.',
          verbs: [keyVerb],
        },
  rateLimited: (error, context) => ({
    what: 'too many requests in a minute from this address.',
    why: retryWords('Reading goes on', error, context),
    next:
      context.dataFromMs == null
        ? 'Raise the poll interval in the settings.'
        : `Data is ${formatAge((context.nowMs ?? context.dataFromMs) - context.dataFromMs)} old. Raise the poll interval in the settings.`,
    verbs: [],
  }),
  lockedOut: (error, context) => ({
    what: 'locked after too many wrong keys from this address, also for the right one.',
    why: retryWords('Free again', error, context),
    next: 'Nothing is sent until then; have the current key at hand.',
    verbs: [keyVerb],
  }),
  notOffered: (_error, context) => ({
    what: `${versionWords(context)} has no ${context.route === undefined ? 'HA routes' : `route ${context.route}`}.`,
    why: `HA needs ${haRoutesFloor} or later.`,
    next: `Update the server to ${haRoutesFloor} or later.`,
    verbs: [testVerb],
  }),
  nodeUnreachable: (error) => ({
    what: 'a node does not answer.',
    why: quoted(error) ?? 'The rest is current.',
    next: 'Check that node and the cluster network.',
    verbs: [],
  }),
  httpError: (error) => ({
    what: `the server answered with an error${error.httpStatus === null ? '' : ` (HTTP ${error.httpStatus})`}.`,
    why: quoted(error),
    next: 'Read the log; the server says more in its own.',
    verbs: [],
  }),
  redirected: (error) => ({
    what: 'the address redirects elsewhere.',
    why: join(quoted(error), 'The key was not sent on to another host.'),
    next: 'Enter the right address.',
    verbs: [editVerb],
  }),
  htmlInsteadOfJson: (error) => ({
    what: 'got a web page instead of data.',
    why: join(
      quoted(error),
      'The address points at a login page or a proxy; the key was not sent on to another host.',
    ),
    next: 'Correct the address.',
    verbs: [editVerb],
  }),
  invalidJson: (error) => ({
    what: 'the answer is not readable.',
    why: quoted(error) ?? 'It is not valid JSON.',
    next: 'Check that the address is that of an aggregator; read the log.',
    verbs: [editVerb],
  }),
  unexpectedShape: (error) => ({
    what: 'the answer is not the expected one.',
    why: quoted(error) ?? 'The server may be of another kind or version.',
    next: 'Check address and version; read the log.',
    verbs: [testVerb],
  }),
  bodyTooLarge: (error) => ({
    what: 'the answer is too large and was not read.',
    why: quoted(error),
    next: 'Check that the address is that of an aggregator; read the log.',
    verbs: [editVerb],
  }),
  secretUnavailable: (error) => ({
    what: 'the stored key could not be read.',
    why: join(quoted(error), 'Nothing was sent.'),
    next: 'Enter the key again.',
    verbs: [keyVerb],
  }),
  cancelled: () => ({
    what: 'the request was stopped before it ended.',
    why: null,
    next: 'Refresh to read again.',
    verbs: [],
  }),
  internal: (error) => ({
    what: 'something went wrong in this program.',
    why: quoted(error),
    next: 'Open the log and report what it says.',
    verbs: [],
  }),
  unknown: (error) => ({
    what: 'something went wrong that this version cannot name.',
    why: quoted(error),
    next: 'Open the log; a newer version may understand it.',
    verbs: [],
  }),
};

/** The reporter's own words: quoted, cut, without secrets. */
function quoted(error: FleetError): string | null {
  const text = plainText(redactText(error.message), 300).trim();
  return text === '' ? null : `Reported: "${text.replace(/\.$/, '')}".`;
}

function join(...parts: readonly (string | null)[]): string | null {
  const text = parts.filter((part) => part !== null && part !== '').join(' ');
  return text === '' ? null : text;
}

function at(error: FleetError): string {
  return error.endpoint === null ? '' : ` on ${plainText(error.endpoint, 80)}`;
}

function port(error: FleetError): string {
  const number = /:(\d+)$/.exec(error.endpoint ?? '')?.[1];
  return number === undefined ? 'the port' : `port ${number}`;
}

function lastData(context: ErrorContext): string | null {
  return context.dataFromMs == null ? null : `Showing data from ${clockText(context.dataFromMs)}.`;
}

function retryWords(lead: string, error: FleetError, context: ErrorContext): string | null {
  const leftMs =
    context.retryAtMs != null && context.nowMs !== undefined
      ? context.retryAtMs - context.nowMs
      : error.retryAfterS === null
        ? null
        : error.retryAfterS * 1000;
  return leftMs === null ? null : `${lead} in ${formatDuration(leftMs)}.`;
}

function versionWords(context: ErrorContext): string {
  return context.serverVersion == null ? 'this server' : `version ${plainText(context.serverVersion, 40)}`;
}

function certificateWords(certificate: Certificate | null): string | null {
  if (certificate === null) return null;
  return `It is for ${plainText(certificate.subject, 80)}, issued by ${plainText(certificate.issuer, 80)}, valid to ${plainText(certificate.validTo, 40)}.`;
}

function changedWords(error: FleetError): string | null {
  const { certificate, expectedFingerprint } = error;
  const was = expectedFingerprint === null ? null : `Was ${shortPrint(expectedFingerprint)}`;
  const is =
    certificate === null
      ? null
      : `is ${shortPrint(certificate.fingerprint256)}, since ${plainText(certificate.validFrom, 40)}`;
  if (was === null && is === null) return null;
  return `${[was, is].filter((part) => part !== null).join('; ')}.`;
}

function shortPrint(fingerprint: string): string {
  return `${plainText(fingerprint, 95).slice(0, 11)}…`;
}
