"""Times the SQL queries of a table shape, at a URL of TsdbServer or in DuckDB, and prints figure=value lines. See bench/README.md."""
import argparse
import http.client
import math
import re
import statistics
import sys
import time
from pathlib import Path
from urllib.parse import urlsplit

import duckdb
import pyarrow
import pyarrow.compute
import pyarrow.feather
from measure import ask, median_ms, read_lines


def write_csv(lines, path):
    """Converts generated lines, which have no escapes and always the same columns."""
    names = re.findall(r"[, ](\w+)=", lines[0].as_py())
    with path.open("w") as file:
        print(*names, "ns", sep=",", file=file)
        for rows in lines.chunks:
            for pattern, replacement in ((r"^\w+,|\w+=", ""), (" ", ","), (r"(\d)i,", r"\1,")):
                rows = pyarrow.compute.replace_substring_regex(rows, pattern, replacement)
            print(*rows.to_pylist(), sep="\n", file=file)


def load(options):
    source = options.database.with_suffix(".csv")
    write_csv(read_lines(options.bodies)["line"], source)
    database = duckdb.connect()
    database.execute(f"SET enable_progress_bar = false; ATTACH '{options.database}' AS bench (STORAGE_VERSION 'latest'); USE bench")
    start = time.process_time()
    database.execute(f"CREATE TABLE {options.sql.stem} AS SELECT make_timestamp(ns // 1000) AS time, * EXCLUDE ns FROM '{source}'; CHECKPOINT")
    print(f"server_cpu_seconds={time.process_time() - start:.2f}")
    print(f"disk_bytes={options.database.stat().st_size}")
    return database


def rows_of(table):
    columns = (table[name] for name in sorted(table.column_names))
    columns = (column.cast("timestamp[ns]").cast("int64") if pyarrow.types.is_temporal(column.type) else column for column in columns)
    return sorted(zip(*(column.to_pylist() for column in columns)), key=lambda row: [cell for cell in row if not isinstance(cell, float)])


def is_equal(table, other):
    cells = (pair for rows in zip(rows_of(table), rows_of(other)) for pair in zip(*rows))
    return table.shape == other.shape and all(math.isclose(a, b, abs_tol=1e-9) if isinstance(a, float) else a == b for a, b in cells)


def measure(execute, options):
    """The first result of each query is saved, and later states and systems are compared with it."""
    _, *sections = re.split(r"^-- query: (\S+)$", options.sql.read_text(), flags=re.MULTILINE)
    options.answers.mkdir(parents=True, exist_ok=True)
    medians, different = [], 0
    for name, query in zip(sections[::2], sections[1::2]):
        medians.append(median_ms(execute, query, options))
        print(f"{options.state}_{name}_ms={medians[-1]:.3f}")
        first = options.answers / f"{name}.arrow"
        if not first.exists():
            pyarrow.feather.write_feather(execute(query), first)
        elif not is_equal(execute(query), pyarrow.feather.read_table(first)):
            different += 1
            print(f"The result of {name} differs from {first}", file=sys.stderr)
    print(f"{options.state}_geometric_mean_ms={statistics.geometric_mean(medians):.3f}")
    print(f"{options.state}_different_answers={different}")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--url")
    parser.add_argument("--state", required=True)
    for name in ("--bodies", "--sql", "--database", "--answers"):
        parser.add_argument(name, type=Path, required=name in ("--sql", "--answers"))
    for name in ("--rounds", "--warm-up-seconds"):
        parser.add_argument(name, type=int, required=True)
    options = parser.parse_args()
    if options.url:
        server = http.client.HTTPConnection(urlsplit(options.url).netloc)
        measure(lambda query: ask(server, query), options)
        return

    with load(options) as database:
        measure(lambda query: pyarrow.table(database.execute(query).arrow()), options)


main()
