// The values of `--profile`, for `npm test` and `npm run cluster`. Pure.

/** How a local cluster differs from the default, which is as fast as possible. */
export type Profile = 'cloud';

export const isProfile = (word: string): word is Profile => word === 'cloud';

export const unknownProfileMessage = (word: string): string => `there is no profile "${word}": use cloud`;
