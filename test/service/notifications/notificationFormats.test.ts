import assert from 'node:assert/strict';
import type { Channel } from '../../../src/aggregator/alarms/notifications/channels/channel.ts';
import { deliveryMessages } from '../../../src/aggregator/alarms/notifications/deliveryMessages.ts';
import { testNotification } from '../../../src/aggregator/alarms/notifications/testNotification.ts';
import { resolveConfig } from '../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { checkChannels } from '../../../src/cli/check/checkCommand.ts';
import { checkMessages } from '../../../src/cli/check/checkMessages.ts';
import { chooseChannelType, setUpChannel } from '../../../src/cli/init/setUpChannel.ts';
import {
  digest,
  eventOf,
  failureOf,
  hostile,
  messageOf,
  open,
  stormAlarms,
} from '../../support/notifications/channelMessages.ts';
import { nodeAlarm } from '../../support/notifications/fakeFleet.ts';
import { startWebhookReceiver, type WebhookReceiver } from '../../support/notifications/webhookReceiver.ts';

const token = '12:s3cret';
const settings = {
  discord: {},
  teams: {},
  googlechat: {},
  gotify: { token },
  telegram: { token, chatId: -100, topicId: 7 },
  pushover: { token, user: 'u5er' },
  pagerduty: { token },
};
type Service = keyof typeof settings;

const name = '@everyone <users/all> <at>x</at> [a](https://bad.example) www.bad.example *b* `c` ||d|| /stop';
const marked = messageOf(eventOf(nodeAlarm('pve3', { summary: name, guests: [{ vmid: 1, name }] })));
const huge = messageOf(
  eventOf(hostile),
  ...stormAlarms.map((alarm) => eventOf({ ...alarm, summary: '😀"*@'.repeat(300) })),
);

