"""Writes random Parquet tables, and what pyarrow reads from them. Arguments: a directory, the first seed, and the number of tables.

Beside each tSEED.parquet, tSEED.json has the parameters of an import as a table and of one as metrics. For each it has either the rows that pyarrow
reads, or the column that an error must name because a fault was planted in it. Floats are given by their bits.
"""
import decimal
import json
import math
import random
import struct
import sys
import uuid

import pyarrow as pa
import pyarrow.parquet as pq

NS_PER_UNIT = {"s": 10**9, "ms": 10**6, "us": 10**3, "ns": 1}
INTEGERS = [pa.int8(), pa.int16(), pa.int32(), pa.int64(), pa.uint8(), pa.uint16(), pa.uint32(), pa.uint64()]
WORDS = ["", " ", "NA", "null", "-", "1.50", "007", "1e3", "5%", "true", "NaN", 'a "b"', "a,b=c", "back\\", "two\r\nlines", "é😀", "x" * 300]
FAULTS = ["unsupported", "checksum", "not UTF-8", "wide integer", "infinity"]
ENCODINGS = {
    "BOOLEAN": ["PLAIN", "RLE"],
    "INT32": ["PLAIN", "DELTA_BINARY_PACKED", "BYTE_STREAM_SPLIT"],
    "INT64": ["PLAIN", "DELTA_BINARY_PACKED", "BYTE_STREAM_SPLIT"],
    "INT96": ["PLAIN"],
    "FLOAT": ["PLAIN", "BYTE_STREAM_SPLIT"],
    "DOUBLE": ["PLAIN", "BYTE_STREAM_SPLIT"],
    "BYTE_ARRAY": ["PLAIN", "DELTA_LENGTH_BYTE_ARRAY", "DELTA_BYTE_ARRAY"],
    "FIXED_LEN_BYTE_ARRAY": ["PLAIN", "DELTA_BYTE_ARRAY", "BYTE_STREAM_SPLIT"],
}
UNSUPPORTED = [
    (pa.list_(pa.int32()), [1, None, 3]),
    (pa.list_(pa.struct([("a", pa.string()), ("b", pa.list_(pa.bool_()))])), [{"a": "x", "b": [True]}, None]),
    (pa.struct([("a", pa.float64()), ("b", pa.string())]), {"a": 1.5, "b": None}),
    (pa.map_(pa.string(), pa.int64()), [("a", 1)]),
    (pa.binary(), b"\xff"),
    (pa.binary(3), b"abc"),
    (pa.time64("us"), 5),
]


def integers(rng, kind):
    bits = rng.choice([kind.bit_width, rng.randint(1, kind.bit_width)])
    low = -(1 << bits - 1) if pa.types.is_signed_integer(kind) else 0
    high = low + (1 << bits) - 1
    return kind, lambda: rng.choice([low, high]) if rng.random() < 0.05 else rng.randint(low, high)


def floats(rng, kind, code):
    def draw():
        value = struct.unpack(code, rng.randbytes(kind.byte_width))[0]
        return rng.choice([value if math.isfinite(value) else math.nan] * 3 + [21.1, -0.0, 2048.0, 2048.0 if code != "d" else 12345678901234568.0])
    return kind, draw


def decimals(rng):
    precision = rng.choice([rng.randint(1, 9), rng.randint(10, 18), rng.randint(19, 38), rng.randint(39, 76)])
    scale = rng.choice([0, rng.randint(0, precision), rng.randint(0, precision)])
    limit = 10 ** rng.randint(1, precision if scale > 0 else min(precision, 18)) - 1
    kind = pa.decimal128(precision, scale) if precision <= 38 else pa.decimal256(precision, scale)
    return kind, lambda: decimal.Decimal(f"{rng.randint(-limit, limit)}e-{scale}")


def timestamps(rng):
    unit = rng.choice(list(NS_PER_UNIT))
    limit = (2**63 - 1) // NS_PER_UNIT[unit]
    return pa.timestamp(unit, rng.choice([None, "UTC"])), lambda: rng.randint(-limit, limit)


