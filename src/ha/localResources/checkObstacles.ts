import type { GuestObstacle } from '../../contract/model/guests/startObstacle.ts';
import { localResourceMessages } from './localResourceMessages.ts';
import { obstacleMessages as messages } from './obstacleMessages.ts';
import { finding, type PlacementFinding, type PlacementQuery } from './placementQuery.ts';

/** Applies what a guest is known to lack to a start on, or a move to, a node. */

/** Checks the guest's obstacles. Those that only its own node has are left to the checks of the target. */
export function checkObstacles({ mode, guest, target }: PlacementQuery): PlacementFinding[] {
  return (guest.obstacles ?? []).flatMap((obstacle) => {
    const { cause, key, node } = obstacle;
    const isMigration = mode === 'migrate' || mode === 'migrateStopped';
    // A migration must copy a local disk from the guest's node.
    const applies = node === null || node === target.name || (isMigration && cause === 'disk');
    // The target of a live migration does not fill the cloud-init drive again.
    if (!applies || (mode === 'migrate' && key === 'cicustom')) return [];
    const isMoved = mode === 'migrateStopped' && (node === null || cause !== 'disk');
    return finding(isMoved ? 'warning' : 'blocker', 'obstacle', describeObstacle(obstacle));
  });
}

/** Describes an obstacle, as one sentence about its guest. */
export function describeObstacle({ cause, name, node, key, detail = '' }: GuestObstacle): string {
  const params = { key, name, node: node ?? '', detail };
  switch (cause) {
    case 'disk':
    case 'image':
    case 'script':
      return (node === null ? messages.volumeMissing : messages.volumeMissingOnNode)(params);
    case 'mapping':
      return (detail === '' ? messages.mapping : messages.mappingInvalid)(params);
    case 'vcpus':
      return localResourceMessages.tooManyVcpus({ vcpus: name, cpus: detail, node: params.node });
    case 'unknown':
      return messages.unknown(params);
    default:
      return messages[cause](params);
  }
}
