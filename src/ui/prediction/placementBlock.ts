import type { PageBlock } from '../../contract/page.ts';
import { lines, section, text } from '../pages/blocks.ts';
import type { PlacementPart } from './placementWords.ts';

/** Why an HA resource is where it is: the answer first, then what would move it, rules, and every node. */
export function placementBlock(part: PlacementPart): PageBlock {
  const { answer, movement, outlook, facts, rules, nodes, notes } = part;
  return section(
    'placement',
    'Placement',
    text([{ strong: answer }]),
    text([{ state: movement }]),
    ...outlook.map(text),
    facts.length === 0 ? null : { kind: 'facts', facts },
    rules.length === 0
      ? text('No rule or group names it.')
      : section('rules', 'Rules and groups', {
          kind: 'list',
          caption: 'Rules and groups',
          columns: [{ title: 'Name' }, { title: 'Effect' }, { title: 'Asks' }],
          rows: rules.map(({ name, state, text: asks }) => ({ cells: [name, [{ state }], asks] })),
        }),
    nodes.length === 0
      ? null
      : section('nodes', 'Nodes', {
          kind: 'list',
          caption: 'Nodes',
          columns: [
            { title: 'Node' },
            { title: 'Verdict' },
            { title: 'Priority', isNeeded: true },
            { title: 'HA resources', isNeeded: true },
            { title: 'Why' },
          ],
          rows: nodes.map(({ node, state, priority, resources, why }) => ({
            cells: [node, [{ state }], priority, resources, why],
          })),
        }),
    notes.length === 0 ? null : section('notes', 'Not known', lines(notes)),
  );
}
