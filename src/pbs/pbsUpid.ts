/** The parts of a backup server's task ID. It has one more field than that of a Proxmox VE node. */
export interface PbsUpid {
  readonly node: string;
  readonly startSeconds: number;
  /** For a verification, the datastore that it read. */
  readonly datastore: string;
}

/** Parses a task ID. Returns `null` if it has another format. */
export function parsePbsUpid(upid: string | null | undefined): PbsUpid | null {
  const [, node, start, id] =
    /^UPID:([^:]+)(?::[\dA-F]+){3}:([\dA-F]{8}):[^:]*:([^:]*):/i.exec(upid ?? '') ?? [];
  if (node === undefined || start === undefined || id === undefined) return null;
  const workerId = id.replace(/\\x([\da-f]{2})/gi, (_escape, code: string) =>
    String.fromCharCode(Number.parseInt(code, 16)),
  );
  return { node, startSeconds: Number.parseInt(start, 16), datastore: workerId.split(':')[0] ?? '' };
}
