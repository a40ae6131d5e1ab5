import { keyStateOf, type StoredKey } from '../aggregator/store/accounts/keyRepository.ts';
import type { Store } from '../aggregator/store/store.ts';
import { dayMs } from '../base/units.ts';
import { clusterListSchema } from '../contract/access/accessSchemas.ts';
import { expandRoles, roleListSchema, roles } from '../contract/access/roles.ts';
import {
  actorSchema,
  permissionListSchema,
  permissions,
  permissionWarning,
} from '../contract/intent/permissions.ts';
import { cliHelpMessages } from './cliHelpMessages.ts';
import { cliMessages } from './cliMessages.ts';
import { collect, createCommand, helpSection, parseOptions, UsageError, warn } from './commandLine.ts';
import { loadStoreConfig, readConfigFile, requireClusters, warnAboutUnknownClusters } from './configFile.ts';
import { commandLineActor, withStore } from './withStore.ts';

/** The `aggregator keys` command, which manages the API keys in the store. */

/** A validated `aggregator keys` command. */
export interface KeysCommand {
  readonly config: string;
  /** The clusters that a new key is limited to, or `null`. */
  readonly clusters: readonly string[] | null;
  /**
   * Runs the command and returns the text for standard output.
   *
   * @param warn receives warnings for standard error.
   * @throws KeyChangeError
   */
  run(store: Pick<Store, 'keys'>, nowMs: number, warn: (text: string) => void): Promise<string>;
}

const actions = ['list', 'bootstrap', 'create', 'rotate', 'revoke', 'confirm'] as const;

interface KeysOptions {
  readonly config?: string;
  readonly actor?: string;
  readonly roles?: string;
  readonly permissions?: string;
  readonly clusters?: readonly string[];
  readonly label?: string;
  readonly expiresInDays?: string;
  readonly id?: string;
  readonly all?: true;
  readonly evenLast?: true;
}

/** Runs `aggregator keys …` directly on the store. */
export async function runKeysCommand(args: readonly string[]): Promise<number> {
  const command = readKeysCommand(args);
  if (command === null) return 0;
  const file = readConfigFile(command.config);
  const clusters = command.clusters ?? [];
  requireClusters(command.config, file, clusters);
  const config = loadStoreConfig(command.config);
  const output = await withStore(config, async (store) => {
    await warnAboutUnknownClusters(file, clusters, store);
    return command.run(store, store.clock.now(), warn);
  });
  process.stdout.write(output);
  return 0;
}

/**
 * Parses the arguments after `aggregator keys`. Returns `null` if the help was printed.
 *
 * @throws UsageError
 */
export function readKeysCommand(args: readonly string[]): KeysCommand | null {
  const help = cliHelpMessages;
  const actionHelp = Object.fromEntries(actions.map((action) => [action, help[action]()]));
  const command = createCommand('proxbox-aggregator keys', help.keys())
    .usage('ACTION --config FILE [options]')
    .argument('[ACTION]', help.action())
    .option('--config <FILE>', help.config())
    .option('--actor <NAME>', help.actor())
    .option('--roles <LIST>', help.roles({ roles: roles.join(', ') }))
    .option('--permissions <LIST>', help.permissions())
    .option('--clusters <LIST>', help.clusters(), collect)
    .option('--label <TEXT>', help.label())
    .option('--expires-in-days <N>', help.expiresInDays())
    .option('--id <ID>', help.id())
    .option('--all', help.allSuspendedKeys())
    .option('--even-last', help.allowLastAdminKey())
    .addHelpText('after', helpSection(help.actionsHeading(), actionHelp))
    .addHelpText('after', `\n${help.permissionList({ permissions: permissions.join(', ') })}`);
  const values = parseOptions<KeysOptions>(command, args);
  if (values === null) return null;
  const [action] = command.args;
  if (action === undefined) throw new UsageError(cliMessages.actionRequired({ actions: actions.join(', ') }));
  if (values.config === undefined) throw new UsageError(cliMessages.configRequired());
  if (values.clusters !== undefined && action !== 'create')
    throw new UsageError(cliMessages.clustersOnlyOnCreate());
  if (values.all && (action !== 'confirm' || values.id !== undefined))
    throw new UsageError(cliMessages.allOnlyOnConfirm());
  return { config: values.config, clusters: parseClustersOption(values), run: parseAction(action, values) };
}

