import { compareNatural, plainText } from '../../../base/text.ts';
import type { HaGroupOptions } from '../../../contract/operate/haConfigVerbs.ts';
import { haSectionName } from '../../../contract/operate/haVerbs.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { resourceLabel } from '../../../domain/text/labels.ts';
import { nodesText, parseNodes } from '../../../ui/operations/haSections.ts';
import { askLine } from '../../messages.ts';
import { chooseOne, chooseSome } from '../../pick.ts';
import { OperatorError } from '../commandRegistry.ts';

type Nodes = HaGroupOptions['nodes'];

interface Choice {
  readonly label: string;
  readonly detail?: string;
  readonly description?: string;
}

/** One of several, by its key. */
export async function pickOne<Key extends string>(
  choices: { readonly [K in Key]?: Choice | undefined },
  placeHolder: string,
): Promise<Key | undefined> {
  const items = (Object.keys(choices) as Key[]).flatMap((key) => {
    const choice = choices[key];
    return choice === undefined ? [] : [{ ...choice, key }];
  });
  return (await chooseOne(items, { placeHolder }))?.key;
}

/** Nodes of a cluster, and their order where there are several. */
export async function askNodes(
  model: FleetModel,
  clusterId: string,
  placeHolder: string,
  present: Nodes = [],
): Promise<Nodes | undefined> {
  const known = [...model.index(clusterId).ids.node]
    .flatMap((id) => model.node(id)?.name ?? [])
    .sort(compareNatural);
  const chosen = await chooseSome(
    known.map((name) => ({ label: name, picked: present.some((one) => one.name === name) })),
    { placeHolder },
  );
  if (chosen === undefined || chosen.length === 0) return undefined;
  const nodes = chosen.map(({ label }) => present.find(({ name }) => name === label) ?? { name: label });
  if (nodes.length === 1) return nodes;
  const text = await askLine({
    title: 'Node Priorities',
    prompt: `A higher number is preferred, as in ${nodes[0]?.name}:2. Without numbers all are equal.`,
    value: nodesText(nodes),
    validateInput: (typed) => {
      const read = parseNodes(typed, known);
      return typeof read === 'string' ? read : null;
    },
  });
  const read = text === undefined ? undefined : parseNodes(text, known);
  return typeof read === 'string' ? undefined : read;
}

/** HA resources of a cluster, by their ids. */
export async function askResources(
  model: FleetModel,
  clusterId: string,
  atLeast: number,
  present: readonly string[],
): Promise<string[] | undefined> {
  const resources = [...model.index(clusterId).ids.ha]
    .flatMap((id) => model.resource(id) ?? [])
    .sort((a, b) => (a.vmid ?? 0) - (b.vmid ?? 0));
  if (resources.length < atLeast)
    throw new OperatorError('HA manages too few guests here for such a rule. Add them to HA first.');
  const chosen = await chooseSome(
    resources.map((resource) => ({
      label: resourceLabel(resource),
      description: plainText(`${resource.state ?? 'not reported'} on ${resource.node ?? 'no node'}`, 100),
      sid: resource.sid,
      picked: present.includes(resource.sid),
    })),
    { placeHolder: 'Which guests?' },
  );
  if (chosen === undefined || chosen.length === 0) return undefined;
  if (chosen.length < atLeast) throw new OperatorError(`Such a rule needs at least ${atLeast} guests.`);
  return chosen.map(({ sid }) => sid);
}

/** A name that is free. */
export async function askName(
  word: 'group' | 'rule',
  taken: readonly string[],
  value: string,
): Promise<string | undefined> {
  const name = await askLine({
    title: `Name of the ${word === 'rule' ? 'Rule' : 'Group'}`,
    value,
    validateInput: (text) => {
      if (taken.includes(text.trim())) return `There is a ${word} ${text.trim()} already.`;
      return haSectionName.safeParse(text.trim()).success
        ? null
        : 'Begin with a letter and use letters, digits, dash and underscore.';
    },
  });
  return name?.trim();
}

export async function askComment(value: string): Promise<string | undefined> {
  const comment = await askLine({
    title: 'Comment',
    value,
    validateInput: (text) => (text.length > 500 ? 'Use at most 500 characters.' : null),
  });
  return comment?.trim();
}
