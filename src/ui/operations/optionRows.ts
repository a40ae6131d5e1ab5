import { plainText } from '../../base/text.ts';
import type { OptionChoice } from '../../contract/operate/optionChoices.ts';

/** A quick pick item for one value of an operation's option. */
export interface OptionRow {
  readonly label: string;
  readonly description: string;
  readonly value: string;
  /** Why the value cannot be selected; `null` if it can. */
  readonly blocker: string | null;
}

/** Converts the server's choices to quick pick items, with icons for warnings and blockers. */
export function optionRows(choices: readonly OptionChoice[]): OptionRow[] {
  return choices.map(({ value, detail, is_doubtful: hasWarning, obstacle: against }) => {
    const blocker = against === null ? null : plainText(against, 200);
    const meaning = plainText(detail ?? '', 300);
    return {
      value,
      label: plainText(value, 100),
      description:
        blocker === null
          ? `${hasWarning === true ? '$(warning) ' : ''}${meaning}`
          : `$(circle-slash) ${blocker}`,
      obstacle: blocker,
    };
  });
}
