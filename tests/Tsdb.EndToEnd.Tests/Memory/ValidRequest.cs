using static Tsdb.EndToEnd.Tests.Memory.ProtoField;

namespace Tsdb.EndToEnd.Tests.Memory;

/// <summary>A fuzzer seed: a valid write request that uses most features of its format.</summary>
internal sealed record ValidRequest(string Path, string ContentType, string Source, params ProtoField[] Fields)
{
    private const ulong Ms = 1_700_000_000_000;
    private const ulong Ns = Ms * 1_000_000;
    private const string Protobuf = "application/x-protobuf";
    private const string Plain = "text/plain";

    private const string Exposition =
        "# HELP rt Round trip.\n# TYPE rt histogram\nrt_bucket{host=\"a\",le=\"1\"} 1\nrt_bucket{host=\"a\",le=\"+Inf\"} 2\nrt_sum{host=\"a\"} 3.5\n" +
        "rt_count{host=\"a\"} 2\n";

    public static IReadOnlyList<ValidRequest> All { get; } =
    [
        new("/api/v1/write", Protobuf, "",
            Message(1, Label(1, "__name__", "rw1"), Label(1, "host", "a"), Sample(), Message(3, Label(1, "trace", "1"), Double(2, 1), Varint(3, Ms))),
            Message(1, Label(1, "__name__", "rw1_latency"), Histogram(4)),
            Message(3, Varint(1, 1), Text(2, "rw1"), Text(4, "Help."))),
        new("/api/v1/write", $"{Protobuf};proto=io.prometheus.write.v2.Request", "",
            Text(4, ""), Text(4, "__name__"), Text(4, "rw2"), Text(4, "host"), Text(4, "a"),
            Message(5, References(1, 2, 3, 4), Sample(), Message(4, References(3, 4), Double(2, 1), Varint(3, Ms)), Message(5, Varint(1, 1), Varint(3, 4))),
            Message(5, References(1, 2), Histogram(3))),
        new("/v1/metrics", Protobuf, "", Otlp(temporality: 1)),
        new("/v1/metrics", Protobuf, "", Otlp(temporality: 2)),
        new("/v1/metrics", "application/json", """
            {"resourceMetrics":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}]},"scopeMetrics":[{"metrics":[
            {"name":"json.sum","sum":{"aggregationTemporality":1,"dataPoints":[{"timeUnixNano":"1700000000000000000","asInt":"3",
            "attributes":[{"key":"k","value":{"arrayValue":{"values":[{"intValue":1},{"intValue":2}]}}}]},{}]}},
            {"name":"json.histogram","histogram":{"aggregationTemporality":2,"dataPoints":[{"timeUnixNano":"1700000000000000000","count":3,"sum":4,
            "bucketCounts":[1,1,1],"explicitBounds":[1,2]}]}}]}]}]}
            """),
        new("/api/v1/import", "application/json",
            """{"metric":{"__name__":"json","host":"a"},"values":[1,2.5,null],"timestamps":[1700000000000,1700000001000,1700000002000]}""" + "\n"),
        new("/api/v1/import/csv", "text/csv",
            "__name__,room,__value__,__timestamp__\ncsv,attic,21.5,2023-11-14T12:00:00Z\ncsv,\"hall, upper\",1,2023-11-14T12:00:01Z\n"),
        new("/api/v1/import/csv?format=1:label:room,2:metric:csv2,3:time:unix_ms", "text/csv", "attic,21.5,1700000000000\nhall,1,1700000001000\n"),
        new("/api/v1/import/prometheus", Plain, $"{Exposition}up{{job=\"a\\n\"}} 1 1700000000000\n"),
        new("/api/v1/import/prometheus", "application/openmetrics-text",
            "# TYPE om counter\nom_total{host=\"a\"} 1 1700000000.5 # {trace=\"1\"} 1 1700000000\n# EOF\n"),
        new("/metrics/job/fuzz", Plain, Exposition),
        new("/api/v1/import", "application/json",
            """{"metric":{"__name__":"jh"},"histograms":[{"schema":0,"sum":9,"count":5,"positiveSpans":[[0,2]],"positiveCounts":[3,2]}],""" +
            """ "timestamps":[1700000000000],"nanos":[1]}"""),
        new("/api/v3/write_lp?db=a&accept_partial=false", Plain, "cpu,host=a,zone=b user=1.5,count=2i,note=\"x\",up=true 1700000000000000000\n"),
    ];

    public byte[] Body => Fields.Length > 0 ? Encode(Fields) : System.Text.Encoding.UTF8.GetBytes(Source);

    private static ProtoField Label(int number, string name, string value) => Message(number, Text(1, name), Text(2, value));

    private static ProtoField Sample() => Message(2, Double(1, 1), Varint(2, Ms));

    private static ProtoField References(params ulong[] symbols) => Packed(1, [.. symbols.Select(symbol => Varint(0, symbol))]);

    private static ProtoField Histogram(int number) => Message(
        number, Varint(1, 2), Double(3, 3), Varint(4, 0), Message(11, Varint(1, 0), Varint(2, 2)), Packed(12, Varint(0, 2), Varint(0, 0)), Varint(15, Ms));

    private static ProtoField Attribute(int number, string key) => Message(number, Text(1, key), Message(2, Text(1, "a")));

    private static ProtoField Otlp(ulong temporality) => Message(
        1,
        Message(1, Attribute(1, "service.name"), Attribute(1, "host.name")),
        Message(
            2,
            Message(1, Text(1, "scope")),
            Metric($"sum{temporality}", 7, Varint(2, temporality), Attribute(7, "k"), Double(4, 1), Message(5, Fixed(2, Ns), Double(3, 1))),
            Metric($"bounds{temporality}", 9, Varint(2, temporality), Fixed(4, 2), Double(5, 3), Packed(6, Fixed(0, 1), Fixed(0, 1)), Packed(7, Double(0, 1))),
            Metric($"exponential{temporality}", 10, Varint(2, temporality), Fixed(4, 2), Varint(6, 2), Message(8, Varint(1, 2), Packed(2, Varint(0, 2)))),
            Metric("summary", 11, Varint(99, 0), Fixed(4, 2), Double(5, 3), Message(6, Double(1, 0.5), Double(2, 1)))));

    private static ProtoField Metric(string name, int kind, ProtoField temporality, params ProtoField[] point) =>
        Message(2, Text(1, name), Message(kind, Message(1, [Fixed(2, Ns - 1_000_000_000), Fixed(3, Ns), .. point]), temporality));
}
