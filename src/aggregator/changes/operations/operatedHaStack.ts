import { type HaSight, readHaSight } from './haSight.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** HA of a whole cluster at this moment. */
export interface OperatedHaStack extends Subject, HaSight {}

/** HA of the cluster: there is one. */
export const haStacks: SubjectKind<OperatedHaStack> = {
  permission: 'manage_ha',
  label: () => 'HA',
  async read(api) {
    const sight = await readHaSight(api);
    const { arming, disarmMode } = sight;
    const state =
      arming === null ? 'not reported' : `${arming}${disarmMode === null ? '' : ` (${disarmMode})`}`;
    return {
      ...sight,
      kind: null,
      vmid: null,
      node: null,
      name: null,
      state,
      standing: `HA is ${state}.`,
      target: 'ha',
    };
  },
};