def random_column(rng):
    """Returns a type, and a function that draws a value."""
    return rng.choice([
        lambda: (pa.bool_(), lambda: rng.random() < 0.75),
        lambda: integers(rng, rng.choice(INTEGERS)),
        lambda: integers(rng, rng.choice([pa.int64(), pa.uint64()])),
        lambda: floats(rng, *rng.choice([(pa.float16(), "e"), (pa.float32(), "f"), (pa.float64(), "d")])),
        lambda: decimals(rng),
        lambda: (rng.choice([pa.string(), pa.large_string()]), lambda: rng.choice(WORDS) + rng.choice(["", str(rng.getrandbits(20))])),
        lambda: rng.choice([timestamps(rng), timestamps(rng), (pa.date32(), lambda: rng.randint(-719162, 2932896))]),
        lambda: rng.choice([(pa.uuid(), lambda: rng.randbytes(16)), (pa.null(), lambda: None), floats(rng, pa.float64(), "d")]),
    ])()


def fill(rng, draw, rows, is_nullable):
    """Draws values and nulls, singly or in runs, so that both kinds of runs of the hybrid encoding occur."""
    null_share = rng.choice([0, 0.1, 0.5, 0.95, 1]) if is_nullable else 0
    longest = rng.choice([1, 1, 4, 40])
    values = []
    while len(values) < rows:
        values += [None if rng.random() < null_share else draw()] * rng.randint(1, longest)
    return values[:rows]


def time_column(rng, rows):
    """Returns distinct times, and the options that an import needs for them."""
    unit = rng.choice(list(NS_PER_UNIT))
    form = rng.choice(["UTC", "Asia/Tokyo", "local", "integer", "date" if rows < 10 else "UTC"])
    if form == "date":
        return pa.array(range(19700, 19700 + rows), pa.date32()), {}
    start = rng.choice([1_700_000_000, -1000]) * 10**9 // NS_PER_UNIT[unit]
    times = [start + 3 * row + rng.randrange(3) for row in range(rows)]
    if form == "integer":
        return pa.array(times, pa.int64()), {"precision": unit}
    return pa.array(times, pa.timestamp(unit, None if form == "local" else form)), {}


def random_table(rng, fault):
    """Returns a table and the options for its time. Names that end in "state" are fields even if they hold few strings."""
    rows = rng.choice([rng.randint(1, 9), rng.randint(10, 300), rng.randint(10, 300), rng.randint(300, 2500)])
    times, options = time_column(rng, rows)
    series = fill(rng, lambda: rng.randrange(4), rows, is_nullable=False)
    maps = [None, [], [("dc", "é"), ("rack", None)], [("a", "1"), ("b", "2"), ("c", "3")]]
    columns = [
        (pa.field("time", times.type, rng.random() < 0.5), times),
        (pa.field("n", pa.int32(), False), range(rows)),
        (pa.field("host", pa.dictionary(pa.int8(), pa.string()) if rng.random() < 0.3 else pa.string()), [["a", "b c", "é,=", None][i] for i in series]),
        (pa.field("tags", pa.map_(pa.string(), pa.string())), [maps[i] for i in series]),
    ]
    for index in range(rng.randint(3, 9)):
        kind, draw = random_column(rng)
        is_nullable = kind == pa.null() or rng.random() < 0.7
        columns.append((pa.field(f"c{index}_state", kind, is_nullable), fill(rng, draw, rows, is_nullable)))
    for name in ["skipped"] * rng.randint(0, 1) + ["faulty"] * (fault == "unsupported"):
        kind, value = rng.choice(UNSUPPORTED)
        columns.append((pa.field(name, kind), fill(rng, lambda: value, rows, is_nullable=True)))
    planted = {
        "checksum": pa.array([1.5] * rows),
        "not UTF-8": pa.array([b"caf\xe9"] * rows).view(pa.string()),
        "wide integer": pa.array([decimal.Decimal(2**64 + 1)] * rows, pa.decimal128(38, 0)),
        "infinity": pa.array([math.inf] * rows),
    }
    if fault in planted:
        columns.append((pa.field("faulty", planted[fault].type), planted[fault]))
    rng.shuffle(columns)
    arrays = [values if isinstance(values, pa.Array) else pa.array(values, field.type) for field, values in columns]
    return pa.Table.from_arrays(arrays, schema=pa.schema([field for field, _ in columns])), options


