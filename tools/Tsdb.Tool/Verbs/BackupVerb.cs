using System.CommandLine;
using Spectre.Console;
using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;
using Tsdb.Storage.Files;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb backup</c>: makes an incremental backup of a data directory.</summary>
internal static class BackupVerb
{
    // A snapshot is fast with hard links; without them it copies the directory.
    private static readonly TimeSpan SnapshotTimeout = TimeSpan.FromHours(2);

    public static Command Create()
    {
        var directory = new Argument<string>("directory") { Description = "Data directory or snapshot to back up" };
        var to = new Argument<string>("to") { Description = $"Backup location: {StoreOptions.LocationFormats}" };
        Option<Uri?> server = ServerOption.Create("--server", "Server to request a snapshot from if the directory is in use", new Uri("http://127.0.0.1:9201"));
        var keep = new Option<int?>("--keep") { Description = "Number of backups to keep; older ones are deleted [default: all]" };
        keep.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0 && int.TryParse(result.Tokens[0].Value, out int value) && value < 1)
            {
                result.AddError("--keep must be at least 1.");
            }
        });
        var command = new Command(
            "backup",
            "Back up a data directory, including tenants and access tokens.\n"
            + "Backups are incremental. Run the command again to resume an interrupted one. Exits with 1 if corruption is found.")
        {
            directory, to, server, keep,
        };
        var stores = new StoreOptions(command);
        Option<bool> unlocked = UnlockedDirectoryOption.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string path = LocalDirectory.Parse(parsed.GetValue(directory)!);
            using IObjectStore store = stores.Open(parsed, parsed.GetValue(to)!);
            using HttpClient client = ServerOption.Connect(parsed.GetValue(server)!, SnapshotTimeout);
            using BackupSource source = await BackupSource.OpenAsync(PhysicalFileSystem.Instance, path, client, parsed.GetValue(unlocked), cancellationToken);
            return await RunAsync(source, store, parsed.GetValue(keep), cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(BackupSource source, IObjectStore store, int? keepCount, CancellationToken cancellationToken)
    {
        int errorCount = 0;
        var stats = new TransferStats();
        var writer = new BackupWriter(PhysicalFileSystem.Instance, source.DirectoryPath, store, stats, TimeProvider.System, corruption =>
        {
            errorCount++;
            LoadProgress.Console.MarkupLineInterpolated($"[yellow]{corruption.Message}[/]");
        });
        IReadOnlyList<string> earlier = await BackupCatalog.ListAsync(store, cancellationToken);
        string name = BackupCatalog.NewName(earlier, TimeProvider.System, Random.Shared);
        await TransferProgress.RunAsync("Backing up", "sent", stats, () => writer.WriteAsync(name, cancellationToken));
        Console.WriteLine(name);
        if (keepCount is { } count)
        {
            int deleted = errorCount == 0 ? await new BackupPruner(store, TimeProvider.System).PruneAsync(name, earlier, count, cancellationToken) : 0;
            LoadProgress.Console.WriteLine(errorCount == 0
                ? $"{deleted} old backups deleted"
                : "No old backups were deleted, because they may have an intact copy of the corrupt data. Run tsdb verify and tsdb repair.");
        }

        return errorCount == 0 ? 0 : 1;
    }
}
