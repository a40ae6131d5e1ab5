import type { PreparedChange } from './preparedChange.ts';

/** Returns the template that a change clones. It is read from the call, because an entry can also give it by name. */
export function cloneSourceOf({
  calls,
}: PreparedChange): { readonly node: string; readonly vmid: number } | undefined {
  const [, node, vmid] = /^\/nodes\/([^/]+)\/\w+\/(\d+)\/clone$/.exec(calls[0]?.path ?? '') ?? [];
  return node === undefined ? undefined : { node, vmid: Number(vmid) };
}
