export interface Option {
  label: string;
  /** The title of each possible value. Without them, the value is free text. */
  titles?: Record<string, string>;
  suggest?: () => string[];
}

export const formatOptions: Record<string, Option> = {
  timezone: { label: "Time zone", suggest: () => Intl.supportedValuesOf("timeZone") },
  date_order: { label: "Date order", titles: { dmy: "Day first", mdy: "Month first" } },
  time_format: { label: "Time format" },
  precision: { label: "Unit of Unix times", titles: { s: "Seconds", ms: "Milliseconds", us: "Microseconds", ns: "Nanoseconds" } },
  decimal: { label: "Decimal mark", titles: { point: "Point (1,234.5)", comma: "Comma (1.234,5)" } },
  delimiter: { label: "Delimiter", titles: { ",": "Comma", ";": "Semicolon", tab: "Tab", "|": "Vertical bar" } },
  encoding: { label: "Encoding" },
  sheet: { label: "Sheet" },
  rows: { label: "JSON member with the rows" },
  repeated_hour: { label: "Repeated autumn hour", titles: { first: "The first", second: "The second" } },
  duplicates: { label: "Rows with equal tags and time", titles: { keep: "Keep all", overwrite: "Keep the last", reject: "Refuse changes" } },
};

export const titleOf = (parameter: string, value: string) => formatOptions[parameter]?.titles?.[value] ?? value;

const otherLabels: Record<string, string> = { columns: "Import as", format: "Import as", measurement: "Table" };

/** Rewrites each `parameter=value` of a server's message as the control of this page. What is quoted is the user's data, and stays. */
export const inPageTerms = (message: string) =>
  message.replace(/"[^"\n]*"|(?<!\S)([a-z_]+)=(\S+?)(?=[.,;]?(?:\s|$))/g, (text, parameter = "", value = "") => {
    const label = formatOptions[parameter]?.label ?? otherLabels[parameter];
    if (parameter === "replace") return "“Replace”";
    if (!label) return text;
    const isPlaceholder = /^(ZONE|FORMAT|CHARACTER|COLUMNS|NAME)$/.test(value);
    return isPlaceholder ? `“${label}”` : `“${label}: ${titleOf(parameter, value)}”`;
  });
