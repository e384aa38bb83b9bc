using System.Diagnostics.Metrics;

namespace Tsdb.Storage.Telemetry;

/// <summary>The WAL metrics of one engine. Thread-safe.</summary>
internal sealed class WalMetrics : IDisposable
{
    /// <summary>The name of the meter.</summary>
    public const string MeterName = "Tsdb.Storage.Wal";

    private readonly Meter _meter = new(MeterName);
    private readonly Counter<long> _writtenBytes;
    private readonly Histogram<double> _syncSeconds;
    private readonly Counter<long> _diskFullCount;
    private readonly Counter<long> _replayedSamples;
    private readonly Counter<long> _tornBytes;
    private readonly Counter<long> _quarantinedRanges;
    private readonly Counter<long> _quarantinedBytes;
    private readonly Counter<long> _checkpoints;
    private readonly Counter<long> _checkpointBytes;
    private readonly Counter<long> _checkpointFailures;
    private readonly Counter<long> _corruptCheckpoints;

    public WalMetrics()
    {
        _writtenBytes = _meter.CreateCounter<long>("wal_written_bytes", "By", "Bytes written to WAL segments.");
        _syncSeconds = _meter.CreateHistogram<double>("wal_sync_seconds", "s", "Duration of each fsync of a WAL segment.");
        _diskFullCount = _meter.CreateCounter<long>("wal_disk_full_count", null, "Times a WAL stopped because the disk was full.");
        _replayedSamples = _meter.CreateCounter<long>("wal_replayed_samples", null, "Samples replayed from the WAL at startup.");
        _tornBytes = _meter.CreateCounter<long>("wal_torn_bytes", "By", "Bytes of incomplete writes truncated from the WAL at startup.");
        _quarantinedRanges = _meter.CreateCounter<long>("wal_quarantined_ranges", null, "Corrupt WAL ranges skipped at startup; their data is lost.");
        _quarantinedBytes = _meter.CreateCounter<long>("wal_quarantined_bytes", "By", "Bytes of corrupt WAL ranges skipped at startup.");
        _checkpoints = _meter.CreateCounter<long>("wal_checkpoints", null, "Checkpoints written.");
        _checkpointBytes = _meter.CreateCounter<long>("wal_checkpoint_bytes", "By", "Bytes written to checkpoints.");
        _checkpointFailures = _meter.CreateCounter<long>(
            "wal_checkpoint_failures", null, "Failed checkpoint writes; the next startup takes longer.");
        _corruptCheckpoints = _meter.CreateCounter<long>("wal_damaged_checkpoints", null, "Corrupt checkpoints found at startup; the WAL was used instead.");
    }

    public void Written(long bytes) => _writtenBytes.Add(bytes);

    /// <summary>Counts an fsync.</summary>
    public void Synced(TimeSpan duration) => _syncSeconds.Record(duration.TotalSeconds);

    /// <summary>Counts a disk that became full.</summary>
    public void DiskBecameFull() => _diskFullCount.Add(1);

    public void Replayed(long samples) => _replayedSamples.Add(samples);

    /// <summary>Counts a torn tail.</summary>
    public void Torn(long bytes) => _tornBytes.Add(bytes);

    /// <summary>Counts a quarantined range.</summary>
    public void Quarantined(long bytes)
    {
        _quarantinedRanges.Add(1);
        _quarantinedBytes.Add(bytes);
    }

    /// <summary>Counts a checkpoint.</summary>
    public void Checkpointed(long bytes)
    {
        _checkpoints.Add(1);
        _checkpointBytes.Add(bytes);
    }

    /// <summary>Counts a checkpoint that could not be written.</summary>
    public void CheckpointFailed() => _checkpointFailures.Add(1);

    /// <summary>Counts a corrupt checkpoint.</summary>
    public void CheckpointCorrupt() => _corruptCheckpoints.Add(1);

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();
}
