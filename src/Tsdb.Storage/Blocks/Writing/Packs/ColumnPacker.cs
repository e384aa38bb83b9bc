using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Writing.Columns;
using Tsdb.Storage.Records;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Blocks.Writing.Packs;

/// <summary>Collects one field of a pack, a row group at a time. Not thread-safe.</summary>
internal sealed class ColumnPacker(RowField stored)
{
    private readonly List<bool> _isPresent = []; // by row of the group
    private readonly List<double> _numbers = [];
    private readonly OpaqueSamples _opaque = new();
    private List<int>? _tagSets; // those that have a value; null while these are all so far
    private int _lastTagSet = -1;

    public int SeriesCount { get; private set; }

    public long SampleCount { get; private set; }

    /// <summary>Adds some rows of a column to the group.</summary>
    public void Add(RowColumn column, ReadOnlySpan<int> rows)
    {
        CollectionsMarshal.SetCount(_isPresent, _isPresent.Count + rows.Length);
        Span<bool> added = CollectionsMarshal.AsSpan(_isPresent)[^rows.Length..];
        ReadOnlySpan<bool> isPresent = column.IsPresent;
        for (int i = 0; i < rows.Length; i++)
        {
            added[i] = isPresent[rows[i]];
        }

        if (stored.IsTyped)
        {
            AddOpaque(column.Entries, rows, added);
        }
        else
        {
            AddNumbers(MemoryMarshal.Cast<long, double>(column.Bits), rows, added);
        }
    }

    /// <summary>Writes the values of the group, and begins the next.</summary>
    /// <param name="firstTagSet">The tag set of its first row.</param>
    /// <param name="rowCounts">The number of rows of each of its tag sets.</param>
    /// <param name="encoder">Encodes the values.</param>
    /// <param name="output">Receives the bytes.</param>
    public FrameEntry EndGroup(int firstTagSet, ReadOnlySpan<long> rowCounts, SealedColumnWriter encoder, IPackOutput output)
    {
        int count = _numbers.Count + _opaque.Count;
        FrameEntry frame = default;
        if (count > 0)
        {
            ListSeries(firstTagSet, rowCounts);
            frame = stored.IsTyped ? WriteOpaque(encoder, output) : WriteNumbers(encoder, output);
            frame = frame with { Count = (ushort)count, PresenceOffset = count == _isPresent.Count ? 0 : WritePresence(output) };
        }

        SampleCount += count;
        _isPresent.Clear();
        _numbers.Clear();
        _opaque.Clear();
        return frame;
    }

    /// <summary>Writes what <see cref="PackColumn"/> has.</summary>
    public void Describe(int tagSetCount, PayloadBuilder directory)
    {
        directory.WriteSized(Text.UTF8.GetBytes(stored.MetricName));
        directory.WriteSized(Text.UTF8.GetBytes(stored.FieldLabel));
        directory.WriteByte(stored.IsTyped ? (byte)1 : (byte)0);
        directory.WriteVarint((uint)SeriesCount);
        directory.WriteVarint((ulong)SampleCount);
        if (SeriesCount < tagSetCount)
        {
            FixedWidthInts.Write(directory, CollectionsMarshal.AsSpan(_tagSets ?? [.. Enumerable.Range(0, SeriesCount)]));
        }
    }

    private void AddNumbers(ReadOnlySpan<double> values, ReadOnlySpan<int> rows, ReadOnlySpan<bool> isPresent)
    {
        int count = _numbers.Count;
        CollectionsMarshal.SetCount(_numbers, count + rows.Length);
        Span<double> numbers = CollectionsMarshal.AsSpan(_numbers);
        for (int i = 0; i < rows.Length; i++)
        {
            numbers[count] = values[rows[i]];
            count += isPresent[i] ? 1 : 0;
        }

        CollectionsMarshal.SetCount(_numbers, count);
    }

    private void AddOpaque(OpaqueEntries values, ReadOnlySpan<int> rows, ReadOnlySpan<bool> isPresent)
    {
        for (int i = 0; i < rows.Length; i++)
        {
            if (isPresent[i])
            {
                _opaque.Add(timestampNs: 0, values.EntryAt((int)values.Numbers[rows[i]]));
            }
        }
    }

    private void ListSeries(int firstTagSet, ReadOnlySpan<long> rowCounts)
    {
        ReadOnlySpan<bool> isPresent = CollectionsMarshal.AsSpan(_isPresent);
        for (int i = 0; i < rowCounts.Length; isPresent = isPresent[(int)rowCounts[i++]..])
        {
            int tagSet = firstTagSet + i;
            if (tagSet == _lastTagSet || !isPresent[..(int)rowCounts[i]].Contains(true))
            {
                continue;
            }

            if (tagSet != SeriesCount)
            {
                (_tagSets ??= [.. Enumerable.Range(0, SeriesCount)]).Add(tagSet);
            }

            (_lastTagSet, SeriesCount) = (tagSet, SeriesCount + 1);
        }
    }

    private FrameEntry WriteNumbers(SealedColumnWriter encoder, IPackOutput output)
    {
        ReadOnlySpan<double> numbers = CollectionsMarshal.AsSpan(_numbers);
        (double min, double max, bool hasNaN) = (double.PositiveInfinity, double.NegativeInfinity, false);
        foreach (double number in numbers)
        {
            hasNaN |= double.IsNaN(number);
            min = number < min ? number : min;
            max = number > max ? number : max;
        }

        ReadOnlySpan<byte> payload = encoder.EncodeValues(numbers, out ChunkCodec codec);
        FrameEntry frame = Write(codec, payload, output);
        return hasNaN ? frame : frame with { Plain = 1, Min = min, Max = max };
    }

    private FrameEntry WriteOpaque(SealedColumnWriter encoder, IPackOutput output)
    {
        bool areStrings = Enumerable.Range(0, _opaque.Count).All(i => _opaque.ValueAt(i).StartsWith(OpaqueValue.TextTag));
        return Write(ChunkCodec.Dictionary, encoder.EncodeValues(_opaque, 0, _opaque.Count), output) with { Plain = areStrings ? (byte)1 : (byte)0 };
    }

    private static FrameEntry Write(ChunkCodec codec, ReadOnlySpan<byte> payload, IPackOutput output) =>
        new() { OffsetBytes = output.WriteFrame(codec, payload), LengthBytes = payload.Length, Codec = codec };

    private uint WritePresence(IPackOutput output)
    {
        Span<byte> bitmap = stackalloc byte[(_isPresent.Count + 7) / 8];
        bitmap.Clear();
        for (int row = 0; row < _isPresent.Count; row++)
        {
            bitmap[row / 8] |= (byte)((_isPresent[row] ? 1 : 0) << (row % 8));
        }

        return output.WriteTimes(bitmap);
    }
}
