using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Tests.Schema;

/// <summary>Writes and reads a tenant's strings as the line protocol writer and InfluxQL do.</summary>
internal static class TypedSamples
{
    /// <summary>The typed series of the field <c>status</c> of the measurement <c>m</c>.</summary>
    public static LabelSet Status(params (string Name, string Value)[] tags) => LabelSet.OfMetric("m_status", [(SchemaNames.FieldLabel, "status"), .. tags]);

    /// <summary>Writes strings as one request and waits until they are durable.</summary>
    public static async Task WriteTextsAsync(this TenantStore tenant, params (LabelSet Labels, long TimestampNs, string Text)[] samples)
    {
        var batch = new WriteBatch(tenant.Appender.ShardCount);
        foreach ((LabelSet labels, long timestampNs, string text) in samples)
        {
            batch.AddOpaque(tenant.TypedAppender.Resolve(labels.Canonical), timestampNs, [OpaqueValue.TextTag, .. System.Text.Encoding.UTF8.GetBytes(text)]);
        }

        tenant.Appender.Append(batch);
        await tenant.Schema.SaveAsync(CancellationToken.None);
        await tenant.Appender.WaitAsync(batch, Durability.Always, CancellationToken.None);
    }

    /// <summary>Every string, ordered by series and time.</summary>
    public static (LabelSet Labels, long TimestampNs, string Text)[] ReadTexts(this TenantStore tenant)
    {
        var found = new List<(LabelSet Labels, long TimestampNs, string Text)>();
        using ISeriesCursor cursor = tenant.TypedSeries.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None);
        while (cursor.MoveNext())
        {
            while (cursor.Histograms.MoveNext())
            {
                found.Add((LabelSet.FromCanonical(cursor.Labels), cursor.Histograms.TimestampNs, OpaqueValue.Decode(cursor.Histograms.Encoded).AsString()));
            }
        }

        return [.. found.OrderBy(sample => sample.Labels)];
    }

    /// <summary>The fields of a database, such as <c>m.status:Text</c>, with a star if the field owns its metric name.</summary>
    public static string[] Fields(this ISchemaCatalog schema, string database = "db") =>
    [
        .. schema.Read(database).Entries.OfType<FieldEntry>()
            .Select(field => $"{field.Measurement}.{field.Name}:{string.Join(',', field.Types)}{(field.OwnsMetricName ? "*" : "")}")
            .Order(StringComparer.Ordinal),
    ];
}
