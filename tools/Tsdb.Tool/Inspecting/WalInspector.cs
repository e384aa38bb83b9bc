using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Files;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Tool.Inspecting;

/// <summary>Shows each WAL segment's header and records, then the outcome of a replay (docs/formats/wal.md#wal).</summary>
/// <param name="files">The disk; only read.</param>
/// <param name="report">The output.</param>
/// <param name="showsSamples">Whether to show the content of the records too.</param>
internal sealed class WalInspector(IFileSystem files, InspectionReport report, bool showsSamples)
{
    private readonly WalSegmentView _view = new(report);

    /// <summary>Shows a WAL, or one of its segments.</summary>
    public void Inspect(WalLocation wal)
    {
        foreach (long number in wal.Segments)
        {
            if (wal.Only is null || wal.Only == number)
            {
                using var reader = new WalSegmentReader(files, wal.Directory, number);
                _view.ShowHeader(reader);
                _view.ShowRecords(reader);
                if (showsSamples)
                {
                    _view.ShowContents(reader);
                }
            }
        }

        report.TryCheck(() => Replay(wal));
    }

    // A read-only replay distinguishes corruption from a torn write. It starts at the oldest segment present, because the MANIFEST may be unavailable.
    private void Replay(WalLocation wal)
    {
        using var metrics = new WalMetrics();
        int shard = wal.Shard ?? ShardInHeader(wal);
        WalReplayResult result = WalReplay.Run(
            files, wal.Directory, shard, Math.Max(1, wal.Segments[0]), new NullWalVisitor(), NullLogger.Instance, metrics, repairs: false);
        foreach (WalQuarantinedRange range in result.Quarantined)
        {
            if (Shows(wal, range.Path))
            {
                report.AddCorruption(range.Path, range.OffsetBytes, $"{range.Reason} (up to byte {range.EndBytes})");
            }
        }

        string last = WalSegmentName.PathOf(wal.Directory, wal.Segments[^1]);
        long endBytes = result.LastSegment == wal.Segments[^1] ? result.LastSegmentLengthBytes : 0;
        if (result.FormerBytes > 0 && Shows(wal, last))
        {
            report.Note(
                $"{last} was not closed: its records end at byte {endBytes}; {result.FormerBytes} more bytes are recycled data or a "
                + "torn write. They are truncated at the next startup.");
        }

        if (result.TornBytes > 0 && Shows(wal, last))
        {
            report.Note(
                $"{last} ends in a torn write at byte {endBytes}: {result.TornBytes} bytes, typically left by a crash, "
                + "none known to have been acknowledged as durable. They are truncated at the next startup.");
        }
    }

    private int ShardInHeader(WalLocation wal)
    {
        using var reader = new WalSegmentReader(files, wal.Directory, wal.Only ?? wal.Segments[0]);
        return WalSegmentHeader.TryRead(reader.Read(0, WalFormat.SegmentHeaderBytes), out WalSegmentHeader header, out _) ? (int)header.Shard : 0;
    }

    private static bool Shows(WalLocation wal, string path) => wal.Only is not { } only || path == WalSegmentName.PathOf(wal.Directory, only);
}
