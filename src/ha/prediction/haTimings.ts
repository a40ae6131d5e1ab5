/**
 * Timings of the Proxmox HA stack, in seconds. An unreachable node is fenced after 60s. Its lock expires 120s after
 * the last renewal, and its resources are recovered then. If the master fails too, its lock must expire first, and
 * the new master waits another 60s.
 */
export const fenceTimeSeconds = 60;
export const recoveryTimeSeconds = 120;
export const takeoverTimeSeconds = 120;
export const recoveryTimeAfterTakeoverSeconds = 180;
