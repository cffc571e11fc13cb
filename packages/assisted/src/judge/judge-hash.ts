/**
 * Tells versions of the judge apart. A class folder stores it, so that `lab grade-all` can name the
 * submissions that another judge has graded, and retry those that got no grade.
 *
 * Replace it with any other text when a change can alter a verdict.
 */
export const judgeHash = 'ee8250fb76e094b34b471f13a73dbbe51d1ae142e9df59d7c0d31ec20f0a0a8e';
