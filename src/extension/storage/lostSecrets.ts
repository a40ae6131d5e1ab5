import type * as vscode from 'vscode';
import type { ConnectionSecret } from './connectionSecret.ts';

/** The channels or backup servers of one secret, without their credentials. */
export interface SecretContents {
  readonly kind: 'channels' | 'backupServers';
  readonly names: readonly string[];
}

/**
 * Detects the loss of channels and backup servers, which exist only in SecretStorage. Without a keyring, VS Code keeps
 * secrets in memory, and it deletes those that it cannot decrypt.
 */
export class LostSecrets {
  readonly #state: Pick<vscode.Memento, 'get' | 'update'>;
  readonly #report: (lost: SecretContents) => Promise<boolean>;
  readonly #reportedIds = new Set<string>();

  /** @param report is called once per window and secret. It resolves to whether the user no longer needs the secret. */
  constructor(
    state: Pick<vscode.Memento, 'get' | 'update'>,
    report: (lost: SecretContents) => Promise<boolean>,
  ) {
    this.#state = state;
    this.#report = report;
  }

  /** Records a secret that was read or stored, or `null` for one that the user has deleted. */
  async record(id: string, secret: ConnectionSecret | null): Promise<void> {
    const items =
      secret?.kind === 'channels'
        ? secret.channels.map(({ config }) => config)
        : secret?.kind === 'backupServers'
          ? secret.servers
          : [];
    const contents =
      items.length === 0 ? undefined : { kind: secret?.kind, names: items.map(({ name }) => name) };
    if (JSON.stringify(contents) !== JSON.stringify(this.#state.get(stateKey(id))))
      await this.#state.update(stateKey(id), contents);
  }

  /** Reports a secret that is absent although it was recorded. */
  async checkAbsent(id: string): Promise<void> {
    const lost = this.#state.get<SecretContents>(stateKey(id));
    if (lost === undefined || this.#reportedIds.has(id)) return;
    this.#reportedIds.add(id);
    if (await this.#report(lost)) await this.record(id, null);
  }
}

function stateKey(id: string): string {
  return `secretContents.${id}`;
}
