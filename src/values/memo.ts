// Memoization by object identity. Pure: the argument objects are immutable.

/** Computes an answer once for each object, such as an observation or a spec. */
export function memoizeByObject<O extends object, T>(answer: (of: O) => T): (of: O) => T {
  const known = new WeakMap<O, { readonly answer: T }>();
  return (of) => {
    let found = known.get(of);
    if (found === undefined) known.set(of, (found = { answer: answer(of) }));
    return found.answer;
  };
}

/** Computes an answer once for each object and key, such as a spec and a version. */
export function memoizeByObjectAndKey<O extends object, K, T>(answer: (of: O, key: K) => T): (of: O, key: K) => T {
  const answersOf = memoizeByObject<O, Map<K, { readonly answer: T }>>(() => new Map());
  return (of, key) => {
    const answers = answersOf(of);
    let found = answers.get(key);
    if (found === undefined) answers.set(key, (found = { answer: answer(of, key) }));
    return found.answer;
  };
}
