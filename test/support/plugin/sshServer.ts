import { execFileSync } from 'node:child_process';
import {
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort, startOwned, waitUntil } from '../../../scripts/lib/processes.ts';
import { findSshd } from '../../../scripts/lib/sshd.mjs';

/** An OpenSSH server on loopback with one user. A script returns predefined output for each command, and a login gets a shell. */
export interface SshServer {
  readonly port: number;
  readonly username: string;
  readonly password: string;
  readonly privateKey: string;
  /** As `ssh-keygen -l` prints them. */
  readonly fingerprints: { readonly ed25519: string; readonly ecdsa: string; readonly unrelated: string };
  /** Sets what each command prints. Every other command fails. */
  setOutputs(outputs: Readonly<Record<string, string>>): void;
  /** Returns the commands that were run since the outputs were last set. */
  commands(): string[];
  stop(): Promise<void>;
}

const username = 'proxbox-discovery';
const password = 'discovery-password';
const passwordHash =
  '$6$proxbox$Q4vyLcQCR8e.tNIi5EMkNoDPmzaEN2fAxvbB91qJdrCdzm4qW/SDZAI3Z/Fs7NDMTSSGl.lojRH1f9tJdgrcu0';

/** Starts the server. Root runs it as `nobody`, because as root it needs a system account and a folder in /run. */
export async function startSshServer(): Promise<SshServer> {
  const unpacked = findSshd();
  if (unpacked === undefined) throw new Error('The SSH server is not set up. Run: npm run setup -- sshd');
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-sshd-'));
  const file = (name: string): string => path.join(folder, name);
  // The checkout may be in a home that `nobody` cannot enter.
  cpSync(path.join(unpacked, 'usr'), file('usr'), {
    recursive: true,
    verbatimSymlinks: true,
    filter: (name) => !name.endsWith('/share'),
  });
  const libraries = readdirSync(file('usr/lib')).map((name) => file(`usr/lib/${name}`));
  const helper = (name: string, option: string): string[] =>
    existsSync(file(`usr/lib/openssh/${name}`)) ? [`${option} ${file(`usr/lib/openssh/${name}`)}`] : [];
  const keygen = (...args: string[]): string =>
    execFileSync(file('usr/bin/ssh-keygen'), args, {
      encoding: 'utf8',
      env: { LD_LIBRARY_PATH: libraries.join(':') },
    });
  const makeKey = (name: string, type: string): string => {
    keygen('-q', '-t', type, '-N', '', '-f', file(name));
    return keygen('-l', '-f', file(`${name}.pub`)).split(' ')[1] ?? '';
  };
  const fingerprints = {
    ed25519: makeKey('host1', 'ed25519'),
    ecdsa: makeKey('host2', 'ecdsa'),
    unrelated: makeKey('user', 'ed25519'),
  };
  const isRoot = process.getuid?.() === 0;
  const user = isRoot
    ? { uid: 65_534, gid: 65_534 }
    : { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
  const port = await freePort();
  writeFileSync(file('passwd'), `${username}:${passwordHash}:${user.uid}:${user.gid}::${folder}:/bin/sh\n`);
  writeFileSync(file('group'), `${username}:x:${user.gid}:\n`);
  writeFileSync(file('commands'), '');
  writeFileSync(
    file('dispatch'),
    `echo "\${SSH_ORIGINAL_COMMAND:-login}" >> commands\n[ -n "$SSH_ORIGINAL_COMMAND" ] || exec sh\nexec cat "answers/$(echo "$SSH_ORIGINAL_COMMAND" | tr / _)"\n`,
  );
  const settings = [
    `ListenAddress 127.0.0.1:${port}`,
    `HostKey ${file('host1')}`,
    `HostKey ${file('host2')}`,
    `AuthorizedKeysFile ${file('user.pub')}`,
    `ForceCommand sh ${file('dispatch')}`,
    'StrictModes no',
    'PidFile none',
    // Newer releases consist of several programs.
    ...helper('sshd-session', 'SshdSessionPath'),
    ...helper('sshd-auth', 'SshdAuthPath'),
  ];
  writeFileSync(file('config'), `${settings.join('\n')}\n`);
  if (isRoot)
    for (const name of ['.', 'host1', 'host2', 'commands']) chownSync(file(name), user.uid, user.gid);
  const server = startOwned(file('usr/sbin/sshd'), ['-D', '-e', '-f', file('config')], {
    cwd: folder,
    env: {
      LD_LIBRARY_PATH: libraries.join(':'),
      LD_PRELOAD: 'libnss_wrapper.so',
      NSS_WRAPPER_PASSWD: file('passwd'),
      NSS_WRAPPER_GROUP: file('group'),
    },
    ...(isRoot ? { user } : {}),
  });
  const stop = async (): Promise<void> => {
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  };
  await waitUntil('sshd to listen', () => server.output().includes('Server listening'), 20_000).catch(
    async () => {
      await stop();
      throw new Error(`sshd did not start: ${server.output()}`);
    },
  );
  return {
    port,
    username,
    password,
    privateKey: readFileSync(file('user'), 'utf8'),
    fingerprints,
    setOutputs(outputs) {
      rmSync(file('answers'), { recursive: true, force: true });
      mkdirSync(file('answers'));
      writeFileSync(file('commands'), '');
      for (const [command, output] of Object.entries(outputs))
        writeFileSync(file(`answers/${command.replaceAll('/', '_')}`), output);
    },
    commands: () => readFileSync(file('commands'), 'utf8').split('\n').filter(Boolean),
    stop,
  };
}
