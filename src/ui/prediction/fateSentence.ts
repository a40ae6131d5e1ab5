import { plainText } from '../../base/text.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { pictureNow } from '../../domain/prediction/pictureOf.ts';
import { whatIf } from '../../ha/prediction/whatIf.ts';

/**
 * What becomes of a started resource when its node dies, or now that it is lost, as foreseen now. Nothing is promised that
 * is not known.
 */
export function fateSentence(model: FleetModel, clusterId: string | null, resource: HaResource): string {
  const picture = clusterId === null ? null : pictureNow(model, clusterId);
  const { node } = resource;
  if (picture === null || node === null) return 'What HA does with it if its node dies is not known.';
  const foreseen = whatIf(picture, [node]);
  const fated = foreseen.resources.find(({ sid }) => sid === resource.sid);
  const name = plainText(node, 60);
  const why = plainText(fated?.why ?? '', 200);
  const isLost = clusterId !== null && model.lossOf(model.nodeId(clusterId, node)) !== undefined;
  const then = isLost ? `${name} is lost:` : `If ${name} dies,`;
  switch (fated?.fate) {
    case 'recovers':
      return `${then} HA restarts it on ${plainText(fated.to ?? 'another node', 60)}${foreseen.isExact ? '' : ', as far as known'}.${why === '' ? '' : ` ${why}`}`;
    case 'stuck':
      return `${then} HA finds no node for it. ${why}`;
    case 'fails':
    case 'down':
    case 'waits':
      return `${then} it stays down. ${why}`;
    default:
      return `What HA does with it ${isLost ? `now that ${name} is lost` : `if ${name} dies`} is not known. ${why === '' ? plainText(foreseen.unknowns[0] ?? '', 200) : why}`.trim();
  }
}
