/** The most entries that the CRD allows in `status.plan.also`. */
export const maxAlsoEntries = 5;