function parseAction(action: string, values: KeysOptions): KeysCommand['run'] {
  const auditActor = commandLineActor();
  const id = (): string => {
    if (values.id === undefined) throw new UsageError(cliMessages.idRequired());
    return values.id;
  };
  switch (action) {
    case 'list':
      return async ({ keys }, nowMs) => {
        const rows = await keys.list();
        return rows.length === 0
          ? `${cliMessages.noKeys()}\n`
          : rows.map((key) => `${formatKey(key, nowMs)}\n`).join('');
      };
    case 'bootstrap': {
      const newKey = { ...parseOwner(values), permissions: parsePermissionsOption(values, 'view,admin') };
      return ({ keys }) =>
        keyOutput(() => keys.bootstrap(null, { ...newKey, expiresAtMs: null }, auditActor));
    }
    case 'create': {
      const newKey = {
        ...parseOwner(values),
        permissions: parsePermissionsOption(values),
        clusters: parseClustersOption(values),
      };
      const days = parseExpiryDays(values);
      return async ({ keys }, nowMs, warn) => {
        const expiresAtMs = days === null ? null : nowMs + days * dayMs;
        const key = await keyOutput(() => keys.create({ ...newKey, expiresAtMs }, auditActor));
        const note = permissionWarning(newKey.permissions);
        if (note !== null) warn(note);
        return key;
      };
    }
    case 'rotate': {
      const keyId = id();
      return ({ keys }) => keyOutput(() => keys.rotate(keyId, auditActor));
    }
    case 'revoke': {
      const keyId = id();
      return async ({ keys }, nowMs) => {
        const key = await keys.revoke(keyId, auditActor, values.evenLast !== true);
        return `${formatKey(key, nowMs)}\n`;
      };
    }
    case 'confirm': {
      const keyId = values.all ? null : id();
      return async ({ keys }, nowMs) => {
        const suspended = (await keys.list()).filter((key) => keyStateOf(key, nowMs) === 'suspended');
        let output = '';
        for (const each of keyId === null ? suspended.map((key) => key.id) : [keyId])
          output += `${formatKey(await keys.confirm(each, auditActor), nowMs)}\n`;
        return output || `${cliMessages.noSuspendedKeys()}\n`;
      };
    }
    default:
      throw new UsageError(cliMessages.unknownAction({ action, actions: actions.join(', ') }));
  }
}

function parseOwner(values: KeysOptions): { readonly actor: string; readonly label: string | null } {
  const actor = actorSchema.safeParse(values.actor);
  if (!actor.success) throw new UsageError(cliMessages.actorRequired());
  if ((values.label ?? '').length > 80) throw new UsageError(cliMessages.labelTooLong());
  return { actor: actor.data, label: values.label ?? null };
}

function parsePermissionsOption(values: KeysOptions, fallback?: string) {
  const split = (text: string | undefined) => text?.split(',').map((part) => part.trim());
  const named = roleListSchema.optional().safeParse(split(values.roles));
  if (!named.success) throw new UsageError(cliMessages.invalidRoles({ roles: roles.join(', ') }));
  const list = permissionListSchema.safeParse(
    split(values.permissions ?? (named.data === undefined ? fallback : 'view')),
  );
  if (!list.success)
    throw new UsageError(cliMessages.invalidPermissions({ permissions: permissions.join(', ') }));
  return expandRoles({ roles: named.data, permissions: list.data });
}

function parseClustersOption({ clusters }: KeysOptions): string[] | null {
  if (clusters === undefined) return null;
  const list = clusterListSchema.safeParse(
    clusters.flatMap((text) => text.split(',')).map((name) => name.trim()),
  );
  if (!list.success) throw new UsageError(cliMessages.invalidClusters());
  return list.data;
}

function parseExpiryDays(values: KeysOptions): number | null {
  const text = values.expiresInDays;
  if (text === undefined) return null;
  const days = /^\d{1,4}$/.test(text) ? Number(text) : 0;
  if (days < 1 || days > 3_650) throw new UsageError(cliMessages.invalidExpiry());
  return days;
}

/** Only the key goes to standard output, so that it can be piped into a secret store. */
async function keyOutput(create: () => Promise<{ readonly key: string }>): Promise<string> {
  return `${(await create()).key}\n`;
}

function formatKey(key: StoredKey, nowMs: number): string {
  const parts = [
    key.id,
    keyStateOf(key, nowMs).padEnd(9),
    key.actor,
    key.permissions.join(','),
    cliMessages.keyCreated({ date: formatDate(key.createdAtMs), actor: key.createdBy }),
  ];
  if (key.clusters !== null) parts.push(cliMessages.keyClusters({ clusters: key.clusters.join(',') }));
  if (key.label !== null) parts.push(`"${key.label}"`);
  if (key.expiresAtMs !== null) parts.push(cliMessages.keyExpires({ date: formatDate(key.expiresAtMs) }));
  if (key.lastUsedAtMs !== null) parts.push(cliMessages.keyLastUsed({ date: formatDate(key.lastUsedAtMs) }));
  return parts.join('  ');
}

function formatDate(ms: number): string {
  return new Date(ms).toISOString().slice(0, 16).replace('T', ' ');
}
