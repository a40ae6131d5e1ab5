import type { ProtectionLevel } from '../changes/applyConfirmation.ts';
import type { FlowContext } from './flowContext.ts';

/** Returns the protection level of a cluster. */
export function getProtection(context: FlowContext, clusterId: string): ProtectionLevel {
  return context.host.settings.protection(clusterId);
}
