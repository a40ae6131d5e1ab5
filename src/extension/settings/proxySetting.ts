/** Reads the HTTP proxy configuration from VS Code's settings and the environment. */

/** The proxy configuration, in the format of the environment variables with these names. An empty string means none. */
export type ProxySetting = Readonly<Record<'HTTPS_PROXY' | 'NO_PROXY', string>>;

/**
 * Returns VS Code's proxy configuration. Its settings take precedence over the environment.
 *
 * @param setting reads a setting in the `http` section.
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
