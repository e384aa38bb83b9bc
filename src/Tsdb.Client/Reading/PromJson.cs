using System.Globalization;
using System.Text.Json;
using Tsdb.Model.Labels;

namespace Tsdb.Client.Reading;

/// <summary>Reads the responses of the Prometheus API. The <c>warnings</c> parameters are the client's own, which precede those of the server.</summary>
internal static class PromJson
{
    public static TsdbResult Result(JsonElement root, IReadOnlyList<string> warnings)
    {
        JsonElement data = root.GetProperty("data");
        JsonElement result = data.GetProperty("result");
        string? type = data.GetProperty("resultType").GetString();
        TsdbSeries[] series = type switch
        {
            "string" => [],
            "scalar" => [new TsdbSeries(LabelSet.Empty, [Point(result)])],
            _ => [.. result.EnumerateArray().Select(Series)],
        };
        return new TsdbResult(series)
        {
            Text = type == "string" ? result[1].GetString() : null,
            Warnings = [.. warnings, .. Strings(root, "warnings")],
            Infos = [.. Strings(root, "infos")],
        };
    }

    public static TsdbStringCollection List(JsonElement root, IReadOnlyList<string> warnings) =>
        new([.. root.GetProperty("data").EnumerateArray().Select(item => item.GetString()!)], [.. warnings, .. Strings(root, "warnings")]);

    private static IEnumerable<string> Strings(JsonElement parent, string name) => Items(parent, name).Select(item => item.GetString()!);

    private static IEnumerable<JsonElement> Items(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement array) ? array.EnumerateArray() : [];

    private static TsdbSeries Series(JsonElement series)
    {
        var labels = LabelSet.Of([.. series.GetProperty("metric").EnumerateObject().Select(label => (label.Name, label.Value.GetString()!))]);
        if (series.TryGetProperty("value", out JsonElement point) || series.TryGetProperty("histogram", out point))
        {
            return new TsdbSeries(labels, [Point(point)]);
        }

        IEnumerable<TsdbPoint> points = Items(series, "values").Select(Point);
        return new TsdbSeries(labels, series.TryGetProperty("histograms", out JsonElement histograms)
            ? points.Concat(histograms.EnumerateArray().Select(Point)).OrderBy(each => each.Timestamp).ToArray()
            : points.ToArray());
    }

    private static TsdbPoint Point(JsonElement point)
    {
        var timestamp = DateTimeOffset.FromUnixTimeMilliseconds((long)(point[0].GetDecimal() * 1000));
        JsonElement value = point[1];
        return value.ValueKind == JsonValueKind.String
            ? new TsdbPoint(timestamp, Number(value))
            : new TsdbPoint(timestamp, double.NaN, new TsdbHistogram(
                Number(value.GetProperty("count")), Number(value.GetProperty("sum")), [.. Items(value, "buckets").Select(Bucket)]));
    }

    // The first element tells which bounds are inclusive: 0 the upper, 1 the lower, 2 neither, 3 both.
    private static TsdbBucket Bucket(JsonElement bucket) =>
        new(Number(bucket[1]), Number(bucket[2]), Number(bucket[3]), bucket[0].GetInt32() is 1 or 3, bucket[0].GetInt32() is 0 or 3);

    private static double Number(JsonElement number) => number.GetString() switch
    {
        "+Inf" => double.PositiveInfinity,
        "-Inf" => double.NegativeInfinity,
        var text => double.Parse(text!, NumberStyles.Float, CultureInfo.InvariantCulture),
    };
}
