using System.Buffers;
using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Registers the fields and tags of the mapper's current line in the catalog. Not thread-safe.</summary>
/// <remarks>New series mostly repeat known fields, so it remembers what it has registered and calls the catalog only for the rest.</remarks>
internal sealed class FieldRegistry(SeriesMapper mapper)
{
    private const int MaxRemembered = 2048;

    private readonly Dictionary<KeyDigest, (bool OwnsMetricName, TimeRange Coverage)> _registered = []; // by scope, measurement, key and kind
    private readonly HashSet<KeyDigest> _registeredTags = []; // by scope, measurement and the names of all labels
    private readonly ArrayBufferWriter<byte> _labelNames = new(128); // of the current line's series, each with a terminator
    private readonly ArrayBufferWriter<byte> _scratch = new(128);
    private ISchemaCatalog? _catalog;
    private bool _isDry;

    /// <summary>Starts a line for a tenant's catalog; null for none. A dry line registers nothing.</summary>
    public void Select(ISchemaCatalog? catalog, bool isDry)
    {
        _isDry = isDry;
        if (_catalog != catalog)
        {
            _catalog = catalog;
            _registered.Clear();
            _registeredTags.Clear();
        }

        _labelNames.ResetWrittenCount();
    }

    /// <summary>Returns true if a field owns its metric name, or would if it were registered now. Registers nothing.</summary>
    public bool Predict(ReadOnlySpan<byte> key, FieldKind kind)
    {
        if (kind >= FieldKind.String)
        {
            return false;
        }

        return _catalog is null || (_registered.TryGetValue(DigestOf(key, kind), out var known)
            ? known.OwnsMetricName
            : _catalog.ReadCached(mapper.Scope.Database)
                .Describe(Encoding.UTF8.GetString(mapper.Measurement), NameOf(key), TypeOf(kind)).OwnsMetricName);
    }

    /// <summary>Registers a field. Sets its lifetime, and whether it owns its metric name, which differs from the prediction if another was faster.</summary>
    public void Register(ReadOnlySpan<byte> key, ref FieldToken field, long timestampNs)
    {
        field.Lifetime = FieldLifetime.Always;
        if (_catalog is null || _isDry || field.Kind > FieldKind.String || field.IsUnlisted)
        {
            return;
        }

        KeyDigest digest = DigestOf(key, field.Kind);
        if (!_registered.TryGetValue(digest, out var known) || !known.Coverage.Contains(timestampNs))
        {
            string database = mapper.Scope.Database;
            ResolvedDatabase resolved = mapper.Scope.IsUnifiedDefault ? ResolvedDatabase.UnifiedDefault : ResolvedDatabase.OfLabel(database);
            resolved.DeclareFirstPolicy(_catalog);
            if (_catalog.ReadCached(database).Measurements.IsEmpty)
            {
                _catalog.RegisterTag(database, TagEntry.AllRecorded);
            }

            var period = TypePeriod.From(mapper.Scope.Policy, TypeOf(field.Kind), timestampNs);
            FieldEntry? entry = _catalog.Register(database, Encoding.UTF8.GetString(mapper.Measurement), NameOf(key), period.Type, period);
            if (_registered.Count == MaxRemembered)
            {
                _registered.Clear();
            }

            bool owns = field.Kind != FieldKind.String && (entry?.OwnsMetricName ?? field.OwnsMetricName);
            _registered[digest] = known = (owns, entry?.Coverage(period) ?? TimeRange.All);
        }

        field.OwnsMetricName = known.OwnsMetricName;
        field.Lifetime = known.Coverage == TimeRange.All ? FieldLifetime.Always
            : known.Coverage.Contains(TypePeriod.HourOf(timestampNs).MinTimeNs) ? FieldLifetime.ThisHour
            : FieldLifetime.ThisLine;
    }

