import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findReceiver } from '../../../scripts/lib/receivers.mjs';
import { freePort, startOwned, waitUntil } from '../processes.ts';

/** Starts the real Alertmanager, ntfy and Mailpit on loopback. Each function returns `null` if its program is missing. */

/** A running receiver. */
export interface RealReceiver<Item> {
  readonly url: string;
  /** Returns what it has received, oldest first. */
  read(): Promise<Item[]>;
  stop(): Promise<void>;
}

export interface AlertmanagerAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly endsAt: string;
}

export interface NtfyMessage {
  readonly title: string;
  readonly message: string;
  readonly priority?: number;
  readonly attachment?: unknown;
}

export interface Mail {
  readonly MessageID: string;
  readonly Subject: string;
  readonly To: readonly { readonly Address: string }[];
  readonly Bcc: readonly unknown[];
  readonly Text: string;
  readonly HTML: string;
}

async function get(url: string): Promise<Response> {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`HTTP ${response.status} from ${url}`);
  return response;
}

async function start<Item>(
  name: Parameters<typeof findReceiver>[0],
  argumentsFor: (address: string, folder: string) => string[],
  read: (url: string) => Promise<Item[]>,
): Promise<RealReceiver<Item> | null> {
  const program = findReceiver(name);
  if (program === undefined) return null;
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-receiver-'));
  const address = `127.0.0.1:${await freePort()}`;
  const url = `http://${address}`;
  const running = startOwned(program, argumentsFor(address, folder), { cwd: path.dirname(program) });
  const stop = async (): Promise<void> => {
    await running.stop();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    await waitUntil(name, () => read(url), 60_000);
  } catch (error) {
    await stop();
    throw new Error(`${name} did not start:\n${running.output()}`, { cause: error });
  }
  return { url, read: () => read(url), stop };
}

/** Starts an Alertmanager that notifies no one. `read` returns its active alerts. */
export function startAlertmanager(): Promise<RealReceiver<AlertmanagerAlert> | null> {
  const argumentsFor = (address: string, folder: string): string[] => {
    const config = path.join(folder, 'alertmanager.yml');
    writeFileSync(config, 'route: { receiver: none }\nreceivers: [{ name: none }]\n');
    return [
      `--config.file=${config}`,
      `--storage.path=${folder}`,
      `--web.listen-address=${address}`,
      '--cluster.listen-address=',
    ];
  };
  return start(
    'prometheus-alertmanager',
    argumentsFor,
    async (url) => (await get(`${url}/api/v2/alerts`)).json() as Promise<AlertmanagerAlert[]>,
  );
}

/** Starts ntfy. `read` returns the messages of the topic. */
export function startNtfy(topic: string): Promise<RealReceiver<NtfyMessage> | null> {
  const argumentsFor = (address: string, folder: string): string[] => {
    const config = path.join(folder, 'server.yml');
    // Tests poll the topic faster than the default limit allows.
    writeFileSync(config, `listen-http: "${address}"\nvisitor-request-limit-burst: 100000\n`);
    return ['serve', '--config', config];
  };
  return start('ntfy', argumentsFor, async (url) => {
    const lines = (await (await get(`${url}/${topic}/json?poll=1`)).text()).split('\n');
    return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as NtfyMessage);
  });
}

/** Starts Mailpit with further options. */
export async function startMailpit(
  ...options: string[]
): Promise<(RealReceiver<Mail> & { readonly smtpPort: number }) | null> {
  const smtpPort = await freePort();
  const argumentsFor = (address: string, folder: string): string[] => [
    ...['--listen', address, '--smtp', `127.0.0.1:${smtpPort}`, '--database', path.join(folder, 'mail.db')],
    ...['--disable-version-check', '--smtp-disable-rdns', ...options],
  ];
  const mailpit = await start('mailpit', argumentsFor, async (url) => {
    const { messages } = (await (await get(`${url}/api/v1/messages`)).json()) as {
      messages: { ID: string }[];
    };
    const mails = messages.map(
      async ({ ID }) => (await get(`${url}/api/v1/message/${ID}`)).json() as Promise<Mail>,
    );
    return (await Promise.all(mails)).reverse();
  });
  return mailpit === null ? null : { ...mailpit, smtpPort };
}
