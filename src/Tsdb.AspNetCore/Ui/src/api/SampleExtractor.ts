import { parseValue } from "../text/numbers";

export interface Samples {
  times: Float64Array;
  values: Float64Array;
}

// This cannot occur inside a label: quotes in JSON strings are escaped, and a label value is never an array.
const valuesPrefix = new TextEncoder().encode('"values":[');
const quote = 0x22;
const comma = 0x2c;
const point = 0x2e;
const zero = 0x30;
const closing = 0x5d;
const powersOfTen = Float64Array.from({ length: 15 }, (_, i) => Number(`1e${i}`));
const latin1Decoder = new TextDecoder("latin1");

/**
 * Extracts samples from a query response as it streams in. `JSON.parse` would allocate an array and a string per sample, in one blocking task. The remaining
 * JSON is small: each list of values is replaced with its index into `samples`.
 */
export class SampleExtractor {
  readonly samples: Samples[] = [];
  private readonly decoder = new TextDecoder();
  private remainder = "";
  private bytes = new Uint8Array(0);
  private offset = 0;
  /** `bytes` as text, decoded on demand. */
  private text = "";
  /** The number of bytes of `valuesPrefix` matched so far; its full length inside a list of values. */
  private prefixMatched = 0;
  private times = new Float64Array(256);
  private values = new Float64Array(256);
  private count = 0;

  add(chunk: Uint8Array) {
    const unread = this.bytes.subarray(this.offset);
    this.bytes = new Uint8Array(unread.length + chunk.length);
    this.bytes.set(unread);
    this.bytes.set(chunk, unread.length);
    this.offset = 0;
    this.text = "";
    while (this.skipToValues() && this.readValues()) this.endSeries();
  }

  finish<T>(): T {
    return JSON.parse(this.remainder);
  }

  private skipToValues(): boolean {
    const { bytes, offset: from } = this;
    while (this.prefixMatched < valuesPrefix.length && this.offset < bytes.length) {
      const byte = bytes[this.offset++];
      this.prefixMatched = byte === valuesPrefix[this.prefixMatched] ? this.prefixMatched + 1 : Number(byte === quote);
    }
    this.remainder += this.decoder.decode(bytes.subarray(from, this.offset), { stream: true });
    return this.prefixMatched === valuesPrefix.length;
  }

  /** Parses the complete samples of `[1,"2"],[3,"4"]`. Returns true if the list has ended. */
  private readValues(): boolean {
    const { bytes } = this;
    const lastClosing = bytes.lastIndexOf(closing);
    while (this.offset <= lastClosing) {
      if (bytes[this.offset] === closing) return true;
      if (this.count === this.times.length) [this.times, this.values] = [this.times, this.values].map(doubled);
      this.offset += this.count ? ",[".length : "[".length;
      this.readNumber(comma, this.times);
      this.readNumber(quote, this.values);
      this.times[this.count] = Math.round(this.times[this.count] * 1000);
      this.count++;
    }
    return false;
  }

  /**
   * Parses up to `end`, then skips it and the next character. Up to 15 digits and their power of ten are exact as doubles, so one division rounds as `Number`
   * does, without allocating a string. The result is stored in `into` because returning a double would box it.
   */
  private readNumber(end: number, into: Float64Array) {
    const { bytes, offset: from } = this;
    let digits = 0;
    let pointOffset = -1;
    let to = from;
    for (; ; to++) {
      const byte = bytes[to];
      if (byte >= zero && byte <= zero + 9) digits = digits * 10 + (byte - zero);
      else if (byte === point) pointOffset = to;
      else break;
    }
    if (bytes[to] === end && to - from <= 15) into[this.count] = pointOffset < 0 ? digits : digits / powersOfTen[to - pointOffset - 1];
    else {
      while (to < bytes.length && bytes[to] !== end) to++;
      this.text ||= latin1Decoder.decode(bytes);
      into[this.count] = parseValue(this.text.slice(from, to));
    }
    this.offset = to + 2;
  }

  private endSeries() {
    this.remainder += this.samples.length;
    this.samples.push({ times: this.times.slice(0, this.count), values: this.values.slice(0, this.count) });
    this.prefixMatched = this.count = 0;
  }
}

function doubled(numbers: Float64Array) {
  const larger = new Float64Array(2 * numbers.length);
  larger.set(numbers);
  return larger;
}
