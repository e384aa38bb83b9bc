using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Files;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Tool.Inspecting;

/// <summary>Shows each WAL segment's header and records, then the outcome of a replay (docs/formats.md#wal).</summary>
/// <param name="files">The disk; only read.</param>
/// <param name="report">The output.</param>
/// <param name="showsSamples">Whether to show the content of the records too.</param>
internal sealed class WalInspector(IFileSystem files, InspectionReport report, bool showsSamples)
{
    private readonly WalSegmentView _view = new(report);

    /// <summary>Shows a WAL, or one of its segments.</summary>
    public void Inspect(WalLocation log)
    {
        foreach (long number in log.Segments)
        {
            if (log.Only is null || log.Only == number)
            {
                using var reader = new WalSegmentReader(files, log.Directory, number);
                _view.ShowHeader(reader);
                _view.ShowRecords(reader);
                if (showsSamples)
                {
                    _view.ShowContents(reader);
                }
            }
        }

        report.TryCheck(() => Replay(log));
    }

    // A read-only replay distinguishes corruption from a torn write. It starts at the oldest segment present, because the MANIFEST may be unavailable.
    private void Replay(WalLocation log)
    {
        using var metrics = new WalMetrics();
        int shard = log.Shard ?? ShardInHeader(log);
        WalReplayResult result = WalReplay.Run(
            files, log.Directory, shard, Math.Max(1, log.Segments[0]), new NoVisitor(), NullLogger.Instance, metrics, repairs: false);
        foreach (WalQuarantinedRange range in result.Quarantined)
        {
            if (Shows(log, range.Path))
            {
                report.AddCorruption(range.Path, range.OffsetBytes, $"{range.Reason} (up to byte {range.EndBytes})");
            }
        }

        string last = WalSegmentName.PathOf(log.Directory, log.Segments[^1]);
        long endBytes = result.LastSegment == log.Segments[^1] ? result.LastSegmentLengthBytes : 0;
        if (result.FormerBytes > 0 && Shows(log, last))
        {
            report.Note(
                $"{last} was not closed: its records end at byte {endBytes}; {result.FormerBytes} more bytes are recycled data or a "
                + "torn write. They are truncated at the next startup.");
        }

        if (result.TornBytes > 0 && Shows(log, last))
        {
            report.Note(
                $"{last} ends in a torn write at byte {endBytes}: {result.TornBytes} bytes, typically left by a crash, "
                + "none known to have been acknowledged as durable. They are truncated at the next startup.");
        }
    }

    private int ShardInHeader(WalLocation log)
    {
        using var reader = new WalSegmentReader(files, log.Directory, log.Only ?? log.Segments[0]);
        return WalSegmentHeader.TryRead(reader.Read(0, WalFormat.SegmentHeaderBytes), out WalSegmentHeader header, out _) ? (int)header.Shard : 0;
    }

    private static bool Shows(WalLocation log, string path) => log.Only is not { } only || path == WalSegmentName.PathOf(log.Directory, only);
}
