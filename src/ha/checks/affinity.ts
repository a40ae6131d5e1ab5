import { nodeChoice } from '../placement.ts';
import type { ClusterPicture } from '../prediction/clusterPicture.ts';
import type { RestingPicture } from './atRest.ts';
import { about, type Finding } from './finding.ts';
import { said, saidAll } from './findingText.ts';
import { inTheWay, placesOf, usableNodes } from './inTheWay.ts';
import { type RuleBook, ruleCalled } from './ruleBook.ts';

/** Resources that are together although a rule keeps them apart, or apart although one keeps them together. */
export function brokenAffinity(
  picture: ClusterPicture,
  book: RuleBook,
  { resting, moving }: RestingPicture,
): Finding[] {
  const places = placesOf(resting);
  return book.inForce.flatMap((rule): Finding[] => {
    // While one of them is on its way the others wait for it.
    if (rule.kind !== 'resource' || [...rule.resources].some((sid) => moving.has(sid))) return [];
    const byNode = new Map<string, string[]>();
    for (const sid of rule.resources) {
      const node = places.get(sid);
      if (node === undefined) continue;
      const there = byNode.get(node);
      if (there === undefined) byNode.set(node, [sid]);
      else there.push(sid);
    }
    const called = ruleCalled(rule.id, picture);
    if (!rule.isPositive)
      return [...byNode]
        .filter(([, sids]) => sids.length > 1)
        .map(([node, sids]) => {
          const why = whyLeftSo(sids, picture, book, places);
          return {
            id: `apart-together/${rule.id}/${node}`,
            code: 'apart-together',
            severity: 'warning',
            title: `${saidAll(sids)} run together on ${said(node)}`,
            explanation: `${called} keeps them apart: when ${said(node)} fails, they fail together.${why === null ? '' : ` ${why}`}`,
            nextStep:
              why === null
                ? 'Migrate one of them to another node, or see why no other node may take it.'
                : loosen,
            subjects: about({ sids, nodes: [node], rules: [rule.id] }),
          };
        });
    if (byNode.size < 2) return [];
    const sids = [...byNode.values()].flat();
    const why = whyLeftSo(sids, picture, book, places);
    const where = [...byNode].map(([node, sids]) => `${saidAll(sids)} on ${said(node)}`);
    return [
      {
        id: `together-split/${rule.id}`,
        code: 'together-split',
        severity: 'warning',
        title: `${called} keeps together what runs on ${byNode.size} nodes`,
        explanation: `${where.slice(0, 4).join(', ')}${where.length > 4 ? `, and on ${where.length - 4} more nodes` : ''}.${why === null ? '' : ` ${why}`}`,
        nextStep:
          why === null ? 'Migrate one of them to the node of the others; HA moves those with it.' : loosen,
        subjects: about({ sids, nodes: [...byNode.keys()], rules: [rule.id] }),
      },
    ];
  });
}

/**
 * Why HA leaves resources where they break a rule, as a sentence: every node that they prefer has what they are kept apart
 * from. `null`: nothing is in the way, so HA moves them by itself.
 */
function whyLeftSo(
  sids: readonly string[],
  picture: ClusterPicture,
  book: RuleBook,
  places: ReadonlyMap<string, string>,
): string | null {
  const usable = usableNodes(picture);
  const reasons = sids.map((sid) => {
    const { preferred } = nodeChoice(sid, book.compiled, usable);
    const blocking = inTheWay(sid, preferred, book, places);
    return blocking === null
      ? null
      : `HA leaves them so: ${said(sid)} belongs on ${saidAll(preferred, 'or')}, where ${saidAll([...new Set(blocking)])} must not be with it.`;
  });
  return reasons.includes(null) ? null : (reasons[0] ?? null);
}

const loosen = 'Loosen one of the rules that contradict each other here.';
