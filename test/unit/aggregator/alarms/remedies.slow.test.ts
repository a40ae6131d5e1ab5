import { alarmKind, alarmKinds } from '../../../../src/domain/alarms/alarmKinds.ts';
import type { RemedyDeclaration } from '../../../../src/domain/alarms/kinds/kindDefinition.ts';
import { checkRemedy } from '../../../support/alarmLifecycle/checkRemedy.ts';
import { scenarioTable } from '../../../support/alarmLifecycle/scenarioTable.ts';

const declarations: Readonly<Record<string, RemedyDeclaration | undefined>> = Object.fromEntries(
  alarmKinds.map((kind) => [kind, alarmKind(kind).remedy]),
);

describe('the remedy of an alarm', () => {
  for (const [kind, scenario] of Object.entries(scenarioTable)) {
    const remedy = declarations[kind];
    if (remedy === undefined || remedy.type === 'step') continue;
    const isApplied = remedy.type === 'operation';
    it(`${kind} offers its ${remedy.type}${isApplied ? ', which ends it' : ''}`, () =>
      checkRemedy(kind, scenario, remedy));
  }
});
