import type { IntentionallyOffMark } from '../../../contract/model/alarms/acknowledgement.ts';
import { parseIntendedMark } from '../../../contract/model/alarms/intendedAdvisory.ts';
import { periodAt, toNodeSeconds, type VmidTimeline } from '../vmids/vmidTimeline.ts';

/** Returns the kinds of advisories that are marked as intended, by VMID. A later guest does not inherit a mark. */
export function findIntendedAdvisories(
  marks: readonly IntentionallyOffMark[],
  timelineOf: (vmid: number) => VmidTimeline,
): Map<number, string[]> {
  const kinds = new Map<number, string[]>();
  for (const mark of marks) {
    const { kind, vmid = null } = parseIntendedMark(mark) ?? {};
    if (kind === undefined || vmid === null) continue;
    const timeline = timelineOf(vmid);
    const marked = periodAt(timeline, toNodeSeconds(timeline, mark.atMs ?? Number.POSITIVE_INFINITY));
    if (marked.line.key === periodAt(timeline).line.key) kinds.set(vmid, [...(kinds.get(vmid) ?? []), kind]);
  }
  return kinds;
}
