using System.Text;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Lines;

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
    private bool _isUnifiedDefault;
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
                byte[] key = _labels.Request.Key;
                cache.Scope = KeyDigest.ScopeOf(value == 0 ? key : [.. key, CanonicalLabels.Terminator, CanonicalLabels.Terminator, value]);
            }
        }
    }

    /// <summary>Starts a request.</summary>
    public void Begin(ImportRequest request)
    {
        _cursor = default;
        _isUnifiedDefault = request.Databases is { IsUnified: true } && string.IsNullOrEmpty(request.Resolved?.Label);
        _labels.Request = request.Labels ?? (request is { ExtraLabels.Count: 0, Resolved: null } ? RequestLabels.None : new RequestLabels(
            request.ExtraLabels, request.Resolved?.Label ?? "", request.Resolved?.PolicyLabel ?? "", !string.IsNullOrEmpty(request.RetentionPolicy)));
        cache.Scope = _labels.Request.Scope;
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
    /// <remarks>The export of an older directory has <c>db="tsdb"</c>. Without that label, later writes to the default database continue its series.</remarks>
    public SeriesFault AddLabel(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        bool namesDefault = _isUnifiedDefault && Ascii.Equals(name, SchemaNames.DatabaseLabel) && Ascii.Equals(value, SchemaNames.DefaultDatabase);
        return namesDefault ? SeriesFault.None : _labels.Add(name, value);
    }

    /// <summary>Ends the labels of a series.</summary>
    /// <param name="canonical">All of them, in canonical form, valid until the next series begins.</param>
    public SeriesFault EndLabels(out ReadOnlySpan<byte> canonical) => _labels.Finish(out canonical);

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
}
