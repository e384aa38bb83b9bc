using System.CommandLine;
using Spectre.Console;
using Tsdb.Model.Errors;
using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Display;
using Tsdb.Tool.Tiering;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb restore</c>: restores a backup to a new data directory.</summary>
internal static class RestoreVerb
{
    public static Command Create()
    {
        var from = new Argument<string>("from") { Description = $"Backup location: {StoreOptions.LocationFormats}" };
        var directory = new Argument<string>("directory") { Description = "New data directory; must not contain a database" };
        var backup = new Option<string?>("--backup") { Description = "Backup name, as shown by tsdb backups [default: the newest]" };
        var source = new Option<string?>("--source") { Description = "Source whose newest backup to restore; needed if there are several" };
        var tier = new Option<string?>("--tier") { Description = $"Storage tier for the blocks that are due: {StoreOptions.LocationFormats} [default: none]" };
        var after = new Option<string>("--tier-after") { Description = "Age from which blocks are due", DefaultValueFactory = _ => "30d" };
        Option<Uri?> endpoint = ServerOption.Create("--tier-endpoint", "S3 endpoint of the tier [default: --endpoint]");
        var region = new Option<string?>("--tier-region") { Description = "Bucket region of the tier [default: --region]" };
        var command = new Command("restore", "Restore data, tenants and access tokens from a backup.\nVerifies all data. Run the command again to resume.")
        {
            from, directory, backup, source, tier, after, endpoint, region,
        };
        var tierBucket = new BucketFlags(command, "--tier-", writes: true);
        var stores = new StoreOptions(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            stores.ReportUnused(parsed, parsed.GetValue(from), parsed.GetValue(tier));
            UnusedOptions.Report(parsed, "--tier", parsed.GetValue(tier) is null ? [after] : []);
            UnusedOptions.Report(parsed, "--tier with a bucket", StoreOptions.IsBucket(parsed.GetValue(tier)) ? [] : [endpoint, region, .. tierBucket.All()]);
            using IObjectStore store = stores.Open(parsed, parsed.GetValue(from)!);
            BackupCatalog catalog = await ChooseAsync(store, parsed.GetValue(backup), parsed.GetValue(source), cancellationToken);
            string path = LocalDirectory.Parse(parsed.GetValue(directory)!);
            var stats = new TransferStats();
            using RestoreTier? tiering = parsed.GetValue(tier) is not { } url ? null : new RestoreTier(
                PhysicalFileSystem.Instance,
                new DataDirectory(path),
                stores.TierAt(parsed, url, parsed.GetValue(endpoint), parsed.GetValue(region), tierBucket.Read(parsed)),
                TimeText.TryParseDuration(parsed.GetValue(after), out TimeSpan age) && age >= TimeSpan.FromHours(1)
                    ? age
                    : throw new FormatException($"{after.Name} must be a duration of at least 1h, such as 30d."));
            var restorer = new BackupRestorer(PhysicalFileSystem.Instance, path, store, stats) { Tier = tiering };
            await RestoreAsync(restorer, catalog, stats, cancellationToken);
            IAnsiConsole console = ResultConsole.Create();
            console.WriteLine($"Restored backup {catalog.Name} to {path}.");
            if (catalog.Origin is { } origin)
            {
                console.WriteLine($"Source: {origin.Source} ({origin.Location})");
            }

            if (tiering is not null)
            {
                console.WriteLine($"{tiering.Count} blocks are in the tier: start the server with --storage-tier-url {parsed.GetValue(tier)}.");
            }

            // The corrupt file may not be in the backup, or may have come intact from the backup before it.
            if (catalog.HasCorruption && await VerifyVerb.RunAsync(path, readsSamples: false, console, cancellationToken) != 0)
            {
                console.WriteLine("The data directory was corrupt when this backup was made. Run tsdb repair, or restore an older backup with --backup.");
                return 1;
            }

            console.WriteLine(BackupAccess.DescribeRestored(PhysicalFileSystem.Instance, path));
            console.WriteLine(BackupSettings.DescribeRestored(PhysicalFileSystem.Instance, path));
            if (ShardsFile.TryRead(PhysicalFileSystem.Instance, path) is { } owned)
            {
                console.WriteLine(
                    $"This is shard group {owned.Group}, with the virtual shards {ShardRanges.Shorten(owned.Shards.ToString())}. Restore the other groups too. "
                    + "Start one with --cluster-init, and the others with --cluster-join and --cluster-group.");
            }

            return 0;
        });
        return command;
    }

    private static async Task RestoreAsync(BackupRestorer restorer, BackupCatalog catalog, TransferStats stats, CancellationToken cancellationToken)
    {
        try
        {
            await TransferProgress.RunAsync("Restoring", "fetched", stats, () => restorer.RestoreAsync(catalog, cancellationToken));
        }
        catch (Exception error) when (error is CorruptionException or ObjectStoreException)
        {
            // Taking an older backup unasked would drop the newest data for what may be a passing fault of the store.
            LoadProgress.Console.WriteLine(
                $"Backup {catalog.Name} was not restored. If it is damaged, find an intact one with tsdb backups --verify, "
                + "and restore that with --backup into an empty directory.");
            throw;
        }
    }

    private static async Task<BackupCatalog> ChooseAsync(IObjectStore store, string? backup, string? source, CancellationToken cancellationToken)
    {
        string name = backup is null
            ? await BackupChoice.NewestAsync(store, source, LoadProgress.Console.WriteLine, cancellationToken)
            : await BackupCatalog.FindAsync(store, backup, cancellationToken);
        BackupCatalog catalog = await BackupCatalog.ReadAsync(store, name, cancellationToken);
        return source is null || catalog.Origin?.Source == source ? catalog : throw new ObjectStoreException($"Backup {name} is not of source {source}.");
    }
}
