"""Times the SQL queries of a table shape, at a URL of TsdbServer or in DuckDB, and prints figure=value lines. See bench/README.md."""
import argparse
import functools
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
import pyarrow.feather
from measure import ask, read_bodies, run_ms, warm_up
from writer import Writer

WRITTEN = "written.csv"  # the writer's rows, which DuckDB needs to give the same answers


def write_csv(bodies, path):
    """Converts generated lines, which have no escapes and always the same columns. Regular expressions would take longer than all queries."""
    with path.open("w") as file:
        for lines in bodies:
            if file.tell() == 0:
                print(*re.findall(r"[, ](\w+)=", lines[0]), "ns", sep=",", file=file)
            for line in lines:
                cells = line.replace(" ", ",").replace("i,", ",").replace("=", ",").split(",")  # the table, names and values in turn, and the time
                file.write(f"{','.join(cells[2::2])},{cells[-1]}\n")


def select_from(source):
    return f"SELECT make_timestamp(ns // 1000) AS time, * EXCLUDE ns FROM '{source}'"


def load(options):
    source = options.database.with_suffix(".csv")
    write_csv(read_bodies(options.bodies), source)
    database = duckdb.connect()
    database.execute(f"SET enable_progress_bar = false; ATTACH '{options.database}' AS bench (STORAGE_VERSION 'latest'); USE bench")
    start = time.process_time()
    database.execute(f"CREATE TABLE {options.sql.stem} AS {select_from(source)}; CHECKPOINT")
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


def queries_of(options):
    _, *sections = re.split(r"^-- query: (\S+)$", options.sql.read_text(), flags=re.MULTILINE)
    return zip(sections[::2], sections[1::2])


def measure(state, execute, cpu_seconds, options, before_each=lambda: None):
    medians = []
    for name, query in queries_of(options):
        warm_up(execute, query, options)
        walls_ms, cpus_ms = [], []
        for _ in range(options.rounds):
            before_each()
            cpu_before = cpu_seconds()
            walls_ms.append(run_ms(execute, query))
            cpus_ms.append(1000 * (cpu_seconds() - cpu_before))
        medians.append(statistics.median(walls_ms))
        print(f"{state}_{name}_ms={medians[-1]:.3f}")
        print(f"{state}_{name}_cpu_per_wall={sum(cpus_ms) / sum(walls_ms):.2f}")
    print(f"{state}_geometric_mean_ms={statistics.geometric_mean(medians):.3f}")


def save_answers(state, execute, options):
    for name, query in queries_of(options):
        pyarrow.feather.write_feather(execute(query), options.answers / f"{state}-{name}.arrow")


def compare_answers(state, execute, options):
    different = 0
    for name, query in queries_of(options):
        ours = options.answers / f"{state}-{name}.arrow"
        if not ours.exists():
            return
        if not is_equal(execute(query), pyarrow.feather.read_table(ours)):
            different += 1
            print(f"The result of {name} differs from {ours}", file=sys.stderr)
    print(f"{state}_different_answers={different}")


def measure_ours(options):
    address = urlsplit(options.url).netloc
    execute = functools.partial(ask, http.client.HTTPConnection(address))
    cpu_seconds = functools.partial(time.clock_gettime, ~options.pid << 3 | 2)  # Linux's ID of the CPU clock of another process
    options.answers.mkdir(parents=True, exist_ok=True)
    if options.state == "writing":
        with Writer(address, options.bodies) as writer:
            # Otherwise most runs of a short query would fit between two writes, and find everything as the run before left it.
            measure(options.state, execute, cpu_seconds, options, before_each=writer.wait)
        print(f"writing_rows_per_second={writer.rows_per_second:.0f}")
        write_csv([writer.lines], options.answers / WRITTEN)
    else:
        measure(options.state, execute, cpu_seconds, options)
    save_answers(options.state, execute, options)


def measure_duckdb(options):
    with load(options) as database:
        def execute(query):
            return pyarrow.table(database.execute(query).arrow())

        measure("compacted", execute, time.process_time, options)
        compare_answers("compacted", execute, options)
        if (options.answers / WRITTEN).exists():
            database.execute(f"INSERT INTO {options.sql.stem} {select_from(options.answers / WRITTEN)}")
            compare_answers("writing", execute, options)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--url")
    parser.add_argument("--pid", type=int)
    parser.add_argument("--state", choices=("writing", "compacted"))
    for name in ("--bodies", "--sql", "--database", "--answers"):
        parser.add_argument(name, type=Path, required=name != "--database")
    for name in ("--rounds", "--warm-up-seconds"):
        parser.add_argument(name, type=int, required=True)
    options = parser.parse_args()
    if options.url:
        measure_ours(options)
    else:
        measure_duckdb(options)


main()
