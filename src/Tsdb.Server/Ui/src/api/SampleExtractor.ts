import { parseValue } from "../text/numbers";

export interface Samples {
  times: Float64Array;
  values: Float64Array;
}

const encode = (text: string) => new TextEncoder().encode(text);

// Quotes within JSON strings are escaped, and a label's value is never an array, so no label can look like this.
const opening = encode('"values":[');
const [comma, quote, closing, point, zero] = encode(',"].0');
const oneLetterEach = new TextDecoder("latin1");

/**
 * Takes the samples out of a query's answer while it arrives. `JSON.parse` would make an array and a string of each, in one task that nothing can interrupt.
 * What remains is small: each list of values holds only its index into `samples`.
 */
export class SampleExtractor {
  readonly samples: Samples[] = [];
  private readonly decoder = new TextDecoder();
  private remainder = "";
  private bytes = new Uint8Array(0);
  private at = 0;
  /** The same as `bytes`, once a number has needed it. */
  private text = "";
  /** How much of the opening has just been passed; within a list of values, all of it. */
  private opened = 0;
  private readonly times: number[] = [];
  private readonly values: number[] = [];
  private count = 0;

  add(piece: Uint8Array) {
    const unread = this.bytes.subarray(this.at);
    this.bytes = new Uint8Array(unread.length + piece.length);
    this.bytes.set(unread);
    this.bytes.set(piece, unread.length);
    this.at = 0;
    this.text = "";
    while (this.passToValues() && this.readValues()) this.endSeries();
  }

  finish<T>(): T {
    return JSON.parse(this.remainder);
  }

  private passToValues(): boolean {
    const { bytes, at: from } = this;
    while (this.opened < opening.length && this.at < bytes.length) {
      const byte = bytes[this.at++];
      this.opened = byte === opening[this.opened] ? this.opened + 1 : Number(byte === quote);
    }
    this.remainder += this.decoder.decode(bytes.subarray(from, this.at), { stream: true });
    return this.opened === opening.length;
  }

  /** Reads `[1,"2"],[3,"4"]` as far as whole samples are there, and says whether the list has ended. */
  private readValues(): boolean {
    const { bytes, times, values } = this;
    const lastClosing = bytes.lastIndexOf(closing);
    while (this.at <= lastClosing) {
      if (bytes[this.at] === closing) return true;
      this.at += this.count ? ",[".length : "[".length;
      times[this.count] = Math.round(this.readNumber(comma) * 1000);
      values[this.count++] = this.readNumber(quote);
    }
    return false;
  }

  /**
   * Reads up to `end`, and passes that and the sign after it. Up to 15 digits and their power of ten are exact as doubles, so that one division rounds as
   * `Number` does, without a string being made.
   */
  private readNumber(end: number): number {
    const { bytes, at: from } = this;
    let digits = 0;
    let divisor = 0;
    let to = from;
    for (; to < bytes.length && bytes[to] !== end; to++) {
      const digit = bytes[to] - zero;
      if (digit >= 0 && digit <= 9) {
        digits = digits * 10 + digit;
        divisor *= 10;
      } else if (bytes[to] === point) divisor = 1;
      else digits = NaN;
    }
    this.at = to + 2;
    if (digits >= 0 && to - from <= 15) return digits / (divisor || 1);
    this.text ||= oneLetterEach.decode(bytes);
    return parseValue(this.text.slice(from, to));
  }

  private endSeries() {
    this.times.length = this.values.length = this.count;
    this.remainder += this.samples.length;
    this.samples.push({ times: new Float64Array(this.times), values: new Float64Array(this.values) });
    this.opened = this.count = 0;
  }
}
