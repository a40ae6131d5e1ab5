import { formatBytes, formatPercent } from '../../base/format.ts';
import { parseDisks } from '../../base/guestDisk.ts';
import type { Message } from '../../base/messageCatalog.ts';
import { plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { GuestContention } from '../../contract/model/guests/guestDetail.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { Ceph } from '../../contract/model/storage/ceph.ts';
import type { StateView } from '../../contract/stateView.ts';
import { slownessMessages as messages } from './slownessMessages.ts';
import { stateView } from './states.ts';

/** Answers "Why is it slow?" for a running guest, in one sentence. */

export interface SlownessEvidence extends GuestContention {
  readonly guest: Guest;
  /** `null` if it could not be read. */
  readonly config: Readonly<Record<string, string>> | null;
  readonly node: ClusterNode;
  /** The guests of the same node. */
  readonly neighbors: readonly Guest[];
  readonly ceph: Ceph | null;
}

export interface Slowness {
  readonly state: StateView;
  /** The other guest that the sentence names. */
  readonly neighbor: Guest | null;
}

interface Finding {
  readonly message: Message;
  readonly neighbor?: Guest;
}

/** The shares from which a value counts as evidence. Ordinary disk use causes some I/O pressure. */
const limits = { pressure: 0.1, ioPressure: 0.2, nodeIoDelay: 0.1, usage: 0.9 };
/** A node keeps some idle pages in swap even without a shortage. */
const minSwapBytes = 256 * 1024 ** 2;

/** Names the strongest evidence: what the guest waits for, then a load that may affect it, then background work. */
export function explainSlowness(evidence: SlownessEvidence): Slowness {
  const finding = findPressure(evidence) ?? findLoad(evidence);
  const toResult = (message: Message, tone: StateView['tone'], icon: string): Slowness => ({
    state: stateView(message, tone, icon, messages.explanation()),
    neighbor: finding?.neighbor ?? null,
  });
  if (finding !== null) return toResult(finding.message, 'warn', 'warning');
  if (evidence.guest.lock === 'backup') return toResult(messages.ownBackup.message(), 'neutral', 'info');
  if (isOnRecoveringCeph(evidence)) return toResult(messages.cephRecovery.message(), 'neutral', 'info');
  const { cpuPressure, ioPressure, memoryPressure, nodeIoDelay, nodeSwapBytes, node } = evidence;
  if (![cpuPressure, ioPressure, memoryPressure].includes(null))
    return toResult(messages.noEvidence.message(), 'neutral', 'info');
  const params = { node: plainText(node.name, 63) };
  return [nodeIoDelay, nodeSwapBytes, node.cpuRatio, memoryRatio(node)].includes(null)
    ? toResult(messages.unreadable.message(params), 'unknown', 'question')
    : toResult(messages.noEvidenceOnNode.message(params), 'neutral', 'info');
}

function findPressure(evidence: SlownessEvidence): Finding | null {
  const [strongest] = [
    { ratio: evidence.memoryPressure ?? 0, limit: limits.pressure, explain: explainMemoryWait },
    { ratio: evidence.cpuPressure ?? 0, limit: limits.pressure, explain: explainCpuWait },
    { ratio: evidence.ioPressure ?? 0, limit: limits.ioPressure, explain: explainIoWait },
  ]
    .filter(({ ratio, limit }) => ratio >= limit)
    .sort((a, b) => b.ratio / b.limit - a.ratio / a.limit);
  if (strongest === undefined) return null;
  return strongest.explain(evidence, {
    percent: formatPercent(strongest.ratio),
    node: plainText(evidence.node.name, 63),
  });
}

interface WaitParams {
  readonly percent: string;
  readonly node: string;
}

function explainCpuWait(evidence: SlownessEvidence, params: WaitParams): Finding {
  const { cpuRatio } = evidence.node;
  if (cpuRatio === null) return { message: messages.cpuWaitUnknownNode.message({ ...params }) };
  if (cpuRatio < 0.5) return { message: messages.cpuWait.message({ ...params }) };
  const neighbor = findLargest(evidence, usedCpus);
  const load = formatPercent(cpuRatio);
  return neighbor === undefined
    ? { message: messages.cpuWaitOnBusyNode.message({ ...params, load }) }
    : {
        message: messages.cpuWaitWithNeighbor.message({ ...params, load, neighbor: guestLabel(neighbor) }),
        neighbor,
      };
}

function explainMemoryWait(evidence: SlownessEvidence, params: WaitParams): Finding {
  const swapping = describeSwapping(evidence);
  return {
    message:
      swapping === null
        ? messages.memoryWait.message({ percent: params.percent })
        : messages.memoryWaitOnFullNode.message({ ...params, ...swapping }),
  };
}

function explainIoWait(evidence: SlownessEvidence, { percent, node }: WaitParams): Finding {
  if (evidence.guest.lock === 'backup') return { message: messages.ioWaitOwnBackup.message({ percent }) };
  if (isOnRecoveringCeph(evidence)) return { message: messages.ioWaitCeph.message({ percent }) };
  return {
    message: evidence.isNodeBackingUp
      ? messages.ioWaitBackup.message({ percent, node })
      : messages.ioWait.message({ percent }),
  };
}

/** The load of the node counts only where the guest's own pressure is unknown, because that would show its effect. */
function findLoad(evidence: SlownessEvidence): Finding | null {
  const { guest, nodeIoDelay, cpuPressure, ioPressure, memoryPressure } = evidence;
  const node = plainText(evidence.node.name, 63);
  const swapping = memoryPressure === null ? describeSwapping(evidence) : null;
  if (swapping !== null) {
    const neighbor = findLargest(evidence, ({ memoryBytes }) => memoryBytes ?? 0);
    return neighbor === undefined
      ? { message: messages.nodeSwap.message({ node, ...swapping }) }
      : {
          message: messages.nodeSwapWithNeighbor.message({
            node,
            ...swapping,
            neighbor: guestLabel(neighbor),
          }),
          neighbor,
        };
  }
  const nodeCpu = evidence.node.cpuRatio ?? 0;
  if (cpuPressure === null && nodeCpu >= limits.usage) {
    const [neighbor, load] = [findLargest(evidence, usedCpus), formatPercent(nodeCpu)];
    return neighbor === undefined
      ? { message: messages.nodeCpu.message({ node, load }) }
      : {
          message: messages.nodeCpuWithNeighbor.message({ node, load, neighbor: guestLabel(neighbor) }),
          neighbor,
        };
  }
  if (ioPressure === null && nodeIoDelay !== null && nodeIoDelay >= limits.nodeIoDelay) {
    const format = evidence.isNodeBackingUp ? messages.nodeIoBackup : messages.nodeIo;
    return { message: format.message({ node, load: formatPercent(nodeIoDelay) }) };
  }
  const { cpuRatio, maxCpu: count } = guest;
  return cpuRatio !== null && count !== null && cpuRatio >= limits.usage
    ? { message: messages.ownCpu.message({ percent: formatPercent(cpuRatio), count }) }
    : null;
}

function describeSwapping({ node, nodeSwapBytes }: SlownessEvidence): { load: string; swap: string } | null {
  const ratio = memoryRatio(node);
  return ratio !== null && ratio >= limits.usage && nodeSwapBytes !== null && nodeSwapBytes >= minSwapBytes
    ? { load: formatPercent(ratio), swap: formatBytes(nodeSwapBytes) }
    : null;
}

function memoryRatio({ memoryBytes, maxMemoryBytes }: ClusterNode): number | null {
  return memoryBytes === null || !maxMemoryBytes ? null : memoryBytes / maxMemoryBytes;
}

function usedCpus({ cpuRatio, maxCpu }: Guest): number {
  return (cpuRatio ?? 0) * (maxCpu ?? 0);
}

function findLargest(
  { guest, neighbors }: SlownessEvidence,
  sizeOf: (guest: Guest) => number,
): Guest | undefined {
  return neighbors
    .filter((other) => other.vmid !== guest.vmid && other.status === 'running' && sizeOf(other) > 0)
    .sort((a, b) => sizeOf(b) - sizeOf(a))[0];
}

function isOnRecoveringCeph({ ceph, config }: SlownessEvidence): boolean {
  if (ceph?.state !== 'read' || config === null) return false;
  const isRecovering = ceph.status?.pgs?.some(({ state }) => /recovering|backfilling/.test(state)) === true;
  return (
    isRecovering &&
    parseDisks(config).some(
      ({ role, storage }) =>
        role === 'data' &&
        ceph.storages.some(({ name, isExternal }) => name === storage && isExternal !== true),
    )
  );
}
