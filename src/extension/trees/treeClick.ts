/** The second argument of the command that a click on a row runs. Its page opens without taking the focus. */
export const treeClick = Object.freeze({ source: 'tree' });
