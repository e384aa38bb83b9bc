using System.Buffers;
using System.Buffers.Text;
using System.Runtime.InteropServices;
using Tsdb.Model.Records;

namespace Tsdb.Client.Writing;

/// <summary>The samples of one request, encoded as one JSON line per series (docs/import-export.md). Reused; not thread-safe.</summary>
/// <param name="maxBytes">The maximum size of the body, unless one sample is larger.</param>
internal sealed class ImportBatch(int maxBytes)
{
    private const int MaxTimestampBytes = 20;
    private const int MaxSampleBytes = NumberText.MaxBytes + MaxTimestampBytes + 2; // with two commas
    private const int None = -1;

    private readonly List<Entry> _entries = [];
    private readonly List<Line> _lines = [];
    private int _bytes; // an upper bound of the encoded size

    public int Count => _entries.Count;

    private static ReadOnlySpan<byte> Middle => "],\"timestamps\":["u8;

    private static ReadOnlySpan<byte> Suffix => "]}\n"u8;

    /// <summary>Returns the series of a 1-based line; null if there is no such line.</summary>
    public EncodedSeries? SeriesOf(long line) => line >= 1 && line <= _lines.Count ? _lines[(int)line - 1].Series : null;

    public void Clear()
    {
        _entries.Clear();
        _lines.Clear();
        _bytes = 0;
    }

    /// <summary>Adds a sample; returns false if the batch is full.</summary>
    public bool TryAdd(EncodedSeries series, long timestampNs, double value)
    {
        bool hasLine = series.Line < _lines.Count && _lines[series.Line].Series == series;
        int bytes = MaxSampleBytes + (hasLine ? 0 : series.Prefix.Length + Middle.Length + Suffix.Length);
        if (_bytes + bytes > maxBytes && Count > 0)
        {
            return false;
        }

        if (hasLine)
        {
            ref Line line = ref CollectionsMarshal.AsSpan(_lines)[series.Line];
            CollectionsMarshal.AsSpan(_entries)[line.Last].Next = Count;
            line.Last = Count;
        }
        else
        {
            series.Line = _lines.Count;
            _lines.Add(new Line(series, First: Count, Last: Count));
        }

        _entries.Add(new Entry(timestampNs, value, None));
        _bytes += bytes;
        return true;
    }

    /// <summary>Appends the body. Timestamps are in nanoseconds.</summary>
    public void Encode(IBufferWriter<byte> output)
    {
        Span<byte> rest = output.GetSpan(_bytes);
        int capacity = rest.Length;
        ReadOnlySpan<Entry> entries = CollectionsMarshal.AsSpan(_entries);
        foreach (Line line in _lines)
        {
            Append(ref rest, line.Series.Prefix);
            for (int i = line.First; i != None; i = entries[i].Next)
            {
                EndItem(ref rest, NumberText.Format(entries[i].Value, rest), entries[i]);
            }

            Append(ref rest, Middle);
            for (int i = line.First; i != None; i = entries[i].Next)
            {
                Utf8Formatter.TryFormat(entries[i].TimestampNs, rest, out int length);
                EndItem(ref rest, length, entries[i]);
            }

            Append(ref rest, Suffix);
        }

        output.Advance(capacity - rest.Length);
    }

    private static void Append(ref Span<byte> rest, ReadOnlySpan<byte> text)
    {
        text.CopyTo(rest);
        rest = rest[text.Length..];
    }

    private static void EndItem(ref Span<byte> rest, int length, in Entry entry)
    {
        rest[length] = (byte)',';
        rest = rest[(entry.Next == None ? length : length + 1)..];
    }

    // The entries of a line form a linked list, in write order.
    private record struct Entry(long TimestampNs, double Value, int Next);

    private record struct Line(EncodedSeries Series, int First, int Last);
}
