import { capitalize } from '../../../base/text.ts';

/** What a name belongs to. A name of several kinds gets the placeholder of the first. */
export const nameKinds = ['node', 'cluster', 'storage', 'guest', 'user', 'host', 'name'] as const;
export type NameKind = (typeof nameKinds)[number];

/**
 * Gives each value one placeholder. Placeholders are counted instead of hashed, so a guessed value cannot be checked
 * against them.
 */
export class Placeholders {
  readonly #series = new Map<string, Map<string, number>>();
  readonly #names = new Map<string, string>();

  /** @param names the kind of each name, in lowercase. */
  constructor(names: ReadonlyMap<string, NameKind>) {
    for (const kind of nameKinds) {
      // HA chooses between equal nodes by the order of their names.
      const sorted = [...names.keys()].filter((name) => names.get(name) === kind).sort();
      const width = String(sorted.length).length;
      for (const [index, name] of sorted.entries())
        this.#names.set(name, kind + String(index + 1).padStart(width, '0'));
    }
  }

  isName(word: string): boolean {
    return this.#names.has(word.toLowerCase());
  }

  /** Capitals are kept, because host names are compared without case, and storage names with it. */
  word(word: string): string {
    const lower = word.toLowerCase();
    const placeholder = this.#names.get(lower) ?? `word${this.#number('word', lower)}`;
    if (word === lower) return placeholder;
    return word === word.toUpperCase() ? placeholder.toUpperCase() : capitalize(placeholder);
  }

  opaque(value: string): string {
    return `id${this.#number('id', value)}`;
  }

  /** Returns a reserved address, or a loopback address for one. Addresses of one /24 network stay together. */
  ipv4(address: string): string {
    if (address === '127.0.0.1' || address === '0.0.0.0') return address;
    const prefix = address.replace(/\d+$/, '');
    const network = this.#number('ipv4', prefix);
    const range = address.startsWith('127.') ? '127.240' : `240.${Math.floor(network / 256)}`;
    return `${range}.${network % 256}.${this.#number(prefix, address) % 256}`;
  }

  ipv6(address: string): string {
    const canonical = new URL(`http://[${address}]`).hostname.slice(1, -1);
    if (canonical === '::' || canonical === '::1') return canonical;
    return `${canonical.startsWith('fe80:') ? 'fe80' : '2001:db8'}::${this.#number('ipv6', canonical).toString(16)}`;
  }

  uuid(uuid: string): string {
    return `00000000-0000-4000-8000-${String(this.#number('uuid', uuid.toLowerCase())).padStart(12, '0')}`;
  }

  /** Replaces a MAC address or a fingerprint. Proxmox abbreviates the fingerprint of a key to its first eight bytes. */
  bytes(text: string): string {
    return text.replace(/\w\w(?::\w\w){0,7}/g, (part) =>
      String(this.#number('bytes', part.toLowerCase()))
        .padStart(part.replaceAll(':', '').length, '0')
        .replace(/..(?!$)/g, '$&:'),
    );
  }

  #number(series: string, value: string): number {
    const numbers = this.#series.get(series) ?? new Map<string, number>();
    const number = numbers.get(value) ?? numbers.size + 1;
    this.#series.set(series, numbers.set(value, number));
    return number;
  }
}
