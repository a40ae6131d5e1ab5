import { compareNatural, plainText } from '../../../base/text.ts';
import type { HaResource } from '../../../contract/model/placement.ts';
import type { HaGroupOptions } from '../../../contract/operate/haConfigOperations.ts';
import { haSectionName } from '../../../contract/operate/haOperations.ts';
import { resourceLabel } from '../../../domain/text/labels.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { nodesText, parseNodes } from '../../operations/haDrafts.ts';
import type { FlowContext } from '../flowContext.ts';
import { haCommandMessages } from './haCommandMessages.ts';

/** Prompts for the fields of an HA rule or group. */

type Nodes = HaGroupOptions['nodes'];

interface Choice {
  readonly label: string;
  readonly detail?: string;
  readonly description?: string;
}

/** Prompts for one of the choices and returns its key. */
export async function pickKey<Key extends string>(
  context: FlowContext,
  choices: { readonly [K in Key]?: Choice | undefined },
  placeHolder: string,
): Promise<Key | undefined> {
  const items = (Object.keys(choices) as Key[]).flatMap((key) => {
    const choice = choices[key];
    return choice === undefined ? [] : [{ ...choice, key }];
  });
  return (await context.host.pick(items, { placeHolder }))?.key;
}

/** Prompts for nodes of a cluster and, if several are selected, for their priorities. */
export async function promptForNodes(
  context: FlowContext,
  clusterId: string,
  placeHolder: string,
  current: Nodes = [],
): Promise<Nodes | undefined> {
  const { model } = context;
  const nodeNames = [...model.index(clusterId).ids.node]
    .flatMap((id) => model.node(id)?.name ?? [])
    .sort(compareNatural);
  const chosen = await context.host.pickMany(
    nodeNames.map((name) => ({ label: name, picked: current.some((node) => node.name === name) })),
    { placeHolder },
  );
  if (chosen === undefined || chosen.length === 0) return undefined;
  const nodes = chosen.map(({ label }) => current.find(({ name }) => name === label) ?? { name: label });
  if (nodes.length === 1) return nodes;
  const text = await context.host.input({
    title: haCommandMessages.prioritiesTitle(),
    prompt: haCommandMessages.prioritiesPrompt({ node: nodes[0]?.name ?? '' }),
    value: nodesText(nodes),
    validateInput: (input) => {
      const parsed = parseNodes(input, nodeNames);
      return typeof parsed === 'string' ? parsed : null;
    },
  });
  const parsed = text === undefined ? undefined : parseNodes(text, nodeNames);
  return typeof parsed === 'string' ? undefined : parsed;
}

/** Prompts for HA resources of a cluster and returns their IDs. */
export async function promptForResources(
  context: FlowContext,
  clusterId: string,
  minCount: number,
  current: readonly string[],
): Promise<string[] | undefined> {
  const { model } = context;
  const resources = [...model.index(clusterId).ids.ha]
    .flatMap((id) => model.resource(id) ?? [])
    .sort((a, b) => (a.vmid ?? 0) - (b.vmid ?? 0));
  if (resources.length < minCount) throw new UserFacingError(haCommandMessages.tooFewResources());
  const chosen = await context.host.pickMany(
    resources.map((resource) => ({
      label: resourceLabel(resource),
      description: plainText(describeResource(resource), 100),
      sid: resource.sid,
      picked: current.includes(resource.sid),
    })),
    { placeHolder: haCommandMessages.selectGuests() },
  );
  if (chosen === undefined || chosen.length === 0) return undefined;
  if (chosen.length < minCount)
    throw new UserFacingError(haCommandMessages.tooFewSelected({ count: minCount }));
  return chosen.map(({ sid }) => sid);
}

function describeResource({ state, node }: HaResource): string {
  const label = state ?? haCommandMessages.resourceStateUnknown();
  return node === null ? label : haCommandMessages.resourceLocation({ state: label, node });
}

/** Prompts for an unused rule or group name. */
export async function promptForName(
  context: FlowContext,
  kind: 'group' | 'rule',
  existingNames: readonly string[],
  value: string,
): Promise<string | undefined> {
  const name = await context.host.input({
    title: kind === 'rule' ? haCommandMessages.ruleNameTitle() : haCommandMessages.groupNameTitle(),
    value,
    validateInput: (text) => {
      if (existingNames.includes(text.trim()))
        return (kind === 'rule' ? haCommandMessages.ruleExists : haCommandMessages.groupExists)({
          name: text.trim(),
        });
      return haSectionName.safeParse(text.trim()).success ? null : haCommandMessages.invalidName();
    },
  });
  return name?.trim();
}

/** Prompts for the comment of a rule or group. */
export async function promptForComment(context: FlowContext, value: string): Promise<string | undefined> {
  const comment = await context.host.input({
    title: haCommandMessages.comment(),
    value,
    validateInput: (text) => (text.length > 500 ? hostMessages.maxLength({ max: 500 }) : null),
  });
  return comment?.trim();
}
