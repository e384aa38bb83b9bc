import type { ComponentChildren } from "preact";

const titles = { error: "Error", warning: "Warning" };

export function Notice({ kind, title = titles[kind], children }: { kind: keyof typeof titles; title?: string; children: ComponentChildren }) {
  return (
    <div class={`notice ${kind}`} role={kind === "error" ? "alert" : "status"}>
      <strong>{title}</strong> {children}
    </div>
  );
}

export const ErrorNotice = ({ error }: { error: Error | undefined }) =>
  error ? (
    <Notice kind="error">
      <bdi>{error.message}</bdi>
    </Notice>
  ) : null;
