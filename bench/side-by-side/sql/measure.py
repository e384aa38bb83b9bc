"""Times the SQL queries of an irregular workload, in DuckDB or at a URL of TsdbServer, and prints figure=value lines. See bench/README.md."""
import argparse
import http.client
import json
import math
import re
import statistics
import struct
import sys
import time
from pathlib import Path
from urllib.parse import urlencode, urlsplit

import duckdb
import pyarrow

WARM_UP_ROUNDS = 2  # as in loadgen ask

# Times are integers in nanoseconds. The generated lines have no escapes.
MACROS = """
CREATE MACRO item(line, name) AS regexp_extract(line, '[, ]' || name || '=([^, ]*)', 1);
CREATE MACRO integer_item(line, name) AS rtrim(item(line, name), 'i')::BIGINT;
CREATE MACRO string_item(line, name) AS regexp_extract(line, '[, ]' || name || '="([^"]*)"', 1);
CREATE MACRO time_of(line) AS split_part(line, ' ', -1)::BIGINT;
CREATE MACRO ns(seconds) AS seconds::BIGINT * 1000000000;
CREATE MACRO ago(seconds) AS ns(1767225600 - seconds);
CREATE MACRO bin(t, seconds) AS t - t % ns(seconds);
"""


def read_bodies(path):
    """Yields the lines of each body in the load generator's BodyFile."""
    with path.open("rb") as file:
        while header := file.read(8):
            length, _ = struct.unpack("<II", header)
            yield file.read(length).decode().splitlines()


def read_lines(path):
    return pyarrow.table({"line": pyarrow.chunked_array([pyarrow.array(lines) for lines in read_bodies(path)])})


def run_ms(execute, query):
    start = time.perf_counter()
    execute(query)
    return 1000 * (time.perf_counter() - start)


def warm_up(execute, query, options):
    warm_until = time.perf_counter() + options.warm_up_seconds
    rounds = 0
    while rounds < WARM_UP_ROUNDS or time.perf_counter() < warm_until:
        execute(query)
        rounds += 1


def median_ms(execute, query, options):
    warm_up(execute, query, options)
    return statistics.median(run_ms(execute, query) for _ in range(options.rounds))


def influx_rows(path, columns):
    """Yields these columns of an InfluxQL response, without the empty windows, which SQL omits."""
    for series in json.loads(path.read_text())["results"][0].get("series", []):
        for values in series["values"]:
            row = series.get("tags", {}) | dict(zip(series["columns"], values))
            if row.get("count") != 0 and any(value is not None for value in values[1:]):
                yield tuple(row[column] for column in columns)


def is_equal(table, path):
    columns = (column.cast("int64") if pyarrow.types.is_timestamp(column.type) else column for column in table.columns)
    actual = sorted(zip(*(column.to_pylist() for column in columns)))
    expected = sorted(influx_rows(path, table.column_names))
    cells = (pair for rows in zip(actual, expected) for pair in zip(*rows))
    return len(actual) == len(expected) and all(math.isclose(a, b) if isinstance(a, float) else a == b for a, b in cells)


def measure(execute, prefix, sections, options):
    medians, equal = [], 0
    for name, query in zip(sections[::2], sections[1::2]):
        medians.append(median_ms(execute, query, options))
        print(f"{prefix}_{name}_ms={medians[-1]:.3f}")
        response = options.answers / f"{name}.json"
        if not response.exists():
            continue
        if is_equal(execute(query), response):
            equal += 1
        else:
            print(f"The result of {options.sql} differs from {response}", file=sys.stderr)
    print(f"{prefix}_geometric_mean_ms={statistics.geometric_mean(medians):.3f}")
    print(f"{prefix}_equal_answers={equal}")


def ask(server, query):
    server.request("GET", "/api/v3/query_sql?" + urlencode({"db": "bench", "format": "arrow", "q": query}))
    response = server.getresponse()
    if response.status != 200:
        sys.exit(response.read().decode())
    return pyarrow.ipc.open_stream(response.read()).read_all()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--url")
    for name in ("--bodies", "--sql", "--database", "--answers"):
        parser.add_argument(name, type=Path, required=name in ("--sql", "--answers"))
    for name in ("--rounds", "--warm-up-seconds"):
        parser.add_argument(name, type=int, required=True)
    options = parser.parse_args()
    load, *sections = re.split(r"^-- query: (\S+)$", options.sql.read_text(), flags=re.MULTILINE)
    if options.url:
        server = http.client.HTTPConnection(urlsplit(options.url).netloc)
        measure(lambda query: ask(server, query), "sql", sections, options)
        return

    with duckdb.connect(options.database) as database:
        database.register("lines", read_lines(options.bodies))
        database.execute("SET enable_progress_bar = false;" + MACROS + load)
    print(f"disk_bytes={options.database.stat().st_size}")

    with duckdb.connect(options.database, read_only=True, config={"threads": 1}) as database:
        database.execute("SET enable_progress_bar = false")
        measure(lambda query: pyarrow.table(database.execute(query).arrow()), "compacted", sections, options)


if __name__ == "__main__":
    main()
