/**
 * The script of `lab review`, whose HTML the grader writes. The open question is the selected one.
 * The page shows only decisions that the server has read from the file.
 */
import type { Decision, DecisionChange, ReviewAnswer } from '../review-messages.js';

const find = <T extends HTMLElement>(selector: string, parent: ParentNode = document) =>
  parent.querySelector(selector) as T;
const questions = [...document.querySelectorAll('details')];
const forms = { give: find<HTMLFormElement>('#give'), take: find<HTMLFormElement>('#take') };
const pointsField = find<HTMLInputElement>('[name=points]');
const reasonField = (kind: Kind) => find<HTMLInputElement>('[name=because]', forms[kind]);
type Kind = keyof typeof forms;
const deductionVerbs = { give: 'Deduct', take: 'Excuse' };

let decisions: readonly (Decision | null)[] = [];
let rulings: typeof decisions = [];
let outdated: readonly boolean[] = [];
let selected = questions[0] as HTMLDetailsElement;
/** The changes of this page, which `u` undoes from the last one on. */
const made: DecisionChange[][] = [];
/** Actions run one after the other, so that a key acts on the result of the key before it. */
let queue: Promise<unknown> = Promise.resolve();

const indexOf = (question: HTMLElement) => Number(question.dataset.index);
const pointsOf = (question: HTMLElement) => Number(question.dataset.points);
const decisionOf = (question: HTMLElement) => decisions[indexOf(question)] ?? undefined;
const isDeduction = (question: HTMLElement) => question.dataset.kind === 'deduction';
/** A decision about an earlier hand-in has to be made again. */
const inForceOf = (question: HTMLElement) =>
  outdated[indexOf(question)] ? undefined : (decisionOf(question) ?? rulings[indexOf(question)]);
/** A confirmed failure needs no decision. */
const isLeft = (question: HTMLElement) => !inForceOf(question) && question.dataset.tone !== 'fail';

function enqueue(action: () => unknown): void {
  queue = queue.then(action).catch((error: Error) => {
    tell(`Nothing was saved: ${error.message}. Is \`lab review\` still running?`, 'fail');
  });
}

function tell(text: string, tone: 'pass' | 'fail'): void {
  Object.assign(find('#status'), { textContent: text, className: tone });
}

/** Opens a question, and fills the panel with its decision or with the suggested reasons. */
function select(question = selected): void {
  selected.open = false;
  selected = question;
  selected.open = true;
  selected.scrollIntoView({ block: 'nearest' });
  const decision = decisionOf(selected);
  find('#selected').textContent = find('h3 span', selected).textContent;
  pointsField.max = String(pointsOf(selected));
  pointsField.value = String(decision?.points || (isDeduction(selected) ? '' : pointsOf(selected)));
  const verbs = isDeduction(selected) ? deductionVerbs : { give: 'Give', take: 'Take' };
  for (const kind of ['give', 'take'] as const) {
    const isOwn = decision !== undefined && decision.points > 0 === (kind === 'give');
    reasonField(kind).value = (isOwn ? decision.because : selected.dataset[kind]) ?? '';
    find('span', forms[kind]).textContent = verbs[kind];
    // A deduction reverses which button helps the student.
    forms[kind].className = (kind === 'give') === isDeduction(selected) ? 'fail' : 'pass';
  }
}

function selectNextUndecided(): void {
  const at = questions.indexOf(selected);
  select([...questions.slice(at), ...questions].find(isLeft));
}

function showDecision(question: HTMLElement): void {
  const [decision, own] = [inForceOf(question), decisionOf(question)];
  const textOf = ({ points }: Decision) =>
    isDeduction(question) ? `${points} deducted` : `${points} of ${pointsOf(question)}`;
  const best = isDeduction(question) ? 0 : pointsOf(question);
  const tone = decision?.points === best ? 'pass' : 'fail';
  question.className = decision ? tone : (question.dataset.tone ?? '');
  find('.sign', question).textContent = decision
    ? textOf(decision)
    : (question.dataset.state ?? '');
  const scope = own ? '' : 'Ruling for the course: ';
  const earlier = own ? `For the earlier hand-in: ${textOf(own)}. ${own.because}` : '';
  find('small', question).textContent = decision ? scope + decision.because : earlier;
}

