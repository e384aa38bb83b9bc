using Tsdb.Model.Labels;
using Tsdb.Model.Writing;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Tool.Inspecting;

/// <summary>Shows one WAL segment as tables. Not thread-safe.</summary>
/// <param name="report">The output.</param>
internal sealed class WalSegmentView(InspectionReport report)
{
    private readonly WalRecordContent _content = new();

    /// <summary>Shows the fields of the segment's header.</summary>
    public void ShowHeader(WalSegmentReader reader)
    {
        report.Heading($"{reader.Path}, {FieldText.Count(reader.LengthBytes, "byte", "bytes")}");
        if (!WalSegmentHeader.TryRead(reader.Read(0, WalFormat.SegmentHeaderBytes), out WalSegmentHeader header, out uint version))
        {
            report.Note("The segment header is invalid.");
            return;
        }

        using PagedTable table = report.CreateTable("version", "shard", "segment", "base sequence", "generation", "previous length", "recycled from");
        table.Add(
            FieldText.Number(version),
            FieldText.Number(header.Shard),
            FieldText.Number(header.Number),
            FieldText.Number(header.BaseSequence),
            FieldText.Number(header.Generation),
            FieldText.Number(header.PreviousLengthBytes),
            header.FormerNumber == 0 ? FieldText.None : FieldText.Number(header.FormerNumber));
    }

    /// <summary>Shows the header of each record, and each place where none is intact.</summary>
    public void ShowRecords(WalSegmentReader reader)
    {
        using PagedTable table = report.CreateTable(
            "offset", "type", "flags", "tenant", "sequence", "synced up to", "length", "raw length", "content");
        long offsetBytes = WalFormat.SegmentHeaderBytes;
        while (offsetBytes < reader.WrittenBytes)
        {
            if (reader.TryReadRecord(offsetBytes, out WalRecordHeader header, out ReadOnlySpan<byte> record))
            {
                AddRecord(table, offsetBytes, header, record);
                offsetBytes += header.TotalBytes;
            }
            else
            {
                long nextBytes = reader.FindNext(offsetBytes);
                string reason = reader.DescribeCorruption(offsetBytes, nextBytes);
                string length = FieldText.Number(nextBytes - offsetBytes);
                if (reader.FormerNumber != 0 && nextBytes == reader.WrittenBytes)
                {
                    table.Add(FieldText.Number(offsetBytes), "recycled data", "", "", "", "", length, "", "or a torn write");
                }
                else
                {
                    table.AddCorrupt(FieldText.Number(offsetBytes), "invalid", "", "", "", "", length, "", reason);
                }

                offsetBytes = nextBytes;
            }
        }

        if (offsetBytes < reader.LengthBytes)
        {
            table.Add(FieldText.Number(offsetBytes), "unused", "", "", "", "", FieldText.Number(reader.LengthBytes - offsetBytes), "", "preallocated zeros");
        }
    }

    /// <summary>Shows the series and samples of each intact record.</summary>
    public void ShowContents(WalSegmentReader reader)
    {
        long offsetBytes = WalFormat.SegmentHeaderBytes;
        while (offsetBytes < reader.WrittenBytes)
        {
            if (!reader.TryReadRecord(offsetBytes, out WalRecordHeader header, out ReadOnlySpan<byte> record))
            {
                offsetBytes = reader.FindNext(offsetBytes);
                continue;
            }

            if (header.Type != WalRecordType.Mark && _content.TryRead(header, record))
            {
                report.Heading($"Record at byte {offsetBytes}, {_content.Summary}");
                ShowSeries();
                ShowSamples();
                ShowOpaque();
            }

            offsetBytes += header.TotalBytes;
        }
    }

    private void AddRecord(PagedTable table, long offsetBytes, in WalRecordHeader header, ReadOnlySpan<byte> record)
    {
        bool isReadable = _content.TryRead(header, record);
        string[] cells =
        [
            FieldText.Number(offsetBytes),
            Enum.IsDefined(header.Type) ? header.Type.ToString().ToUpperInvariant() : $"unknown {(byte)header.Type}",
            header.Flags.ToString().ToUpperInvariant(),
            FieldText.Number(header.Tenant),
            FieldText.Number(header.Sequence),
            FieldText.Number(header.SyncedUpToBytes),
            FieldText.Number(header.LengthBytes),
            FieldText.Number(header.RawLengthBytes),
            isReadable ? _content.Summary : "cannot be decoded",
        ];
        if (isReadable)
        {
            table.Add(cells);
        }
        else
        {
            table.AddCorrupt(cells);
        }
    }

    private void ShowSeries()
    {
        using PagedTable table = report.CreateTable("slot", "series");
        for (int i = 0; i < _content.Series.Count; i++)
        {
            table.Add(FieldText.Number(_content.Series.SlotAt(i)), LabelSet.FromTrusted(_content.Series.LabelsAt(i)).ToString());
        }
    }

    private void ShowOpaque()
    {
        using PagedTable table = report.CreateTable("slot", "timestamp", "value", "bytes");
        HistogramColumns opaque = _content.Opaque;
        for (int i = 0; i < opaque.Count; i++)
        {
            string? value = FieldText.Opaque(opaque.EncodedAt(i));
            string[] cells =
                [FieldText.Number(opaque.Series[i]), FieldText.Time(opaque.TimestampsNs[i]), value ?? "invalid", FieldText.Number(opaque.EncodedAt(i).Length)];
            if (value is not null)
            {
                table.Add(cells);
            }
            else
            {
                table.AddCorrupt(cells);
            }
        }
    }

    private void ShowSamples()
    {
        using PagedTable table = report.CreateTable("slot", "timestamp", "value");
        for (int i = 0; i < _content.Samples.Count; i++)
        {
            table.Add(
                FieldText.Number(_content.Samples.Slots[i]),
                FieldText.Time(_content.Samples.TimestampsNs[i]),
                FieldText.Value(_content.Samples.Values[i]));
        }
    }
}
