using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Tsdb.Model.Objects;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb backups</c>: lists backups.</summary>
internal static class BackupsVerb
{
    private const double Megabyte = 1e6;

    public static Command Create()
    {
        var at = new Argument<string>("at") { Description = $"Backup location: {StoreOptions.LocationFormats}" };
        var verify = new Option<bool>("--verify") { Description = "Read and check all backups; exit with 1 if any is corrupt" };
        var command = new Command("backups", "List the backups at a location, oldest first.") { at, verify };
        var stores = new StoreOptions(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            using IObjectStore store = stores.Open(parsed, parsed.GetValue(at)!);
            await BackupCatalog.FindAsync(store, requestedName: null, cancellationToken); // throws when there is none: an empty list would look like success
            int errorCount = parsed.GetValue(verify) ? await VerifyAsync(store, cancellationToken) : 0;
            if (errorCount == 0)
            {
                await ShowAsync(store, ResultConsole.Create(), cancellationToken);
            }

            return errorCount == 0 ? 0 : 1;
        });
        return command;
    }

    /// <summary>Shows the backups of a store: the size of each, and what it takes beyond those before it.</summary>
    public static async Task ShowAsync(IObjectStore store, IAnsiConsole console, CancellationToken cancellationToken)
    {
        var parts = new HashSet<string>(StringComparer.Ordinal);
        Table table = new Table().AddColumn("backup").AddColumn("files").AddColumn("MB").AddColumn("MB added");
        foreach (string name in await BackupCatalog.ListAsync(store, cancellationToken))
        {
            BackupCatalog catalog = await BackupCatalog.ReadAsync(store, name, cancellationToken);
            long addedBytes = 0;
            foreach (BackupFile file in catalog.Files)
            {
                for (int part = 0; part < file.Parts.Count; part++)
                {
                    addedBytes += parts.Add(file.Parts[part]) ? file.LengthOfPart(part) : 0;
                }
            }

            table.AddTextRow(Style.Plain, name, $"{catalog.Files.Count}", Megabytes(catalog.LengthBytes), Megabytes(addedBytes));
        }

        console.Write(table);
    }

    private static async Task<int> VerifyAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        int errorCount = 0;
        var stats = new TransferStats();
        var verifier = new BackupVerifier(store, stats, (backup, corruption) =>
        {
            Interlocked.Increment(ref errorCount);
            LoadProgress.Console.MarkupLineInterpolated($"[red]{backup}: {corruption.Message}[/]");
        });
        await TransferProgress.RunAsync("Verifying", "read", stats, () => verifier.VerifyAsync(cancellationToken));
        return errorCount;
    }

    private static string Megabytes(long bytes) => (bytes / Megabyte).ToString("N1", CultureInfo.InvariantCulture);
}
