import { isApplication } from "../state/host";
import { endSession, signInRequest, token, user } from "../state/session";
import { tenant } from "../state/url";
import { second } from "../text/duration";

export type Parameters = Record<string, string | number | string[] | undefined>;

export interface Envelope<T> {
  data: T;
  warnings?: string[];
  infos?: string[];
}

export class ApiError extends Error {
  /** @param status 0 if there was no response. @param retryAfter Set if a retry is likely to succeed. */
  constructor(
    message: string,
    readonly status: number,
    readonly retryAfter?: number,
  ) {
    super(message);
  }
}

export const serverUnreachable = () => new ApiError("Server unreachable.", 0);

/** Includes the path prefix, without a trailing slash. */
export const serverUrl = location.origin + location.pathname.replace(/\/[^/]*$/, "");

/** A proxy before the server has a sign-in of its own, and so has an application with cookies, which names it in `Location`. */
function requestsToken({ status, headers }: Response) {
  const challenge = headers.get("WWW-Authenticate");
  return isApplication ? status === 401 && !headers.has("Location") && /^bearer\b/i.test(challenge ?? "bearer") : challenge === 'Bearer realm="TsdbServer"';
}

export function requestHeaders(secret: string | undefined): Headers {
  const headers = new Headers({ "X-Requested-With": "XMLHttpRequest" }); // avoids a Basic challenge, at which the browser would prompt
  if (tenant.peek()) headers.set("X-Scope-OrgID", encodeURIComponent(tenant.peek()));
  if (secret) headers.set("Authorization", `Bearer ${secret}`);
  return headers;
}

export async function send(
  method: string,
  path: string,
  parameters: Parameters | Blob = {},
  signal?: AbortSignal,
  secret = token.peek(),
  headers = requestHeaders(secret),
): Promise<Response> {
  const form = new URLSearchParams(Object.entries(parameters).flatMap(([name, values]) => [values ?? []].flat().map((value) => [name, String(value)])));
  const hasBody = method === "POST" || method === "PUT";
  const url = `${serverUrl}/${path}${hasBody || !form.size ? "" : `?${form}`}`;
  const response = await fetch(url, { method, headers, signal, body: parameters instanceof Blob ? parameters : hasBody ? form : undefined }).catch(() => {
    throw serverUnreachable();
  });
  if (response.ok) return response;
  throw await rejection(response, secret);
}

/** Returns the error of a failed request, and shows the sign-in form if its token was not accepted. */
export async function rejection(response: Response, secret: string | undefined): Promise<ApiError> {
  const error = await toApiError(response);
  if (requestsToken(response) && secret === token.peek()) {
    if (user.peek()) endSession();
    if (secret || !signInRequest.peek()) signInRequest.value = { reason: secret && error.message };
  }
  return error;
}

async function toApiError(response: Response): Promise<ApiError> {
  const { status, headers } = response;
  if (status === 502) return serverUnreachable(); // a proxy responded instead
  const body = headers.get("Content-Type")?.includes("json") ? await response.json() : { error: (await response.text()).slice(0, 500) };

  // A retry would time out again and keep the server busy.
  const wait = body.errorType === "timeout" ? 0 : Number(headers.get("Retry-After")) * second;
  const message = typeof body === "string" ? body : body.error; // Alertmanager's API has only the text
  return new ApiError(message || `The server returned HTTP ${status}.`, status, wait || undefined);
}

/** Returns the `data` of a response from `/api/v1`. */
export async function call<T>(method: string, path: string, parameters?: Parameters, signal?: AbortSignal): Promise<T> {
  const response = await send(method, `api/v1/${path}`, parameters, signal);
  return response.status === 204 ? (undefined as T) : (await response.json()).data;
}

export const get = <T>(path: string, signal?: AbortSignal, parameters?: Parameters) => call<T>("GET", path, parameters, signal);

/** Like `get`, but keeps the warnings. */
export const getEnvelope = async <T>(path: string, signal?: AbortSignal, parameters?: Parameters): Promise<Envelope<T>> =>
  (await send("GET", `api/v1/${path}`, parameters, signal)).json();
