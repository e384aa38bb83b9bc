using System.Diagnostics.Metrics;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Telemetry;

/// <summary>The engine's metrics, under the meter <see cref="MeterName"/>. One instance per database; disposed with it.</summary>
internal sealed class StorageMetrics : IDisposable
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Tsdb.Storage";

    private readonly Meter _meter = new(MeterName);
    private readonly Counter<long> _flushes;
    private readonly Counter<long> _flushFailures;
    private readonly Counter<long> _flushedSamples;
    private readonly Counter<long> _flushedBytes;
    private readonly Histogram<double> _flushSeconds;
    private readonly Counter<long> _merges;
    private readonly Counter<long> _mergeFailures;
    private readonly Counter<long> _mergedSamples;
    private readonly Counter<long> _mergedBytes;
    private readonly Histogram<double> _mergeSeconds;
    private readonly Counter<long> _manifestRebuilds;
    private readonly Counter<long> _tombstoneRepairs;
    private readonly Counter<long> _scrubbedBytes;
    private readonly Counter<long> _scrubRepairs;

    /// <summary>Creates the instruments. Gauges are evaluated on collection.</summary>
    /// <param name="statistics">Returns the current statistics.</param>
    /// <param name="corruptSamples">Returns the number of known corrupt samples per block, tagged with the block id.</param>
    public StorageMetrics(Func<StorageStatistics> statistics, Func<IEnumerable<Measurement<long>>> corruptSamples)
    {
        _flushes = _meter.CreateCounter<long>("storage_flushes", description: "Memtables flushed to blocks.");
        _flushFailures = _meter.CreateCounter<long>("storage_flush_failures", description: "Flushes that failed and were retried.");
        _flushedSamples = _meter.CreateCounter<long>("storage_flushed_samples", description: "Samples flushed to blocks.");
        _flushedBytes = _meter.CreateCounter<long>("storage_flushed_bytes", description: "Bytes written by flushes.");
        _flushSeconds = _meter.CreateHistogram<double>("storage_flush_duration", "s", "Duration of a flush.");
        _merges = _meter.CreateCounter<long>("storage_compactions", description: "Completed compactions.");
        _mergeFailures = _meter.CreateCounter<long>("storage_compaction_failures", description: "Compactions that failed and were retried.");
        _mergedSamples = _meter.CreateCounter<long>("storage_compacted_samples", description: "Samples read by compactions.");
        _mergedBytes = _meter.CreateCounter<long>("storage_compacted_bytes", description: "Bytes written by compactions.");
        _mergeSeconds = _meter.CreateHistogram<double>("storage_compaction_duration", "s", "Duration of a compaction, including throttling.");
        Gauge("storage_head_series", "Series in memory.", static s => s.HeadSeries);
        Gauge("storage_head_samples", "Samples in memory that are not yet flushed to a block.", static s => s.HeadSamples);
        Gauge("storage_head_bytes", "Bytes of sample memory.", static s => s.HeadBytes);
        Gauge("storage_tombstones", "Tombstones that mask samples that are still stored.", static s => s.Tombstones);
        Gauge("storage_blocks", "Blocks of samples on disk.", static s => s.Blocks);
        Gauge("storage_block_samples", "Samples in blocks.", static s => s.BlockSamples);
        Gauge("storage_block_bytes", "Bytes of block files.", static s => s.BlockBytes);
        Gauge("storage_block_index_bytes", "Bytes of memory-mapped block indexes; only pages that are read are resident.", static s => s.BlockIndexBytes);
        Gauge("storage_block_memory_bytes", "Bytes of memory used by open blocks, excluding mapped files.", static s => s.BlockMemoryBytes);
        _manifestRebuilds = _meter.CreateCounter<long>(
            "storage_manifest_rebuilds", description: "Rebuilds of a corrupt or incomplete MANIFEST from blocks and the WAL at startup.");
        _scrubbedBytes = _meter.CreateCounter<long>("storage_scrubbed_bytes", description: "Bytes of blocks that the background scrub has verified.");
        _scrubRepairs = _meter.CreateCounter<long>("storage_scrub_repairs", description: "Corrupt blocks that the background scrub repaired from parity.");
        _tombstoneRepairs = _meter.CreateCounter<long>(
            "storage_tombstone_repairs", description: "Corrupt or missing tombstone files restored from their copy at startup.");
        _meter.CreateObservableGauge("storage_damaged_samples", corruptSamples, description: "Corrupt samples excluded from reads, by block.");
        Gauge("storage_rollup_blocks", "Rollup blocks on disk.", static s => s.RollupBlocks);
        Gauge("storage_rollup_bytes", "Bytes of rollup block files.", static s => s.RollupBytes);

        void Gauge(string name, string description, Func<StorageStatistics, long> value) =>
            _meter.CreateObservableGauge(name, () => value(statistics()), description: description);
    }

    /// <summary>Registers the counter of writes that were rejected for lack of memory for new series.</summary>
    public void ObserveRejectedWrites(Func<long> count) =>
        _meter.CreateObservableCounter("storage_new_series_rejections", count, description: "Writes rejected for lack of memory for new series.");

    /// <summary>Registers the gauges of the data that a shortened retention hides.</summary>
    public void ObserveRetentionGrace(Func<long> samples, Func<DateTimeOffset?> deadline)
    {
        _meter.CreateObservableGauge("storage_retention_grace_samples", samples, description: "Samples that a shortened retention hides but has not deleted.");
        _meter.CreateObservableGauge(
            "storage_retention_grace_deadline_seconds", () => deadline()?.ToUnixTimeSeconds() ?? 0,
            description: "Unix time from which the samples that a shortened retention hides are deleted; 0 if there are none.");
    }

    /// <summary>Registers the number of files whose loss no operator has acknowledged.</summary>
    public void ObserveLostFiles(Func<int> count) =>
        _meter.CreateObservableGauge("storage_lost_files", count, description: "State files and WAL segments whose loss tsdb repair has not acknowledged.");

    /// <summary>Registers the space on the volumes of the data directory.</summary>
    public void ObserveDisks(Func<IEnumerable<DiskSpace>> disks)
    {
        _meter.CreateObservableGauge("storage_disk_free_bytes", () => Measure(disk => disk.FreeBytes), description: "Available disk space, by volume.");
        _meter.CreateObservableGauge("storage_disk_total_bytes", () => Measure(disk => disk.TotalBytes), description: "Size of the disk, by volume.");

        IEnumerable<Measurement<long>> Measure(Func<DiskSpace, long> bytes) =>
            disks().Select(disk => new Measurement<long>(bytes(disk), KeyValuePair.Create<string, object?>("volume", disk.Name)));
    }

    public void Flushed(long samples, long writtenBytes, TimeSpan elapsed)
    {
        _flushes.Add(1);
        _flushedSamples.Add(samples);
        _flushedBytes.Add(writtenBytes);
        _flushSeconds.Record(elapsed.TotalSeconds);
    }

    public void FlushFailed() => _flushFailures.Add(1);

    /// <summary>Counts a compaction.</summary>
    public void Compacted(long samples, long writtenBytes, TimeSpan elapsed)
    {
        _merges.Add(1);
        _mergedSamples.Add(samples);
        _mergedBytes.Add(writtenBytes);
        _mergeSeconds.Record(elapsed.TotalSeconds);
    }

    /// <summary>Counts a startup that rebuilt the MANIFEST.</summary>
    public void ManifestRebuilt() => _manifestRebuilds.Add(1);

    /// <summary>Counts tombstone files repaired at startup.</summary>
    public void TombstonesRepaired(int files) => _tombstoneRepairs.Add(files);

    /// <summary>The background scrub has verified a block.</summary>
    public void Scrubbed(long bytes, bool isRepaired)
    {
        _scrubbedBytes.Add(bytes);
        _scrubRepairs.Add(isRepaired ? 1 : 0);
    }

    /// <summary>Counts a failed compaction.</summary>
    public void CompactionFailed() => _mergeFailures.Add(1);

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();
}
