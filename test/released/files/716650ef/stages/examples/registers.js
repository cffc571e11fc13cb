// packages/grader/src/course/stages/registers.ts
async function registers_default(t) {
  for (const count of [3 + 2 * t.random.below(3), 2, 40]) {
    const majority = Math.floor(count / 2) + 1;
    const seeds = await t.seeds(count);
    const asked = () => seeds.filter(({ received }) => received.length > 0);
    for (const seed of seeds) seed.answers.addresses = () => void 0;
    t.rule("A3", "Read the file that follows --config. Send a seed your address and a newline.");
    const peer = await t.startPeer(seeds);
    const missing = { from: peer.name, to: "a seed", text: peer.address };
    t.check(asked().length > 0, "the peer must register", missing);
    for (const line of asked()[0]?.received.slice(0, 1) ?? []) t.checkForm(line, "registration");
    t.rule("A3", "Listen at your port before you register.");
    await (await t.peer()).dial();
    t.rule("A3", "Keep the connections to the seeds, because the reports will need them.");
    t.never(() => seeds.find(({ hangUp }) => hangUp)?.hangUp, "the connection must stay open");
    t.rule("A3", "Register with n / 2 + 1 different seeds, where the division rounds down.");
    for (const seed of seeds) seed.answerFromNowOn(peer.address);
    for (let done = 0; done < majority; done += 1) {
      const saw = `the peer has registered with ${done} of ${count} seeds, and needs ${majority}`;
      await t.until(() => asked()[done], saw, missing);
    }
    await t.idle(100);
    for (const line of seeds.flatMap(({ received }) => received.slice(0, 1)))
      t.checkForm(line, "registration");
    await t.stop();
  }
}
export {
  registers_default as default
};
