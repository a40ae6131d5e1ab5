import type { HaRule } from '../../contract/model/placement.ts';
import { said } from '../checks/findingText.ts';
import type { ClusterPicture } from './clusterPicture.ts';
import { failbackDoubts } from './reportedFailback.ts';
import { loadDoubts } from './reportedLoad.ts';

/**
 * Why HA may choose another node than foresight does among those that would do, a sentence each. Whether there is a node at
 * all does not hang on these.
 */
export function choiceDoubts(picture: ClusterPicture): string[] {
  return [
    ...loadDoubts(picture),
    ...failbackDoubts(picture),
    ...picture.rules.filter(avoidsNodes).map(weighingUnknown),
  ];
}

/** Node rules that name nodes to avoid (Proxmox VE 9.2): their form is known, but not everything that HA makes of it. */
export function avoidsNodes({ disabled, kind, affinity }: HaRule): boolean {
  return disabled !== true && kind === 'nodeAffinity' && affinity === 'negative';
}

export function weighingUnknown({ name }: HaRule): string {
  return `How HA weighs rule ${said(name)}, which avoids nodes, is not known to this console.`;
}
