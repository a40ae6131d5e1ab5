import type { Host } from '../../host/host.ts';
import { documentSecretMessages } from '../../plans/documentSecretMessages.ts';
import { secretValueProblem } from '../../plans/documentSecrets.ts';

/** Asks for the passwords of new guests. Resolves to `null` if the user cancels. A saved one is used only if the user selects it. */
export async function askGuestSecrets(
  host: Pick<Host, 'pick' | 'input' | 'guestSecrets'>,
  clusterId: string,
  names: readonly string[],
): Promise<Map<string, string> | null> {
  const values = new Map<string, string>();
  const storage = host.guestSecrets;
  for (const name of names) {
    const key = `${clusterId}/${name}`;
    const title = documentSecretMessages.title({ name });
    const choosesFirst = async (...labels: string[]): Promise<boolean | undefined> =>
      (
        await host.pick(
          labels.map((label, index) => ({ label, isFirst: index === 0 })),
          { placeHolder: title },
        )
      )?.isFirst;
    const saved = await storage?.get(key);
    if (saved !== undefined) {
      const usesSaved = await choosesFirst(
        documentSecretMessages.useSaved(),
        documentSecretMessages.forget(),
      );
      if (usesSaved === undefined) return null;
      if (usesSaved) {
        values.set(name, saved);
        continue;
      }
      await storage?.delete(key);
    }
    const value = await host.input({
      title,
      password: true,
      validateInput: (text) => secretValueProblem(name, text),
    });
    if (value === undefined) return null;
    const isUsedOnce =
      storage === undefined ||
      (await choosesFirst(documentSecretMessages.useOnce(), documentSecretMessages.save()));
    if (isUsedOnce === undefined) return null;
    if (!isUsedOnce) await storage?.store(key, value);
    values.set(name, value);
  }
  return values;
}
