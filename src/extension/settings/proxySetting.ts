/** The proxy and the servers that are reached without it, as the variables of these names have them; empty for none. */
export type ProxySetting = Readonly<Record<'HTTPS_PROXY' | 'NO_PROXY', string>>;

/**
 * The editor's proxy: its settings win over its environment.
 *
 * @param setting the value of a setting below `http`.
 */
export function proxySetting(
  setting: (name: 'proxy' | 'noProxy' | 'proxySupport') => unknown,
  environment: Readonly<Record<string, string | undefined>>,
): ProxySetting {
  if (setting('proxySupport') === 'off') return { HTTPS_PROXY: '', NO_PROXY: '' };
  const textOf = (value: unknown): string =>
    [value]
      .flat()
      .filter((part) => typeof part === 'string')
      .join(',')
      .trim();
  return {
    HTTPS_PROXY: textOf(setting('proxy')) || environment.HTTPS_PROXY || environment.https_proxy || '',
    NO_PROXY: textOf(setting('noProxy')) || environment.NO_PROXY || environment.no_proxy || '',
  };
}
