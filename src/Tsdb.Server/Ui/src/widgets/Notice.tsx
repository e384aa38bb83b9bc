import type { ComponentChildren } from "preact";

const words = { wrong: "Error", warning: "Warning" };

export function Notice({ kind, word = words[kind], children }: { kind: keyof typeof words; word?: string; children: ComponentChildren }) {
  return (
    <div class={`notice ${kind}`} role={kind === "wrong" ? "alert" : "status"}>
      <strong>{word}</strong> {children}
    </div>
  );
}

export const Problem = ({ error }: { error: Error | undefined }) =>
  error ? (
    <Notice kind="wrong">
      <bdi>{error.message}</bdi>
    </Notice>
  ) : null;
