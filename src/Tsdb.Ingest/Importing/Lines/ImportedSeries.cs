using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.Importing.Lines;

/// <summary>
/// Resolves the series of imported lines. Cached series are looked up by their raw text; otherwise the labels are added one by one, and the request's extra
/// labels override those of the same name. Not thread-safe; reused across requests.
/// </summary>
/// <param name="sink">Counts look-ups.</param>
/// <param name="limits">The label limits.</param>
/// <param name="cache">This format's series cache, keyed by raw text.</param>
internal sealed class ImportedSeries(SampleSink sink, SeriesLimits limits, SeriesHandleCache cache) : ILabelReceiver
{
    private readonly LabelChecker _labels = new(limits);
    private (byte[] Name, byte[] Value)[] _extra = [];
    private byte[] _extraScope = [];
    private byte[] _database = [];
    private byte[] _defaultPolicy = [];
    private byte _variant;
    private SeriesHandleCursor _cursor;

    /// <summary>Distinguishes series with identical text whose meaning depends on earlier lines; initially 0.</summary>
    public byte Variant
    {
        get => _variant;
        set
        {
            if (_variant != value)
            {
                _variant = value;
                cache.Scope = KeyDigest.ScopeOf(value == 0 ? _extraScope : [.. _extraScope, CanonicalLabels.Terminator, CanonicalLabels.Terminator, value]);
            }
        }
    }

    /// <summary>Starts a request.</summary>
    public void Begin(ImportRequest request)
    {
        _cursor = default;
        _extraScope = [];
        _extra = [];
        _database = Encoding.UTF8.GetBytes(request.Destination?.Database ?? "");
        _defaultPolicy = string.IsNullOrEmpty(request.RetentionPolicy) ? Encoding.UTF8.GetBytes(request.Destination?.Policy ?? "") : [];
        if (request.ExtraLabels.Count > 0 || request.Destination is not null)
        {
            IEnumerable<Label> labels = request.ExtraLabels.Union(DestinationOf(request));
            _extra = [.. labels.Select(label => (Encoding.UTF8.GetBytes(label.Name), Encoding.UTF8.GetBytes(label.Value)))];

            // A label never contains the terminator, which is invalid UTF-8.
            _extraScope = [.. _extra.SelectMany(label => (byte[])[CanonicalLabels.Terminator, .. label.Name, CanonicalLabels.Terminator, .. label.Value])];
            _extraScope = [.. _database, .. _defaultPolicy, .. _extraScope];
        }

        cache.Scope = KeyDigest.ScopeOf(_extraScope);
        _variant = 0;
    }

    /// <summary>Ends a request; an idle reader must not keep a generation of the cache alive.</summary>
    public void End() => _cursor = default;

    /// <summary>Matches the start of the text against the predicted next series, without scanning for the end of the key.</summary>
    /// <param name="text">Text that may start with a series key.</param>
    /// <param name="stop">The byte that must follow the key.</param>
    /// <param name="length">The key length.</param>
    /// <param name="handle">The series.</param>
    public bool TryFindNext(ReadOnlySpan<byte> text, byte stop, out int length, out SeriesHandle handle) =>
        cache.TryFindNext(text, stop, ref _cursor, out length, out handle);

    /// <summary>Looks up a series by its raw text.</summary>
    public bool TryFind(ReadOnlySpan<byte> name, out SeriesHandle handle) => cache.TryFind(name, ref _cursor, out handle);

    /// <summary>Starts the label set of an uncached series.</summary>
    public void BeginLabels() => _labels.Begin();

    /// <summary>Adds a label, unless an extra label of the request overrides it.</summary>
    public SeriesFault AddLabel(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        // As in line protocol: series that differ only in this label must not merge.
        if (_database.Length > 0 && name.SequenceEqual("db"u8) && !value.SequenceEqual(_database))
        {
            return _labels.Add("exported_db"u8, value);
        }

        // Only a policy that the request names replaces that of a series. With a default policy, the label is reported as a duplicate.
        if (_defaultPolicy.Length > 0 && name.SequenceEqual("__rp__"u8) && !value.SequenceEqual(_defaultPolicy))
        {
            return _labels.Add(name, value);
        }

        foreach ((byte[] extra, _) in _extra)
        {
            if (name.SequenceEqual(extra))
            {
                return SeriesFault.None;
            }
        }

        return _labels.Add(name, value);
    }

    /// <summary>Ends the labels of a series.</summary>
    /// <param name="canonical">All of them, in canonical form, valid until the next series begins.</param>
    public SeriesFault EndLabels(out ReadOnlySpan<byte> canonical)
    {
        canonical = [];
        foreach ((byte[] name, byte[] value) in _extra)
        {
            SeriesFault fault = _labels.Add(name, value);
            if (fault != SeriesFault.None)
            {
                return fault;
            }
        }

        return _labels.Finish(out canonical);
    }

    /// <summary>Finds or creates the series for the added labels, and caches it under its raw text.</summary>
    public SeriesFault Resolve(ReadOnlySpan<byte> name, out SeriesHandle handle)
    {
        handle = default;
        SeriesFault fault = EndLabels(out ReadOnlySpan<byte> canonical);
        fault = fault == SeriesFault.None ? sink.Resolve(canonical, out handle) : fault;
        if (fault == SeriesFault.None)
        {
            cache.Add(name, handle);
            sink.Tally.SeriesLookups++;
        }

        return fault;
    }

    /// <summary>Formats the message for a fault.</summary>
    public string Reason(SeriesFault fault) => fault == SeriesFault.InvalidUtf8 ? $"{sink.Reason(fault)}; {ImportText.EncodingRemedy}" : sink.Reason(fault);

    private static IEnumerable<Label> DestinationOf(ImportRequest request)
    {
        if (request.Destination is { Database: { Length: > 0 } database })
        {
            yield return new Label(SchemaNames.DatabaseLabel, database);
        }

        if (request.Destination is { Policy: var policy } && (policy.Length > 0 || !string.IsNullOrEmpty(request.RetentionPolicy)))
        {
            yield return new Label(SchemaNames.PolicyLabel, policy);
        }
    }
}
