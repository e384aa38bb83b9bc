using Tsdb.InfluxQL.Statements;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Values;

namespace Tsdb.Embedded.Forwarding;

/// <summary>How a series is spelled in the lossless export format, according to one state of the catalog. Immutable.</summary>
internal sealed class SeriesLayout
{
    private readonly DatabaseSchema _schema;
    private readonly string _catalog;
    private readonly bool _hasSharedDatabaseTag;
    private readonly (TimeRange Range, FieldType Type)[] _types = [];

    public SeriesLayout(ForwardedSeries series, ForwardedData data)
    {
        LabelSet labels = series.Labels;
        _catalog = data.DatabaseOf(labels);
        _schema = data.Tenant.Schema.Read(_catalog);
        Policy = labels[SchemaNames.PolicyLabel];
        FieldEntry? field = FieldOf(series, _schema);
        bool namesDatabase = _catalog.Length > 0 && LineSyntax.IsContextName(_catalog); // any other name arrives as a label

        // Where databases share their series, db is an ordinary tag. In a line without a database, the target would take it for the database.
        _hasSharedDatabaseTag = field is not null && _catalog.Length == 0 && labels[SchemaNames.DatabaseLabel].Length > 0 && !data.KeepsNames;
        string unnamed = _hasSharedDatabaseTag ? SchemaNames.DefaultDatabase : "";
        Database = namesDatabase ? _catalog : unnamed;
        IEnumerable<Label> own = labels.Where(label => label.Name != SchemaNames.PolicyLabel && (label.Name != SchemaNames.DatabaseLabel || !namesDatabase));
        Label[] sent = [.. own.Select(label => AtTarget(label, field, data)).UnionBy(data.AddedLabels, label => label.Name)];
        CommentLabels = LabelSet.Of([.. sent.Select(label => (label.Name, label.Value))]);
        if (field is null)
        {
            return;
        }

        string? renamed = Database == _catalog ? _schema.DatabaseTags.GetValueOrDefault(field.Measurement)?.Label : null;
        if (Database.Length == 0 && renamed is not null)
        {
            Database = SchemaNames.DefaultDatabase; // without a name, a target with an older directory would take the tag db for the database
        }

        Label[] tags = [.. sent.Where(label => label.Name is not (LabelNames.MetricName or SchemaNames.FieldLabel))
            .Select(label => label.Name == renamed ? label with { Name = SchemaNames.DatabaseLabel } : label).OrderBy(tag => tag.Name, StringComparer.Ordinal)];
        if (LineText.CheckedKey(field.Measurement, tags) is (string key, true) && LineSyntax.IsKey(field.Name))
        {
            (RowKey, Field) = (key, field.Name);
            FieldKey = System.Text.Encoding.UTF8.GetBytes($"{LineSyntax.EscapeName(data.NameAtTarget(field.Name))}=");
            LacksMetricName = !series.IsTyped && !field.OwnsMetricName;
            HasIntegers = field.Types.Any(type => type.IsInteger);
            SharesTypedSeries = field.SharesTypedSeries;
            _types = [.. field.FloatTypesOverTime(Policy).Select(part => (part.Range, part.Types.Aggregate(FieldType.None, FieldTypes.Combine)))];
        }
    }

    /// <summary>The database that a comment names; empty for none.</summary>
    public string Database { get; }

    /// <summary>The value of the policy label.</summary>
    public string Policy { get; }

    /// <summary>The labels in a sample comment.</summary>
    public LabelSet CommentLabels { get; }

    /// <summary>The measurement and tags of its lines; null if it is no field, or no line can express it.</summary>
    public string? RowKey { get; }

    /// <summary>The name of its field at the site.</summary>
    public string Field { get; } = "";

    /// <summary>The field in a line, up to its value.</summary>
    public byte[] FieldKey { get; } = [];

    /// <summary>True for a number whose metric name another field owns.</summary>
    public bool LacksMetricName { get; }

    /// <summary>True if a wide float may have an exact copy.</summary>
    public bool HasIntegers { get; }

    /// <inheritdoc cref="FieldEntry.SharesTypedSeries"/>
    public bool SharesTypedSeries { get; }

    public bool IsCurrent(ForwardedData data) => ReferenceEquals(_schema, data.Tenant.Schema.Read(_catalog));

    /// <summary>Returns the type of its floats at a time; none if the catalog has none.</summary>
    public FieldType TypeAt(long timeNs)
    {
        foreach ((TimeRange range, FieldType type) in _types)
        {
            if (timeNs <= range.MaxTimeNs)
            {
                return type;
            }
        }

        return FieldType.None;
    }

    /// <summary>Returns the lines that select its database and policy, and that define them where the target lacks them.</summary>
    public string Heading()
    {
        // The first policy that a new database sees becomes its base policy, so that one is always named.
        PolicyEntry[] policies = LineExport.InOrder(_schema.Policies);
        string first = policies is [{ IsBase: true } found, ..] ? found.Name : PolicyEntry.UnassignedName;
        string definitions = Database.Length > 0 && !_hasSharedDatabaseTag && policies.Length > 1 ? LineExport.Define(Database, policies) : "";
        string database = Database.Length > 0 ? $"# CONTEXT-DATABASE:{Database}\n" : "";
        string policy = Policy.Length > 0 ? $"# CONTEXT-RETENTION-POLICY:{Policy}\n" : "";
        return $"{definitions}{database}# CONTEXT-RETENTION-POLICY:{first}\n{policy}";
    }

    // A field that is renamed also gives its series another metric name.
    private static Label AtTarget(Label label, FieldEntry? field, ForwardedData data) => label.Name switch
    {
        LabelNames.MetricName when field is not null && data.NameAtTarget(field.Name) is var name && name != field.Name =>
            label with { Value = SchemaNames.MetricName(field.Measurement, name) },
        SchemaNames.FieldLabel when field is not null => label with { Value = data.NameAtTarget(field.Name) },
        _ => label with { Name = data.NameAtTarget(label.Name) },
    };

    // A metric that no field owns stays a metric at the target. So does a series whose labels contradict the catalog.
    private static FieldEntry? FieldOf(ForwardedSeries series, DatabaseSchema schema)
    {
        (string metric, string name) = (series.Labels.MetricName, series.Labels[SchemaNames.FieldLabel]);
        if (name.Length == 0)
        {
            return schema.Owners.GetValueOrDefault(metric);
        }

        string measurement = SchemaNames.MeasurementOf(metric, name);
        FieldEntry? listed = schema.FieldsOf(measurement).GetValueOrDefault(name);
        if (series.IsTyped)
        {
            return listed ?? new FieldEntry(measurement, name, [], OwnsMetricName: false);
        }

        return listed is { OwnsMetricName: false } ? listed : null;
    }
}
