import { plainText } from '../../base/text.ts';
import type { OptionChoice } from '../../contract/operate/optionChoices.ts';

/** A row of the list that an option of a verb is chosen from. */
export interface OptionRow {
  readonly label: string;
  readonly description: string;
  readonly value: string;
  /** Why it cannot be the one; `null` when it can. */
  readonly obstacle: string | null;
}

/** What a server has to choose from, with what speaks for and against each. */
export function optionRows(choices: readonly OptionChoice[]): OptionRow[] {
  return choices.map(({ value, detail, is_doubtful: isDoubtful, obstacle: against }) => {
    const obstacle = against === null ? null : plainText(against, 200);
    const meaning = plainText(detail ?? '', 300);
    return {
      value,
      label: plainText(value, 100),
      description:
        obstacle === null
          ? `${isDoubtful === true ? '$(warning) ' : ''}${meaning}`
          : `$(circle-slash) ${obstacle}`,
      obstacle,
    };
  });
}
