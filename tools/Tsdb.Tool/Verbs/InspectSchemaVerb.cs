using System.CommandLine;
using Spectre.Console;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Storage.Schema;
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
        var report = new InspectionReport(console);
        string file = Directory.Exists(path) ? Path.Combine(path, SchemaFile.Name) : path;
        if (File.Exists(file))
        {
            report.Heading(file);
            Show(File.ReadAllBytes(file), file, report);
        }
        else
        {
            report.Note(Directory.Exists(path) ? $"{path} has no {SchemaFile.Name} file." : throw new DataFolderException(path, $"{path} does not exist."));
        }

        return report.Finish();
    }

    private static void Show(byte[] bytes, string file, InspectionReport report)
    {
        SchemaState state = SchemaState.Empty;
        int unreadBytes = SchemaFile.Decode(bytes, file, edit => state = state.With(edit));
        using (PagedTable table = report.CreateTable("tenant", "database", "entry", "name", "content"))
        {
            foreach (SchemaEdit edit in state.Content)
            {
                table.Add([FieldText.Number(edit.Tenant.Value), FieldText.Quoted(edit.Change.Database), .. CellsOf(edit.Change.Entry)]);
            }
        }

        if (SchemaFile.FindCorruption(bytes, file) is { } corruption)
        {
            report.AddCorruption(corruption);
        }
        else if (unreadBytes > 0)
        {
            report.Note($"{file} ends in an incomplete record: that change was never acknowledged, or is still being written.");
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
