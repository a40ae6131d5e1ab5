/** `false` in the landing run, which opens fewer released stores; see CONTRIBUTING.md. */
export const isFullRun = process.env.PROXBOX_TEST_RUN !== 'landing';
