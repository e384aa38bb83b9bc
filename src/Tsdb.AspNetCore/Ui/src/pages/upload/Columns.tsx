import type { Column, Role } from "../../api/tables";
import { Table } from "../../widgets/Table";
import { type ColumnEdit, isNamed, type Mapping } from "./mapping";

const roles: Record<Role, string> = {
  time: "Time",
  tag: "Tag",
  field: "Field",
  float: "Float field",
  integer: "Integer field",
  unsigned: "Unsigned field",
  boolean: "Boolean field",
  string: "String field",
  ignore: "Ignore",
};

export function Columns({ columns, edits, onChange }: { columns: Column[]; edits: Mapping["columns"]; onChange: (key: string, edit: ColumnEdit) => void }) {
  const heading = ({ source, examples }: Column) => (
    <>
      <strong>
        <bdi>{source}</bdi>
      </strong>
      <div class="cells">
        {[...new Set(examples.filter(Boolean))].slice(0, 3).map((example) => (
          <bdi key={example} class="chip">
            {example}
          </bdi>
        ))}
      </div>
    </>
  );
  const roleInput = ({ key, source, role }: Column) => (
    <select aria-label={`Import ${source} as`} value={role} onChange={(event) => onChange(key, { ...edits.get(key), role: event.currentTarget.value as Role })}>
      {Object.entries(roles).map(([value, title]) => (
        <option key={value} value={value}>
          {title}
        </option>
      ))}
    </select>
  );
  const nameInput = ({ key, source, role, name }: Column) =>
    isNamed(role) && (
      <input
        type="text"
        aria-label={`Name of ${source}`}
        spellcheck={false}
        autocapitalize="off"
        placeholder={key}
        value={name}
        onInput={(event) => onChange(key, { role, name: event.currentTarget.value })}
      />
    );
  return (
    <Table
      label="Columns"
      rows={columns.map((column) => ({ ...column, ...edits.get(column.key) }))}
      keyOf={({ key }) => key}
      columns={[
        ["Column and first values", heading, "main"],
        ["Import as", roleInput],
        ["Name", nameInput],
      ]}
    />
  );
}
