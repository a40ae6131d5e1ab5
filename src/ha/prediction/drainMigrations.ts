import { joinSentences } from '../../base/text.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import type { LocalResourceChecker } from '../localResources/localResourceChecker.ts';
import { Reservations } from '../localResources/reservations.ts';
import { findCandidates } from './evaluateNodes.ts';
import { predictMigration } from './predictMigration.ts';
import { readinessMessages } from './readinessMessages.ts';
import type { SimulatedRound } from './simulatedRound.ts';

/** Predicts the migrations that HA starts for a node in maintenance, which share the space on their targets. */
export class DrainMigrations {
  /** One sentence for each live migration that can crash its guest. */
  readonly risks: string[] = [];
  /** The resources that HA cannot move, but that a drain migrates to another node. */
  readonly redirectable = new Set<string>();
  readonly #checker: LocalResourceChecker;
  readonly #reserved = new Reservations();

  constructor(checker: LocalResourceChecker) {
    this.#checker = checker;
  }

  /**
   * Predicts the migration to the node that HA selects. HA never tries another node, so a blocked outcome names those
   * to which the user can migrate the guest.
   */
  predict(
    outcome: ResourceOutcome,
    to: string,
    round: SimulatedRound,
    blocked: 'stays' | 'stuck',
  ): ResourceOutcome {
    const { sid } = outcome;
    const verdict = this.#checker.move(sid, to, this.#reserved);
    for (const { topic, text } of verdict.warnings)
      if (topic === 'cpu') this.risks.push(readinessMessages.migrationRisk({ sid, risk: text }));
    const predicted = predictMigration(outcome, to, verdict, blocked);
    const hasProblem = verdict.can !== true || verdict.warnings.length > 0;
    if (!hasProblem || blocked === 'stays') return predicted;
    const others = (findCandidates(round, sid)?.candidates ?? []).filter((node) => {
      const { can, warnings } = this.#checker.move(sid, node);
      return node !== to && can === true && warnings.length === 0;
    });
    if (predicted.fate === 'stuck' && others.length > 0) this.redirectable.add(sid);
    return others.length === 0
      ? predicted
      : {
          ...predicted,
          why: joinSentences(
            predicted.why,
            readinessMessages.otherNodesPossible({ nodes: others.join(', ') }),
          ),
        };
  }
}
