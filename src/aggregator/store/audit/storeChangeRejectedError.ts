/** A rejected change to the store. Its message is shown to the user and recorded in the journal. */
export class StoreChangeRejectedError extends Error {}
