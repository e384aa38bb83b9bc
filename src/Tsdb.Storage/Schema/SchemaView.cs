using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Schema;

/// <summary>One tenant's view of the schema catalogs. A subclass supplies their states, from this engine or from a cluster. Thread-safe.</summary>
/// <param name="tenant">The tenant.</param>
/// <param name="series">Its float series.</param>
internal abstract class SchemaView(TenantId tenant, ISeriesSource series) : ISchemaCatalog
{
    /// <inheritdoc/>
    public abstract string? LossWarning { get; }

    /// <inheritdoc/>
    public abstract bool MayLackMarkers { get; }

    /// <inheritdoc/>
    public long Generation => Cached.Of(tenant).Generation;

    /// <inheritdoc/>
    public IReadOnlyCollection<string> Databases => [.. ReadLatest().Of(tenant).Databases.Keys];

    /// <inheritdoc/>
    public IReadOnlyCollection<string> SeparateDatabases => CachedWhere(schema => schema.IsSeparate);

    /// <inheritdoc/>
    public IReadOnlyCollection<string> DatabasesLackingTags => CachedWhere(schema => schema.LacksTags);

    /// <summary>The tenant's float series.</summary>
    protected ISeriesSource Series => series;

    /// <summary>The state that writers use.</summary>
    protected abstract SchemaState Cached { get; }

    /// <inheritdoc/>
    public DatabaseSchema Read(string database) => ReadLatest().Of(tenant).Read(database);

    /// <inheritdoc/>
    public virtual Func<string, DatabaseSchema>? Freeze() => null;

    /// <inheritdoc/>
    public virtual ValueTask<long> BeginWriteAsync(CancellationToken cancellationToken) => new(Generation);

    /// <inheritdoc/>
    public DatabaseSchema ReadCached(string database) => Cached.Of(tenant).Read(database);

    /// <inheritdoc/>
    public bool PredatesPolicies(string database) => ReadCached(database) is { DeclaredPolicies.IsEmpty: true } schema
        && (!schema.Measurements.IsEmpty || (HasSeries(database) && Read(database).DeclaredPolicies.IsEmpty)); // another writer may have been faster

    /// <inheritdoc/>
    public abstract long OldestKeptNs(string database, string policyLabel);

    /// <inheritdoc/>
    public FieldEntry? Register(string database, string measurement, string field, FieldType type, TypePeriod? period = null, bool claimsName = true)
    {
        FieldEntry? known = ReadCached(database).FieldsOf(measurement).GetValueOrDefault(field);
        bool needsPeriod = period is not null && known?.Coverage(period.Value) is null;
        if (known is not null && known.Types.Contains(type) && !needsPeriod)
        {
            return known;
        }

        TypePeriod[] earlier = known is not null && needsPeriod ? [.. PeriodsOfStoredValues(database, known, period!.Value)] : [];
        if (earlier.Length > 0 && Read(database).FieldsOf(measurement).GetValueOrDefault(field) is { } latest && !ReferenceEquals(latest, known))
        {
            earlier = [.. PeriodsOfStoredValues(database, latest, period!.Value)]; // the values may have a period that another node has added
        }

        var wanted = new FieldEntry(measurement, field, [type, .. earlier.Select(own => own.Type).Distinct()], claimsName)
        {
            Periods = period is null ? [] : [period.Value, .. earlier],
        };
        return Register(new SchemaEdit(tenant, new SchemaChange(database, wanted))).Of(tenant).Read(database).FieldsOf(measurement).GetValueOrDefault(field);
    }

    /// <inheritdoc/>
    public void RegisterPolicy(string database, PolicyEntry policy) => Register(new SchemaEdit(tenant, new SchemaChange(database, policy)));

    /// <inheritdoc/>
    public void RegisterDatabaseTag(string database, string measurement, string label)
    {
        if (!ReadCached(database).DatabaseTags.ContainsKey(measurement))
        {
            Register(new SchemaEdit(tenant, new SchemaChange(database, new DatabaseTagEntry(measurement, label))));
        }
    }

