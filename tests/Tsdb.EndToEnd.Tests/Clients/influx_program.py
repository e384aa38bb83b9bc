import sys

from influxdb import InfluxDBClient
from influxdb.exceptions import InfluxDBClientError

client = InfluxDBClient(sys.argv[1], int(sys.argv[2]), database="python")
assert client.ping() == "1.8.10"
client.create_database("python")
assert {"name": "python"} in client.get_list_database()
client.create_retention_policy("week", "7d", 1)
assert [policy["name"] for policy in client.get_list_retention_policies()] == ["autogen", "week"]
client.write_points([
    {"measurement": "°C", "tags": {"room": "hall"}, "time": 1700000000123456000, "fields": {"value": 21.0, "id": 2**62 + 1, "state": "on", "ok": True}},
    {"measurement": "°C", "tags": {"room": "shed"}, "time": 1700000001000000000, "fields": {"value": -3.5}},
])

# The client asks for MessagePack, which tells 21.0 from 21.
row, = client.query('SELECT * FROM "°C" WHERE room = $room', bind_params={"room": "hall"}).get_points()
assert repr(row) == repr({"time": "2023-11-14T22:13:20.123456Z", "id": 2**62 + 1, "ok": True, "room": "hall", "state": "on", "value": 21.0}), row
means, none = client.query('select mean(value) as value from "°C" group by room; select * from nothing', epoch="s")
assert (list(means.get_points(tags={"room": "shed"})), list(none)) == ([{"time": 0, "value": -3.5}], [])
assert client.get_list_measurements() == [{"name": "°C"}]
for query, reason in (("SELEC", "error parsing query"), ("SELECT * FROM missing..m", "database not found")):
    try:
        client.query(query)
        raise AssertionError(query)
    except InfluxDBClientError as error:
        assert reason in str(error), error

client.delete_series(measurement="°C", tags={"room": "hall"})
assert client.get_list_series() == ["°C,room=shed"]
client.query('DROP MEASUREMENT "°C"')  # sent with GET
assert client.get_list_measurements() == []
client.drop_database("python")
assert {"name": "python"} not in client.get_list_database()
