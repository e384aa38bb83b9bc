/** What an alert watches. */
export interface Subject {
  title: string;
  /** PromQL, without macros. */
  query: string;
  cadence: number;
  /** The symbol after a threshold, such as °C; empty for none. */
  unit: string;
}

export interface Condition {
  kind: "above" | "below" | "silent";
  threshold: number;
  /** How long the value must be beyond the threshold, or the series silent. */
  duration: number;
  /** False if the alert of a series that ends should resolve. */
  survivesSilence: boolean;
}
