import * as z from 'zod';
import { alarmSeverities } from '../model/alarms/alarmSeverity.ts';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { configSchemaMessages } from './configSchemaMessages.ts';

/** The `notifications` section of the aggregator's configuration file. */

/** Whether a text is an HTTP or HTTPS URL. */
export function isHttpUrl(text: string): boolean {
  return z.url({ protocol: /^https?$/ }).safeParse(text).success && /^https?:\/\/[^/]/i.test(text);
}

const tlsFields = {
  verifyTls: z
    .boolean()
    .optional()
    .describe("Verifies the receiver's certificate against the system's CAs or `caFile`. Default: `true`."),
  caFile: z.string().min(1).optional().describe("PEM file with the CAs to trust. Default: the system's CAs."),
};

const urlFields = {
  url: z
    .string()
    .refine(isHttpUrl, { error: configSchemaMessages.invalidHttpUrl() })
    .optional()
    .describe(
      'The receiver. `https://user:password@host/…` uses basic authentication. This or `urlEnv` is required, except for Telegram, Pushover and PagerDuty.',
    ),
  urlEnv: z.string().min(1).optional().describe('Variable that holds the URL.'),
  ...tlsFields,
};

function hasOneUrl({ url, urlEnv }: { url?: string | undefined; urlEnv?: string | undefined }): boolean {
  return (url === undefined) !== (urlEnv === undefined);
}

const channelFields = {
  name: z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9 ._-]{0,62}$/, configSchemaMessages.invalidChannelName())
    .describe('Identifies the channel. A renamed channel receives all active alarms again.'),
  minSeverity: z.enum(alarmSeverities).default('warning').describe('Less severe alarms are not sent.'),
  clusters: z
    .array(z.string().min(1))
    .min(1)
    .optional()
    .describe(
      'Limits the channel to these clusters. Default: all clusters, and alarms about the aggregator itself.',
    ),
  notifyWhenUnreachable: z
    .boolean()
    .optional()
    .describe(
      'With `false`, nothing is sent about a cluster or receiver that cannot be reached, as suits a laptop that leaves its network. Default: `true`.',
    ),
  advisories: z
    .boolean()
    .optional()
    .describe(
      'With `minSeverity: info`, also sends the informational advisories, such as a pending reboot. Their checks take two requests per guest and hour. Default: `false`.',
    ),
  evidence: z
    .boolean()
    .optional()
    .describe(
      'Also sends the evidence of alarms: log lines, failed tasks and changed settings. These can contain private data. Default: `false`.',
    ),
  groupMessages: z
    .boolean()
    .optional()
    .describe(
      'Sends one message for the related alarms of one event. It has no effect on `pagerduty` and `alertmanager`. Default: `false`.',
    ),
};

const httpFields = {
  ...channelFields,
  ...urlFields,
  token: z
    .string()
    .min(1)
    .optional()
    .describe(
      "The service's bot token, application token or integration key. Other types send it as a bearer token.",
    ),
  tokenEnv: z.string().min(1).optional().describe('Variable that holds the token.'),
};

const httpChannelSchema = z
  .strictObject({
    ...httpFields,
    type: z
      .enum(['webhook', 'alertmanager', 'ntfy', 'discord', 'teams', 'googlechat', 'gotify'])
      .describe('The kind of receiver.'),
  })
  .refine(hasOneUrl, { error: configSchemaMessages.oneUrl() })
  .refine(({ token, tokenEnv }) => token === undefined || tokenEnv === undefined, {
    error: configSchemaMessages.atMostOneToken(),
  });

/** The services that have a public address. `url` replaces it, for example with that of another region. */
export const defaultChannelUrls = {
  telegram: 'https://api.telegram.org',
  pushover: 'https://api.pushover.net',
  pagerduty: 'https://events.pagerduty.com',
} as const;

/** Whether a channel type needs no `url`. */
export function hasDefaultUrl(type: string): type is keyof typeof defaultChannelUrls {
  return Object.hasOwn(defaultChannelUrls, type);
}

const hostedChannelSchema = z
  .strictObject(httpFields)
  .refine(({ url, urlEnv }) => url === undefined || urlEnv === undefined, {
    error: configSchemaMessages.oneUrl(),
  })
  .refine(({ token, tokenEnv }) => (token === undefined) !== (tokenEnv === undefined), {
    error: configSchemaMessages.oneChannelToken(),
  });

/** The number of a Telegram chat, or the `@name` of a public one. */
export const chatIdSchema = z.union(
  [z.number().int(), z.string().regex(/^(-?\d+|@\w+)$/, configSchemaMessages.invalidChatId())],
  {
    error: configSchemaMessages.invalidChatId(),
  },
);

const telegramChannelSchema = hostedChannelSchema.safeExtend({
  type: z.literal('telegram').describe('The kind of receiver.'),
  chatId: chatIdSchema.describe('The number of the chat, or the `@name` of a public one.'),
  topicId: z.number().int().positive().optional().describe('The number of a topic in a group with topics.'),
});

