/** How long a test waits for anything. It is long, because other tests may keep the machine busy. */
export const patienceMs = 60_000;
