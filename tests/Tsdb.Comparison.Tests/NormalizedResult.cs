using System.Globalization;
using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Query.Results;

namespace Tsdb.Comparison.Tests;

/// <summary>A query result in a normalized form for comparison: series by labels, points by timestamp.</summary>
public sealed class NormalizedResult
{
    private readonly SortedDictionary<string, SortedDictionary<long, double>> _series = new(StringComparer.Ordinal);

    /// <summary>Converts the <c>data</c> of a Prometheus HTTP response.</summary>
    public static NormalizedResult FromPrometheus(JsonElement data)
    {
        var normalized = new NormalizedResult();
        JsonElement result = data.GetProperty("result");
        if (data.GetProperty("resultType").GetString() == "scalar")
        {
            normalized.Add("scalar", result);
            return normalized;
        }

        foreach (JsonElement series in result.EnumerateArray())
        {
            string labels = LabelSet.Of([.. series.GetProperty("metric").EnumerateObject().Select(label => (label.Name, label.Value.GetString()!))]).ToString();
            if (series.TryGetProperty("value", out JsonElement value))
            {
                normalized.Add(labels, value);
                continue;
            }

            foreach (JsonElement point in series.GetProperty("values").EnumerateArray())
            {
                normalized.Add(labels, point);
            }
        }

        return normalized;
    }

    /// <summary>Converts a result of the embedded database.</summary>
    public static NormalizedResult FromQueryResult(QueryResult result)
    {
        var normalized = new NormalizedResult();
        if (result.Kind == QueryResultKind.Scalar)
        {
            normalized.Add("scalar", result.StepTimeMs(0), result.Scalar);
        }

        foreach (ResultSeries series in result.Series)
        {
            foreach (ResultPoint point in series)
            {
                normalized.Add(series.Labels.ToString(), result.StepTimeMs(point.Step), point.Value);
            }
        }

        return normalized;
    }

    /// <summary>Lists missing or unexpected points, and values that differ by a relative error of more than 1e-9.</summary>
    public IEnumerable<string> DifferencesTo(NormalizedResult expected)
    {
        foreach (string labels in _series.Keys.Union(expected._series.Keys))
        {
            SortedDictionary<long, double> points = _series.GetValueOrDefault(labels, []);
            SortedDictionary<long, double> expectedPoints = expected._series.GetValueOrDefault(labels, []);
            foreach (long timeMs in points.Keys.Union(expectedPoints.Keys))
            {
                bool has = points.TryGetValue(timeMs, out double value);
                bool expects = expectedPoints.TryGetValue(timeMs, out double expectedValue);
                if (has != expects || !IsClose(value, expectedValue))
                {
                    yield return $"{labels} at {timeMs} ms: {(has ? $"{value:R}" : "nothing")}, expected {(expects ? $"{expectedValue:R}" : "nothing")}";
                }
            }
        }
    }

    /// <summary>The total number of points.</summary>
    public int PointCount => _series.Values.Sum(points => points.Count);

    private static bool IsClose(double left, double right) =>
        left.Equals(right) || Math.Abs(left - right) <= 1e-9 * Math.Max(Math.Abs(left), Math.Abs(right));

    private static double ParseValue(string text) => text switch
    {
        "+Inf" => double.PositiveInfinity,
        "-Inf" => double.NegativeInfinity,
        _ => double.Parse(text, CultureInfo.InvariantCulture),
    };

    private void Add(string labels, JsonElement point) =>
        Add(labels, (long)Math.Round(point[0].GetDouble() * 1000), ParseValue(point[1].GetString()!));

    private void Add(string labels, long timeMs, double value)
    {
        if (!_series.TryGetValue(labels, out SortedDictionary<long, double>? points))
        {
            _series.Add(labels, points = []);
        }

        points.Add(timeMs, value);
    }
}
