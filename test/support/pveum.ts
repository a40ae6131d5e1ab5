import assert from 'node:assert/strict';
import type { TokenPermission } from '../../src/simulator/auth.ts';
import { type Options, parseCommand } from './parseCommand.ts';

const auditorPrivileges = ['Datastore', 'Mapping', 'Pool', 'SDN', 'Sys', 'VM', 'VM.GuestAgent'].map(
  (group) => `${group}.Audit`,
);

/** The roles and the ACL of a new installation, as the `pveum` commands that Proxbox prints change them. */
export class Pveum {
  readonly #roles = new Map([['PVEAuditor', new Set(auditorPrivileges)]]);
  readonly #acl: { readonly path: string; readonly holder: string; readonly role: string }[] = [];

  /** Whether {@link run} can interpret the words after `pveum`. */
  static knows(words: readonly string[]): boolean {
    return /^(?:role (?:add|modify)|user (?:token )?add|acl modify) /.test(words.join(' '));
  }

  /** Runs the `pveum` lines of a text on a version of Proxmox VE. */
  paste(text: string, version: string): this {
    for (const line of text.split('\n').filter((each) => each.startsWith('pveum '))) {
      const { words, options } = parseCommand(line) ?? assert.fail(line);
      this.run(words.slice(1), options, version);
    }
    return this;
  }

  /** Runs one command. Users and tokens have no state here. */
  run(words: readonly string[], options: Options, version: string): void {
    assert.ok(Pveum.knows(words), words.join(' '));
    const [noun, verb, name = ''] = words;
    if (noun === 'acl') this.#modifyAcl(name, options);
    else if (noun === 'role' && verb === 'modify') this.#modifyRole(name, options, version);
    else if (noun === 'role' && !this.#roles.has(name)) this.#roles.set(name, new Set());
  }

  /** Returns the privileges of a token with privilege separation, which has only those that its user has too. */
  permissionsOf(tokenId: string): TokenPermission[] {
    const [user = ''] = tokenId.split('!');
    return [...new Set(this.#acl.map(({ path }) => path))]
      .sort()
      .map((path) => {
        const ofUser = this.#privilegesOf(user, path);
        const privileges = this.#privilegesOf(tokenId, path).filter((name) => ofUser.includes(name));
        return { path, privileges, replacesInherited: true };
      })
      .filter(({ privileges }) => privileges.length > 0);
  }

  /** The roles on the nearest path replace those above it. */
  #privilegesOf(holder: string, path: string): string[] {
    const entries = this.#acl.filter((entry) => entry.holder === holder && entry.path === path);
    if (entries.length === 0 && path !== '/')
      return this.#privilegesOf(holder, path.slice(0, path.lastIndexOf('/')) || '/');
    return [...new Set(entries.flatMap(({ role }) => [...(this.#roles.get(role) ?? [])]))].sort();
  }

  /** Proxmox VE 8 rejects the whole command if it names a privilege of version 9. */
  #modifyRole(name: string, { privs = '', append }: Options, version: string): void {
    const role = this.#roles.get(name);
    if (role === undefined || (version.startsWith('8') && /VM\.(?:GuestAgent|Replicate)/.test(privs))) return;
    if (append !== '1') role.clear();
    for (const privilege of privs.split(',')) role.add(privilege);
  }

  #modifyAcl(path: string, { users, tokens, roles = '' }: Options): void {
    for (const holder of [users, tokens].flatMap((list) => list?.split(',') ?? []))
      this.#acl.push(...roles.split(',').map((role) => ({ path, holder, role })));
  }
}
