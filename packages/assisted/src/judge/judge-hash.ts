/**
 * Tells versions of the judge apart. A class folder stores it, so that `lab grade-all` can name the
 * submissions that another judge has graded, and retry those that got no grade.
 *
 * Replace it with any other text when a change can alter a verdict.
 */
export const judgeHash = '02b6095b4e42ed4b27e750e9b1e5b73c9cfe4030401109058808abe7f701d2f6';
