using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Fields;

/// <summary>Reads the strings of a typed series, with their stored dictionaries if there are any, or else its exact integers.</summary>
/// <remarks>Among strings, an integer is null. Among integers, a string is the integer that it shadows, or else empty.</remarks>
internal sealed class OpaqueReader(BatchMemory memory, StatementContext context) : StoredReader(context)
{
    private const int MaxRunSamples = 1024;
    private const int MaxRunBytes = 64 << 10;

    private readonly ColumnBuffer _values = new(memory);
    private IHistogramReader? _samples; // null at the end
    private IOpaqueRunReader? _runs; // null if the source has only single samples
    private long[] _timesNs = [];

    private bool ReadsStrings => Field.Request.Type == FieldType.Text;

    public override void Open(SourceSeries series, StoredField field, ISeriesCursor cursor)
    {
        base.Open(series, field, cursor);
        _samples = cursor.Histograms;
        _runs = _samples.Runs;
    }

    protected override ReadOnlyMemory<long> NextRun(long fromNs)
    {
        if (_runs is null)
        {
            return CollectRun();
        }

        while (_runs.MoveNext(fromNs))
        {
            ReadOnlySpan<long> timesNs = _runs.TimestampsNs;
            CountRun(timesNs.Length);
            var run = new ColumnRun { Count = timesNs.Length, MinTimeNs = timesNs[0], MaxTimeNs = timesNs[^1] };
            if (Shortcut?.Invoke(Series, Field.Column, run, FieldType.None) != true)
            {
                timesNs.CopyTo(memory.Reserve(ref _timesNs, timesNs.Length));
                return _timesNs.AsMemory(0, timesNs.Length);
            }
        }

        return default;
    }

    protected override ColumnVector DecodeRun()
    {
        if (_runs is null)
        {
            return _values.Values;
        }

        OpaqueEntries stored = _runs.ReadValues();
        _values.Clear();
        if (ReadsStrings && _values.Strings.TryLoad(stored))
        {
            stored.Numbers.CopyTo(_values.Extend(stored.Numbers.Length, FieldType.Text));
            return _values.Values;
        }

        foreach (long number in stored.Numbers)
        {
            ReadOnlySpan<byte> entry = stored.EntryAt((int)number);
            Add(ShadowedIntegers.Visible(entry), ShadowedIntegers.Beneath(entry));
        }

        return _values.Values;
    }

    private ReadOnlyMemory<long> CollectRun()
    {
        _values.Clear();
        for (int count = 0, sizeBytes = 0; count < MaxRunSamples && sizeBytes < MaxRunBytes; count++)
        {
            if (_samples?.MoveNext() != true)
            {
                _samples = null;
                break;
            }

            memory.Reserve(ref _timesNs, count + 1, count)[count] = _samples.TimestampNs;
            sizeBytes += _samples.Encoded.Length;
            Add(_samples.Encoded, _samples.ShadowedInteger);
        }

        CountRun(_values.Count);
        return _timesNs.AsMemory(0, _values.Count);
    }

    private void Add(ReadOnlySpan<byte> encoded, ReadOnlySpan<byte> shadowed)
    {
        if (!ReadsStrings && !shadowed.IsEmpty)
        {
            _values.Add(OpaqueValue.Decode(shadowed));
        }
        else if (encoded.StartsWith(OpaqueValue.TextTag))
        {
            _values.Extend(1, FieldType.Text)[0] = _values.Strings.Add(ReadsStrings ? encoded[1..] : []);
        }
        else
        {
            _values.Add(ReadsStrings ? default : OpaqueValue.Decode(encoded));
        }
    }
}