describe('the formats of chat and paging services', () => {
  let receiver: WebhookReceiver;
  const channelOf = (type: Service): Channel => open({ type, url: receiver.origin, ...settings[type] });
  const bodies = () => receiver.requests.map(({ text }) => JSON.parse(text));
  const reply = (status: number, body: string): void => {
    receiver.respond = (response) => response.writeHead(status).end(body);
  };
  beforeEach(async () => {
    receiver = await startWebhookReceiver();
  });
  afterEach(() => receiver.close());

  for (const [type, url, fields, markup] of [
    ['discord', '/?wait=true', { allowed_mentions: { parse: [] } }, /[^\\][`|<]|\*b\*|\[a\]/],
    ['teams', '/', { type: 'message' }, /<at>|"TextBlock"/],
    ['googlechat', '/', { status: undefined }, /[<`]|\*b\*/],
    ['gotify', '/message', { priority: 8, id: undefined }, /markdown/],
    ['telegram', `/bot${token}/sendMessage`, { chat_id: '-100', message_thread_id: 7 }, /parse_mode|\/stop/],
    ['pushover', '/1/messages.json', { token, user: 'u5er', priority: 1 }, /"html"/],
    ['pagerduty', '/v2/enqueue', { routing_key: token, event_action: 'trigger' }, /"links"/],
  ] as const)
    it(`${type} gets its fields, and no mention, link or markup from a name`, async () => {
      await channelOf(type).send(marked);
      const [request] = receiver.requests;
      assert.ok(request);
      assert.deepEqual(
        [request.url, request.headers.authorization, request.headers['x-gotify-key']],
        [url, undefined, type === 'gotify' ? token : undefined],
      );
      for (const [field, value] of Object.entries(fields)) assert.deepEqual(bodies()[0][field], value);
      assert.doesNotMatch(request.text, /@everyone|:\/\/|bad\.example/);
      assert.doesNotMatch(request.text, markup);
      assert.match(request.text.replaceAll('\u200b', ''), /@everyone.*www\.bad\.example/);
    });

  for (const [type, fields] of Object.entries({ ...settings, webhook: {}, ntfy: {}, alertmanager: {} }))
    it(`${type} gets the whole link to the alarm, even if the text is cut`, async () => {
      const alarm = { ...hostile, id: 'storageFull storage:a_b/*(x)* @y critical' };
      const channel = open(
        { type, url: `${receiver.origin}/topic`, ...fields },
        undefined,
        'https://ops.example.net/pve/',
      );
      await channel.send(messageOf(eventOf(alarm), ...huge.events));
      const link = new URL(/https:\/\/ops[\w./?=%+-]+/.exec(JSON.stringify(receiver.requests[0]))?.[0] ?? '');
      assert.deepEqual(
        [link.pathname, link.searchParams.get('id')],
        ['/pve/ui/alarm', 'storageFull storage:a_b/*(x)* @y'],
      );
      if (type === 'discord') assert.ok(bodies()[0].content.length <= 2_000);
    });

  for (const [type, field, limit] of [
    ['discord', 'content', 2_000],
    ['telegram', 'text', 4_096],
    ['googlechat', 'text', 4_096],
    ['pushover', 'message', 1_024],
    ['teams', null, 14_000],
  ] as const)
    it(`${type} gets a digest within its limit, without a split character`, async () => {
      await channelOf(type).send(huge);
      const json = receiver.requests[0]?.text ?? '';
      const { length } = field === null ? json : bodies()[0][field];
      assert.ok(length > limit / 3 && length <= limit, String(length));
      assert.doesNotMatch(json, /\\ud83d/);
    });

  for (const [type, status, body, message, retryAfterMs] of [
    ['discord', 429, '{"retry_after": 1.5}', deliveryMessages.rateLimited(), 1_500],
    ['discord', 404, '{"code": 10015}', deliveryMessages.discordWebhook({ status: 404 }), 0],
    ['telegram', 429, '{"parameters":{"retry_after":31}}', deliveryMessages.rateLimited(), 31_000],
    ['telegram', 400, '{"description":"Bad Request: chat not found"}', deliveryMessages.telegramChat(), 0],
    [
      'telegram',
      400,
      '{"parameters":{"migrate_to_chat_id":-7}}',
      deliveryMessages.telegramMigrated({ chatId: '-7' }),
      0,
    ],
    ['telegram', 401, token, deliveryMessages.telegramToken(), 0],
    [
      'teams',
      200,
      'Microsoft Teams endpoint returned HTTP error 429',
      deliveryMessages.httpError({ status: 429 }),
      0,
    ],
    ['googlechat', 400, 'API key not valid', deliveryMessages.googleChatWebhook({ status: 400 }), 0],
    ['gotify', 401, '', deliveryMessages.gotifyToken(), 0],
    ['pushover', 400, '{"user":"invalid"}', deliveryMessages.pushoverUser(), 300_000],
    ['pushover', 500, '', deliveryMessages.httpError({ status: 500 }), 5_000],
    ['pagerduty', 400, 'Invalid routing key', deliveryMessages.pagerDutyKey(), 0],
  ] as const)
    it(`${type} explains HTTP ${status} ${body}`, async () => {
      reply(status, body);
      const error = await failureOf(channelOf(type));
      assert.deepEqual([error.message, error.retryAfterMs], [message, retryAfterMs]);
    });

  it('pagerduty has no open alert after a test, or after an incident that got worse and ended', async () => {
    const warning = { ...hostile, severity: 'warning' } as const;
    const events = [eventOf(warning), eventOf(hostile, 'worsened', warning), eventOf(hostile, 'resolved')];
    const openAlerts = [];
    for (const message of [testNotification('ops', 0), ...events.map((event) => messageOf(event))]) {
      await channelOf('pagerduty').send(message);
      const latest = new Map(bodies().map((body) => [body.dedup_key, body.payload?.severity ?? []]));
      openAlerts.push([...latest.values()].flat());
    }
    assert.deepEqual(openAlerts, [[], ['warning'], ['critical'], []]);
  });

  it('pagerduty gets the rest of a digest after a rate limit', async () => {
    receiver.respond = (response) => response.writeHead(receiver.requests.length === 40 ? 429 : 202).end();
    const channel = channelOf('pagerduty');
    await assert.rejects(channel.send(digest));
    await channel.send(digest);
    assert.deepEqual([bodies().length, new Set(bodies().map((body) => body.dedup_key)).size], [62, 61]);
  });

  it('a rejected webhook names the type that its URL or the reply suggests', async () => {
    for (const [path, body, type] of [
      ['/api/webhooks/1/s3cret', '', 'discord'],
      ['/s3cret', "Field 'message' is required", 'gotify'],
    ] as const) {
      reply(400, body);
      const error = await failureOf(open({ type: 'webhook', url: receiver.origin + path }));
      assert.equal(error.message, deliveryMessages.wrongType({ status: 400, type }));
    }
  });

  it('a webhook adds a card for a Teams workflow', async () => {
    await open({ type: 'webhook', url: `${receiver.origin}/workflows/1/triggers/manual/paths/invoke` }).send(
      marked,
    );
    assert.deepEqual(
      [bodies()[0].status, bodies()[0].attachments[0].content.type],
      ['firing', 'AdaptiveCard'],
    );
  });

  it('check warns about a wrong type and a misspelled cluster', () => {
    const config = parseConfig({
      clusters: [{ name: 'lab', endpoints: [{ url: receiver.origin, noCredential: true }] }],
      netboxPlugin: { encryptionKeyEnv: 'KEY' },
      notifications: {
        channels: [{ name: 'ops', type: 'webhook', url: `${receiver.origin}/v2/enqueue`, clusters: ['Lab'] }],
      },
    });
    assert.deepEqual(
      checkChannels(resolveConfig(config, { KEY: 'k'.repeat(32) })).map(({ message }) => message),
      [
        checkMessages.channelType({ name: 'ops', type: 'pagerduty' }),
        checkMessages.channelClusterUnknown({ name: 'ops', cluster: 'Lab' }),
        checkMessages.noChannelForCluster({ cluster: 'lab' }),
        checkMessages.noChannelForAggregator(),
      ],
    );
  });

  it('init sets up each service with its secrets outside the configuration', async () => {
    const variables = {
      PROXBOX_CHANNEL_URL: receiver.origin,
      PROXBOX_CHANNEL_TOKEN: token,
      PROXBOX_CHANNEL_RECIPIENT: '42',
    };
    Object.assign(process.env, variables);
    try {
      for (const [type, required] of Object.entries(settings)) {
        const options = { channel: type, discover: false, input: false };
        const chosen = (await chooseChannelType(options, null)) ?? assert.fail();
        const created = await setUpChannel(chosen, options, null);
        assert.doesNotMatch(JSON.stringify(created.config), /s3cret|127/);
        const config = parseConfig({ clusters: [], notifications: { channels: [created.config] } });
        const [channel] = resolveConfig(config, created.secrets).notifications.channels;
        assert.partialDeepStrictEqual(channel, {
          type,
          target: { url: receiver.origin, token: 'token' in required ? token : null },
        });
      }
    } finally {
      for (const variable of Object.keys(variables)) delete process.env[variable];
    }
  });
});
