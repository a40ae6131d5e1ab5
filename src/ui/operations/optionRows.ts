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
  return choices.map(({ value, detail, hasWarning, unavailableReason }) => {
    const blocker = unavailableReason === null ? null : plainText(unavailableReason, 200);
    const detailText = plainText(detail ?? '', 300);
    return {
      value,
      label: plainText(value, 100),
      description:
        blocker === null
          ? `${hasWarning === true ? '$(warning) ' : ''}${detailText}`
          : `$(circle-slash) ${blocker}`,
      blocker,
    };
  });
}
