using Tsdb.Storage.Replication;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Replication;

/// <summary>A replica that applies another database's WAL in process.</summary>
internal sealed class Follower(InMemoryFileSystem disk, string directory, int shards, WalPosition[] positions) : IAsyncDisposable
{
    private EngineHarness? _harness;
    private WalFeed? _feed;
    private WalApplier? _applier;
    private WalPosition[] _saved = positions; // the durably applied position

    /// <summary>The resume position.</summary>
    public WalPosition[] Positions { get; private set; } = positions;

    public EngineHarness Bed => _harness ?? throw new InvalidOperationException("The follower is not open.");

    /// <summary>Creates a replica from a snapshot of the source.</summary>
    public static async Task<Follower> CreateAsync(InMemoryFileSystem disk, EngineHarness source, int shards)
    {
        IReadOnlyList<IDisposable> holds = source.Engine.Log.Hold(from: null);
        (string snapshot, WalPosition[] ends) = await source.Engine.Log.SnapshotAsync(CancellationToken.None);
        disk.Rename(snapshot, "/follower");
        var follower = new Follower(disk, "/follower", shards, ends);
        await follower.OpenAsync();
        follower.Connect(source);
        foreach (IDisposable hold in holds)
        {
            hold.Dispose();
        }

        return follower;
    }

    public async Task OpenAsync() => _harness = await EngineHarness.OpenAsync(disk, shards, folder: directory);

    /// <summary>Opens the source's WAL at the current position.</summary>
    public void Connect(EngineHarness source)
    {
        _feed?.Dispose();
        _feed = source.Engine.Log.Read(Positions);
        _applier = new WalApplier(Bed.Engine.UnreplicatedAppender, source.Engine.Appender.ShardCount);
    }

    /// <summary>Applies the source's durable WAL, up to a maximum number of parts.</summary>
    public async Task CatchUpAsync(int maxParts = int.MaxValue)
    {
        for (; maxParts > 0 && _feed!.TryRead() is { } part; maxParts--)
        {
            if (part is { Deletion: { } deletion, IsRepeated: false })
            {
                await Bed.Engine.DeleteLocalAsync(
                    [.. part.Companions.Prepend(deletion).Select(own => own.Matchers)], deletion.Range, deletion.Shards, CancellationToken.None);
            }

            _applier!.Apply(part.Records);
            Positions = part.Positions;
        }
    }

    public async Task SaveAsync()
    {
        await Bed.Engine.SyncAsync(CancellationToken.None);
        _saved = Positions;
    }

    /// <summary>Restarts the replica at the last saved position.</summary>
    public async Task RestartAsync(EngineHarness source)
    {
        await Bed.DisposeAsync();
        await OpenAsync();
        Positions = _saved;
        Connect(source);
    }

    public void Disconnect()
    {
        _feed?.Dispose();
        _feed = null;
    }

    public async ValueTask DisposeAsync()
    {
        Disconnect();
        await Bed.DisposeAsync();
    }
}
