using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Model.Formatting;
using Tsdb.Model.Records;

namespace Tsdb.Client.Writing;

/// <summary>The samples of one request, encoded as one JSON line per series (docs/using/export.md). Reused; not thread-safe.</summary>
/// <param name="maxBytes">The maximum size of the body, unless one sample is larger.</param>
internal sealed class ImportBatch(int maxBytes)
{
    private const int MaxTimestampBytes = 20;
    private const int MaxSampleBytes = NumberText.MaxBytes + MaxTimestampBytes + 2; // with two commas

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

        if (!hasLine)
        {
            series.Line = _lines.Count;
            _lines.Add(new Line(series));
        }

        CollectionsMarshal.AsSpan(_lines)[series.Line].Count++;
        _entries.Add(new Entry(timestampNs, value, series.Line));
        _bytes += bytes;
        return true;
    }

    /// <summary>Returns the earlier and the later half of its samples, to which nothing can be added.</summary>
    public ImportBatch[] Halves() => [.. _entries.Chunk((Count + 1) / 2).Select(Part)];

    /// <summary>Appends the body. Timestamps are in nanoseconds.</summary>
    public void Encode(IBufferWriter<byte> output)
    {
        long[] timestampsNs = ArrayPool<long>.Shared.Rent(Count);
        double[] values = ArrayPool<double>.Shared.Rent(Count);
        try
        {
            GroupByLine(timestampsNs, values);
            output.Advance(FormatLines(timestampsNs, values, output.GetSpan(_bytes)));
        }
        finally
        {
            ArrayPool<long>.Shared.Return(timestampsNs);
            ArrayPool<double>.Shared.Return(values);
        }
    }

    private static void Append(ref Span<byte> rest, ReadOnlySpan<byte> text)
    {
        text.CopyTo(rest);
        rest = rest[text.Length..];
    }

    private static int FormatValues(ReadOnlySpan<double> values, Span<byte> text)
    {
        int length = 0;
        foreach (double value in values)
        {
            length += NumberText.Format(value, text[length..]);
            text[length++] = (byte)',';
        }

        return length - 1;
    }

    private static int FormatTimestamps(ReadOnlySpan<long> timestampsNs, Span<byte> text)
    {
        int length = 0;
        foreach (long timestampNs in timestampsNs)
        {
            if (timestampNs < 0)
            {
                text[length++] = (byte)'-';
            }

            length += DecimalDigits.Format((ulong)(timestampNs < 0 ? -timestampNs : timestampNs), text[length..]);
            text[length++] = (byte)',';
        }

        return length - 1;
    }

    // Not by TryAdd, because the series are shared with the batch that is being filled.
    private ImportBatch Part(Entry[] entries)
    {
        var part = new ImportBatch(maxBytes: 0) { _bytes = _bytes };
        foreach (IGrouping<int, Entry> line in entries.GroupBy(entry => entry.Line))
        {
            part._entries.AddRange(line.Select(entry => entry with { Line = part._lines.Count }));
            part._lines.Add(new Line(_lines[line.Key].Series, line.Count()));
        }

        return part;
    }

    // A counting sort: it keeps the write order of each series, and reads the entries sequentially, since a queued batch has left the CPU's cache.
    private void GroupByLine(Span<long> timestampsNs, Span<double> values)
    {
        Span<Line> lines = CollectionsMarshal.AsSpan(_lines);
        int start = 0;
        foreach (ref Line line in lines)
        {
            line.End = start;
            start += line.Count;
        }

        foreach (Entry entry in CollectionsMarshal.AsSpan(_entries))
        {
            int index = lines[entry.Line].End++;
            timestampsNs[index] = entry.TimestampNs;
            values[index] = entry.Value;
        }
    }

    private int FormatLines(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, Span<byte> text)
    {
        Span<byte> rest = text;
        ReadOnlySpan<long> formattedNs = [];
        ReadOnlySpan<byte> formatted = [];
        foreach (Line line in _lines)
        {
            Range samples = (line.End - line.Count)..line.End;
            Append(ref rest, line.Series.Prefix);
            rest = rest[FormatValues(values[samples], rest)..];
            Append(ref rest, Middle);

            // Series that are sampled together have the same timestamps, which are most of the text.
            if (timestampsNs[samples].SequenceEqual(formattedNs))
            {
                formatted.CopyTo(rest);
            }
            else
            {
                formattedNs = timestampsNs[samples];
                formatted = rest[..FormatTimestamps(formattedNs, rest)];
            }

            rest = rest[formatted.Length..];
            Append(ref rest, Suffix);
        }

        return text.Length - rest.Length;
    }

    private readonly record struct Entry(long TimestampNs, double Value, int Line);

    // End is the index after the line's samples, once they are grouped.
    private record struct Line(EncodedSeries Series, int Count = 0, int End = 0);
}
