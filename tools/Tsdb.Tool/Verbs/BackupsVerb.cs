using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Tsdb.Model.Objects;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb backups</c>: lists, verifies and deletes backups.</summary>
internal static class BackupsVerb
{
    private const double Megabyte = 1e6;

    public static Command Create()
    {
        var at = new Argument<string>("at") { Description = $"Backup location: {StoreOptions.LocationFormats}" };
        var verify = new Option<bool>("--verify") { Description = "Read and check all backups; exit with 1 if any is corrupt" };
        var delete = new Option<string[]>("--delete")
        {
            Description = "Delete these backups, whatever their source, instead of listing",
            HelpName = "name",
            Arity = ArgumentArity.OneOrMore,
            AllowMultipleArgumentsPerToken = true,
        };
        var command = new Command("backups", "List the backups at a location, oldest first.") { at, verify, delete };
        command.Validators.Add(result =>
        {
            if (result.GetResult(delete) is not null && result.GetValue(verify))
            {
                result.AddError("--delete and --verify cannot be combined.");
            }
        });
        var stores = new StoreOptions(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            stores.ReportUnused(parsed, parsed.GetValue(at));
            using IObjectStore store = stores.Open(parsed, parsed.GetValue(at)!);
            if (parsed.GetValue(delete) is [_, ..] names)
            {
                await DeleteAsync(store, [.. names.Distinct()], cancellationToken);
                return 0;
            }

            await BackupCatalog.FindAsync(store, requestedName: null, cancellationToken); // throws when there is none: an empty list would look like success
            int errorCount = parsed.GetValue(verify) ? await VerifyAsync(store, cancellationToken) : 0;
            return errorCount == 0 && await ShowAsync(store, ResultConsole.Create(), cancellationToken) ? 0 : 1;
        });
        return command;
    }

    /// <summary>Shows the backups of a store: the size of each, what it takes beyond those before it, and its source.</summary>
    /// <returns>False if a catalog is unreadable.</returns>
    public static async Task<bool> ShowAsync(IObjectStore store, IAnsiConsole console, CancellationToken cancellationToken)
    {
        var parts = new HashSet<string>(StringComparer.Ordinal);
        Table table = new Table().AddColumn(new TableColumn("backup").NoWrap()).AddColumns("files", "MB", "MB added", "source");
        IReadOnlyList<ListedBackup> all = await ListedBackup.ReadAllAsync(store, AddRow, cancellationToken);
        console.Write(table);
        foreach (ListedBackup backup in all.Where(backup => backup.Error is not null))
        {
            console.MarkupLineInterpolated($"[red]{backup.Name}: {backup.Error!.Message}[/]");
        }

        return all.All(backup => backup.Error is null);

        void AddRow(string name, BackupCatalog catalog)
        {
            long addedBytes = 0;
            foreach (BackupFile file in catalog.Files)
            {
                for (int part = 0; part < file.Parts.Count; part++)
                {
                    addedBytes += parts.Add(file.Parts[part]) ? file.LengthOfPart(part) : 0;
                }
            }

            string source = (catalog.Origin is { } origin ? $"{origin.Source} {origin.Location}" : "unknown") + (catalog.HasCorruption ? " (corrupt)" : "");
            table.AddTextRow(Style.Plain, name, $"{catalog.Files.Count}", Megabytes(catalog.LengthBytes), Megabytes(addedBytes), source);
        }
    }

    private static async Task DeleteAsync(IObjectStore store, string[] names, CancellationToken cancellationToken)
    {
        if (names.Except(await BackupCatalog.ListAsync(store, cancellationToken)).FirstOrDefault() is { } unknown)
        {
            throw new ObjectStoreException($"Backup {unknown} not found at {store.Address}; nothing was deleted.");
        }

        string marker = BackupCatalog.NewName([], TimeProvider.System, Random.Shared);
        await new BackupPruner(store, TimeProvider.System, ResultConsole.Create().WriteLine).DeleteAsync(names, marker, cancellationToken);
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
