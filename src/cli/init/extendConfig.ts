import {
  chmodSync,
  chownSync,
  existsSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { type Document, isMap, isScalar, isSeq, parseDocument } from 'yaml';
import { parseConfigText } from '../../aggregator/config/parseConfig.ts';
import { decodeConfig } from '../../base/decodeConfig.ts';
import { parseJson } from '../../base/parseJson.ts';
import { CommandError, codeOf } from '../commandLine.ts';
import { readSecretsText } from '../configFile.ts';
import { formatSecrets } from '../secretsFile.ts';
import { initMessages } from './initMessages.ts';

/** A list entry, and the values of the variables that its `…Env` keys name. */
interface NewEntry {
  readonly config: object;
  readonly secrets: Readonly<Record<string, string>>;
}

/**
 * Appends an entry to a list in the configuration, and its secrets to the secrets file. Comments are kept, and nothing
 * is written unless the result is valid.
 */
export function extendConfig(file: string, listPath: readonly string[], entry: NewEntry): void {
  editConfig(file, entry, (document, config) => appendEntry(document, listPath, config));
}

/** Replaces the endpoints and the CA of a cluster. The old secret stays, because another entry may use it. */
export function replaceConnection(file: string, index: number, entry: NewEntry): void {
  editConfig(file, entry, (document, config) => {
    const cluster = document.getIn(['clusters', index]);
    if (!isMap(cluster)) throw new CommandError(initMessages.listIsAlias({ key: 'clusters' }));
    cluster.delete('ca');
    for (const [key, value] of Object.entries(config))
      if (key !== 'name') cluster.set(key, document.createNode(value));
  });
}

function editConfig(file: string, entry: NewEntry, edit: (document: Document, config: object) => void): void {
  const text = decodeConfig(readFileSync(file));
  const current = parseConfigText(text);
  const secretsText = readSecretsText(file, current);
  const { secretsFile = `${path.parse(file).name}.secrets.env` } = current;
  const secretsPath = path.resolve(path.dirname(file), secretsFile);
  const hasSecrets = Object.keys(entry.secrets).length > 0;
  if (hasSecrets && current.secretsFile === undefined && existsSync(secretsPath))
    throw new CommandError(initMessages.secretsUnused({ file: secretsPath }));
  requireDecoded(file, text);
  requireDecoded(secretsPath, secretsText);
  const { config, secrets } = withUnusedVariables(entry, new Set(`${text}\n${secretsText}`.split(/\W+/)));

  const document = parseDocument(text);
  if (hasSecrets) document.set('secretsFile', secretsFile);
  edit(document, config);
  const extended =
    parseJson(text) !== undefined
      ? `${JSON.stringify(document, null, 2)}\n`
      : document.toString({ lineWidth: 0 });
  parseConfigText(extended);

  // In this order, an interruption leaves only an unused secret.
  if (hasSecrets)
    replaceFile(secretsPath, `${secretsText.replace(/[^\n]$/, '$&\n')}${formatSecrets(secrets)}`, file);
  replaceFile(file, extended, file);
}

/** Refuses text in another encoding, such as Latin-1, because saving it would lose characters. */
function requireDecoded(file: string, text: string): void {
  if (text.includes('\ufffd')) throw new CommandError(initMessages.notUtf8({ file }));
}

function appendEntry(document: Document, listPath: readonly string[], entry: object): void {
  const [key] = listPath;
  const section = document.get(key, true);
  // A section that contains only comments is a null scalar.
  if (isScalar(section)) {
    const { comment, commentBefore } = section;
    document.set(key, Object.assign(document.createNode({}), { comment, commentBefore, flow: false }));
  }
  if (!document.hasIn(listPath)) document.setIn(listPath, document.createNode([]));
  const list = document.getIn(listPath);
  if (!isSeq(list)) throw new CommandError(initMessages.listIsAlias({ key: listPath.join('.') }));
  if (list.items.length === 0) list.flow = false;
  list.add(document.createNode(entry));
}

/** Numbers the variables whose names are taken, so that no other entry gets the new secret. */
function withUnusedVariables({ config, secrets }: NewEntry, taken: ReadonlySet<string>): NewEntry {
  const unused = (variable: string): string => {
    let name = variable;
    for (let count = 2; taken.has(name); count++) name = `${variable}_${count}`;
    return name;
  };
  return {
    config: JSON.parse(JSON.stringify(config), (key, value) =>
      key.endsWith('Env') && Object.hasOwn(secrets, value) ? unused(value) : value,
    ),
    secrets: Object.fromEntries(Object.entries(secrets).map(([name, value]) => [unused(name), value])),
  };
}

/** Replaces a file atomically, with the same owner and mode. A new file is private to the configuration's owner. */
function replaceFile(file: string, text: string, configFile: string): void {
  const isNew = !existsSync(file);
  const target = isNew ? file : realpathSync(file);
  const { uid, gid, mode } = statSync(isNew ? configFile : target);
  const partialFile = `${target}.${process.pid}.partial`;
  try {
    writeFileSync(partialFile, text, { flag: 'wx', mode: 0o600, flush: true });
    chownSync(partialFile, uid, gid);
    if (!isNew) chmodSync(partialFile, mode);
    renameSync(partialFile, target);
  } catch (error) {
    rmSync(partialFile, { force: true });
    throw new CommandError(initMessages.cannotSave({ file, code: codeOf(error) }));
  }
}
