using Tsdb.Ingest.Writing;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Collects the values of accepted lines until they are appended: as samples, or as rows if a rule compares them. Not thread-safe.</summary>
/// <param name="reader">Has the current line.</param>
/// <param name="ruled">Receives the rows.</param>
/// <param name="batch">Receives the samples.</param>
internal sealed class LineValues(LineReader reader, RuledLines ruled, WriteBatch batch)
{
    private const int MaxOpaqueBytesPerAppend = 2 << 20;

    public WriteBatch Batch => batch;

    public OpaqueWriter Opaque { get; } = new();

    /// <summary>Collects skipped string fields; null if no callback is configured.</summary>
    public StringFieldCollector? StringFields { get; set; }

    /// <summary>True if relabeling may have dropped series.</summary>
    public bool IsRelabeled { get; set; }

    private int Count => batch.Count + ruled.Rows.Cells.Length;

    public bool IsFull(int maxCount) => Count >= maxCount || Opaque.LengthBytes >= MaxOpaqueBytesPerAppend;

    /// <summary>Adds the runs of floats between the opaque values, and then those.</summary>
    public void AddMixed(ReadOnlySpan<byte> text, long timestampNs, ref IngestTally tally)
    {
        LineFields fields = reader.Fields;
        int start = 0;
        foreach (int index in fields.Opaque)
        {
            AddFloats(fields.Series[start..index], timestampNs, fields.Values[start..index], ref tally);
            start = index + 1;
        }

        AddFloats(fields.Series[start..], timestampNs, fields.Values[start..], ref tally);
        AddOpaque(text, timestampNs, openRow: null, ref tally);
    }

    public void AddRow(ReadOnlySpan<byte> text, long timestampNs, RowRule rule, long line, ref IngestTally tally)
    {
        tally.SamplesDropped += ruled.AddFloats(reader.Fields);
        if (reader.Fields.HasOpaque)
        {
            AddOpaque(text, timestampNs, ruled.Rows, ref tally);
        }

        // A line without a time repeats no stored row, even if a coarse precision gives both the same.
        ruled.EndRow(timestampNs, rule, reader.HasTimestamp ? reader.Note : new LineNote(Ordinal: int.MaxValue), line);
    }

    public void AddFloats(ReadOnlySpan<SeriesHandle> series, long timestampNs, ReadOnlySpan<double> values, ref IngestTally tally)
    {
        if (IsRelabeled)
        {
            tally.SamplesDropped += Relabeling.AddKept(batch, series, timestampNs, values);
        }
        else
        {
            batch.Add(series, timestampNs, values);
        }
    }

    /// <summary>Appends what was collected, and returns false if that is nothing.</summary>
    public bool TryAppend(IAppender appender, ref IngestTally tally)
    {
        int count = Count;
        if (batch.Count > 0)
        {
            appender.Append(batch);
        }

        if (!ruled.Rows.Rows.IsEmpty)
        {
            appender.AppendRows(ruled.Rows, batch);
            ruled.Rows.Clear();
        }

        tally.SamplesWritten += count - Opaque.Count;
        tally.StringsWritten += Opaque.StringCount;
        Opaque.Reset();
        return count > 0;
    }

    private void AddOpaque(ReadOnlySpan<byte> text, long timestampNs, RowBatch? openRow, ref IngestTally tally)
    {
        LineFields fields = reader.Fields;
        if (reader.StoresOpaque)
        {
            tally.SamplesDropped += Opaque.Add(batch, openRow, text, fields, timestampNs);
        }
        else
        {
            tally.StringsSkipped += fields.Opaque.Length;
            StringFields?.Collect(text, reader.Prefix, fields.Tokens);
        }
    }
}