/** Sends changes and shows the answer. Returns whether they were saved. */
async function post(changes: readonly DecisionChange[]): Promise<boolean> {
  const response = await fetch(location.search, { method: 'POST', body: JSON.stringify(changes) });
  const answer: ReviewAnswer = response.ok
    ? await response.json()
    : { problem: await response.text() };
  decisions = answer.decisions ?? decisions;
  rulings = answer.rulings ?? rulings;
  outdated = answer.outdated ?? outdated;
  questions.forEach(showDecision);
  find('#left').textContent = String(questions.filter(isLeft).length);
  const count = changes.length === 1 ? '1 change' : `${changes.length} changes`;
  if (answer.problem === undefined) tell(changes.length > 0 ? `Saved ${count}.` : '', 'pass');
  else tell(answer.problem, 'fail');
  return answer.problem === undefined;
}

async function change(
  chosen: readonly HTMLElement[],
  afterOf: (one: HTMLElement) => Decision | undefined,
) {
  const changes = chosen.map((one) => ({
    index: indexOf(one),
    before: decisionOf(one),
    after: afterOf(one),
  }));
  const isSaved = await post(changes);
  if (isSaved) made.push(changes);
  return isSaved;
}

/**
 * Decides the selected question, and perhaps the undecided ones of its group. These get their own
 * points and reasons, unless the user has edited them.
 */
async function decide(kind: Kind, isForGroup: boolean): Promise<void> {
  if (!forms[kind].reportValidity()) return;
  const [points, because] = [pointsField.valueAsNumber, reasonField(kind).value.trim()];
  const group = questions.filter(
    (one) =>
      one.parentNode === selected.parentNode &&
      isDeduction(one) === isDeduction(selected) &&
      !inForceOf(one),
  );
  if (isForGroup && group.length === 0) return tell('This group is decided already.', 'fail');
  const isSaved = await change(isForGroup ? group : [selected], (one) => ({
    points: kind === 'take' ? 0 : points === pointsOf(selected) ? pointsOf(one) : points,
    because: (because !== selected.dataset[kind] && because) || (one.dataset[kind] ?? ''),
    ...(isDeduction(one) && { isDeduction: true }),
    ...(one.dataset.handIn && { handIn: one.dataset.handIn }),
  }));
  if (isSaved) selectNextUndecided();
}

async function undo(): Promise<void> {
  const last = made.pop();
  if (last === undefined) return tell('There is nothing to undo.', 'fail');
  if (await post(last.map(({ index, before, after }) => ({ index, before: after, after: before }))))
    select(questions.find((one) => indexOf(one) === last[0]?.index));
}

const withdraw = async () => decisionOf(selected) && (await change([selected], () => undefined));

const keys: Readonly<Record<string, () => unknown>> = {
  g: () => decide('give', false),
  G: () => decide('give', true),
  t: () => decide('take', false),
  T: () => decide('take', true),
  u: undo,
  w: withdraw,
  j: () => select(questions[questions.indexOf(selected) + 1]),
  k: () => select(questions[questions.indexOf(selected) - 1]),
  e: () => reasonField('give').select(),
  r: () => reasonField('take').select(),
};

document.addEventListener('keydown', (event) => {
  const { key, target, ctrlKey, metaKey, altKey, repeat } = event;
  if (target instanceof HTMLInputElement) return key === 'Escape' ? target.blur() : undefined;
  const action = keys[key];
  // A key that is held down must not decide a whole class.
  if (!action || ctrlKey || metaKey || altKey || (repeat && !'jk'.includes(key))) return;
  event.preventDefault();
  // The letters that follow `e` and `r` are text, and must not count as keys meanwhile.
  if ('er'.includes(key)) action();
  else enqueue(action);
});
for (const kind of ['give', 'take'] as const) {
  forms[kind].addEventListener('submit', (event) => {
    event.preventDefault();
    (document.activeElement as HTMLElement).blur();
    enqueue(() => decide(kind, event.submitter?.getAttribute('name') === 'group'));
  });
}
for (const question of questions) {
  find('summary', question).addEventListener('click', (event) => {
    event.preventDefault();
    enqueue(() => select(question));
  });
}
find('#undo').addEventListener('click', () => enqueue(undo));
find('#withdraw').addEventListener('click', () => enqueue(withdraw));
// The user may come back from editing the file.
window.addEventListener('focus', () => enqueue(() => post([])));
enqueue(async () => {
  await post([]);
  selectNextUndecided();
});
