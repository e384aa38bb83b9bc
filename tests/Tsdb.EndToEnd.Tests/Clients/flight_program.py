"""Reads what it wrote with pyarrow. Arguments: a certificate, a token of the tenant shop, a token of all tenants, and the addresses."""
import datetime
import json
import ssl
import sys
import urllib.parse
import urllib.request

import pyarrow as pa
from pyarrow import flight

certificate, token, admin_token, *addresses = sys.argv[1:]
tls = ssl.create_default_context(cafile=certificate)


def http(url, body=None):
    return urllib.request.urlopen(urllib.request.Request(url, body, {"Authorization": f"Bearer {token}"}), context=tls)


def do_get(client, query, secret=token, tenant=None, **more):
    ticket = json.dumps({"database": "till", "sql_query": query, "query_type": "influxql", **more})
    headers = [(b"authorization", f"Bearer {secret}".encode())] + ([(b"x-scope-orgid", tenant)] if tenant else [])
    return client.do_get(flight.Ticket(ticket), flight.FlightCallOptions(headers=headers)).read_all()


def field(number, value):
    """Encodes a protobuf field of less than 16 KiB."""
    return bytes([number << 3 | 2, len(value) & 127 | 128, len(value) >> 7]) + value


def flight_sql(client, command, message):
    options = flight.FlightCallOptions(headers=[(b"authorization", f"Bearer {token}".encode()), (b"database", b"till")])
    packed = field(1, f"type.googleapis.com/arrow.flight.protocol.sql.{command}".encode()) + field(2, message)
    info = client.get_flight_info(flight.FlightDescriptor.for_command(packed), options)
    [endpoint] = info.endpoints
    result = client.do_get(endpoint.ticket, options).read_all()
    result.validate(full=True)
    assert result.schema.equals(info.schema), result
    return result


def fails(kind, text, call):
    try:
        call()
    except kind as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"no error with {text}")


for n, address in enumerate(addresses):
    with open(certificate, "rb") as roots:
        client = flight.connect(address.replace("https:", "grpc+tls:").replace("http:", "grpc:"), tls_root_certs=roots.read())
    query = f"SELECT f, i, u, b, s, host FROM py{n}"
    lines = f'py{n},host=a f=1.5,i=-9007199254740993i,u=18446744073709551615u,b=t,s="é" 1700000000123456789\npy{n} f=2 1700000001000000000'
    http(f"{address}/api/v3/write_lp?db=till", lines.encode())

    table = do_get(client, query)
    table.validate(full=True)
    assert table.schema.types == [pa.string(), pa.timestamp("ns"), pa.float64(), pa.int64(), pa.uint64(), pa.bool_(), pa.string(), pa.string()], table
    assert table["time"].cast(pa.int64()).to_pylist() == [1700000000123456789, 1700000001000000000], table
    assert [column.to_pylist() for column in table.columns[2:]] == [
        [1.5, 2], [-9007199254740993, None], [2**64 - 1, None], [True, None], ["é", None], ["a", None]], table
    assert table.field("host").metadata == {b"iox::column::type": b"iox::column_type::tag"}
    stream = http(f"{address}/api/v3/query_influxql?" + urllib.parse.urlencode({"db": "till", "q": query, "format": "arrow"}))
    assert pa.ipc.open_stream(stream).read_all().equals(table, check_metadata=True)
    assert do_get(client, query + " WHERE f > $f", params={"f": 9}).num_rows == 0

    assert do_get(client, query, admin_token, b"shop").equals(table)
    fails(KeyError, "database not found", lambda: do_get(client, query, admin_token))
    fails(flight.FlightUnauthorizedError, "limited to tenant shop", lambda: do_get(client, query, tenant=b"default"))
    fails(flight.FlightUnauthenticatedError, "token", lambda: do_get(client, query, "wrong"))

    rows = do_get(client, query + " ORDER BY time", query_type=None)  # SQL is the default
    assert rows.equals(table.select(rows.column_names)) and rows.field("host").metadata == table.field("host").metadata, rows
    more = "max(time)::date AS d, max(time) - min(time) AS span, tz(max(time), 'Asia/Tokyo') AS t, selector_last(f, time) AS s"
    rows = do_get(client, f"SELECT {more} FROM py{n}", query_type="sql")
    rows.validate(full=True)
    selector = pa.struct({"value": pa.float64(), "time": pa.timestamp("ns")})
    assert rows.schema.types == [pa.date32(), pa.duration("ns"), pa.timestamp("ns", "Asia/Tokyo"), selector], rows
    assert [rows["d"][0].as_py(), rows["span"][0].value, rows["s"][0]["value"].as_py()] == [datetime.date(2023, 11, 14), 876543211, 2], rows

    assert flight_sql(client, "CommandStatementQuery", field(1, f"SELECT {more} FROM py{n}".encode())).equals(rows)
    assert flight_sql(client, "CommandGetSqlInfo", b"").to_pylist()[0] == {"info_name": 0, "value": "TsdbServer"}
