using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Adds the strings and exact copies of lines to a batch, and counts them until it is appended. Not thread-safe.</summary>
internal sealed class OpaqueWriter
{
    public OpaqueEncoder Encoder { get; } = new();

    public int Count { get; private set; }

    public int StringCount { get; private set; }

    public int LengthBytes { get; private set; }

    public void Reset() => (Count, StringCount, LengthBytes) = (0, 0, 0);

    /// <summary>Adds those of one line, to its row if it has one. Returns the number of strings that relabeling has dropped.</summary>
    /// <remarks>Exact copies come first, since one would replace the string of a field that the line repeats.</remarks>
    public int Add(WriteBatch batch, RowBatch? openRow, ReadOnlySpan<byte> text, LineFields fields, long timestampNs)
    {
        ReadOnlySpan<int> strings = fields.Opaque[..^fields.CopyCount];
        AddStored(batch, openRow, text, fields, fields.Opaque[strings.Length..], timestampNs);
        int added = AddStored(batch, openRow, text, fields, strings, timestampNs);
        StringCount += added;
        return strings.Length - added;
    }

    private int AddStored(WriteBatch batch, RowBatch? openRow, ReadOnlySpan<byte> text, LineFields fields, ReadOnlySpan<int> indexes, long timestampNs)
    {
        int before = Count;
        foreach (int index in indexes)
        {
            if (fields.Series[index].IsStored())
            {
                ReadOnlySpan<byte> value = Encoder.Encode(text, fields.Tokens[index]);
                if (openRow is null)
                {
                    batch.AddOpaque(fields.Series[index], timestampNs, value);
                }
                else
                {
                    openRow.Add(fields.Series[index], value);
                }

                (Count, LengthBytes) = (Count + 1, LengthBytes + value.Length);
            }
        }

        return Count - before;
    }
}
