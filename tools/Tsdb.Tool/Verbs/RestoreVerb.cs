using System.CommandLine;
using Spectre.Console;
using Tsdb.Storage.Files;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb restore</c>: restores a backup to a new data directory.</summary>
internal static class RestoreVerb
{
    public static Command Create()
    {
        var from = new Argument<string>("from") { Description = $"Where backups lie: {StoreOptions.AddressForms}" };
        var folder = new Argument<string>("folder") { Description = "The new data folder; must be empty or missing" };
        var backup = new Option<string?>("--backup") { Description = "Name of the backup, as `tsdb backups` shows it [default: the newest]" };
        var command = new Command("restore", "Restores data, tenants and tokens from a backup, checking every byte. After an interruption, run it again.")
        {
            from, folder, backup,
        };
        var stores = new StoreOptions(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            using IBackupStore store = stores.Open(parsed, parsed.GetValue(from)!);
            string name = await BackupCatalog.FindAsync(store, parsed.GetValue(backup), cancellationToken);
            BackupCatalog catalog = await BackupCatalog.ReadAsync(store, name, cancellationToken);
            string path = LocalDirectory.Parse(parsed.GetValue(folder)!);
            var tally = new TransferTally();
            var restorer = new BackupRestorer(PhysicalFileSystem.Instance, path, store, tally);
            await TransferProgress.RunAsync("Restoring", "fetched", tally, () => restorer.RestoreAsync(catalog, cancellationToken));
            IAnsiConsole console = ResultConsole.Create();
            console.WriteLine($"{path} holds {name} now.");
            console.WriteLine(BackupAccess.DescribeRestored(PhysicalFileSystem.Instance, path));
            console.WriteLine("Server settings and cluster membership are not part of a backup.");
        });
        return command;
    }
}
