import type { ComponentChildren, ComponentProps } from "preact";
import { useState } from "preact/hooks";
import { navigate, urlOf } from "../state/url";
import type { View } from "../state/view";
import { Icon, type IconName } from "./Icon";

export type ButtonProps = Pick<ComponentProps<"button">, "class" | "children" | "onClick" | "disabled" | "popovertarget" | "aria-pressed" | "aria-expanded"> & {
  icon?: IconName;
  title?: string;
  "aria-label"?: string;
};

/** A button without text uses its title as its accessible name. */
export function Button({ icon, children, ...rest }: ButtonProps) {
  return (
    <button type="button" aria-label={children ? undefined : rest.title} {...rest}>
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}

/** Navigates to another view without a page load. Modified clicks keep their default behavior, such as opening a new tab. */
export function Link({ to, isCurrent, children }: { to: Partial<View>; isCurrent?: boolean; children: ComponentChildren }) {
  const follow = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    navigate(to);
  };
  return (
    <a href={urlOf(to)} aria-current={isCurrent ? "page" : undefined} onClick={follow}>
      {children}
    </a>
  );
}

export async function copy(text: string) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // The Clipboard API is unavailable over plain HTTP, except on localhost.
    const fill = (event: ClipboardEvent) => {
      event.clipboardData?.setData("text/plain", text);
      event.preventDefault();
    };
    document.addEventListener("copy", fill);
    if (!document.execCommand("copy")) prompt("Copy to clipboard:", text);
    document.removeEventListener("copy", fill);
  }
}

export function CopyButton({ text, label = "Copy" }: { text: () => string; label?: string }) {
  const [isDone, setDone] = useState(false);
  const act = async () => {
    await copy(text());
    setDone(true);
    setTimeout(() => setDone(false), 1500);
  };
  return (
    <>
      <Button class="quiet" icon={isDone ? "check" : "copy"} onClick={act}>
        <span class="button-text">{label}</span>
      </Button>
      <span class="sr-only" aria-live="polite">
        {isDone && "Copied"}
      </span>
    </>
  );
}
