import { useRef, useState } from "preact/hooks";
import { defaultDatabase, listDatabases } from "../../../api/influx";
import { listFields, listMeasurements, listTagKeys } from "../../../api/schema";
import * as influxql from "../../../influxql/browsing";
import * as sql from "../../../sql/browsing";
import { useRequest } from "../../../widgets/hooks";
import { graphQuery } from "../../query/model/openMeasurement";
import { Select } from "./inputs";

const maxMeasurements = 1000;

interface Props {
  /** Empty for the default one. */
  database: string;
  isSql: boolean;
  onPick: (picked: { database: string; field: string; query: string }) => void;
}

const choices = (names: string[] = []): [string, string][] => [["", "Choose…"], ...names.map((name): [string, string] => [name, name])];

/** Writes the query of a panel from the names that a database has. */
export function FieldPicker({ database: initial, isSql, onPick }: Props) {
  const [chosen, setChosen] = useState<{ database?: string; measurement?: string; field?: string }>({});
  const { data: databases } = useRequest(listDatabases, []);
  const { measurement, field, database = initial || (databases && defaultDatabase(databases)) } = chosen;
  const { data: measurements } = useRequest(async (signal) => (database ? listMeasurements(database, "", maxMeasurements, signal) : []), [database]);
  const { data: columns } = useRequest(
    async (signal) =>
      database && measurement ? Promise.all([listFields(database, [measurement], signal), listTagKeys(database, [measurement], signal)]) : undefined,
    [database, measurement],
  );
  const [fields = [], tags = []] = columns ?? [];

  // While the query is being chosen, the panel may be edited, or another field picked.
  const latest = useRef({ onPick, chosen });
  latest.current = { onPick, chosen };
  const pick = async (name?: string) => {
    const choice = { database, measurement, field: name };
    latest.current.chosen = choice;
    setChosen(choice);
    const type = fields.find((one) => one.name === name)?.type;
    if (!database || !measurement || !name || !type) return;
    const query = influxql.isNumericType(type)
      ? await graphQuery({ database, measurement }, name, tags, isSql)
      : (isSql ? sql : influxql).fieldQuery(measurement, name, false, tags);
    if (latest.current.chosen === choice) latest.current.onPick({ database, field: name, query });
  };
  return (
    <div class="fields">
      <Select label="Choose from" value={database} options={choices(databases).slice(1)} onChange={(database) => setChosen({ database })} />
      <Select label="Table" value={measurement} options={choices(measurements)} onChange={(measurement) => setChosen({ database, measurement })} />
      <Select label="Field to show" value={field} options={choices(fields.map(({ name }) => name))} onChange={pick} />
    </div>
  );
}