def write(rng, table, path, has_checksums):
    types = dict(
        version=rng.choice(["1.0", "2.4", "2.6", "2.6", "2.6"]),
        use_deprecated_int96_timestamps=rng.random() < 0.2,
        store_decimal_as_integer=rng.random() < 0.5,
        use_compliant_nested_type=rng.random() < 0.7,
        store_schema=rng.random() < 0.7,
    )
    if any(getattr(field.type, "unit", None) == "ns" for field in table.schema):
        types["version"] = "2.6"
    pq.write_table(table.slice(0, 0), path, **types)
    leaves = list(pq.ParquetFile(path).schema)
    encodings = {leaf.path: rng.choice(ENCODINGS[leaf.physical_type]) for leaf in leaves if rng.random() < 0.7 and leaf.path != "host"}
    pq.write_table(
        table, path, **types,
        column_encoding=encodings,
        use_dictionary=[leaf.path for leaf in leaves if leaf.path not in encodings],
        dictionary_pagesize_limit=rng.choice([16, 500, 1 << 20]),  # beyond it, pages fall back to PLAIN
        compression={leaf.path: rng.choice(["none", "snappy", "gzip", "brotli", "lz4", "zstd"]) for leaf in leaves},
        data_page_version=rng.choice(["1.0", "2.0"]),
        data_page_size=rng.choice([1, 300, 1 << 20]),
        write_batch_size=rng.choice([7, 100, 1024]),
        row_group_size=rng.choice([len(table), len(table), len(table) // rng.randint(2, 12) + 1]),
        write_page_checksum=has_checksums,
        write_page_index=rng.random() < 0.3,
        write_statistics=rng.random() < 0.7,
    )


def write_and_read(rng, table, path, has_checksums):
    """Draws other options if pyarrow cannot read its own file, as happens to version 23 with DELTA_BYTE_ARRAY in some maps."""
    for _ in range(10):
        write(rng, table, path, has_checksums)
        try:
            return pq.ParquetFile(path).read()
        except pa.ArrowInvalid as error:
            print(path, error)
    raise ValueError(f"pyarrow cannot read {path}")


def chunks_of(path):
    metadata = pq.read_metadata(path)
    return [metadata.row_group(group).column(leaf) for group in range(metadata.num_row_groups) for leaf in range(metadata.num_columns)]


def damage(path):
    chunk = next(chunk for chunk in chunks_of(path) if chunk.path_in_schema == "faulty")
    with open(path, "r+b") as file:
        file.seek((chunk.dictionary_page_offset or chunk.data_page_offset) + chunk.total_compressed_size - 1)
        last = file.read(1)[0]
        file.seek(-1, 1)
        file.write(bytes([last ^ 1]))


def bits(value):
    return "float " + ("NaN" if math.isnan(value) else struct.pack(">d", value).hex())


def nanoseconds(column, options=None):
    if pa.types.is_date(column.type):
        return [None if day is None else day * 86400 * 10**9 for day in column.cast(pa.int32()).to_pylist()]
    unit_ns = NS_PER_UNIT[options["precision"] if options else column.type.unit]
    return [None if time is None else time * unit_ns for time in column.cast(pa.int64()).to_pylist()]


def fields_of(column, leaf):
    """Returns each value as a table stores it."""
    kind = column.type
    if pa.types.is_date(kind):
        return [day and f"string {day.isoformat()}" for day in column.to_pylist()]
    if pa.types.is_timestamp(kind):
        zone = "Z" if kind.tz or leaf.physical_type == "INT96" else ""
        return [None if ns is None else f"string {pa.scalar(ns // 10**9, pa.timestamp('s')).as_py().isoformat()}.{ns % 10**9:09}{zone}"
                for ns in nanoseconds(column)]

    def field(value):
        if isinstance(value, bool):
            return f"boolean {value}"
        if isinstance(value, int) or (isinstance(value, decimal.Decimal) and kind.scale == 0 and kind.precision > 15):
            return f"{'unsigned' if kind == pa.uint64() else 'integer'} {int(value)}"
        if isinstance(value, (float, decimal.Decimal)):
            return None if math.isnan(value) else bits(float(value))
        return f"string {uuid.UUID(bytes=value) if isinstance(value, bytes) else value}"
    return [None if value is None else field(value) for value in column.to_pylist()]


def as_table(path, table, names, options):
    leaves = {leaf.path: leaf for leaf in pq.ParquetFile(path).schema}
    rows = list(zip(nanoseconds(table["time"], options), table["host"].to_pylist()))
    return [f"{name} host={host or ''} {time} {value}"
            for name in names for (time, host), value in zip(rows, fields_of(table[name], leaves[name])) if value is not None]


def as_metrics(table, names, options):
    labels = [sorted((key, value) for key, value in [("host", host), *(tags or [])] if value)
              for host, tags in zip(table["host"].to_pylist(), table["tags"].to_pylist())]
    rows = list(zip(nanoseconds(table["time"], options), (",".join(f"{key}={value}" for key, value in pairs) for pairs in labels)))
    return [f"{name} {series} {time} {bits(float(value))}"
            for name in names for (time, series), value in zip(rows, table[name].to_pylist()) if value is not None]


def is_rounded(column):
    """True if a fraction has more digits than the shortest text of its float."""
    is_fraction = pa.types.is_decimal(column.type) and column.type.scale > 0
    return is_fraction and any(value is not None and decimal.Decimal(repr(float(value))) != value for value in column.to_pylist())


def is_metric(column):
    if pa.types.is_integer(column.type) or (pa.types.is_decimal(column.type) and column.type.scale == 0):
        return all(value is None or float(value) == value for value in column.to_pylist())
    return pa.types.is_boolean(column.type) or pa.types.is_floating(column.type) or (pa.types.is_decimal(column.type) and not is_rounded(column))


def generate(directory, seed):
    rng = random.Random(seed)
    fault = FAULTS[seed // 10 % len(FAULTS)] if seed % 10 == 0 else None
    path = f"{directory}/t{seed}.parquet"
    written, options = random_table(rng, fault)
    table = write_and_read(rng, written, path, has_checksums=fault == "checksum" or rng.random() < 0.5)
    fields = ["n"] + [name for name in table.column_names if name.endswith("_state")]
    metrics = [name for name in fields if is_metric(table[name])] + ["faulty"] * (fault == "infinity")
    table_roles = ["time:time", "tags:ignore"] + ["skipped:ignore"] * ("skipped" in table.column_names)
    table_roles += [f"{name}:float" for name in fields if is_rounded(table[name])]
    metric_roles = ["time:time", "host:label", "tags:label"] + [f"{name}:metric:m{seed}_{name}" for name in metrics]
    expected = {
        "fault": fault,
        "forms": sorted({f"{chunk.physical_type} {encoding}" for chunk in chunks_of(path) for encoding in chunk.encodings}),
        "table": {"parameters": {"format": ",".join(table_roles), "timezone": "UTC", **options}},
        "metrics": {"parameters": {"format": ",".join(metric_roles), **options}},
    }
    if fault is None:
        expected["table"]["values"] = as_table(path, table, fields, options)
    if fault in (None, "infinity"):
        expected["metrics"]["values"] = as_metrics(table, metrics, options)
    else:
        expected["metrics"]["parameters"]["format"] += ",faulty:label" if fault == "not UTF-8" else ",faulty:metric"
    if fault == "checksum":
        damage(path)
    with open(f"{directory}/t{seed}.json", "w") as file:
        json.dump(expected, file)


if __name__ == "__main__":
    for table_seed in range(int(sys.argv[2]), int(sys.argv[2]) + int(sys.argv[3])):
        generate(sys.argv[1], table_seed)
