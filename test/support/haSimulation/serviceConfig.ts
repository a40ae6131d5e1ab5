import type { ServiceConfig } from '../../../src/ha/haRecords.ts';
import { parseBoolean } from '../../../src/ha/rules/sections.ts';

/** Configuration of a service with Proxmox's defaults filled in. */
export function serviceConfig(
  sid: string,
  properties: Readonly<Record<string, string | number>>,
): ServiceConfig {
  const text = (name: string): string | null => {
    const value = properties[name];
    return value === undefined || value === '' ? null : String(value);
  };
  // A value that is not a number falls back to Proxmox's default of 1.
  const limit = (name: string): number => {
    const value = Number(text(name) ?? 1);
    return Number.isFinite(value) ? value : 1;
  };
  const state = text('state') ?? 'disabled';
  return {
    type: sid.split(':')[0] ?? '',
    node: text('node') ?? '',
    state: state === 'enabled' ? 'started' : state,
    group: text('group'),
    failback: text('failback') === null || parseBoolean(text('failback') ?? undefined),
    maxRestart: limit('max_restart'),
    maxRelocate: limit('max_relocate'),
    lock: text('lock'),
  };
}
