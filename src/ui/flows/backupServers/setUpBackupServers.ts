import { joinSentences, plainText } from '../../../base/text.ts';
import { clusterNameSchema } from '../../../contract/access/accessSchemas.ts';
import type { BackupServerConfig } from '../../../contract/config/backupServerConfig.ts';
import {
  isSuggestedCertificate,
  type SuggestedServer,
  suggestServerName,
  toBackupServerUrl,
} from '../../../contract/config/backupServerSetup.ts';
import {
  createPbsTokenCommands,
  parsePastedPbsToken,
  pbsTokenId,
} from '../../../contract/config/pbsToken.ts';
import type { Certificate } from '../../../contract/model/fleetError.ts';
import type { BackupServer } from '../../../contract/model/storage/backupServer.ts';
import type { Host } from '../../host/host.ts';
import { backupServerSetupMessages as messages } from './backupServerSetupMessages.ts';

/** The direct connection whose backup servers are being set up. */
export interface BackupServerTarget {
  readonly servers: readonly BackupServerConfig[];
  readonly suggestions: readonly SuggestedServer[];
  /** An unused name for a new token. */
  readonly tokenName: string;
  /** Reads a server that is not saved yet. */
  test(server: BackupServerConfig): Promise<BackupServer | undefined>;
  confirmCertificate(certificate: Certificate, url: string): Promise<boolean>;
  save(servers: BackupServerConfig[]): Promise<void>;
}

const title = messages.title();

/** Adds, changes or removes a backup server. */
export async function setUpBackupServers(host: Host, target: BackupServerTarget): Promise<void> {
  const item = await host.pick(
    [
      ...target.suggestions.map(({ url, clusters }) => ({
        label: url,
        description: messages.usedBy({ clusters: clusters.join(', ') }),
        run: () => addServer(host, target, url),
      })),
      {
        label: messages.enterAddress(),
        description: messages.offsiteHint(),
        run: async () => addServer(host, target, await promptForUrl(host)),
      },
      ...target.servers.flatMap((server) => serverActions(host, target, server)),
    ],
    { title, placeHolder: messages.selectServer(), matchOnDescription: true },
  );
  await item?.run();
}

function serverActions(host: Host, target: BackupServerTarget, server: BackupServerConfig) {
  const { name, url, mayBeOff } = server;
  return [
    { label: messages.replaceToken(), run: () => addServer(host, target, url) },
    {
      label: mayBeOff ? messages.requireOn() : messages.allowOff(),
      run: () => saveServer(host, target, { ...server, mayBeOff: !mayBeOff }),
    },
    {
      label: messages.remove(),
      async run() {
        await target.save(target.servers.filter((other) => other !== server));
        void host.notify('info', messages.removed({ name }));
      },
    },
  ].map((action) => ({ ...action, description: name }));
}

async function promptForUrl(host: Host): Promise<string | null> {
  const text = await host.input({
    title,
    prompt: messages.addressPrompt(),
    placeHolder: 'pbs.example.net',
    validateInput: (value) => (toBackupServerUrl(value) === null ? messages.invalidAddress() : null),
  });
  return toBackupServerUrl(text ?? '');
}

async function addServer(host: Host, target: BackupServerTarget, url: string | null): Promise<void> {
  if (url === null) return;
  const existing = target.servers.find((server) => server.url === url);
  const name = existing?.name ?? (await promptForName(host, target, url));
  if (name === undefined) return;
  const commands = createPbsTokenCommands(target.tokenName);
  const button = await host.ask(messages.createToken({ url }), messages.runCommands({ commands }), {
    copy: messages.copyCommands(),
    enter: messages.enterToken(),
  });
  if (button === undefined) return;
  if (button === 'copy') await host.copy(commands);
  const token = await promptForToken(host, target);
  const server = token && (await testUntilReadable(host, target, { ...existing, name, url, token }));
  if (server) await saveServer(host, target, server);
}

function promptForName(
  host: Host,
  { servers }: BackupServerTarget,
  url: string,
): Promise<string | undefined> {
  return host.input({
    title,
    prompt: messages.namePrompt(),
    value: suggestServerName(url, servers),
    validateInput(text) {
      if (!clusterNameSchema.safeParse(text).success) return messages.invalidName();
      return servers.some(({ name }) => name === text) ? messages.nameTaken() : null;
    },
  });
}

async function promptForToken(host: Host, { tokenName }: BackupServerTarget): Promise<string | null> {
  const parse = (text = ''): string | null => parsePastedPbsToken(text, pbsTokenId(tokenName));
  return parse(
    await host.input({
      title,
      prompt: messages.tokenPrompt(),
      password: true,
      validateInput: (text) => (parse(text) === null ? messages.invalidToken() : null),
    }),
  );
}

/** The token is sent only after the certificate is verified, or a cluster or the user has accepted it. */
async function testUntilReadable(
  host: Host,
  target: BackupServerTarget,
  entered: BackupServerConfig,
): Promise<BackupServerConfig | null> {
  const { url } = entered;
  const suggestion = target.suggestions.find((candidate) => candidate.url === url);
  for (let server = entered; ; ) {
    const result = await host.progress(messages.testing({ url }), () => target.test(server));
    const { certificate, error, notChecked = [] } = result ?? {};
    if (certificate !== undefined && certificate.fingerprint256 !== server.fingerprint) {
      const fingerprint = certificate.fingerprint256;
      if (
        !isSuggestedCertificate(suggestion, fingerprint) &&
        !(await target.confirmCertificate(certificate, url))
      )
        return null;
      server = { ...server, fingerprint };
      continue;
    }
    const isReadable = result?.state === 'ok';
    if (isReadable && notChecked.length === 0) return server;
    const button = await host.ask(
      isReadable ? messages.privilegesMissing() : messages.testFailed(),
      plainText(isReadable ? joinSentences(...notChecked) : (error ?? messages.noResponse()), 600),
      { retry: messages.retry(), token: messages.enterToken(), save: messages.saveAnyway() },
    );
    if (button === 'save') return server;
    const token = button === 'token' ? await promptForToken(host, target) : button && server.token;
    if (!token) return null;
    server = { ...server, token };
  }
}

async function saveServer(host: Host, target: BackupServerTarget, server: BackupServerConfig): Promise<void> {
  await target.save([...target.servers.filter(({ name }) => name !== server.name), server]);
  void host
    .notify('info', messages.saved({ name: server.name }), { show: messages.showServers() })
    .then((button) => button && host.runCommand('proxbox.showBackups', 'servers'));
}
