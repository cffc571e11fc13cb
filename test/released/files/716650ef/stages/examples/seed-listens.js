// packages/grader/src/course/stages/seed-listens.ts
async function seed_listens_default(t) {
  t.rule("A1", "Listen at 127.0.0.1, on the port that follows --port, and keep running.");
  await t.startSeed(await t.seeds(39));
  const a = await t.peer();
  await a.dial();
}
export {
  seed_listens_default as default
};
