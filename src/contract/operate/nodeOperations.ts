import * as z from 'zod';
import { outageRiskKinds } from '../model/nodeOutage.ts';

const noOptions = z.strictObject({});

const powerOffOptions = z.strictObject({
  /** The risks that the caller accepts. If it is present, even as an empty list, any other risk refuses the step. */
  accept_risks: z.array(z.enum(outageRiskKinds)).max(outageRiskKinds.length).optional(),
});

/** The `reason` of a step that has a risk which the caller has not accepted. */
export const riskNotAccepted = 'risk_not_accepted';

/** Power operations on a node, each with its option schema. */
export const nodeOperations = {
  /** Shuts down the node's guests and reboots the node. */
  reboot_node: powerOffOptions,
  shut_down_node: powerOffOptions,
  /** Sends a Wake-on-LAN packet. */
  wake_node: noOptions,
} as const satisfies Readonly<Record<string, z.ZodType>>;

export type NodeOperation = keyof typeof nodeOperations;
export type NodeOperationOptions<Name extends NodeOperation> = z.output<(typeof nodeOperations)[Name]>;