    /// <summary>Notes the labels of one of the line's series, as they are stored, for <see cref="RegisterTags"/>.</summary>
    public void NoteLabels(ReadOnlySpan<byte> canonical)
    {
        while (!canonical.IsEmpty)
        {
            _labelNames.Write(CanonicalLabels.TakeFirst(ref canonical).Name);
            _labelNames.Write([CanonicalLabels.Terminator]);
        }
    }

    /// <summary>Registers the tags among the noted labels. Call after the fields are registered.</summary>
    public void RegisterTags()
    {
        KeyDigest digest = DigestOf(_labelNames.WrittenSpan, default);
        if (_catalog is null || _isDry || _registeredTags.Contains(digest))
        {
            return;
        }

        (string measurement, CacheScope scope) = (Encoding.UTF8.GetString(mapper.Measurement), mapper.Scope);
        foreach (Range name in _labelNames.WrittenSpan.Split(CanonicalLabels.Terminator))
        {
            string label = Encoding.UTF8.GetString(_labelNames.WrittenSpan[name]);
            bool isInternal = label is "" or LabelNames.MetricName or SchemaNames.FieldLabel or SchemaNames.PolicyLabel;
            if (!isInternal && (label != SchemaNames.DatabaseLabel || scope.Database.Length == 0))
            {
                _catalog.RegisterTag(scope.Database, new TagEntry(measurement, scope.Policy, label));
            }
        }

        if (_registeredTags.Count == MaxRemembered)
        {
            _registeredTags.Clear();
        }

        _registeredTags.Add(digest);
    }

    /// <summary>Applies the label that the measurement has for its tag <c>db</c>, and checks that the tag does not move the line.</summary>
    public LineFault ApplyDatabaseTag()
    {
        if (mapper.DatabaseTagValue is { IsEmpty: false } named && !DatabaseResolver.MayBeTag(_catalog, Encoding.UTF8.GetString(named)))
        {
            return LineFault.TagNamesDatabase;
        }

        bool isApplied = mapper.RenamedDatabaseTag.IsEmpty
            || _catalog?.ReadCached(mapper.Scope.Database).DatabaseTags.GetValueOrDefault(Encoding.UTF8.GetString(mapper.Measurement)) is not { } entry
            || mapper.TryRenameDatabaseTag(Encoding.UTF8.GetBytes(entry.Label));
        return isApplied ? LineFault.None : LineFault.TagHoldsDatabaseTag;
    }

    /// <summary>Records the label for the measurement's tag <c>db</c>, once a line needs it or restricts its choice.</summary>
    public void RegisterDatabaseTag()
    {
        if (!mapper.RenamedDatabaseTag.IsEmpty && !_isDry)
        {
            _catalog?.RegisterDatabaseTag(
                mapper.Scope.Database, Encoding.UTF8.GetString(mapper.Measurement), Encoding.UTF8.GetString(mapper.RenamedDatabaseTag));
        }
    }

    private static FieldType TypeOf(FieldKind kind) => kind switch
    {
        FieldKind.Float => FieldType.Float64,
        FieldKind.Integer => FieldType.Signed64,
        FieldKind.Unsigned => FieldType.Unsigned64,
        FieldKind.Boolean => FieldType.Bool,
        _ => FieldType.Text,
    };

    // The kind separates the two names, which contain no control characters.
    private KeyDigest DigestOf(ReadOnlySpan<byte> key, FieldKind kind)
    {
        _scratch.ResetWrittenCount();
        _scratch.Write(mapper.Measurement);
        _scratch.Write([(byte)kind]);
        _scratch.Write(key);
        return KeyDigest.Of(_scratch.WrittenSpan, mapper.Scope.Hash);
    }

    private string NameOf(ReadOnlySpan<byte> key)
    {
        _scratch.ResetWrittenCount();
        Escapes.AppendUnescaped(key, isMeasurement: false, _scratch);
        return Encoding.UTF8.GetString(_scratch.WrittenSpan);
    }
}
