import type { Role } from "../../api/tables";

export interface ColumnEdit {
  role: Role;
  name?: string;
}

/** What the user has chosen. The server infers the rest. */
export interface Mapping {
  /** Parameters of the import. Empty ones are not sent. */
  options: Record<string, string>;
  /** By the key of the column. */
  columns: ReadonlyMap<string, ColumnEdit>;
}

export function initialMapping(fileName: string, db: string): Mapping {
  const words = fileName
    .replace(/\.\w+$/, "")
    .normalize()
    .toLowerCase()
    .match(/[\p{L}\p{M}\p{N}]+/gu);
  return { options: { db, measurement: words?.join("_") ?? "" }, columns: new Map() };
}

export const withColumn = (mapping: Mapping, key: string, edit: ColumnEdit): Mapping => ({ ...mapping, columns: new Map(mapping.columns).set(key, edit) });

/** The server joins time columns in the order of their entries, which must not depend on the order of the user's clicks. */
export function inFileOrder(mapping: Mapping, keys: string[]): Mapping {
  return { ...mapping, columns: new Map([...mapping.columns].sort(([a], [b]) => keys.indexOf(a) - keys.indexOf(b))) };
}

export function withOption(mapping: Mapping, parameter: string, value: string): Mapping {
  if (parameter === "columns") {
    const entries = value.split(",").map((entry) => entry.split(":"));
    return entries.reduce((before, [key, role]) => withColumn(before, key, { ...before.columns.get(key), role: role as Role }), mapping);
  }

  const changesKeys = ["delimiter", "encoding", "sheet", "rows"].includes(parameter);
  return { options: { ...mapping.options, [parameter]: value }, columns: changesKeys ? new Map() : mapping.columns };
}

/** Returns the query string of the preview and the import. Throws if the mapping cannot be expressed. */
export function queryOf({ options, columns }: Mapping): string {
  if (!options.db.trim() || !options.measurement.trim()) throw new Error("Enter a database and a table.");
  const entries = [...columns].map(([key, { role, name = "" }]) => {
    if (!isNamed(role) || !name.trim()) return `${key}:${role}`;
    if (name.includes(",")) throw new Error(`The name "${name}" must not contain a comma.`);
    return `${key}:${role}:${name.trim()}`;
  });
  const parameters = Object.entries({ ...options, columns: entries.join(",") }).map(([name, value]) => [name, value.trim()]);
  return new URLSearchParams(parameters.filter(([, value]) => value)).toString();
}

export const isNamed = (role: Role) => role !== "time" && role !== "ignore";
