using System.Collections.Immutable;

namespace Tsdb.Model.Schema;

/// <summary>The schema of one database. Immutable.</summary>
internal sealed record DatabaseSchema
{
    private static readonly ImmutableSortedDictionary<string, FieldEntry> NoFields =
        ImmutableSortedDictionary.Create<string, FieldEntry>(StringComparer.Ordinal);

    public static DatabaseSchema Empty { get; } = new();

    /// <summary>The entry behind <see cref="IsSeparate"/>. No measurement has an empty name, so earlier releases keep and ignore it.</summary>
    public static DatabaseTagEntry SeparationMarker { get; } = new("", SchemaNames.DatabaseLabel);

    /// <summary>True if the database's series carry its name in a label even where the other databases share their series.</summary>
    public bool IsSeparate => DatabaseTags.ContainsKey(SeparationMarker.Measurement);

    /// <summary>The fields by measurement and name.</summary>
    public ImmutableDictionary<string, ImmutableSortedDictionary<string, FieldEntry>> Measurements { get; private init; } = [];

    /// <summary>The field that owns each metric name.</summary>
    public ImmutableDictionary<string, FieldEntry> Owners { get; private init; } = [];

    /// <summary>By measurement.</summary>
    public ImmutableDictionary<string, DatabaseTagEntry> DatabaseTags { get; private init; } = [];

    /// <summary>By measurement.</summary>
    public ImmutableDictionary<string, ImmutableHashSet<TagEntry>> Tags { get; private init; } = [];

    /// <summary>True if the database has measurements of an earlier release, whose tags only the index shows so far.</summary>
    public bool LacksTags => !Measurements.IsEmpty && !Has(TagEntry.AllRecorded);

    /// <summary>By measurement.</summary>
    public ImmutableDictionary<string, MappingEntry> Mappings { get; private init; } = [];

    /// <summary>By measurement.</summary>
    public ImmutableDictionary<string, DuplicatesEntry> Duplicates
    {
        get;
        private init => (field, HasRules) = (value, value.Values.Any(entry => entry.Rule is not (null or TsdbDuplicates.Overwrite)));
    } = [];

    /// <summary>True if a table's rule differs from that of line protocol.</summary>
    public bool HasRules { get; private init; }

    public ImmutableDictionary<string, ContinuousQueryEntry> ContinuousQueries { get; private init; } = [];

    /// <summary>By ID.</summary>
    public ImmutableDictionary<string, DashboardEntry> Dashboards { get; private init; } = [];

    /// <summary>The stored policies, by key.</summary>
    public ImmutableDictionary<string, PolicyEntry> DeclaredPolicies
    {
        get;
        private init
        {
            field = value;
            Policies = value.IsEmpty ? [PolicyEntry.Autogen] : [.. value.Values.OrderBy(policy => policy.Position).ThenBy(p => p.Key, StringComparer.Ordinal)];
        }
    } = [];

    /// <summary>The policies of all owners in order of creation; <see cref="PolicyEntry.Autogen"/> if none is declared.</summary>
    public ImmutableArray<PolicyEntry> Policies { get; private init; } = [PolicyEntry.Autogen];

    /// <summary>Every stored entry.</summary>
    public IEnumerable<SchemaEntry> Entries =>
        Measurements.Values.SelectMany(fields => fields.Values).Concat<SchemaEntry>(DatabaseTags.Values).Concat(DeclaredPolicies.Values)
            .Concat(ContinuousQueries.Values).Concat(Dashboards.Values).Concat(Tags.Values.SelectMany(tags => tags)).Concat(Mappings.Values)
            .Concat(Duplicates.Values);

    public ImmutableSortedDictionary<string, FieldEntry> FieldsOf(string measurement) => Measurements.GetValueOrDefault(measurement, NoFields);

    public ImmutableHashSet<TagEntry> TagsOf(string measurement) => Tags.GetValueOrDefault(measurement, []);

    public bool Has(TagEntry tag) => TagsOf(tag.Measurement).Contains(tag);

    /// <summary>Returns the measurements that have a field with a metric name, whether or not it owns that name.</summary>
    public IEnumerable<string> MeasurementsWith(string metricName) =>
        from split in SchemaNames.Splits(metricName).Append((Measurement: metricName, Field: SchemaNames.ValueField))
        where FieldsOf(split.Measurement).ContainsKey(split.Field)
        select split.Measurement;

    public bool DeclaresPolicies(string owner) => DeclaredPolicies.Values.Any(policy => policy.Owner == owner);

    /// <summary>Returns an owner's policies, and then those without an owner. A request that names no database reaches those of every owner.</summary>
    public ImmutableArray<PolicyEntry> PoliciesOf(string owner) => Policies.All(policy => policy.Owner.Length == 0) ? Policies : VisibleTo(owner);

