// Compares the condition Available with the endpoints of the client Service.

/** The kubelet, the EndpointSlice controller and the operator each need a moment, on a machine under faults. */
const toleranceMs = 30_000;

export class AvailabilityCheck {
  readonly problems: string[] = [];
  #since: number | undefined;
  #isReported = false;

  /** `isContradicted`: Available is True, no endpoint is ready, and nothing keeps the operator from saying so. */
  see(now: number, isContradicted: boolean): void {
    this.#since = isContradicted ? (this.#since ?? now) : undefined;
    const since = this.#since ?? now;
    const isOverdue = now - since > toleranceMs;
    if (isOverdue && !this.#isReported)
      this.problems.push(
        `status: Available is True without a ready endpoint, from ${new Date(since).toISOString()} on`,
      );
    this.#isReported = isOverdue;
  }
}
