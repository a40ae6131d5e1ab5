import * as z from 'zod';

const nothing = z.strictObject({});

/** Power operations on a node, each with its option schema. */
export const nodeOperations = {
  /** Shuts down the node's guests and reboots the node. */
  reboot_node: nothing,
  shut_down_node: nothing,
  /** Sends a Wake-on-LAN packet. */
  wake_node: nothing,
} as const satisfies Readonly<Record<string, z.ZodType>>;

export type NodeOperation = keyof typeof nodeOperations;
export type NodeOperationOptions<Name extends NodeOperation> = z.output<(typeof nodeOperations)[Name]>;
