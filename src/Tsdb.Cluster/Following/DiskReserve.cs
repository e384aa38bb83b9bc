using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Following;

/// <summary>Keeps room on a node's volumes for what frees space: elections, restarts, deletions and their replication. Safe for concurrent use.</summary>
internal sealed class DiskReserve : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly VolumeReserve _state;
    private readonly VolumeReserve _wal;
    private readonly VolumeReserve _blocks;
    private readonly VolumeReserve[] _volumes;
    private readonly bool _isMember;
    private readonly CancellationTokenSource _stopping = new(); // has no timer or wait handle, so needs no disposal
    private readonly Task _polling;

    /// <summary>Makes room for the start, and keeps watching.</summary>
    /// <param name="dataDirectory">The data directory.</param>
    /// <param name="isMember">False in a standby pair. That accepts samples while any space is left, so space is freed only on request.</param>
    /// <param name="files">The file system.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logging">The server log.</param>
    public DiskReserve(string dataDirectory, bool isMember, IFileSystem files, TimeProvider time, ILoggerFactory logging)
    {
        var directory = new DataDirectory(dataDirectory);
        _isMember = isMember;
        _state = new VolumeReserve(files, directory.Cluster);
        (_wal, _blocks) = (ReserveFor(directory.Wal), ReserveFor(directory.Blocks));
        _volumes = [.. new[] { _state, _wal, _blocks }.Distinct()];
        _polling = new BackgroundLoop("disk_reserve", Interval, time)
            .RunAsync(BackgroundLoop.Round(Poll), logging.CreateLogger<DiskReserve>(), _stopping.Token);

        VolumeReserve ReserveFor(string path) => isMember && files.AreOnDifferentVolumes(path, directory.Cluster) ? new VolumeReserve(files, path) : _state;
    }

    /// <summary>True if a volume has no room for samples.</summary>
    public bool IsFull => Array.Exists(_volumes, volume => volume.Last.IsFull);

    /// <summary>True if less than half of a volume's reserve is left.</summary>
    public bool IsHalfSpent => Array.Exists(_volumes, volume => volume.Last.IsHalfSpent);

    /// <summary>The space that further blocks can take; null if it is unknown.</summary>
    public long? SpareBytes => IsFull ? _volumes.Min(volume => volume.Last.SpareBytes) : _blocks.Last.SpareBytes;

    /// <summary>Returns true while the WAL waits for space. The free space does not show an exhausted quota.</summary>
    public Func<bool> IsWalBlocked { private get; set; } = () => false;

    /// <summary>Frees some space for the files of <c>cluster/</c>. Returns false if none is left.</summary>
    /// <exception cref="IOException">The disk has failed.</exception>
    public bool TryRelease() => _state.TryRelease();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _polling.ConfigureAwait(false);
    }

    private void Poll()
    {
        foreach (VolumeReserve volume in _volumes)
        {
            volume.Poll(releases: _isMember, isBlocked: volume == _wal && IsWalBlocked());
        }
    }
}
