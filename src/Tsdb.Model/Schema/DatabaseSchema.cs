using System.Collections.Immutable;

namespace Tsdb.Model.Schema;

/// <summary>The schema of one database. Immutable.</summary>
internal sealed record DatabaseSchema
{
    private static readonly ImmutableSortedDictionary<string, FieldEntry> NoFields =
        ImmutableSortedDictionary.Create<string, FieldEntry>(StringComparer.Ordinal);

    public static DatabaseSchema Empty { get; } = new();

    /// <summary>The fields by measurement and name.</summary>
    public ImmutableDictionary<string, ImmutableSortedDictionary<string, FieldEntry>> Measurements { get; private init; } = [];

    /// <summary>The field that owns each metric name.</summary>
    public ImmutableDictionary<string, FieldEntry> Owners { get; private init; } = [];

    /// <summary>By measurement.</summary>
    public ImmutableDictionary<string, DatabaseTagEntry> DatabaseTags { get; private init; } = [];

    public ImmutableDictionary<string, ContinuousQueryEntry> ContinuousQueries { get; private init; } = [];

    /// <summary>By ID.</summary>
    public ImmutableDictionary<string, DashboardEntry> Dashboards { get; private init; } = [];

    /// <summary>The stored policies; see <see cref="Policies"/>.</summary>
    public ImmutableDictionary<string, PolicyEntry> DeclaredPolicies { get; private init; } = [];

    /// <summary>The policies in order of creation; <see cref="PolicyEntry.Autogen"/> if none is declared.</summary>
    public IReadOnlyList<PolicyEntry> Policies =>
        DeclaredPolicies.IsEmpty ? [PolicyEntry.Autogen] : [.. DeclaredPolicies.Values.OrderBy(policy => policy.Position)];

    /// <summary>Every stored entry.</summary>
    public IEnumerable<SchemaEntry> Entries =>
        Measurements.Values.SelectMany(fields => fields.Values).Concat<SchemaEntry>(DatabaseTags.Values).Concat(DeclaredPolicies.Values)
            .Concat(ContinuousQueries.Values).Concat(Dashboards.Values);

    public ImmutableSortedDictionary<string, FieldEntry> FieldsOf(string measurement) => Measurements.GetValueOrDefault(measurement, NoFields);

    /// <summary>Returns the policy label for a request: that of the named policy if it is declared, or else that of the default policy.</summary>
    public string PolicyLabel(string? policy) =>
        DeclaredPolicies.IsEmpty ? "" : (DeclaredPolicies.GetValueOrDefault(policy ?? "") ?? Policies.FirstOrDefault(other => other.IsDefault))?.Label ?? "";

    /// <summary>Adds or replaces an entry.</summary>
    public DatabaseSchema With(SchemaEntry entry) => entry switch
    {
        FieldEntry field => this with
        {
            Measurements = Measurements.SetItem(field.Measurement, FieldsOf(field.Measurement).SetItem(field.Name, field)),
            Owners = field.OwnsMetricName ? Owners.SetItem(field.MetricName, field) : OwnersWithout(field),
        },
        DatabaseTagEntry tag => this with { DatabaseTags = DatabaseTags.SetItem(tag.Measurement, tag) },
        PolicyEntry policy => this with { DeclaredPolicies = DeclaredPolicies.SetItem(policy.Name, policy) },
        DashboardEntry dashboard => this with { Dashboards = Dashboards.SetItem(dashboard.Id, dashboard) },
        _ => this with { ContinuousQueries = ContinuousQueries.SetItem(((ContinuousQueryEntry)entry).Name, (ContinuousQueryEntry)entry) },
    };

    /// <summary>Removes the entry of the same kind and names, if there is one.</summary>
    public DatabaseSchema Without(SchemaEntry entry) => entry switch
    {
        FieldEntry field => this with
        {
            Measurements = FieldsOf(field.Measurement).Remove(field.Name) is { IsEmpty: false } rest
                ? Measurements.SetItem(field.Measurement, rest)
                : Measurements.Remove(field.Measurement),
            Owners = OwnersWithout(field),
        },
        DatabaseTagEntry tag => this with { DatabaseTags = DatabaseTags.Remove(tag.Measurement) },
        PolicyEntry policy => this with { DeclaredPolicies = DeclaredPolicies.Remove(policy.Name) },
        DashboardEntry dashboard => this with { Dashboards = Dashboards.Remove(dashboard.Id) },
        _ => this with { ContinuousQueries = ContinuousQueries.Remove(((ContinuousQueryEntry)entry).Name) },
    };

    /// <summary>Returns the entry of a field once it has been written with a type: the present entry itself if that changes nothing.</summary>
    public FieldEntry Describe(string measurement, string field, FieldType type)
    {
        FieldEntry entry = FieldsOf(measurement).GetValueOrDefault(field) ?? new FieldEntry(measurement, field, [], OwnsMetricName: false);
        bool isFirstNumber = type != FieldType.Text && entry.Types.All(known => known == FieldType.Text);
        return entry.Types.Contains(type)
            ? entry
            : entry with { Types = entry.Types.Add(type), OwnsMetricName = isFirstNumber ? !Owners.ContainsKey(entry.MetricName) : entry.OwnsMetricName };
    }

    private ImmutableDictionary<string, FieldEntry> OwnersWithout(FieldEntry field) =>
        Owners.GetValueOrDefault(field.MetricName) is { } owner && (owner.Measurement, owner.Name) == (field.Measurement, field.Name)
            ? Owners.Remove(field.MetricName)
            : Owners;
}
