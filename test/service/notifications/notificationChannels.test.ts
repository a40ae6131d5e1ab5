import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Channel } from '../../../src/aggregator/alarms/notifications/channels/channel.ts';
import { defaultClientName } from '../../../src/aggregator/alarms/notifications/channels/emailChannel.ts';
import { deliveryMessages } from '../../../src/aggregator/alarms/notifications/deliveryMessages.ts';
import { notificationText } from '../../../src/aggregator/alarms/notifications/notificationText.ts';
import { createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import {
  digest,
  eventOf,
  failureOf,
  hostile,
  messageOf,
  open,
  stormAlarms,
} from '../../support/notifications/channelMessages.ts';
import { startAlertmanager, startMailpit, startNtfy } from '../../support/notifications/realReceivers.ts';
import { startWebhookReceiver, type WebhookReceiver } from '../../support/notifications/webhookReceiver.ts';
import { aggregatorBundle, freePort, startOwned } from '../../support/processes.ts';

describe('a webhook channel', () => {
  let receiver: WebhookReceiver;
  const webhook = (): Channel => open({ type: 'webhook', url: `${receiver.origin}/hooks/s3cret?key=1` });
  beforeEach(async () => {
    receiver = await startWebhookReceiver();
  });
  afterEach(() => receiver.close());

  it('posts the exact alarm, and a text without mentions, links or formatting', async () => {
    const message = messageOf(eventOf(hostile));
    await webhook().send(message);
    const [{ text = '', ...body } = {}] = receiver.bodies();
    assert.deepEqual(body, { status: 'firing', alarm: hostile, id: message.id, alarms: [hostile] });
    assert.equal(receiver.requests[0]?.url, '/hooks/s3cret?key=1');
    assert.match(text, /&lt;!channel&gt;/);
    assert.doesNotMatch(text, /[<>*[\]\r]|@here|^Bcc/m);
  });

  it('lists every alarm of a digest', async () => {
    await webhook().send(digest);
    const [body] = receiver.bodies();
    assert.deepEqual([body?.alarm, body?.alarms], [hostile, [hostile, ...stormAlarms]]);
  });

  it('authenticates with a token, or with the login in its URL', async () => {
    for (const settings of [
      { url: receiver.origin, token: 'tk_1' },
      { url: receiver.origin.replace('//', '//ops:p%40ss@') },
    ])
      await open({ type: 'webhook', ...settings }).send(messageOf(eventOf(hostile)));
    assert.deepEqual(
      receiver.requests.map(({ headers }) => headers.authorization),
      ['Bearer tk_1', `Basic ${btoa('ops:p@ss')}`],
    );
  });

  for (const [status, headers, kind, retryAfterMs] of [
    [307, { location: '/elsewhere' }, 'rejected', 0],
    [400, {}, 'invalid', 0],
    [404, {}, 'rejected', 0],
    [429, { 'retry-after': '7' }, 'temporary', 7_000],
    [503, { 'retry-after': 'soon' }, 'temporary', 0],
  ] as const)
    it(`reports HTTP ${status} as ${kind} after one request, without quoting the response`, async () => {
      receiver.respond = (response, { url }) => response.writeHead(status, headers).end(`Cannot POST ${url}`);
      const error = await failureOf(webhook());
      assert.deepEqual([error.kind, error.retryAfterMs, receiver.requests.length], [kind, retryAfterMs, 1]);
      assert.doesNotMatch(error.message, /s3cret/);
    });

  it('reports a refused connection without the address', async () => {
    const error = await failureOf(
      open({ type: 'webhook', url: `http://127.0.0.1:${await freePort()}/s3cret` }),
    );
    assert.equal(error.message, deliveryMessages.connectionRefused());
  });

  it('aborts a hanging request when it is disposed of', async () => {
    const channel = webhook();
    receiver.respond = () => channel.dispose();
    assert.equal((await failureOf(channel)).kind, 'temporary');
  });
});

describe('the real receivers', () => {
  const running: { stop(): Promise<void> }[] = [];
  const required = <Receiver extends { stop(): Promise<void> }>(
    test: Mocha.Context,
    receiver: Receiver | null,
  ): Receiver => {
    if (receiver === null) test.skip();
    running.push(receiver);
    return receiver;
  };
  afterEach(() => Promise.all(running.splice(0).map((receiver) => receiver.stop())));

  it('Alertmanager has one alert per incident, which is repeated, replaced when it gets worse, and resolved', async function () {
    const alertmanager = required(this, await startAlertmanager());
    const clock = new FakeClock(Date.now());
    const channel = open({ type: 'alertmanager', url: `${alertmanager.url}/` }, clock);
    const active = async () =>
      (await alertmanager.read()).map(({ labels }) => [labels.cluster, labels.severity]);
    const warning = { ...hostile, severity: 'warning' } as const;
    await channel.send(messageOf(eventOf(warning)));
    assert.deepEqual(await active(), [['prod', 'warning']]);
    const worse = eventOf(hostile, 'worsened', warning);
    await channel.send(messageOf(worse));
    const [before] = await alertmanager.read();
    await clock.advance(60_000);
    await channel.prepareResend?.([worse.incident], false)?.();
    assert.deepEqual(await active(), [['prod', 'critical']]);
    const [after] = await alertmanager.read();
    assert.equal(Date.parse(after?.endsAt ?? '') - Date.parse(before?.endsAt ?? ''), 60_000);
    await channel.send(messageOf(eventOf(hostile, 'resolved')));
    assert.deepEqual(await active(), []);
    // The repeated end of the first incident must not resolve the second.
    await channel.send(messageOf(eventOf(hostile)));
    await channel.prepareResend?.([worse.incident], false)?.();
    assert.deepEqual(await active(), [['prod', 'critical']]);
  });

  it('ntfy gets the title and the text unchanged, and a digest within its size limit', async function () {
    const ntfy = required(this, await startNtfy('pve'));
    const channel = open({ type: 'ntfy', url: `${ntfy.url}/pve` });
    const firing = messageOf(eventOf(hostile));
    for (const message of [firing, messageOf(eventOf(hostile, 'resolved')), digest])
      await channel.send(message);
    const received = await ntfy.read();
    assert.deepEqual({ title: received[0]?.title, body: received[0]?.message }, notificationText(firing));
    assert.deepEqual(
      received.map(({ priority = 3, attachment }) => [priority, attachment]),
      [
        [5, undefined],
        [3, undefined],
        [5, undefined],
      ],
    );
  });

  const mail = {
    type: 'email',
    from: 'Proxbox <pve@example.net>',
    to: ['ops@example.net', 'oncall@example.net'],
  };

  it('Mailpit gets plain text in which a name adds no header', async function () {
    const mailpit = required(this, await startMailpit());
    const message = messageOf(eventOf(hostile));
    await open({ ...mail, smtp: { host: '127.0.0.1', port: mailpit.smtpPort } }).send(message);
    const [received] = await mailpit.read();
    assert.ok(received);
    assert.deepEqual(
      [received.To.map(({ Address }) => Address), received.Bcc, received.HTML],
      [mail.to, [], ''],
    );
    assert.ok(received.MessageID.startsWith(message.id));
    assert.match(received.Subject, /<!channel>.*utf-8\?q\?y.* ü stopped$/);
    assert.ok(received.Text.replaceAll('\r', '').includes(notificationText(message).body));
    const login = { username: 'pve', password: 'must not be sent in clear' };
    const error = await failureOf(
      open({ ...mail, smtp: { host: '127.0.0.1', port: mailpit.smtpPort, ...login } }),
    );
    assert.equal(error.kind, 'rejected');
  });

  it('Mailpit rejecting one recipient is reported, although the other gets the mail', async function () {
    const mailpit = required(this, await startMailpit('--smtp-allowed-recipients', '^ops@'));
    const error = await failureOf(open({ ...mail, smtp: { host: '127.0.0.1', port: mailpit.smtpPort } }));
    assert.equal(
      error.message,
      deliveryMessages.smtpRecipientsRejected({ recipients: 'oncall@example.net' }),
    );
    assert.equal((await mailpit.read()).length, 1);
  });

  for (const [security, option] of [
    ['starttls', '--smtp-require-starttls'],
    ['tls', '--smtp-require-tls'],
  ] as const)
    it(`Mailpit with ${security} gets mail only with a trusted certificate and the right password`, async function () {
      const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-mail-'));
      running.push({ stop: async () => rmSync(folder, { recursive: true }) });
      const write = (name: string, text: string): string => {
        writeFileSync(path.join(folder, name), text);
        return path.join(folder, name);
      };
      const authority = await createCa('mail');
      const { cert, key } = await createNodeCertificate(authority, 'localhost', ['127.0.0.1']);
      const files = ['--smtp-tls-cert', write('cert.pem', cert), '--smtp-tls-key', write('key.pem', key)];
      const mailpit = required(
        this,
        await startMailpit(option, ...files, '--smtp-auth-file', write('users', 'pve:right\n')),
      );
      const smtp = {
        host: '127.0.0.1',
        port: mailpit.smtpPort,
        security,
        username: 'pve',
        password: 'right',
      };
      const caFile = write('ca.pem', authority.cert);
      assert.equal((await failureOf(open({ ...mail, smtp }))).kind, 'rejected');
      const denied = await failureOf(open({ ...mail, smtp: { ...smtp, caFile, password: 'wrong' } }));
      assert.match(denied.message, /\(535 /);
      assert.ok(denied.retryAfterMs >= 10 * 60_000);
      await open({ ...mail, smtp: { ...smtp, caFile } }).send(messageOf(eventOf(hostile)));
      assert.equal((await mailpit.read()).length, 1);
      const config = write(
        'config.json',
        JSON.stringify({ clusters: [], notifications: { channels: [{ name: 'mail', ...mail, smtp }] } }),
      );
      const withSystemCa = startOwned(
        process.execPath,
        [aggregatorBundle, 'test-notification', '--config', config],
        { env: { ...process.env, SSL_CERT_FILE: caFile } },
      );
      assert.equal(await withSystemCa.exited, 0, withSystemCa.output());
    });

  it('a mail server is greeted with a qualified name', async () => {
    let greeting = '';
    const server = net.createServer((socket) => {
      socket.on('error', () => undefined).write('220 ready\r\n');
      socket.once('data', (data) => {
        greeting = String(data);
        socket.end('421 closing\r\n');
      });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    running.push({ stop: async () => void server.close() });
    const { port } = server.address() as net.AddressInfo;
    await failureOf(open({ ...mail, smtp: { host: '127.0.0.1', port, clientName: 'mon.example.org' } }));
    assert.equal(greeting, 'EHLO mon.example.org\r\n');
    assert.deepEqual(
      ['mon', 'localhost.localdomain', 'mon.example.org'].map((host) => defaultClientName(host, mail.from)),
      ['example.net', 'example.net', 'mon.example.org'],
    );
  });

  it('a mail server that never responds is disconnected at the deadline', async () => {
    const server = net.createServer();
    await once(server.listen(0, '127.0.0.1'), 'listening');
    running.push({ stop: async () => void server.close() });
    const clock = new FakeClock();
    const smtp = { host: '127.0.0.1', port: (server.address() as net.AddressInfo).port };
    const failure = failureOf(open({ ...mail, smtp }, clock));
    const [socket] = (await once(server, 'connection')) as [net.Socket];
    await Promise.all([once(socket.resume(), 'close'), clock.advance(30_000)]);
    assert.equal((await failure).message, deliveryMessages.timedOut());
  });
});
