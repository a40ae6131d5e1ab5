import { hasAgent } from './guestLifecycle.ts';
import type { SimCluster, SimGuest } from './model.ts';
import { parseOptions } from './propertyString.ts';

/** Returns what a snapshot backup logs about freezing a VM's file systems. A failed thaw does not fail the backup. */
export function freezeLines({ release }: SimCluster, guest: SimGuest): string[] {
  if (guest.type !== 'qemu' || guest.status !== 'running') return [];
  const isVersion9 = release.haRules;
  const skipped = isVersion9
    ? 'INFO: skipping guest filesystem freeze -'
    : "INFO: skipping guest-agent 'fs-freeze',";
  const options = parseOptions(guest.config.get('agent') ?? '', 'enabled');
  if (!hasAgent(guest) && !isVersion9) return [];
  if (!hasAgent(guest) || (options.get('freeze-fs') ?? options.get('freeze-fs-on-backup')) === '0')
    return [`${skipped} disabled in VM options`];
  if (guest.isAgentStopped) return [`${skipped} agent configured but not running?`];
  return [
    "INFO: issuing guest-agent 'fs-freeze' command",
    "INFO: issuing guest-agent 'fs-thaw' command",
    ...(guest.thawError === undefined ? [] : [`ERROR: Agent error: ${guest.thawError}`]),
  ];
}
