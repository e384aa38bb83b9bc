using Tsdb.Embedded;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Import;

/// <summary>Keeps the tags and fields of a measurement in their roles, whatever the values of a device's next post suggest.</summary>
internal sealed class StoredColumns(OpenDatabase open, string database, string measurement, CancellationToken cancellationToken)
{
    private readonly string _label = database != SchemaNames.DefaultDatabase && open.IsLabel(database) ? database : "";
    private HashSet<string>? _tags;

    private IReadOnlyDictionary<string, FieldEntry> Fields => field ??= open.Data.Schema.ReadCached(_label).FieldsOf(measurement);

    /// <inheritdoc cref="TableRequest.StoredRole"/>
    public ColumnRole? RoleOf(string name, ColumnRole inferred)
    {
        if (Fields.ContainsKey(name))
        {
            return inferred == ColumnRole.Tag ? ColumnRole.Field : inferred;
        }

        // The index is read only for what seems to be a new field, and so not for a device's usual post.
        return inferred != ColumnRole.Tag && Fields.Count > 0 && (_tags ??= ReadTags()).Contains(name) ? ColumnRole.Tag : null;
    }

    private HashSet<string> ReadTags()
    {
        var tags = new HashSet<string>();
        foreach (FieldEntry entry in Fields.Values)
        {
            LabelMatcher[] matchers = [Equal(LabelNames.MetricName, entry.MetricName), Equal(SchemaNames.DatabaseLabel, _label)];
            ISeriesSource series = entry.Types is [FieldType.Text] ? open.Data.TypedSeries : open.Data.Series;
            tags.UnionWith(series.LabelNames(new SeriesSelection(matchers, TimeRange.All), cancellationToken));
        }

        tags.Remove(SchemaNames.DatabaseLabel);
        return tags;

        static LabelMatcher Equal(string name, string value) => new(Model.Matching.MatchType.Equal, name, value);
    }
}
