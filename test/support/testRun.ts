/** Whether tests use all their samples. The landing run uses fewer; see CONTRIBUTING.md. */
export const isFullRun = process.env.PROXBOX_TEST_RUN !== 'landing';
