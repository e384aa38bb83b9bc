import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { defaultDatabase, listDatabases } from "../../../api/influx";
import { countRows } from "../../../api/rows";
import { listFields, listMeasurements, listTagKeys, listTagValues } from "../../../api/schema";
import { isAdmin } from "../../../api/status";
import { describeExtent } from "../../../series/extent";
import { view } from "../../../state/url";
import { second } from "../../../text/duration";
import { Button } from "../../../widgets/Button";
import { Search } from "../../../widgets/Form";
import { useRequest } from "../../../widgets/hooks";
import { Icon } from "../../../widgets/Icon";
import { deletions } from "../model/deletions";
import { openField, openRows, type Source } from "../model/openMeasurement";
import { DeleteRows } from "./DeleteRows";
import { EqualKeys } from "./EqualKeys";

const maxNames = 200;
const every = 60 * second;

/** A tree of databases, tables, fields, tags and their values. A level is requested when it is opened. */
export function SchemaBrowser({ onOpen }: { onOpen: () => void }) {
  const [search, setSearch] = useState("");
  const { db, tenant, queries } = view.value;
  const { data: names, error } = useRequest(listDatabases, [tenant, queries.join(), deletions.value], { every });
  return (
    <>
      <Search label="Search tables" value={search} onInput={setSearch} />
      <div class="names">
        {names?.map((database) => (
          <Branch key={`${tenant} ${database}`} name={database} isOpenAtFirst={database === (db || defaultDatabase(names))}>
            <Tables database={database} search={search} onOpen={onOpen} />
          </Branch>
        ))}
        {error && <p class="muted">{error.message}</p>}
      </div>
    </>
  );
}

function Branch({ name, detail, isOpenAtFirst = false, children }: { name: string; detail?: string; isOpenAtFirst?: boolean; children: ComponentChildren }) {
  const [isOpen, setOpen] = useState(isOpenAtFirst);
  return (
    <>
      <button type="button" class="item" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <Icon name={isOpen ? "down" : "right"} />
        <Name name={name} detail={detail} />
      </button>
      {isOpen && <div class="branch">{children}</div>}
    </>
  );
}

const Name = ({ name, detail }: { name: string; detail?: string }) => (
  <>
    <bdi class="grow">{name}</bdi>
    {detail && <span class="muted detail">{detail}</span>}
  </>
);

const Remark = ({ names, error, kind }: { names?: string[]; error?: Error; kind: string }) => {
  const text = error?.message ?? (names?.length === 0 ? `No ${kind}.` : names && names.length > maxNames && `Showing the first ${maxNames} ${kind}.`);
  return text ? <p class="muted">{text}</p> : null;
};

function Tables({ database, search, onOpen }: { database: string; search: string; onOpen: () => void }) {
  const timing = { after: search ? 150 : 0, every };
  const load = async (signal: AbortSignal) => ({ deletions: deletions.value, names: await listMeasurements(database, search, maxNames + 1, signal) });
  const { data, error } = useRequest(load, [search, deletions.value], timing);
  return (
    <>
      {data?.names.slice(0, maxNames).map((measurement) => (
        <TableBranch key={measurement} source={{ database, measurement }} deletions={data.deletions} onOpen={onOpen} />
      ))}
      <Remark names={data?.names} error={error} kind="tables" />
    </>
  );
}

interface TableProps {
  source: Source;
  /** Changes only when the list has been reloaded, so that a table that was dropped is not counted again. */
  deletions: number;
  onOpen: () => void;
}

/** The name shows the rows. The arrow only unfolds, because on a phone the rows take the place of this list. */
function TableBranch(props: TableProps) {
  const { source, onOpen } = props;
  const [isOpen, setOpen] = useState(false);
  const showRows = () => {
    setOpen(true);
    onOpen();
    openRows(source);
  };
  return (
    <>
      <div class="row table-name">
        <Button
          class="item"
          icon={isOpen ? "down" : "right"}
          title={`Columns of ${source.measurement}`}
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        />
        <Button class="item" onClick={showRows}>
          <Name name={source.measurement} />
        </Button>
      </div>
      {isOpen && (
        <div class="branch">
          <Summary {...props} />
          <EqualKeys table={source} />
          <Columns {...props} />
        </div>
      )}
    </>
  );
}

function Summary({ source, deletions }: TableProps) {
  const [isDeleting, setDeleting] = useState(false);
  const { data: extent, error } = useRequest((signal) => countRows(source, signal), [deletions]);
  return (
    <div class="row tight">
      <p class="muted grow">{error?.message ?? (extent && describeExtent(extent, view.value.utc))}</p>
      {isAdmin() && <Button class="quiet" icon="trash" title={`Delete from ${source.measurement}`} onClick={() => setDeleting(true)} />}
      {isDeleting && <DeleteRows table={source} onClose={() => setDeleting(false)} />}
    </div>
  );
}

function Columns({ source, deletions, onOpen }: TableProps) {
  const { database, measurement } = source;
  const load = (signal: AbortSignal) => Promise.all([listTagKeys(database, [measurement], signal), listFields(database, [measurement], signal)]);
  const { data, error } = useRequest(load, [deletions]);
  const [tags = [], fields = []] = data ?? [];
  const open = (name: string, type: string) => {
    onOpen();
    openField(source, name, type, tags);
  };
  return (
    <>
      {tags.map((tag) => (
        <Branch key={`tag ${tag}`} name={tag} detail="tag">
          <TagValues source={source} tag={tag} deletions={deletions} onOpen={onOpen} />
        </Branch>
      ))}
      {fields.map(({ name, type }) => (
        <button type="button" key={`field ${name}`} class="item" onClick={() => open(name, type)}>
          <Name name={name} detail={type} />
        </button>
      ))}
      <Remark error={error} kind="fields" />
    </>
  );
}

function TagValues({ source, tag, deletions, onOpen }: TableProps & { tag: string }) {
  const { data: values, error } = useRequest((signal) => listTagValues(source.database, [source.measurement], tag, "", maxNames + 1, signal), [deletions]);
  const open = (value: string) => {
    onOpen();
    openRows(source, [tag, value]);
  };
  return (
    <>
      {values?.slice(0, maxNames).map((value) => (
        <button type="button" key={value} class="item" onClick={() => open(value)}>
          <Name name={value} />
        </button>
      ))}
      <Remark names={values} error={error} kind="values" />
    </>
  );
}