const pagerDutyChannelSchema = hostedChannelSchema.safeExtend({
  type: z.literal('pagerduty').describe('The kind of receiver.'),
});

const pushoverChannelSchema = hostedChannelSchema
  .safeExtend({
    type: z.literal('pushover').describe('The kind of receiver.'),
    user: z.string().min(1).optional().describe('The key of the user or group that gets the messages.'),
    userEnv: z.string().min(1).optional().describe('Variable that holds the user key.'),
  })
  .refine(({ user, userEnv }) => (user === undefined) !== (userEnv === undefined), {
    error: configSchemaMessages.oneUserKey(),
  });

const hostSchema = z
  .string()
  .regex(
    /^(?:[A-Za-z0-9_.-]{1,253}|(?:[0-9a-fA-F]*:){2,7}[0-9a-fA-F.]+)$/,
    configSchemaMessages.invalidHost(),
  );

const smtpSchema = z
  .strictObject({
    host: hostSchema.describe('Host name or address.'),
    clientName: hostSchema
      .optional()
      .describe(
        "The name in the `EHLO` greeting. Default: this host's name if it is fully qualified, or else the domain of `from`.",
      ),
    port: z
      .number()
      .int()
      .min(1)
      .max(65_535)
      .optional()
      .describe('TCP port. Default: 587; 465 with `security: tls`; 25 with `security: none`.'),
    security: z
      .enum(['tls', 'starttls', 'none'])
      .optional()
      .describe(
        '`tls` encrypts from the start, `starttls` requires an upgrade, and `none` never encrypts. Default: `tls` on port 465, `starttls` with a user name, and otherwise an upgrade if the server offers it.',
      ),
    username: z.string().min(1).optional().describe('User name for the login.'),
    password: z.string().min(1).optional().describe('Password of `username`.'),
    passwordEnv: z.string().min(1).optional().describe('Variable that holds the password.'),
    ...tlsFields,
  })
  .refine(
    ({ username, password, passwordEnv }) =>
      [password, passwordEnv].filter((value) => value !== undefined).length ===
      (username === undefined ? 0 : 1),
    { error: configSchemaMessages.onePassword() },
  );

/** `ops@example.net` or `Operations <ops@example.net>`. */
const mailboxSchema = z
  .string()
  .regex(
    /^(?:[^\s<>@,;]+@[^\s<>@,;]+|[^\r\n<>@,;]*<[^\s<>@,;]+@[^\s<>@,;]+>)$/,
    configSchemaMessages.invalidMailbox(),
  );

const emailChannelSchema = lazyStrictObject(() => ({
  ...channelFields,
  type: z.literal('email').describe('The kind of receiver.'),
  smtp: smtpSchema.describe('The mail server.'),
  from: mailboxSchema.describe('The sender.'),
  to: z
    .union([mailboxSchema, z.array(mailboxSchema).min(1)], {
      error: configSchemaMessages.invalidRecipients(),
    })
    .describe('One recipient or a list of them.'),
}));

export const channelSchema = z.discriminatedUnion('type', [
  httpChannelSchema,
  telegramChannelSchema,
  pushoverChannelSchema,
  pagerDutyChannelSchema,
  emailChannelSchema,
]);
export type ChannelConfig = z.infer<typeof channelSchema>;
export type ChannelType = ChannelConfig['type'];

export const channelTypes: readonly ChannelType[] = channelSchema.options.flatMap(
  ({ shape: { type } }): ChannelType[] => ('options' in type ? type.options : [type.value]),
);

/** A URL that the aggregator requests regularly, so that a dead man's switch notices when it stops. */
const heartbeatSchema = z
  .strictObject({
    ...urlFields,
    url: urlFields.url.describe('The URL to request. Set either this or `urlEnv`.'),
    intervalMs: z
      .number()
      .int()
      .min(1_000)
      .max(86_400_000)
      .default(60_000)
      .describe('Delay between requests.'),
  })
  .refine(hasOneUrl, { error: configSchemaMessages.oneUrl() });

/** Where the aggregator sends notifications about alarms. */
export const notificationsConfigSchema = lazyStrictObject(() => ({
  channels: z
    .array(channelSchema)
    .superRefine((channels, context) => {
      const names = channels.map(({ name }) => name);
      for (const [index, name] of names.entries())
        if (names.indexOf(name) !== index)
          context.addIssue({
            code: 'custom',
            path: [index, 'name'],
            message: configSchemaMessages.duplicateChannel({ index: names.indexOf(name) }),
          });
    })
    .default([])
    .describe('The receivers of notifications.'),
  heartbeat: heartbeatSchema
    .optional()
    .describe(
      "A URL that the aggregator requests regularly, so that a dead man's switch notices when it stops.",
    ),
}));
export type NotificationsConfig = z.infer<typeof notificationsConfigSchema>;
