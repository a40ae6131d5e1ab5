import { readFileSync } from 'node:fs';

/** A call to a real Proxmox VE 9.3 host, which had CT 7000 and VM 7001, and had deleted VM 7005. */
export interface DatacenterReply {
  /** The option `next-id` at that time. */
  readonly nextId?: string;
  readonly token: 'all' | 'watch' | 'operate' | 'editor';
  readonly method: 'GET' | 'POST' | 'PUT';
  readonly path: string;
  readonly params: Readonly<Record<string, string | number>>;
  readonly status: number;
  readonly body: {
    readonly data: unknown;
    readonly message?: string;
    readonly errors?: Record<string, string>;
  };
  /** The result of the task that the call started. */
  readonly exitStatus?: string;
}

export const datacenterReplies = readFileSync(
  new URL('fixtures/datacenterReplies.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as DatacenterReply);

/** Returns the data of the first recorded reply for a path. */
export function recordedData(path: string): unknown {
  return datacenterReplies.find((reply) => reply.path === path)?.body.data;
}
