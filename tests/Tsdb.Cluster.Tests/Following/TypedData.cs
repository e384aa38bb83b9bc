using System.IO.Pipelines;
using Tsdb.Embedded;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Cluster.Tests.Following;

/// <summary>Writes line protocol to the database <c>db</c>, and describes what InfluxQL would find of it.</summary>
internal static class TypedData
{
    public static ISchemaCatalog SchemaOf(TimeSeriesDatabase database) => database.Open.Data.Schema;

    public static SchemaChange Policy(string name, long durationNs = 0) =>
        new("db", PolicyEntry.Autogen with { Name = name, DurationNs = durationNs, IsBase = name == "autogen" });

    public static async Task WriteLinesAsync(this TimeSeriesDatabase database, string lines)
    {
        var request = new LineProtocolRequest { ReceivedNs = 1, DatabaseLabel = "db" };
        WriteReport report = await database.WriteLineProtocolAsync(PipeReader.Create(new(System.Text.Encoding.UTF8.GetBytes(lines))), request);
        Assert.That(report.Errors, Is.Empty);
    }

    /// <summary>The fields, such as <c>m.f:Float64*</c> for the owner of a metric name, and then the added policies and the database names.</summary>
    public static string DescribeCatalog(this TimeSeriesDatabase database)
    {
        DatabaseSchema schema = SchemaOf(database).Read("db");
        IEnumerable<string> fields = schema.Entries.OfType<FieldEntry>()
            .Select(field => $"{field.Measurement}.{field.Name}:{string.Join(',', field.Types)}{(field.OwnsMetricName ? "*" : "")}");
        IEnumerable<string> policies = schema.DeclaredPolicies.Values.Except([PolicyEntry.Autogen]).Select(policy => policy.Name);
        return string.Join(' ', [.. fields.Order(StringComparer.Ordinal), .. policies.Order(), .. database.Databases.All.Order()]);
    }

    /// <summary>The typed values, ordered as text.</summary>
    public static string DescribeValues(this TimeSeriesDatabase database)
    {
        var values = new List<string>();
        using ISeriesCursor cursor = database.Open.Data.TypedSeries.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None);
        while (cursor.MoveNext())
        {
            string policy = string.Concat(LabelSet.FromCanonical(cursor.Labels).Where(label => label.Name == "__rp__").Select(label => $"@{label.Value}"));
            while (cursor.Histograms.MoveNext())
            {
                values.Add($"{OpaqueValue.Decode(cursor.Histograms.Encoded)}{policy}");
            }
        }

        return string.Join(' ', values.Order(StringComparer.Ordinal));
    }
}
