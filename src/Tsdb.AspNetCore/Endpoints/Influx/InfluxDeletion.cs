using System.Globalization;
using System.Text.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>An InfluxDB 2 delete request, translated to label matchers.</summary>
/// <param name="Selectors">A series is deleted if all matchers of any selector match.</param>
/// <param name="Range">The time range to delete.</param>
internal sealed record InfluxDeletion(IReadOnlyList<IReadOnlyList<LabelMatcher>> Selectors, TimeRange Range)
{
    private const int MaxListedMetrics = 10; // metrics listed in an error message

    /// <summary>Reads a deletion.</summary>
    /// <param name="body">The request body.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="database">Used to look up the series of a measurement.</param>
    /// <param name="cancellationToken">Cancels the lookup.</param>
    /// <exception cref="RequestException">The request is invalid, or could delete more than intended.</exception>
    public static InfluxDeletion Read(JsonElement body, string bucket, OpenDatabase database, CancellationToken cancellationToken)
    {
        var range = new TimeRange(TimeNs(body, "start"), TimeNs(body, "stop"));
        IReadOnlyList<InfluxPredicate> conditions = InfluxPredicate.Parse(RequestBody.TextOf(body, "predicate") ?? "");
        bool isLabel = database.Options.AddDatabaseLabel ?? database.Data.Databases.AreLabels;
        LabelMatcher[] others =
        [
            .. isLabel ? [Equal(SchemaNames.DatabaseLabel, bucket)] : (LabelMatcher[])[],
            .. conditions.Where(condition => condition.Key is not ("_measurement" or "_field")).Select(condition => new LabelMatcher(
                condition.IsEqual ? MatchType.Equal : MatchType.NotEqual,
                condition.Key == SchemaNames.DatabaseLabel && isLabel ? "exported_" + SchemaNames.DatabaseLabel : condition.Key,
                condition.Value)),
        ];
        InfluxPredicate[] measurements = [.. conditions.Where(condition => condition.Key == "_measurement")];
        InfluxPredicate[] fields = [.. conditions.Where(condition => condition.Key == "_field")];
        if (measurements.Length + fields.Length == 0)
        {
            return others.Length > 0 ? new InfluxDeletion([others], range) : throw Rejection(
                "Buckets are not stored as labels (Write:AddDatabaseLabel), so a deletion without a predicate would delete all data.");
        }

        if (measurements is not [{ IsEqual: true, Value: var measurement }] || fields is not ([] or [{ IsEqual: true }]))
        {
            throw Rejection("A predicate may have at most one _measurement and one _field, both with the operator =, and _field requires _measurement.");
        }

        DatabaseSchema schema = database.Data.Schema.Read(isLabel ? bucket : "");
        if (fields is [] && schema.FieldsOf(measurement).IsEmpty)
        {
            IReadOnlyList<string> metrics = database.Data.Series.LabelValues(LabelNames.MetricName, new(others, TimeRange.All), cancellationToken);
            ThrowIfAmbiguous(measurement, metrics.Where(metric => !schema.Owners.ContainsKey(metric)));
        }

        IEnumerable<IReadOnlyList<LabelMatcher>> selectors =
            fields is [var field] ? SelectorsOf(schema, measurement, field.Value) : database.InfluxQL.SelectorsOf(bucket, measurement);
        return new InfluxDeletion([.. selectors.Select(selector => (LabelMatcher[])[.. selector, .. others])], range);
    }

    private static LabelMatcher Equal(string label, string value) => new(MatchType.Equal, label, value);

    // The series without the field label belong to the field that owns the metric name.
    private static IEnumerable<IReadOnlyList<LabelMatcher>> SelectorsOf(DatabaseSchema schema, string measurement, string field)
    {
        string metric = SchemaNames.MetricName(measurement, field);
        bool isOwner = schema.Owners.GetValueOrDefault(metric) is not { } owner || (owner.Measurement, owner.Name) == (measurement, field);
        return from label in isOwner ? [field, ""] : (string[])[field]
               select (LabelMatcher[])[Equal(LabelNames.MetricName, metric), Equal(SchemaNames.FieldLabel, label)];
    }

    // Without a catalog entry, as in data of older releases, cpu_load_x may belong to cpu or to cpu_load.
    private static void ThrowIfAmbiguous(string measurement, IEnumerable<string> unknownMetrics)
    {
        string[] possible = [.. unknownMetrics.Where(name => name.StartsWith(measurement + "_", StringComparison.Ordinal))];
        if (possible.Length == 0)
        {
            return;
        }

        string some = string.Join(", ", possible.Take(MaxListedMetrics)) + (possible.Length > MaxListedMetrics ? ", …" : "");
        string first = possible[0][(measurement.Length + 1)..];
        throw Rejection(
            $"The fields of {measurement} are not recorded, and {possible.Length} metrics could belong to it or to another measurement: {some}. " +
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
