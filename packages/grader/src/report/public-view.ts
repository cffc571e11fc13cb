/**
 * The part of a grade that a student may see before staff publishes it. It is the same whatever
 * happened in the hidden stages, as long as the grader could run them.
 */

import { afterDeductions } from '../grade/grade.js';
import { sumOf } from '../grade/points.js';
import type { ScenarioReport } from '../run/outcome.js';
import { type GradeView, gradeView } from './grade-view.js';

export function publicView(view: GradeView): GradeView {
  const hidden = view.items.filter(({ isHidden }) => isHidden);
  if (hidden.length === 0) return view;
  const items = view.items.filter(({ isHidden }) => !isHidden);
  const isPublic = (report: ScenarioReport) => hidden.every(({ id }) => id !== report.id);
  const namesHidden = hidden.some(({ id }) => view.notGraded.join().includes(`\`${id}\``));
  const deductions = view.deductions?.map(
    (one) => [one.name, { ...one, isDeduction: true }] as const,
  );
  const grade = {
    ...view,
    rubric: `${view.rubric}, without hidden stages`,
    items,
    reports: view.reports.filter(isPublic),
    ...afterDeductions(items, new Map(deductions)),
    open: sumOf(items, ({ open }) => open),
    possible: sumOf(items, ({ points }) => points),
    notGraded: namesHidden ? ['not graded: the grader could not run all stages'] : view.notGraded,
  };
  return gradeView(grade, view.replay);
}