    /// <summary>Returns the policy of a name, or the default policy if the name is null or empty; null if there is none.</summary>
    public PolicyEntry? FindPolicy(string owner, string? name)
    {
        foreach (PolicyEntry policy in PoliciesOf(owner))
        {
            if (string.IsNullOrEmpty(name) ? policy.IsDefault : policy.Name == name)
            {
                return policy;
            }
        }

        return null;
    }

    /// <summary>Returns true if a writer may add a policy: it replaces none, takes no data from another, and does not change the default.</summary>
    public bool Admits(PolicyEntry policy) => !DeclaredPolicies.ContainsKey(policy.Key)
        && !(policy.IsBase && (DeclaresPolicies(policy.Owner) || (policy.Data == BaseData.Own && !Measurements.IsEmpty)))
        && !(policy.IsDefault && DeclaredPolicies.Values.Any(other => other.IsDefault && other.Owner == policy.Owner));

    /// <summary>Adds or replaces an entry.</summary>
    public DatabaseSchema With(SchemaEntry entry) => entry switch
    {
        FieldEntry field => this with
        {
            Measurements = Measurements.SetItem(field.Measurement, FieldsOf(field.Measurement).SetItem(field.Name, field)),
            Owners = field.OwnsMetricName ? Owners.SetItem(field.MetricName, field) : OwnersWithout(field),
        },
        DatabaseTagEntry tag => this with { DatabaseTags = DatabaseTags.SetItem(tag.Measurement, tag) },
        TagEntry tag => this with { Tags = Tags.SetItem(tag.Measurement, TagsOf(tag.Measurement).Add(tag)) },
        MappingEntry mapping => this with { Mappings = Mappings.SetItem(mapping.Measurement, mapping) },
        DuplicatesEntry rule => this with { Duplicates = Duplicates.SetItem(rule.Measurement, rule) },
        PolicyEntry policy => this with { DeclaredPolicies = DeclaredPolicies.SetItem(policy.Key, policy) },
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
        TagEntry tag => this with
        {
            Tags = TagsOf(tag.Measurement).Remove(tag) is { IsEmpty: false } rest ? Tags.SetItem(tag.Measurement, rest) : Tags.Remove(tag.Measurement),
        },
        MappingEntry mapping => this with { Mappings = Mappings.Remove(mapping.Measurement) },
        DuplicatesEntry rule => this with { Duplicates = Duplicates.Remove(rule.Measurement) },
        PolicyEntry policy => this with { DeclaredPolicies = DeclaredPolicies.Remove(policy.Key) },
        DashboardEntry dashboard => this with { Dashboards = Dashboards.Remove(dashboard.Id) },
        _ => this with { ContinuousQueries = ContinuousQueries.Remove(((ContinuousQueryEntry)entry).Name) },
    };

    /// <summary>Returns the entry of a field once it has been written with a type: the present entry itself if that changes nothing.</summary>
    public FieldEntry Describe(string measurement, string field, FieldType type, params IEnumerable<TypePeriod> periods)
    {
        FieldEntry entry = FieldsOf(measurement).GetValueOrDefault(field) ?? new FieldEntry(measurement, field, [], OwnsMetricName: false);
        entry = periods.Where(period => period.Type == type).Aggregate(entry, (before, period) => before.With(period));
        bool isFirstNumber = type != FieldType.Text && entry.Types.All(known => known == FieldType.Text);
        return entry.Types.Contains(type)
            ? entry
            : entry with { Types = entry.Types.Add(type), OwnsMetricName = isFirstNumber ? !Owners.ContainsKey(entry.MetricName) : entry.OwnsMetricName };
    }

    private ImmutableArray<PolicyEntry> VisibleTo(string owner)
    {
        ILookup<string, PolicyEntry> owned = Policies.ToLookup(policy => policy.Owner);
        PolicyEntry[] visible =
            [.. owned[owner].Concat(owned[""]).DefaultIfEmpty(PolicyEntry.Autogen).Concat(owner.Length == 0 ? Policies : []).DistinctBy(policy => policy.Name)];
        PolicyEntry? chosen = Array.Find(visible, policy => policy.IsDefault);
        return [.. visible.Select(policy => policy with { IsDefault = policy == chosen })];
    }

    // While a replica replays older records over newer ones, two fields can claim a name.
    private ImmutableDictionary<string, FieldEntry> OwnersWithout(FieldEntry field) =>
        SchemaNames.Splits(field.MetricName).Append((field.MetricName, SchemaNames.ValueField)).Where(names => names != (field.Measurement, field.Name))
            .Select(names => FieldsOf(names.Item1).GetValueOrDefault(names.Item2)).FirstOrDefault(other => other is { OwnsMetricName: true }) is { } owner
            ? Owners.SetItem(field.MetricName, owner)
            : Owners.Remove(field.MetricName);
}
