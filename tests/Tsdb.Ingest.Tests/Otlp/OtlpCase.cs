using System.Globalization;
using System.Text.Json;
using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Labels;

namespace Tsdb.Ingest.Tests.Otlp;

/// <summary>One conformance case: a request and the result from Prometheus.</summary>
public sealed class OtlpCase
{
    private readonly JsonElement _case;

    private OtlpCase(JsonElement element) => _case = element;

    public string Name => _case.GetProperty("name").GetString()!;

    /// <summary>The settings the case was recorded with.</summary>
    public OtlpOptions Options
    {
        get
        {
            JsonElement config = _case.GetProperty("config");
            return new OtlpOptions
            {
                Translation = config.TryGetProperty("translation_strategy", out JsonElement strategy)
                    ? Enum.Parse<OtlpTranslation>(strategy.GetString()!, ignoreCase: true)
                    : OtlpTranslation.UnderscoreEscapingWithSuffixes,
                PromoteResourceAttributes = Texts("promote_resource_attributes"),
                PromoteAllResourceAttributes = Flag("promote_all_resource_attributes"),
                IgnoreResourceAttributes = Texts("ignore_resource_attributes"),
                KeepIdentifyingResourceAttributes = Flag("keep_identifying_resource_attributes"),
                ConvertHistogramsToNhcb = Flag("convert_histograms_to_nhcb"),
            };

            bool Flag(string name) => config.TryGetProperty(name, out JsonElement flag) && flag.GetBoolean();

            string[] Texts(string name) =>
                config.TryGetProperty(name, out JsonElement list) ? [.. list.EnumerateArray().Select(text => text.GetString()!)] : [];
        }
    }

    /// <summary>The requests in their order, as JSON.</summary>
    public IEnumerable<byte[]> Requests => Sent.Select(sent => JsonSerializer.SerializeToUtf8Bytes(sent.GetProperty("request")));

    /// <summary>The requests in their order, as they were sent.</summary>
    public IEnumerable<byte[]> Bodies => Sent.Select(sent => sent.GetProperty("body_base64").GetBytesFromBase64());

    /// <summary>The series there were afterwards: their labels, and whether they had ended.</summary>
    public IEnumerable<(string Labels, bool IsStale, IReadOnlyList<string> Samples)> Series => _case.GetProperty("series").EnumerateArray().Select(series => (
        LabelText(series.GetProperty("labels").EnumerateObject().Select(label => (label.Name, label.Value.GetString()!))),
        series.TryGetProperty("stale", out _),
        (IReadOnlyList<string>)[.. series.GetProperty("samples").EnumerateArray().Select(Text)]));

    /// <summary>The exemplars there were, as <see cref="ExemplarList"/> writes them.</summary>
    public IEnumerable<string> Exemplars =>
        from series in _case.GetProperty("exemplars").EnumerateArray()
        from exemplar in series.GetProperty("exemplars").EnumerateArray()
        select ExemplarList.Text(
            LabelsOf(series), LabelsOf(exemplar), Number(exemplar.GetProperty("value")), exemplar.GetProperty("timestamp").GetInt64() * 1_000_000);

    private IEnumerable<JsonElement> Sent =>
        _case.TryGetProperty("before", out JsonElement before) ? before.EnumerateArray().Append(_case) : [_case];

    public static IEnumerable<OtlpCase> Read(string folder, string file) =>
        File.ReadLines(Path.Combine(folder, "otlp", file)).Select(line => new OtlpCase(JsonElement.Parse(line)));

    public static string LabelText(IEnumerable<(string Name, string Value)> labels) =>
        string.Join(',', labels.OrderBy(label => label.Name, StringComparer.Ordinal).Select(label => $"{label.Name}={label.Value}"));

    /// <summary>A sample as text: the time in milliseconds, and the value with the digits that matter.</summary>
    public static string FloatText(long timeMs, double value) => string.Create(CultureInfo.InvariantCulture, $"{timeMs} {value:R}");

    /// <summary>A native histogram as text: count, sum, and each nonempty bucket.</summary>
    public static string HistogramText(long timeMs, double count, double sum, IEnumerable<(double Lower, double Upper, double Count)> buckets) =>
        string.Create(CultureInfo.InvariantCulture, $"{timeMs} {count} {sum:R} ")
        + string.Join(' ', buckets.Select(b => string.Create(CultureInfo.InvariantCulture, $"({b.Lower:G12},{b.Upper:G12}]={b.Count}")));

    private static LabelSet LabelsOf(JsonElement element)
    {
        var labels = new LabelSetBuilder();
        foreach (JsonProperty label in element.GetProperty("labels").EnumerateObject())
        {
            labels.Add(label.Name, label.Value.GetString()!);
        }

        return labels.Build();
    }

    private static string Text(JsonElement sample)
    {
        long timeMs = sample[0].GetInt64();
        JsonElement value = sample[1];
        return value.ValueKind == JsonValueKind.Object
            ? HistogramText(timeMs, Number(value.GetProperty("count")), Number(value.GetProperty("sum")), Buckets(value))
            : FloatText(timeMs, Number(value));
    }

    private static IEnumerable<(double Lower, double Upper, double Count)> Buckets(JsonElement histogram) =>
        histogram.TryGetProperty("buckets", out JsonElement buckets)
            ? buckets.EnumerateArray().Select(bucket => (Number(bucket[1]), Number(bucket[2]), Number(bucket[3])))
            : [];

    private static double Number(JsonElement text) => (text.ValueKind == JsonValueKind.String ? text.GetString() : text.GetRawText()) switch
    {
        "+Inf" => double.PositiveInfinity,
        "-Inf" => double.NegativeInfinity,
        { } digits => double.Parse(digits, CultureInfo.InvariantCulture),
        null => double.NaN,
    };
}
