import { configFileMessages } from '../../../contract/config/configFileMessages.ts';
import {
  type ChannelConfig,
  type ChannelType,
  defaultChannelUrls,
  hasDefaultUrl,
  isHttpUrl,
  type NotificationsConfig,
} from '../../../contract/config/notificationConfig.ts';
import type { AlarmSeverity } from '../../../contract/model/alarms/alarmSeverity.ts';

/** Resolves the secrets, such as tokens and passwords, in the `notifications` section of the configuration file. */

/** How a receiver's certificate is verified. */
export interface ReceiverTls {
  readonly verifyTls: boolean;
  readonly caFile: string | null;
}

/** An HTTP receiver. The URL and the token are secrets. */
export interface HttpTarget extends ReceiverTls {
  readonly url: string;
  readonly token: string | null;
  /** The Telegram chat or the Pushover user key. */
  readonly recipient?: string;
  /** The topic in the Telegram chat. */
  readonly topicId?: number | undefined;
}

/** A mail server and the envelope of its messages. */
export interface MailTarget extends ReceiverTls {
  readonly host: string;
  readonly port: number;
  readonly clientName: string | null;
  /** `opportunistic` upgrades the connection if the server offers STARTTLS. */
  readonly security: 'tls' | 'starttls' | 'opportunistic' | 'none';
  readonly login: { readonly username: string; readonly password: string } | null;
  readonly from: string;
  readonly to: readonly string[];
}

/** Which alarms a channel receives. */
export interface ChannelFilter {
  readonly name: string;
  readonly type?: ChannelType;
  readonly minSeverity: AlarmSeverity;
  /** `null` for all clusters and the aggregator itself. */
  readonly clusters: readonly string[] | null;
  /** Default: `true`. */
  readonly notifyWhenUnreachable?: boolean;
  /** Default: `false`. */
  readonly advisories?: boolean;
  /** Default: `false`. */
  readonly evidence?: boolean;
  /** Default: `false`. */
  readonly groupMessages?: boolean;
}

/** Whether a channel's receiver keeps an alert open until it is resolved. A webhook that groups messages is a chat. */
export function tracksIncidents({
  type,
  groupMessages,
}: Pick<ChannelFilter, 'type' | 'groupMessages'>): boolean {
  return type === 'pagerduty' || type === 'alertmanager' || (type === 'webhook' && groupMessages !== true);
}

/** Whether a channel gets one message for the related alarms of one event, instead of every start and end. */
export function groupsMessages(filter: ChannelFilter): boolean {
  return !tracksIncidents(filter) && filter.groupMessages === true;
}

/** Whether a channel receives the alarms of a cluster. `null` stands for the aggregator itself. */
export function coversCluster({ clusters }: ChannelFilter, cluster: string | null): boolean {
  return clusters === null || (cluster !== null && clusters.includes(cluster));
}

export type ResolvedChannel = ChannelFilter & { readonly publicUrl?: string } & (
    | { readonly type: Exclude<ChannelType, 'email'>; readonly target: HttpTarget }
    | { readonly type: 'email'; readonly target: MailTarget }
  );

export interface ResolvedHeartbeat {
  readonly target: HttpTarget;
  readonly intervalMs: number;
}

export interface ResolvedNotifications {
  readonly channels: readonly ResolvedChannel[];
  readonly heartbeat: ResolvedHeartbeat | null;
}

interface Resolver {
  /** Returns an environment variable. It reports a missing one under the given configuration path, and returns ''. */
  readonly readVariable: (name: string, path: string) => string;
  readonly report: (problem: string) => void;
}

type EmailConfig = Extract<ChannelConfig, { type: 'email' }>;
type HttpConfig = Pick<
  Exclude<ChannelConfig, EmailConfig>,
  'url' | 'urlEnv' | 'token' | 'tokenEnv' | 'verifyTls' | 'caFile'
>;

/** Substitutes environment variables and applies defaults. Reported problems never contain a value. */
export function resolveNotifications(
  { channels, heartbeat }: NotificationsConfig,
  resolver: Resolver,
): ResolvedNotifications {
  return {
    channels: channels.map((channel, index) =>
      resolveChannel(channel, `notifications.channels[${index}]`, resolver),
    ),
    heartbeat:
      heartbeat === undefined
        ? null
        : {
            target: resolveHttpTarget(heartbeat, 'notifications.heartbeat', resolver),
            intervalMs: heartbeat.intervalMs,
          },
  };
}

