using System.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using Spectre.Console;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Storage.Files;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Tool.Display;
using Tsdb.Tool.Inspecting;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb inspect schema</c>: shows the entries of the schema catalog.</summary>
internal static class InspectSchemaVerb
{
    public static Command Create()
    {
        var path = new Argument<string>("path") { Description = "Data directory, or its SCHEMA file" };
        var command = new Command("schema", "Show the fields, retention policies and continuous queries of line protocol, and the dashboards.") { path };
        command.SetAction(parsed => Run(parsed.GetValue(path)!, ResultConsole.Create()));
        return command;
    }

    /// <summary>Shows the catalog that a path names.</summary>
    /// <returns>The exit code: 1 if corruption was found.</returns>
    public static int Run(string path, IAnsiConsole console)
    {
        new SeparateVolumes(PhysicalFileSystem.Instance, new DataDirectory(path)).RequireMounted();
        var report = new InspectionReport(console);
        string file = Directory.Exists(path) ? Path.Combine(path, SchemaFile.Name) : path;
        StateRecord[] logged = Directory.Exists(path) ? ReadWal(new DataDirectory(path).WalOf(0)) : [];
        if (File.Exists(file) || logged.Length > 0)
        {
            report.Heading(file);
            Show(File.Exists(file) ? File.ReadAllBytes(file) : SchemaFile.Format.Encode([]), logged, file, report);
        }
        else
        {
            report.Note(Directory.Exists(path) ? $"{path} has no {SchemaFile.Name} file." : throw new DataFolderException(path, $"{path} does not exist."));
        }

        return report.Finish();
    }

    // The file is a checkpoint, which the WAL continues.
    private static StateRecord[] ReadWal(string directory)
    {
        using var metrics = new WalMetrics();
        var visitor = new LabeledSampleVisitor((_, _, _, _) => { }) { State = new(StateRecord.ByKey) };
        WalReplay.Run(PhysicalFileSystem.Instance, directory, shard: 0, firstSegment: 1, visitor, NullLogger.Instance, metrics, repairs: false);
        return [.. visitor.State.Where(record => record.Kind == StateKind.Schema)];
    }

    private static void Show(byte[] bytes, StateRecord[] logged, string file, InspectionReport report)
    {
        SchemaState state = SchemaState.Empty;
        int unreadBytes = SchemaFile.Format.Decode(bytes, file, records => state = state.With(records.Select(SchemaFile.Read)));
        using (PagedTable table = report.CreateTable("tenant", "database", "entry", "name", "content"))
        {
            foreach (SchemaEdit edit in state.With(logged.Select(SchemaFile.Read)).Content)
            {
                table.Add([FieldText.Number(edit.Tenant.Value), FieldText.Quoted(edit.Change.Database), .. CellsOf(edit.Change.Entry)]);
            }
        }

        try
        {
            SchemaFile.Format.Check(bytes, file);
        }
        catch (CorruptionException corruption)
        {
            report.AddCorruption(corruption);
            return;
        }

        if (unreadBytes > 0)
        {
            report.Note($"{file} ends in an incomplete record: that change was never acknowledged.");
        }
    }

    private static string[] CellsOf(SchemaEntry entry) => entry switch
    {
        FieldEntry field =>
        [
            "field",
            $"{FieldText.Quoted(field.Measurement)} {FieldText.Quoted(field.Name)}",
            string.Join(", ", field.Types) + (field.OwnsMetricName ? "; owns its metric name" : "")
                + string.Concat(field.Periods.Select(period => $"; {period.Type} in {FieldText.Quoted(period.Policy)}, {period.Range}")),
        ],
        TagEntry tag when tag == TagEntry.AllRecorded => ["tags", "", "all recorded"],
        TagEntry tag => ["tag", $"{FieldText.Quoted(tag.Measurement)} {FieldText.Quoted(tag.Label)}", $"in {FieldText.Quoted(tag.Policy)}"],
        DuplicatesEntry rule => ["duplicates", FieldText.Quoted(rule.Measurement), rule.Rule is { } own ? RuleChoice.NameOf(own) : "default"],
        MappingEntry mapping => ["mapping", FieldText.Quoted(mapping.Measurement), $"{FieldText.Number(mapping.Json.Length)} characters"],
        DatabaseTagEntry tag => ["tag db", FieldText.Quoted(tag.Measurement), $"label {tag.Label}"],
        PolicyEntry policy =>
        [
            "policy",
            FieldText.Quoted(policy.Key),
            $"duration {FieldText.Number(policy.DurationNs)} ns{(policy.IsDefault ? ", default" : "")}{(policy.IsBase ? ", base" : "")}"
                + (policy.Data == BaseData.Unassigned ? ", unassigned data" : ""),
        ],
        ContinuousQueryEntry query =>
            ["continuous query", FieldText.Quoted(query.Name), $"{FieldText.Quoted(query.Text)}, run through {FieldText.Time(query.CompletedNs)}"],
        DashboardEntry dashboard => ["dashboard", FieldText.Quoted(dashboard.Id), $"{FieldText.Number(dashboard.Json.Length)} characters"],
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}
