// The code that the Overview does not need. Only `loadDeferredCode` may import it.
export { commandTable } from '../ui/flows/commandTable.ts';
export { createPage } from '../ui/flows/pageKinds.ts';
