/**
 * What a guest is really doing, which can differ from the status that Proxmox reports:
 * - `frozen`: its process runs, but its storage serves no I/O
 * - `down`: it should be running and is not
 * - `stopped`, `paused`: it is not running, and nothing shows that it should be
 * - `unknown`: the data is missing, old or inconclusive
 */
export const effectiveStates = [
  'running',
  'frozen',
  'down',
  'stopped',
  'paused',
  'unknown',
  'template',
] as const;
export type EffectiveState = (typeof effectiveStates)[number];
