using Tsdb.Server.Tests.Endpoints.Otlp;
using Tsdb.Testing.RemoteWrite;
using MetricType = Tsdb.Testing.RemoteWrite.V2.Metadata.Types.MetricType;

namespace Tsdb.Server.Tests.Ledger;

/// <summary>A sample of a counter. A bad one is sent in a form that must be rejected.</summary>
internal sealed record LedgerSample(string Series, long TimeMs, int Value, long StartMs, bool IsBad);

/// <summary>Samples in one write protocol. Where the protocol has multiline text, a bad sample quotes a valid line.</summary>
internal sealed record LedgerRequest(string Protocol, string Sequence, LedgerSample[] Samples)
{
    public const string Metric = "ledger_total";
    public const long FirstTimeMs = 1_700_000_000_000;

    private const string Protobuf = "application/x-protobuf";

    public static string[] Protocols { get; } =
    [
        "influx1", "influx2", "influx3", "udp", "remote1", "remote2", "otlp-json", "otlp-protobuf", "otlp-grpc", "text", "openmetrics", "push", "json", "csv",
        "annotated-csv",
    ];

    public bool IsOtlp => Protocol.StartsWith("otlp", StringComparison.Ordinal);

    public bool IsRemoteWrite => Protocol is "remote1" or "remote2";

    public bool HasStartTimes => IsOtlp || Protocol == "remote2";

    /// <summary>A pattern for the response that reports a number of bad samples.</summary>
    public string ReportOf(int rejected) => IsOtlp ? $"rejected data points: {rejected};" : $"{rejected} of {Samples.Length} (lines|samples)";

    public (string Path, string Type, byte[] Body) Encode() => Protocol switch
    {
        "influx1" or "udp" => Text("/write", Line),
        "influx2" => Text("/api/v2/write?bucket=b", Line),
        "influx3" => Text("/api/v3/write_lp?db=b&precision=nanosecond", Line),
        "remote1" => ("/api/v1/write", Protobuf, Samples.Aggregate(new V1Message(), (all, one) => all.Series(one.TimeMs, one.Value, Labels(one))).Bytes),
        "remote2" => ("/api/v1/write", $"{Protobuf};proto=io.prometheus.write.v2.Request", Samples.Aggregate(new V2Message(), AddSeries).Bytes),
        "otlp-json" => Otlp("application/json"),
        "otlp-protobuf" or "otlp-grpc" => Otlp(Protobuf),
        "text" => Text("/api/v1/import/prometheus", one => $"{Exposition(one)} {one.TimeMs}"),
        "openmetrics" => Text("/api/v1/import/prometheus", one => $"{Exposition(one)} {one.TimeMs / 1000}", "# TYPE ledger counter\n", "# EOF\n"),
        "push" => Text($"/metrics/job/{Sequence}", one => Exposition(one with { Series = "pushed" })),
        "json" => Text("/api/v1/import", one =>
            $$"""{"metric":{"__name__":"{{Metric}}","sequence":"{{Sequence}}","series":"{{one.Series}}"},""" +
            $$""" "values":[{{ValueOf(one)}}],"timestamps":[{{one.TimeMs}}]}"""),
        "csv" => Text($"/api/v1/import/csv?format=sequence:label,series:label,value:metric:{Metric},at:time:unix_ns", Row, "m,sequence,series,value,at,note\n"),
        _ => Text("/api/v1/import/csv", Row, "#datatype measurement,tag,tag,double,dateTime:number,ignored\nm,sequence,series,value,at,note\n"),
    };

    private static string ValueOf(LedgerSample sample) => sample.IsBad ? $"{sample.Value}x" : $"{sample.Value}";

    private static LedgerSample Decoy(LedgerSample sample) => sample with { Value = -sample.Value, IsBad = false };

    private (string, string, byte[]) Text(string path, Func<LedgerSample, string> line, string header = "", string footer = "") =>
        (path, "text/plain", System.Text.Encoding.UTF8.GetBytes(header + string.Concat(Samples.Select(sample => line(sample) + "\n")) + footer));

    private string Exposition(LedgerSample sample) => $"{Metric}{{sequence=\"{Sequence}\",series=\"{sample.Series}\"}} {ValueOf(sample)}";

    private string Line(LedgerSample sample)
    {
        string note = sample.IsBad ? $"note=\"see\n{Line(Decoy(sample))}\nabove\"" : "";
        string fields = !sample.IsBad ? $" value={sample.Value}" : (sample.Value % 5) switch
        {
            0 => $" value=NaN,{note}",
            1 => $",series=twice value=1,{note}",
            2 => $" value=1,long=\"{new string('x', 2000)}\",{note}",
            3 => $" value=1,{note}x",
            _ => " value=1,note=\"unclosed",
        };
        return $"{Metric},sequence={Sequence},series={sample.Series}{fields} {sample.TimeMs}000000";
    }

    private string Row(LedgerSample sample) => $"{Metric},{Sequence},{sample.Series},{sample.Value},{sample.TimeMs}000000," +
        (sample.IsBad ? $"\"see\n{Row(Decoy(sample))}\nabove\"{(sample.Value % 2 == 0 ? ",surplus" : "x")}" : "fine");

    private (string Name, string Value)[] Labels(LedgerSample sample) =>
        [("__name__", Metric), ("sequence", Sequence), ("series", sample.Series.PadRight(sample.IsBad ? 17_000 : 0, 'x'))];

    private V2Message AddSeries(V2Message message, LedgerSample sample)
    {
        message.Series(sample.TimeMs, sample.Value, Labels(sample)).Metadata(MetricType.Counter, "", "");
        message.Request.Timeseries[^1].Samples[0].StartTimestamp = sample.StartMs;
        return message;
    }

    private (string, string, byte[]) Otlp(string type)
    {
        IEnumerable<string> points =
            from sample in Samples
            let attributes = Labels(sample)[1..].Select(label => $$"""{"key":"{{label.Name}}","value":{"stringValue":"{{label.Value}}"} }""")
            select $$"""
                {"startTimeUnixNano":"{{sample.StartMs}}000000","timeUnixNano":"{{sample.TimeMs}}000000","asInt":{{sample.Value}},
                "attributes":[{{string.Join(',', attributes)}}]}
                """;
        string json = $$"""
            {"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"{{Metric}}",
            "sum":{"aggregationTemporality":2,"isMonotonic":true,"dataPoints":[{{string.Join(',', points)}}] } }]}]}]}
            """;
        return ("/v1/metrics", type, OtlpMetricsTests.Encode(json, type));
    }
}
