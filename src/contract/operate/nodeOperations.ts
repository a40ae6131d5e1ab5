import * as z from 'zod';

const noOptions = z.strictObject({});

/** Power operations on a node, each with its option schema. */
export const nodeOperations = {
  /** Shuts down the node's guests and reboots the node. */
  reboot_node: noOptions,
  shut_down_node: noOptions,
  /** Sends a Wake-on-LAN packet. */
  wake_node: noOptions,
} as const satisfies Readonly<Record<string, z.ZodType>>;

export type NodeOperation = keyof typeof nodeOperations;
export type NodeOperationOptions<Name extends NodeOperation> = z.output<(typeof nodeOperations)[Name]>;
