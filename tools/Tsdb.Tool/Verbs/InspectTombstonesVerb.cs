using System.CommandLine;
using Spectre.Console;
using Tsdb.Model.Errors;
using Tsdb.Storage.Tombstones;
using Tsdb.Tool.Display;
using Tsdb.Tool.Inspecting;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb inspect tombstones</c>: shows the deletions that still apply to blocks or the WAL.</summary>
internal static class InspectTombstonesVerb
{
    public static Command Create()
    {
        var path = new Argument<string>("path") { Description = "Data directory, or its TOMBSTONES or TOMBSTONES.copy file" };
        var command = new Command("tombstones", "Show the deletions that still apply to blocks or the WAL.") { path };
        command.SetAction(parsed => Run(parsed.GetValue(path)!, ResultConsole.Create()));
        return command;
    }

    /// <summary>Shows the tombstones a path names.</summary>
    /// <returns>The exit code: 1 if corruption was found.</returns>
    public static int Run(string path, IAnsiConsole console)
    {
        var report = new InspectionReport(console);
        string[] paths = Directory.Exists(path) ? [Path.Combine(path, TombstoneFile.Name), Path.Combine(path, TombstoneFile.CopyName)] : [path];
        string[] found = Array.FindAll(paths, File.Exists);
        if (found.Length > 0)
        {
            report.Heading(string.Join(", ", found));
            report.TryCheck(() => Show(Array.ConvertAll(found, file => TombstoneFile.Decode(File.ReadAllBytes(file), file)), report));
        }
        else if (Directory.Exists(path))
        {
            report.Note($"{path} has no {TombstoneFile.Name} file: no deletions are recorded.");
        }
        else
        {
            throw new DataFolderException(path, $"{path} does not exist.");
        }

        return report.Finish();
    }

    // Both files have the same tombstones, unless one is corrupt.
    private static void Show(TombstoneFileContent[] contents, InspectionReport report)
    {
        using (PagedTable table = report.CreateTable("sequence", "tenant", "series", "from", "to"))
        {
            IEnumerable<Tombstone> tombstones = contents.SelectMany(content => content.Tombstones).DistinctBy(one => one.Sequence);
            foreach (Tombstone tombstone in tombstones.OrderBy(one => one.Sequence.Value))
            {
                table.Add(
                    FieldText.Number(tombstone.Sequence.Value),
                    FieldText.Number(tombstone.Tenant.Value),
                    $"{{{string.Join(", ", tombstone.Matchers)}}}{(tombstone.Shards is { } shards ? $" in shards {shards}" : "")}",
                    tombstone.Range.MinTimeNs == long.MinValue ? FieldText.None : FieldText.Time(tombstone.Range.MinTimeNs),
                    tombstone.Range.MaxTimeNs == long.MaxValue ? FieldText.None : FieldText.Time(tombstone.Range.MaxTimeNs));
            }
        }

        foreach (TombstoneFileContent content in contents)
        {
            if (content.CorruptionGiven(contents.FirstOrDefault(other => other != content)) is { } corruption)
            {
                report.AddCorruption(corruption);
            }
            else if (content.HasUnreadEnd)
            {
                report.Note(
                    $"{content.Path} ends in an incomplete record at byte {FieldText.Number(content.LengthBytes)}: "
                    + "that deletion was never acknowledged, or is still being written.");
            }
        }
    }
}
