using Tsdb.Embedded;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Import;

/// <summary>Keeps the tags and fields of a measurement in their roles, whatever the values of a device's next post suggest.</summary>
internal sealed class StoredColumns(OpenDatabase open, ResolvedDatabase database, string measurement, CancellationToken cancellationToken)
{
    private HashSet<string>? _tags;

    // The default database has two schemas, with and without its label.
    private ILookup<string, FieldEntry> Fields => field ??= database.ReadLabels.DefaultIfEmpty(database.Label)
        .SelectMany(label => open.Data.Schema.ReadCached(label).FieldsOf(measurement).Values).ToLookup(entry => entry.Name);

    /// <inheritdoc cref="TableRequest.StoredRole"/>
    public ColumnRole? RoleOf(string name, ColumnRole inferred)
    {
        if (Fields.Contains(name))
        {
            return inferred == ColumnRole.Tag ? ColumnRole.Field : inferred;
        }

        // The index is read only for what seems to be a new field, and so not for a device's usual post.
        return inferred != ColumnRole.Tag && Fields.Count > 0 && (_tags ??= ReadTags()).Contains(name) ? ColumnRole.Tag : null;
    }

    private HashSet<string> ReadTags()
    {
        var tags = new HashSet<string>();
        foreach (FieldEntry entry in Fields.SelectMany(entries => entries))
        {
            LabelMatcher[] matchers = [LabelMatcher.OneOf(LabelNames.MetricName, [entry.MetricName]), open.Databases.MatcherOf(database)];
            ISeriesSource series = entry.Types is [FieldType.Text] ? open.Data.TypedSeries : open.Data.Series;
            tags.UnionWith(series.LabelNames(new SeriesSelection(matchers, TimeRange.All), cancellationToken));
        }

        tags.Remove(SchemaNames.DatabaseLabel);
        return tags;
    }
}
