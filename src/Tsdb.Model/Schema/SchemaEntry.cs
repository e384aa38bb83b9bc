namespace Tsdb.Model.Schema;

/// <summary>An entry of a database's schema. It replaces an earlier entry of the same kind and names.</summary>
internal abstract record SchemaEntry;

/// <summary>The label, such as <c>exported_db</c>, that holds a measurement's tag <c>db</c>.</summary>
internal sealed record DatabaseTagEntry(string Measurement, string Label) : SchemaEntry;

/// <summary>A tag that a measurement has had. It stays a column in SQL when its last row is gone.</summary>
/// <param name="Measurement">The measurement.</param>
/// <param name="Policy">The value of the policy label.</param>
/// <param name="Label">The label that holds the tag.</param>
internal sealed record TagEntry(string Measurement, string Policy, string Label) : SchemaEntry
{
    /// <summary>Says that the database's tags are recorded, including those of the rows that earlier releases wrote.</summary>
    public static TagEntry AllRecorded { get; } = new("", "", "");
}

/// <summary>How the columns of imported tables become those of a measurement, as JSON.</summary>
internal sealed record MappingEntry(string Measurement, string Json) : SchemaEntry;

/// <summary>A table's own rule for rows with equal keys.</summary>
/// <param name="Measurement">The table.</param>
/// <param name="Rule">Null for none. The entry then says only that no release before 0.8.0 saved the table's mapping.</param>
internal sealed record DuplicatesEntry(string Measurement, TsdbDuplicates? Rule) : SchemaEntry;

/// <summary>A continuous query.</summary>
/// <param name="Name">The name.</param>
/// <param name="Text">The statement that created it.</param>
/// <param name="CompletedNs">The time of the last completed run; before the first one, the time of creation.</param>
internal sealed record ContinuousQueryEntry(string Name, string Text, long CompletedNs) : SchemaEntry;

/// <summary>A dashboard of the web UI. It belongs to the database without a name, which cannot be dropped.</summary>
/// <param name="Id">The name in its URL.</param>
/// <param name="Json">The dashboard.</param>
internal sealed record DashboardEntry(string Id, string Json) : SchemaEntry;
