/** The parts of a backup server's task ID. It has one more field than that of a Proxmox VE node. */
export interface PbsUpid {
  readonly node: string;
  readonly startSeconds: number;
  /** For a verification, the datastore that it read. */
  readonly datastore: string;
}

/** One verification task appears in the snapshots of every guest. */
const parsed = new Map<string, PbsUpid | null>();
const maxParsed = 2_000;

/** Parses a task ID. Returns `null` if it has another format. */
export function parsePbsUpid(upid: string | null | undefined): PbsUpid | null {
  if (upid == null) return null;
  const known = parsed.get(upid);
  if (known !== undefined) return known;
  if (parsed.size >= maxParsed) parsed.clear();
  const result = parse(upid);
  parsed.set(upid, result);
  return result;
}

function parse(upid: string): PbsUpid | null {
  const [, node, start, id] = /^UPID:([^:]+)(?::[\dA-F]+){3}:([\dA-F]{8}):[^:]*:([^:]*):/i.exec(upid) ?? [];
  if (node === undefined || start === undefined || id === undefined) return null;
  const workerId = id.replace(/\\x([\da-f]{2})/gi, (_escape, code: string) =>
    String.fromCharCode(Number.parseInt(code, 16)),
  );
  return { node, startSeconds: Number.parseInt(start, 16), datastore: workerId.split(':')[0] ?? '' };
}