    /// <inheritdoc/>
    public void RegisterTag(string database, TagEntry tag)
    {
        if (!ReadCached(database).Has(tag))
        {
            Register(new SchemaEdit(tenant, new SchemaChange(database, tag)));
        }
    }

    /// <inheritdoc/>
    public ValueTask ChangeAsync(IReadOnlyList<SchemaChange> changes, CancellationToken cancellationToken) =>
        ApplyAsync([.. changes.Select(change => new SchemaEdit(tenant, change))], cancellationToken);

    /// <inheritdoc/>
    public abstract ValueTask SaveAsync(CancellationToken cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask SaveAsync(long generation, CancellationToken cancellationToken) => SaveAsync(cancellationToken);

    /// <summary>Returns true if the tenant has samples of a database, or if an unreadable block may.</summary>
    protected virtual bool HasSeries(string database) =>
        MayHaveSamples(new SeriesSelection([new LabelMatcher(MatchType.Equal, SchemaNames.DatabaseLabel, database)], TimeRange.All));

    /// <summary>Returns a state with every acknowledged change.</summary>
    protected virtual SchemaState ReadLatest() => Cached;

    /// <summary>Applies <see cref="FieldRegistrar.Register"/> to <see cref="Cached"/>, and returns the result.</summary>
    protected abstract SchemaState Register(SchemaEdit wanted);

    /// <inheritdoc cref="ChangeAsync"/>
    protected abstract ValueTask ApplyAsync(SchemaEdit[] edits, CancellationToken cancellationToken);

    // Values outside of all periods have the field's earlier types. If a site sends integers for 10:00 and another has stored 21.5 at 10:30, the new period
    // of integers would claim that float. So the earlier types get a period there too.
    private IEnumerable<TypePeriod> PeriodsOfStoredValues(string database, FieldEntry field, TypePeriod added)
    {
        LabelMatcher[] matchers =
        [
            new(MatchType.Equal, LabelNames.MetricName, field.MetricName), new(MatchType.Equal, SchemaNames.DatabaseLabel, database),
            new(MatchType.Equal, SchemaNames.PolicyLabel, added.Policy), new(MatchType.Equal, SchemaNames.FieldLabel, field.OwnsMetricName ? "" : field.Name),
        ];
        return
            from part in field.FloatTypesOverTime(added.Policy)
            let range = part.Range.Intersect(added.Range)
            where !range.IsEmpty && !field.Periods.Any(period => period.Policy == added.Policy && period.Range.Contains(range.MinTimeNs))
            where part.Types.Any(type => type != added.Type) && HasSamples(new SeriesSelection(matchers, range))
            from type in part.Types.Except([added.Type])
            select added with { Type = type, Range = range };
    }

    // The index of a tiered block shows only that a chunk spans the range. What cannot be read counts as a sample.
    private bool HasSamples(SeriesSelection selection)
    {
        if (!MayHaveSamples(selection with { LabelsOnly = true }))
        {
            return false;
        }

        try
        {
            using ISeriesCursor cursor = series.Select(selection with { AsWritten = true, IncludesRetained = true }, CancellationToken.None);
            while (cursor.MoveNext())
            {
                if (cursor.Columns.MoveNext())
                {
                    return true;
                }
            }

            return false;
        }
        catch (TsdbException)
        {
            return true;
        }
    }

    private bool MayHaveSamples(SeriesSelection selection)
    {
        selection = selection with { Limit = 1, IncludesRetained = true, Notes = new ReadingNotes() };
        return series.LabelValues(LabelNames.MetricName, selection, CancellationToken.None).Count > 0 || selection.Notes.Warnings.Count > 0;
    }

    private string[] CachedWhere(Predicate<DatabaseSchema> holds) =>
        [.. Cached.Of(tenant).Databases.Where(entry => holds(entry.Value)).Select(entry => entry.Key)];
}
