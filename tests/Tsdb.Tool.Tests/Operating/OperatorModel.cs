using Tsdb.Storage.Tiering;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;
using static Tsdb.Tool.Tests.Operating.ModelServer;

namespace Tsdb.Tool.Tests.Operating;

/// <summary>Two servers with one bucket and one backup destination, and an operator who acts at random.</summary>
internal sealed class OperatorModel : IAsyncDisposable
{
    private readonly TemporaryDirectory _root = new();
    private readonly Random _random;
    private readonly ModelServer[] _servers;
    private readonly List<(ModelServer Source, string Name)> _backups = [];
    private readonly Func<ModelServer, Task>[] _actions;
    private int _written;

    public OperatorModel(int seed)
    {
        _random = new Random(seed);
        _servers = [new(_root["a"], Bucket), new(_root["b"], Bucket)];
        _actions =
        [
            TierAsync, TierAsync, TierAsync, WriteAsync, DeleteAsync, RestartAsync, TakeImageAsync, RevertAsync, RunStagingCopyAsync, BecomeCopyAsync,
            BackUpAndPruneAsync, BackUpAndPruneAsync, RestoreAsync, LoseFileAsync, LoseFileAsync, LoseDiskAsync, RevertManifestAsync, RepairAsync,
            MistypeRetentionAsync, ExpireAsync, ForgetAnyAsync, RecoverAndForgetAsync,
        ];
    }

    /// <summary>The actions so far.</summary>
    public List<string> Log { get; } = [];

    /// <summary>How many series were checked, and how many of those needed a recovery or a restore.</summary>
    public (int Checked, int Recovered, int Restored) Counts { get; private set; }

    private string Bucket => _root["bucket"];

    private string Backups => _root["backups"];

    public async Task RunSequenceAsync(int steps)
    {
        foreach (ModelServer server in _servers)
        {
            await RestartAsync(server);
            await TierAsync(server);
            await TakeImageAsync(server);
        }

        for (int step = 0; step < steps; step++)
        {
            (ModelServer server, Func<ModelServer, Task> action) = (Pick(_servers), Pick(_actions));
            Log.Add($"{Path.GetFileName(server.Path)}: {action.Method.Name}");
            await action(server);
        }

        // Whatever has been released is deleted before the check.
        foreach (ModelServer server in _servers)
        {
            await server.DisposeAsync();
            server.Settings = (HasShortGrace: true, Retention: null);
            await (await server.StartAsync()).SyncAsync();
        }

        foreach (ModelServer server in _servers)
        {
            await RequireTieredAsync(server);
            await RequireBackedUpAsync(server);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ModelServer server in _servers)
        {
            await server.DisposeAsync();
        }

        _root.Dispose();
    }

    private static void Delete(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }

