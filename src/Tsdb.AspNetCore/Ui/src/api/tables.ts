import { token } from "../state/session";
import { ApiError, rejection, requestHeaders, send, serverUrl } from "./client";

export type Role = "time" | "tag" | "field" | "float" | "integer" | "unsigned" | "boolean" | "string" | "ignore";

export interface Column {
  /** The heading in the file. */
  source: string;
  /** Identifies the column in the parameter `columns`. */
  key: string;
  name: string;
  role: Role;
  numeric?: boolean;
  examples: string[];
}

/** An ambiguity, which a value for the parameter resolves. */
export interface Question {
  parameter: string;
  message: string;
  choices: string[];
}

/** The rows that the table already holds in the place of those of an import. */
export interface Overlap {
  rows: number;
  minTimeMs?: number;
  maxTimeMs?: number;
  changedValues: number;
  /** False if the number of rows is a lower bound. */
  exact: boolean;
}

export interface TableReport {
  errorType?: string;
  error?: string;
  measurement: string;
  columns: Column[];
  options: Record<string, string | undefined>;
  questions: Question[];
  rows: number;
  /** Those of `rows` that are stored as one row with an earlier one. */
  mergedRows?: number;
  rejectedRows: number;
  errors: { line: number; text: string; reason: string }[];
  minTimeMs?: number;
  maxTimeMs?: number;
  notes: string[];
  stored?: Overlap;
  /** Answers to all questions, with the rows that they give. */
  suggestions?: { options: Record<string, string>; rows: number; minTimeMs: number; maxTimeMs: number }[];
}

/** What a table does with a row that has the tags and time of another. */
export interface TableRule {
  rule: string;
  ruleOfPosts: string;
  /** The posts that met such a row on this node since it started, or since the rule was set. */
  conflicts: { refused: number; kept: number; lastRefusal?: string };
}

const path = "api/v1/import/table";
const rulePath = "api/v1/tables/duplicates";

export const readTableRule = async (db: string, measurement: string, signal: AbortSignal): Promise<TableRule> =>
  (await send("GET", rulePath, { db, measurement }, signal)).json();

export const saveTableRule = (db: string, measurement: string, rule: string) => send("PUT", `${rulePath}?${new URLSearchParams({ db, measurement, rule })}`);

// The server infers from 1 MiB of UTF-8, which takes more in other encodings.
const previewBytes = 4 << 20;

// A workbook or Parquet can only be read whole, and so can a JSON object up to the server's limit.
const maxObjectBytes = 32 << 20;

/** Reports how the start of a file would be imported. */
export async function previewTable(file: Blob, query: string, signal: AbortSignal): Promise<TableReport> {
  const start = await file.slice(0, 64).text();
  const isWhole = start.startsWith("PK\x03\x04") || start.startsWith("PAR1\x15") || (/^\s*[[{]/.test(start) && file.size <= maxObjectBytes);
  return (await send("POST", `${path}/preview?${query}`, isWhole ? file : file.slice(0, previewBytes), signal)).json();
}

/** The browser streams the file from disk. This uses XMLHttpRequest because `fetch` reports no upload progress. */
export async function importTable(file: Blob, query: string, onProgress: (sentBytes: number) => void, signal: AbortSignal): Promise<TableReport> {
  const secret = token.peek();
  const request = new XMLHttpRequest();
  request.open("POST", `${serverUrl}/${path}?${query}`);
  for (const [name, value] of requestHeaders(secret)) request.setRequestHeader(name, value);
  request.upload.onprogress = ({ loaded }) => onProgress(loaded);
  signal.addEventListener("abort", () => request.abort());
  await new Promise((resolve) => {
    request.onloadend = resolve;
    request.send(file);
  });

  const { status, responseText } = request;
  if (!status) throw new ApiError("The connection was lost, or the file changed after it was chosen.", 0);
  const headers = new Headers();
  for (const [, name, value] of request.getAllResponseHeaders().matchAll(/^(.+?): (.*)$/gm)) headers.append(name, value);
  const report: TableReport | undefined = headers.get("Content-Type")?.includes("json") ? JSON.parse(responseText) : undefined;
  if (report && (status === 200 || status === 409 || (status === 400 && report.rejectedRows > 0))) return report;
  throw await rejection(new Response(responseText, { status, headers }), secret);
}
