using System.CommandLine;
using Spectre.Console;
using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;
using Tsdb.Storage.Files;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;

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
        var keep = new Option<int?>("--keep") { Description = "Number of intact backups of this source to keep; its older ones are deleted [default: all]" };
        keep.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0 && int.TryParse(result.Tokens[0].Value, out int value) && value < 1)
            {
                result.AddError("--keep must be at least 1.");
            }
        });
        var sourceName = new Option<string?>("--source")
        {
            Description = "Source name; backups with the same name replace each other under --keep [default: unique to the directory]",
        };
        sourceName.Validators.Add(result =>
        {
            if (result.Tokens.Any(token => string.IsNullOrWhiteSpace(token.Value)))
            {
                result.AddError("--source must not be empty."); // an unset variable in a script would merge unrelated sources
            }
        });
        var command = new Command(
            "backup",
            "Verify and back up a data directory, including tenants and access tokens.\n"
            + "Backups are incremental. Run the command again to resume an interrupted one. Exits with 1 if corruption is found.")
        {
            directory, to, server, keep, sourceName,
        };
        var stores = new StoreOptions(command, writes: true);
        Option<bool> unlocked = UnlockedDirectoryOption.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string path = LocalDirectory.Parse(parsed.GetValue(directory)!);
            stores.ReportUnused(parsed, parsed.GetValue(to));
            using IObjectStore store = stores.Open(parsed, parsed.GetValue(to)!);
            using HttpClient client = ServerConnection.Open(parsed.GetValue(server)!, SnapshotTimeout);
            using BackupSource source = await BackupSource.OpenAsync(PhysicalFileSystem.Instance, path, client, parsed.GetValue(unlocked), cancellationToken);
            if (!source.IsTemporary && parsed.GetResult(server) is { Implicit: false })
            {
                // Not an error: a scheduled backup must also work while its server is stopped.
                LoadProgress.Console.WriteLine($"No server has {path} open, so its files are backed up and --server is not contacted.");
            }

            var job = new BackupJob(PhysicalFileSystem.Instance, store, TimeProvider.System, LoadProgress.Console)
            {
                SourceName = parsed.GetValue(sourceName),
                KeepCount = parsed.GetValue(keep),
            };
            return await job.RunAsync(source, Console.WriteLine, cancellationToken);
        });
        return command;
    }
}
