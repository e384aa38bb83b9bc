import { ApiError, rejection, requestHeaders, send, serverUrl } from "./client";
import { token } from "./token";

export type Role = "time" | "tag" | "field" | "float" | "integer" | "boolean" | "string" | "ignore";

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

export interface TableReport {
  error?: string;
  measurement: string;
  columns: Column[];
  options: Record<string, string | undefined>;
  questions: Question[];
  rows: number;
  rejectedRows: number;
  errors: { line: number; text: string; reason: string }[];
  minTimeMs?: number;
  maxTimeMs?: number;
  notes: string[];
}

const path = "api/v1/import/table";

// The server infers from 1 MiB of UTF-8, which takes more in other encodings.
const previewBytes = 4 << 20;

/** Reports how the start of a file would be imported. */
export const previewTable = async (file: Blob, query: string, signal: AbortSignal): Promise<TableReport> =>
  (await send("POST", `${path}/preview?${query}`, file.slice(0, previewBytes), signal)).json();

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
  if (report && (status === 200 || (status === 400 && report.rejectedRows > 0))) return report;
  throw await rejection(new Response(responseText, { status, headers }), secret);
}
