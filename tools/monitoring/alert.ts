// What each alert has.

/** A Prometheus alerting rule with its runbook: meaning, impact, diagnosis and mitigation. */
export interface Alert {
  readonly name: string;
  /**
   * critical: wake somebody. warning: can wait until the morning. Alertmanager is mostly set up for these two words.
   */
  readonly severity: 'critical' | 'warning';
  readonly expr: string;
  readonly for: string;
  /** For the pager. An alert of a cluster has the labels namespace and name. */
  readonly summary: string;
  readonly meaning: string;
  readonly impact: string;
  readonly diagnosis: string;
  readonly mitigation: string;
}
