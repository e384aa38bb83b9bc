using System.Buffers;
using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Importing.Lines;

/// <summary>
/// Finds the series of imported lines. A known one is found by the bytes that name it in its line; the labels of another are added one by one, and those that
/// the request adds to each series stand in for its own of the same names. Not thread-safe; reused from request to request.
/// </summary>
/// <param name="sink">Counts look-ups.</param>
/// <param name="limits">What is allowed.</param>
/// <param name="cache">Series known by their bytes, of this format alone.</param>
internal sealed class ImportedSeries(SampleSink sink, SeriesLimits limits, SeriesHandleCache cache)
{
    private readonly LabelChecker _labels = new(limits);
    private readonly ArrayBufferWriter<byte> _key = new(256);
    private (byte[] Name, byte[] Value)[] _extra = [];
    private byte[] _extraScope = [];
    private byte[] _scope = []; // follows the bytes of a line in the cache's keys: what else decides which series they name
    private byte _variant;
    private SeriesHandleCursor _cursor;

    /// <summary>Which of several series the same bytes name, where that depends on lines before; 0 at first.</summary>
    public byte Variant
    {
        get => _variant;
        set
        {
            if (_variant != value)
            {
                _variant = value;
                _scope = value == 0 ? _extraScope : [.. _extraScope, CanonicalLabels.Terminator, CanonicalLabels.Terminator, value];
            }
        }
    }

    /// <summary>Begins a request.</summary>
    public void Begin(ImportRequest request)
    {
        _cursor = default;
        _extraScope = [];
        _extra = [];
        if (request.ExtraLabels.Count > 0)
        {
            _extra = [.. request.ExtraLabels.Select(label => (Encoding.UTF8.GetBytes(label.Name), Encoding.UTF8.GetBytes(label.Value)))];

            // No text that is cached holds the terminator, which is not UTF-8.
            _extraScope = [.. _extra.SelectMany(label => (byte[])[CanonicalLabels.Terminator, .. label.Name, CanonicalLabels.Terminator, .. label.Value])];
        }

        _scope = _extraScope;
        _variant = 0;
    }

    /// <summary>Ends a request; an idle reader must not keep a generation of the cache alive.</summary>
    public void End() => _cursor = default;

    /// <summary>Finds the series at the start of a text, without looking for its end, when it is the one that followed the last one before.</summary>
    /// <param name="text">Begins with the bytes that name a series, perhaps.</param>
    /// <param name="stop">What must follow them.</param>
    /// <param name="length">How many they are.</param>
    /// <param name="handle">The series.</param>
    public bool TryFindNext(ReadOnlySpan<byte> text, byte stop, out int length, out SeriesHandle handle) =>
        cache.TryFindNext(text, _scope, stop, ref _cursor, out length, out handle);

    /// <summary>Finds the series that was called so before.</summary>
    public bool TryFind(ReadOnlySpan<byte> name, out SeriesHandle handle) => cache.TryFind(KeyOf(name), ref _cursor, out handle);

    /// <summary>Begins the labels of a series that is not known.</summary>
    public void BeginLabels() => _labels.Begin();

    /// <summary>Adds one of them; one that the request sets for all series is passed over.</summary>
    public SeriesFault AddLabel(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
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

    /// <summary>Finds or creates the series with the labels added, and remembers what it is called.</summary>
    public SeriesFault Resolve(ReadOnlySpan<byte> name, out SeriesHandle handle)
    {
        handle = default;
        SeriesFault fault = EndLabels(out ReadOnlySpan<byte> canonical);
        fault = fault == SeriesFault.None ? sink.Resolve(canonical, out handle) : fault;
        if (fault == SeriesFault.None)
        {
            cache.Add(KeyOf(name), handle);
            sink.Tally.SeriesLookups++;
        }

        return fault;
    }

    /// <summary>Words a fault.</summary>
    public string Reason(SeriesFault fault) => fault == SeriesFault.InvalidUtf8 ? $"{sink.Reason(fault)}; {ImportText.EncodingRemedy}" : sink.Reason(fault);

    private ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> name)
    {
        if (_scope.Length == 0)
        {
            return name;
        }

        _key.ResetWrittenCount();
        _key.Write(name);
        _key.Write(_scope);
        return _key.WrittenSpan;
    }
}