        File.Delete(path);
    }

    private static async Task CopyAsync(ModelServer server, string to)
    {
        await server.DisposeAsync();
        Delete(to);
        TemporaryDirectory.Copy(server.Path, to);
    }

    private static string ImageOf(ModelServer server) => server.Path + ".image";

    private static Task TakeImageAsync(ModelServer server) => CopyAsync(server, ImageOf(server));

    // In place, so that the directory keeps its inode, as after the rollback of a disk.
    private static async Task RevertAsync(ModelServer server)
    {
        await server.DisposeAsync();
        Array.ForEach(Directory.GetFileSystemEntries(server.Path), Delete);
        TemporaryDirectory.Copy(ImageOf(server), server.Path);
    }

    private static async Task RevertManifestAsync(ModelServer server)
    {
        await server.DisposeAsync();
        foreach (string stale in Directory.GetFiles(ImageOf(server), "MANIFEST"))
        {
            File.Copy(stale, Path.Combine(server.Path, "MANIFEST"), overwrite: true);
        }
    }

    private static async Task LoseDiskAsync(ModelServer server)
    {
        await server.DisposeAsync();
        Delete(server.Path);
        await (await server.StartAsync()).SyncAsync();
    }

    private static async Task RunWithShortRetentionAsync(ModelServer server, bool hasShortGrace)
    {
        (bool, TimeSpan?) former = server.Settings;
        await server.DisposeAsync();
        server.Settings = (hasShortGrace, ShortRetention);
        await (await server.StartAsync()).SyncAsync();
        await server.SyncAsync();

        // A directory that has lost its CLOCK file and has only old samples distrusts the clock for a day.
        bool trustsClock = Directory.GetFiles(server.Path, "CLOCK-*-*") is [];
        Assert.That(server.Read().Where(series => trustsClock && series % Windows < 2), Is.Empty);
        await server.DisposeAsync();
        server.Settings = former;
    }

    private static Task MistypeRetentionAsync(ModelServer server) => RunWithShortRetentionAsync(server, hasShortGrace: false);

    private static Task ExpireAsync(ModelServer server)
    {
        server.GiveUp(series => series % Windows < 2);
        return RunWithShortRetentionAsync(server, hasShortGrace: true);
    }

    private static async Task TryForgetAsync(ModelServer server, Func<StoredHolder, bool> isChosen, bool isConfirmed)
    {
        await PauseAsync();
        foreach (StoredHolder holder in (await StoredHolder.ReadAllAsync(server.Tiering.Tier.Store, CancellationToken.None)).Where(isChosen))
        {
            try
            {
                await server.Tiering.ForgetAsync($"{holder.Id}", isConfirmed, CancellationToken.None);
            }
            catch (TierCommandException)
            {
                // It is the server's own, is live, or needs a confirmation.
            }
        }
    }

    // A holder with the default grace period is live throughout.
    private static async Task ForgetAnyAsync(ModelServer server)
    {
        await TryForgetAsync(await server.StartAsync(), _ => true, isConfirmed: false);
        await TryForgetAsync(server, holder => holder.Grace > TimeSpan.FromHours(1), isConfirmed: true);
    }

    private async Task RecoverAndForgetAsync(ModelServer server)
    {
        await RequireTieredAsync(await server.StartAsync());
        await server.SyncAsync();
        await TryForgetAsync(server, holder => holder.Content.Owner.EndsWith(server.Path, StringComparison.Ordinal), isConfirmed: true);
    }

    private async Task WriteAsync(ModelServer server)
    {
        await (await server.StartAsync()).WriteAsync((++_written * Windows) + _random.Next(Windows));
        await (Toss() ? server.Database.CompactAsync() : Task.CompletedTask);
    }

    private async Task TierAsync(ModelServer server)
    {
        await WriteAsync(server);
        await server.SyncAsync();
    }

    private async Task DeleteAsync(ModelServer server)
    {
        int deleted = Pick([.. (await server.StartAsync()).Read().Order().DefaultIfEmpty()]);
        server.GiveUp(series => series == deleted);
        await server.Database.DeleteAsync($"m{{n=\"{deleted}\"}}");
        await (Toss() ? server.SyncAsync() : server.Database.ReclaimAsync());
    }

    private async Task RestartAsync(ModelServer server)
    {
        await server.DisposeAsync();
        server.Settings = (HasShortGrace: _random.Next(4) > 0, Retention: null);
        await (await server.StartAsync()).SyncAsync();
    }

    private async Task RunStagingCopyAsync(ModelServer server)
    {
        await using var staging = new ModelServer(_root["staging"], Bucket) { Settings = (HasShortGrace: true, ShortRetention) };
        await CopyAsync(server, staging.Path);
        await (Toss() ? server.StartAsync() : Task.CompletedTask);
        await (await staging.StartAsync()).Database.DeleteAsync("m");
        await ForgetAnyAsync(staging);
        await staging.SyncAsync();
        await BackUpAndPruneAsync(staging);
    }

    private async Task BecomeCopyAsync(ModelServer server)
    {
        await server.DisposeAsync();
        await CopyAsync(_servers.Single(other => other != server), server.Path);
        server.GiveUp(_ => true);
        await (await server.StartAsync()).SyncAsync();
    }

    private async Task BackUpAndPruneAsync(ModelServer server)
    {
        HashSet<int> readable = (await server.StartAsync()).Read();
        await server.DisposeAsync();
        if (await RunAsync(BackupVerb.Create(), server.Path, Backups, "--keep", $"{_random.Next(1, 3)}") == 0)
        {
            server.BackedUp.UnionWith(readable);
            _backups.Add((server, Path.GetFileNameWithoutExtension(Directory.GetFiles(Path.Combine(Backups, "backups")).Max(StringComparer.Ordinal))!));
        }
    }

    private async Task RestoreAsync(ModelServer server)
    {
        if (BackupsOf(server) is not [] and var names)
        {
            await server.DisposeAsync();
            Delete(server.Path);
            string[] tier = Toss() ? ["--tier", Bucket] : [];
            Assert.That(await RunAsync(RestoreVerb.Create(), [Backups, server.Path, "--backup", Pick(names), .. tier]), Is.Zero);
        }
    }

    private async Task LoseFileAsync(ModelServer server)
    {
        await server.DisposeAsync();
        string lost = Pick([.. Directory.GetFileSystemEntries(server.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)]);
        Log[^1] += $" {Path.GetRelativePath(server.Path, lost)}";
        Delete(lost);
    }

    private async Task RepairAsync(ModelServer server)
    {
        await server.DisposeAsync();
        await RunAsync(RepairVerb.Create(), Toss() ? [server.Path] : [server.Path, "--discard-missing"]);
    }

    private async Task RequireTieredAsync(ModelServer server)
    {
        int lacking = server.Tiered.Except(server.Read()).Count();
        RecoveryReport report = await server.Tiering.RecoverAsync(new RecoveryRequest(), CancellationToken.None);
        Assert.That(server.Tiered.Except(server.Read()), Is.Empty, string.Join('\n', [server.Path, .. report.Notes, .. report.Errors]));
        Counts = Counts with { Checked = Counts.Checked + server.Tiered.Count, Recovered = Counts.Recovered + lacking };
    }

    // Every backup that succeeded must restore, and together they must have all that was backed up, whatever the server still has.
    private async Task RequireBackedUpAsync(ModelServer server)
    {
        HashSet<int> lacking = [.. server.BackedUp];
        foreach (string name in BackupsOf(server))
        {
            await using var restored = new ModelServer(_root[name], bucket: null);
            Assert.That(await RunAsync(RestoreVerb.Create(), Backups, restored.Path, "--backup", name), Is.Zero);
            lacking.ExceptWith((await restored.StartAsync()).Read());
        }

        Assert.That(lacking, Is.Empty, $"backups of {server.Path}");
        Counts = Counts with { Checked = Counts.Checked + server.BackedUp.Count, Restored = Counts.Restored + server.BackedUp.Except(server.Read()).Count() };
    }

    private string[] BackupsOf(ModelServer server) =>
        [.. from backup in _backups where backup.Source == server && File.Exists(Path.Combine(Backups, "backups", $"{backup.Name}.json")) select backup.Name];

    private bool Toss() => _random.Next(2) == 0;

    private T Pick<T>(T[] items) => items[_random.Next(items.Length)];
}
