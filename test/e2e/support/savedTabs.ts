/**
 * Returns a browser script that checks whether the editor has saved a tab. It saves its tabs every few seconds, and a
 * reload restores only saved ones.
 *
 * @param key selects another part of the window's state, such as that of an extension.
 */
export const hasSavedTab = (part: string, key = 'memento/workbench.parts.editor'): string => `(async () => {
  const resultOf = (request) => new Promise((resolve) => { request.onsuccess = () => resolve(request.result); });
  for (const { name } of await indexedDB.databases()) {
    if (!name.startsWith('vscode-web-state-db')) continue;
    const database = await resultOf(indexedDB.open(name));
    const tabs = await resultOf(database.transaction('ItemTable').objectStore('ItemTable').get('${key}'));
    database.close();
    if (tabs?.includes('${part}')) return true;
  }
  return false;
})()`;
