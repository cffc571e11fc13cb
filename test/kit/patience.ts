/** How long a test waits for anything. It is long, because the machine may be busy. */
export const patienceMs = 60_000;
