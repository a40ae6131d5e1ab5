import type { NodePartName } from '../../contract/model/nodeDetail.ts';
import { type AlarmKind, alarmKind, alarmKinds, alarmKindsIn } from '../../domain/alarms/alarmKinds.ts';

/** The tabs of the node page, in order. */
export const nodeTabs = [
  'summary',
  'guests',
  'disks',
  'network',
  'services',
  'versions',
  'tasks',
  'log',
] as const;
export type NodeTab = (typeof nodeTabs)[number];

/** The kinds of alarms that relate to each tab. */
export const alarmKindsByTab: Readonly<Partial<Record<NodeTab, readonly AlarmKind[]>>> = {
  guests: alarmKinds.filter((kind) => alarmKind(kind).scope === 'guests'),
  disks: alarmKindsIn('storage'),
};

/**
 * The data that each tab polls while it is visible. Disks and packages are polled rarely because listing them is
 * expensive for the node.
 */
export const pollConfigByTab: Readonly<
  Partial<Record<NodeTab, { readonly parts: readonly NodePartName[]; readonly intervalMs: number }>>
> = {
  summary: { parts: ['status', 'load'], intervalMs: 30_000 },
  disks: { parts: ['disks'], intervalMs: 5 * 60_000 },
  network: { parts: ['network'], intervalMs: 60_000 },
  services: { parts: ['services'], intervalMs: 30_000 },
  versions: { parts: ['status', 'packages'], intervalMs: 5 * 60_000 },
};
