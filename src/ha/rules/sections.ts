/** Parses the values in the sections of HA configuration files. */

/** A section of a configuration file: its type, its id and its properties as text. */
export interface Section {
  readonly type: string;
  readonly id: string;
  readonly properties: Readonly<Record<string, string>>;
}

/** Splits a list at commas, semicolons and whitespace. */
export function splitList(text: string | undefined): string[] {
  return (text ?? '').split(/[\s,;]+/).filter((part) => part !== '');
}

/** Parses nodes with priorities (`pve1:2,pve2`), skipping invalid entries. */
export function parseNodePriorities(text: string | undefined): Map<string, number> {
  const nodes = new Map<string, number>();
  for (const part of splitList(text)) {
    const [, name, priority] = /^([A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?)(?::(\d+))?$/.exec(part) ?? [];
    if (name !== undefined) nodes.set(name, priority === undefined ? 0 : Number(priority));
  }
  return nodes;
}

/** Parses a boolean from a Proxmox configuration file. */
export function parseBoolean(text: string | undefined): boolean {
  return text !== undefined && /^(1|on|yes|true)$/i.test(text);
}
