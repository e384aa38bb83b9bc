using System.Globalization;
using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Server.Transport.Requests;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>An InfluxDB 2 delete request, translated to label matchers.</summary>
/// <param name="Matchers">All must match.</param>
/// <param name="Range">The time range to delete.</param>
internal sealed record InfluxDeletion(IReadOnlyList<LabelMatcher> Matchers, TimeRange Range)
{
    /// <summary>The label that names a write's database.</summary>
    public const string DatabaseLabel = "db";

    private const int MaxListedMetrics = 10; // metrics listed in an error message
    private const string DefaultField = "value"; // with this field, the metric name is the measurement
    private const string NamelessMeasurement = "prometheus"; // with this measurement, the metric name is the field

    /// <summary>Reads a deletion.</summary>
    /// <param name="body">The request body.</param>
    /// <param name="bucket">The bucket; null if buckets are not stored as labels.</param>
    /// <param name="source">Used to look up metric names.</param>
    /// <param name="cancellationToken">Cancels the lookup.</param>
    /// <exception cref="RequestException">The request is invalid, or could delete more than intended.</exception>
    public static InfluxDeletion Read(JsonElement body, string? bucket, ISeriesSource source, CancellationToken cancellationToken)
    {
        var range = new TimeRange(TimeNs(body, "start"), TimeNs(body, "stop"));
        IReadOnlyList<InfluxPredicate> conditions = InfluxPredicate.Parse(RequestBody.TextOf(body, "predicate") ?? "");
        List<LabelMatcher> matchers =
        [
            .. bucket is null ? (LabelMatcher[])[] : [new LabelMatcher(MatchType.Equal, DatabaseLabel, bucket)],
            .. conditions.Where(condition => condition.Key is not ("_measurement" or "_field")).Select(condition => new LabelMatcher(
                condition.IsEqual ? MatchType.Equal : MatchType.NotEqual,
                condition.Key == DatabaseLabel && bucket is not null ? "exported_" + DatabaseLabel : condition.Key,
                condition.Value)),
        ];
        if (MetricOf(conditions, matchers, source, cancellationToken) is { } metric)
        {
            matchers.Add(new LabelMatcher(MatchType.Equal, LabelNames.MetricName, metric));
        }

        return matchers.Count > 0 ? new InfluxDeletion(matchers, range) : throw Rejection(
            "Buckets are not stored as labels (Write:AddDatabaseLabel), so a deletion without a predicate would delete all data.");
    }

    // Each field of a measurement is a separate metric. A measurement alone is ambiguous: cpu_load_x may belong to cpu or to cpu_load.
    private static string? MetricOf(
        IReadOnlyList<InfluxPredicate> conditions, IReadOnlyList<LabelMatcher> others, ISeriesSource source, CancellationToken cancellationToken)
    {
        InfluxPredicate[] measurements = [.. conditions.Where(condition => condition.Key == "_measurement")];
        InfluxPredicate[] fields = [.. conditions.Where(condition => condition.Key == "_field")];
        if (measurements.Length + fields.Length == 0)
        {
            return null;
        }

        if (measurements is not [{ IsEqual: true, Value: var measurement }] || fields is not ([] or [{ IsEqual: true }]))
        {
            throw Rejection("A predicate may have at most one _measurement and one _field, both with the operator =, and _field requires _measurement.");
        }

        if (fields is [var field])
        {
            return field.Value == DefaultField ? measurement : measurement == NamelessMeasurement ? field.Value : $"{measurement}_{field.Value}";
        }

        string[] possible =
        [
            .. source.LabelValues(LabelNames.MetricName, new SeriesSelection(others, TimeRange.All), cancellationToken)
                .Where(name => name.StartsWith(measurement + "_", StringComparison.Ordinal)),
        ];
        if (possible.Length == 0)
        {
            return measurement;
        }

        string some = string.Join(", ", possible.Take(MaxListedMetrics)) + (possible.Length > MaxListedMetrics ? ", …" : "");
        string first = possible[0][(measurement.Length + 1)..];
        throw Rejection(
            $"Fields are stored as metrics, and {possible.Length} could belong to {measurement} or to another measurement with that prefix: {some}. " +
            $"Add the field to the predicate: _measurement=\"{measurement}\" AND _field=\"{first}\"; or delete all of them with " +
            $"/api/v1/admin/tsdb/delete_series and match[]={{__name__=~\"{measurement}_.+\"}}.");
    }

    private static long TimeNs(JsonElement body, string name)
    {
        string text = RequestBody.TextOf(body, name)
            ?? throw Rejection($"The body has no {name}: expected a JSON object with start, stop and an optional predicate.");
        if (!RequestTime.TryParse(text, out long milliseconds) || !text.Contains('T', StringComparison.Ordinal))
        {
            throw Rejection($"Invalid {name}: expected a time such as 2026-01-31T12:00:00Z, got \"{text}\".");
        }

        // The parser above reads only 3 decimals; add the rest, up to 9.
        int point = text.IndexOf('.', StringComparison.Ordinal);
        string decimals = point < 0 ? "" : string.Concat(text[(point + 1)..].TakeWhile(char.IsAsciiDigit)).PadRight(9, '0')[3..9];
        long rest = decimals.Length == 0 ? 0 : long.Parse(decimals, CultureInfo.InvariantCulture);
        return Timestamps.AddSaturating(Timestamps.FromMilliseconds(milliseconds), rest);
    }

    private static RequestException Rejection(string reason) => new(StatusCodes.Status400BadRequest, reason + " Nothing was deleted.");
}
