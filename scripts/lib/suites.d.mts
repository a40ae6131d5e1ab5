export const suiteComponents: Readonly<Record<string, readonly string[]>>;
export const suiteNames: readonly string[];
/** The suites that `all` runs. */
export const allSuiteNames: readonly string[];
/** The suites that run by default. */
export const defaultSuiteNames: readonly string[];
/** The suites that run while the slow components are installed. */
export const suitesDuringSetUp: readonly string[];
/** The components that take minutes to install. */
export const slowComponents: readonly string[];