/** Makes all channels link to the browser console at this URL. */
export function withPublicUrl(
  notifications: ResolvedNotifications,
  publicUrl: string | null | undefined,
): ResolvedNotifications {
  if (publicUrl == null) return notifications;
  return { ...notifications, channels: notifications.channels.map((channel) => ({ ...channel, publicUrl })) };
}

function resolveChannel(channel: ChannelConfig, path: string, resolver: Resolver): ResolvedChannel {
  const { name, minSeverity, clusters = null, notifyWhenUnreachable, advisories, groupMessages } = channel;
  const filter = {
    name,
    minSeverity,
    clusters,
    ...(notifyWhenUnreachable === false && { notifyWhenUnreachable }),
    ...(advisories === true && { advisories }),
    ...(channel.evidence === true && { evidence: true }),
    ...(groupMessages !== undefined && { groupMessages }),
  };
  if (channel.type === 'email')
    return { ...filter, type: channel.type, target: resolveMailTarget(channel, path, resolver) };
  const { type } = channel;
  const url =
    channel.url ??
    (hasDefaultUrl(type) && channel.urlEnv === undefined ? defaultChannelUrls[type] : undefined);
  const target = {
    ...resolveHttpTarget({ ...channel, url }, path, resolver),
    ...resolveRecipient(channel, path, resolver),
  };
  const parsed = isHttpUrl(target.url) ? new URL(target.url) : null;
  if (type === 'ntfy' && parsed?.pathname === '/')
    resolver.report(configFileMessages.ntfyTopicMissing({ path }));
  if (type === 'gotify' && target.token === null && parsed?.searchParams.has('token') === false)
    resolver.report(configFileMessages.gotifyTokenMissing({ path }));
  return { ...filter, type, target };
}

function resolveRecipient(
  channel: ChannelConfig,
  path: string,
  { readVariable }: Resolver,
): Pick<HttpTarget, 'recipient' | 'topicId'> {
  if (channel.type === 'telegram') return { recipient: String(channel.chatId), topicId: channel.topicId };
  if (channel.type !== 'pushover') return {};
  return { recipient: (channel.user ?? readVariable(channel.userEnv ?? '', `${path}.userEnv`)).trim() };
}

function resolveHttpTarget(config: HttpConfig, path: string, { readVariable, report }: Resolver): HttpTarget {
  const { urlEnv = '', tokenEnv } = config;
  const url = config.url ?? readVariable(urlEnv, `${path}.urlEnv`);
  if (url !== '' && !isHttpUrl(url.trim()))
    report(configFileMessages.variableNotUrl({ path: `${path}.urlEnv`, name: urlEnv }));
  const token = tokenEnv === undefined ? config.token : readVariable(tokenEnv, `${path}.tokenEnv`);
  return {
    url: url.trim(),
    token: token?.trim() ?? null,
    verifyTls: config.verifyTls ?? true,
    caFile: config.caFile ?? null,
  };
}

const defaultSmtpPorts = { tls: 465, starttls: 587, opportunistic: 587, none: 25 } as const;

function resolveMailTarget({ smtp, from, to }: EmailConfig, path: string, resolver: Resolver): MailTarget {
  const { username } = smtp;
  // A password is sent without encryption only if the configuration says so.
  const security =
    smtp.security ?? (smtp.port === 465 ? 'tls' : username === undefined ? 'opportunistic' : 'starttls');
  const readPassword = (): string =>
    smtp.password ?? resolver.readVariable(smtp.passwordEnv ?? '', `${path}.smtp.passwordEnv`);
  return {
    host: smtp.host,
    clientName: smtp.clientName ?? null,
    port: smtp.port ?? defaultSmtpPorts[security],
    security,
    login: username === undefined ? null : { username, password: readPassword() },
    verifyTls: smtp.verifyTls ?? true,
    caFile: smtp.caFile ?? null,
    from,
    to: [to].flat(),
  };
}

/** Returns the URLs, tokens and passwords of all receivers. */
export function notificationSecrets({ channels, heartbeat }: ResolvedNotifications): string[] {
  return [...channels, ...(heartbeat === null ? [] : [{ ...heartbeat, type: null }])].flatMap(
    ({ type, target }) => {
      if ('login' in target) return target.login === null ? [] : [target.login.password];
      return [target.url, target.token, type === 'pushover' ? target.recipient : null].filter(
        (secret) => secret != null,
      );
    },
  );
}
