import type { ComponentChildren } from "preact";
import { CopyButton } from "./Button";

export function Card({
  title,
  description,
  actions,
  children,
}: {
  title: string;
  description?: string;
  actions?: ComponentChildren;
  children?: ComponentChildren;
}) {
  return (
    <section class="card padded stack" aria-label={title}>
      <div class="row wrapping">
        <div class="grow heading">
          <h2>{title}</h2>
          {description && <p class="muted">{description}</p>}
        </div>
        {actions}
      </div>
      {children}
    </section>
  );
}

/** A stat panel with one large value. */
export function Tile({ name, value, children }: { name: string; value: string; children?: ComponentChildren }) {
  return (
    <div class="card padded tile">
      <div class="muted">{name}</div>
      <strong>{value}</strong>
      <div class="muted">{children}</div>
    </div>
  );
}

export function DescriptionList({ of }: { of: Record<string, string | undefined> }) {
  return (
    <dl class="description-list">
      {Object.entries(of).map(
        ([name, value]) =>
          value !== undefined && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

/** A bar that shows a fraction; the caller shows the number next to it. */
export const Bar = ({ share }: { share: number }) => (
  <span class="bar">
    <span style={{ width: `${Math.min(1, share || 0) * 100}%` }} />
  </span>
);

export function Snippet({ title, text }: { title: string; text: string }) {
  return (
    <div class="snippet">
      <div class="row">
        <span class="grow muted">{title}</span>
        <CopyButton text={() => text} />
      </div>
      <pre>{text}</pre>
    </div>
  );
}
