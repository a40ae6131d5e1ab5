import { nodePath } from './api/paths.ts';

/** The parts of a Proxmox task id, `UPID:node:pid:pstart:starttime:type:id:user:`. */
export interface Upid {
  readonly node: string;
  /** The start time by the node's clock, in seconds since the epoch. */
  readonly startSeconds: number;
  readonly type: string;
  /** The VMID, for tasks of a guest. */
  readonly id: string;
  /** `user@realm`, or `user@realm!token`. */
  readonly user: string;
}

/** Returns the node that runs a task, or `null` if the value is not a task id. */
export function nodeOfUpid(upid: unknown): string | null {
  const match = typeof upid === 'string' ? /^UPID:([A-Za-z0-9][A-Za-z0-9.-]*):/.exec(upid) : null;
  return match?.[1] ?? null;
}

/** Splits a task id. Missing parts are empty. */
export function parseUpid(upid: string): Upid {
  const [, node = '', , , start = '', type = '', id = '', user = ''] = upid.split(':');
  return { node, startSeconds: Number.parseInt(start, 16), type, id, user };
}

/** Whether a task started after another on the same node. Within a second, the start times of their processes decide. */
export function isLaterTask(upid: string, other: string): boolean {
  const ticks = (text: string): number => Number.parseInt(text.split(':')[3] ?? '', 16);
  return (parseUpid(upid).startSeconds - parseUpid(other).startSeconds || ticks(upid) - ticks(other)) > 0;
}

/** Returns the parameters that select a task in the API. */
export function taskAddress(upid: string): { readonly node: string; readonly upid: string } {
  return { node: nodeOfUpid(upid) ?? '', upid };
}

/** Returns the API path of a task. */
export function taskPath(upid: string): string {
  return `${nodePath(nodeOfUpid(upid) ?? '')}/tasks/${encodeURIComponent(upid)}`;
}
