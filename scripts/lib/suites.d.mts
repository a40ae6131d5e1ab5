export const suiteNeeds: Readonly<Record<string, readonly string[]>>;
export const suiteNames: readonly string[];
/** Those that `all` stands for. */
export const allSuiteNames: readonly string[];
/** Those that run when none is named. */
export const usualSuiteNames: readonly string[];
/** Needs that take minutes to install. */
export const slowNeeds: readonly string[];
