using System.Text;

namespace Tsdb.Repository.Tests;

/// <summary>Enforces layering within a project: each directory may depend only on directories in lower layers.</summary>
/// <remarks>
/// A type belongs to the directory of its file, regardless of its namespace, because public types keep their namespace when they move. To plan the layers of a
/// new project, add an empty list: the test then prints all dependencies.
/// </remarks>
public sealed class DirectoryLayeringTests
{
    /// <summary>The directories of each project, lowest layer first. <see cref="TypeUse.Root"/> is the project directory itself.</summary>
    private static readonly Dictionary<string, string[]> Layers = new()
    {
        ["Tsdb.Model"] =
        [
            "Collections", "Hashing", "Errors", "Text", "Formatting", "Time",
            "Samples", "Placement", "Files", "Objects", "Metadata", "Labels", "Histograms", "Rollups", "Matching/Expressions",
            "Matching", "Exemplars", "Schema", "Duplicates", "Reading", "Writing", "Elections", "Api", "Records", "Operations", "Ado",
        ],
        ["Tsdb.Codecs"] =
        [
            TypeUse.Root, "Bits", "Compression", "Decimals", "Entropy", "Gorilla", "Raw", "Integers", "Columns", "Opaque", "Histograms", "Chunks",
        ],
        ["Tsdb.Storage"] =
        [
            "Files", "Threads", "Changes",
            "Telemetry", "Records", "Postings", "Chunks", "Chunks/Reading", "Tombstones", "State", "Metadata", "Exemplars", "Databases", "Schema",
            "Blocks/Format", "Tiering/Store",
            "Blocks/Columns", "Blocks/Lookup", "Blocks/Packs", "Blocks/Reading", "Blocks/Writing/Files", "Blocks/Writing/Columns", "Blocks/Writing/Lookup",
            "Blocks/Writing/Packs", "Packing", "Tiering/Reading",
            "Blocks/Writing", "Blocks/Rewriting", "Blocks/Repair", "Blocks", "Wal/Format", "Wal/Replay", "Wal/Writing", "Head/Series",
            "Head/Memtable", "Head/Shards", "Head/Checkpoints", "Masking", "Rollups", "Manifests", "Retention", "Selecting", "Deletion", "Flushing",
            "Compaction", "Repair", "StateFiles/Formats", "StateFiles", "Groups", "Elections",
            "Snapshots", "Tiering", "Replication", "Sending", "Recovery", "Images", "Statistics", "Duplicates", "Tenants", TypeUse.Root,
        ],
        ["Tsdb.Query"] =
        [
            "Syntax/Tree", "Errors", "Syntax/Text", "Syntax/Printing", "Syntax/Lexing", "Syntax/Grammar", "Syntax",
            "Formatting", "Numerics", "Histograms", "Evaluation/Memory", "Evaluation", "Labels", "Operators", "Samples", "Selectors",
            "BinaryOperators", "BinaryOperators/Matching", "Parallel",
            "Functions/Windows", "Functions", "Functions/Rates", "Functions/OverTime", "Functions/Trends", "Functions/Mathematics", "Functions/Scalars",
            "Functions/Calendar", "Functions/Histograms", "Functions/Relabeling", "Functions/Info", "Functions/Sorting", "Functions/Absence",
            "Aggregations", "Analysis", "Explaining", "Results", "Distributed", "Planning", "Caching", TypeUse.Root,
        ],
        ["Tsdb.Ingest"] = ["SeriesKeys", "Writing", "Protobuf", "LineProtocol", "RemoteWrite", "Otlp", "RemoteRead"],
        ["Tsdb.Import"] =
        [
            "Lines", "JsonLines", "Exposition", "Csv", TypeUse.Root, "Columnar/Decoding", "Columnar",
            "Tables/Sources", "Tables/Mapping", "Tables/Inputs", "Tables/Converting", "Tables", "Series", "Messages",
        ],
        ["Tsdb.Tables"] = ["Values", "Time", "Storage", "Schema", "Batches", "Kernels", "Scanning", "Fields", "Rows", "Measurements", "Ordering"],
        ["Tsdb.InfluxQL"] =
        [
            "Syntax/Tree", "Syntax/Lexing", "Syntax/Grammar", "Syntax", "Values", "Time", "Storage", "Analysis", "Scanning", "Windows", "Rows",
            "Results", "Statements", TypeUse.Root, "Latest",
        ],
        ["Tsdb.Sql"] =
        [
            "Types", "Time", "Syntax", "Expressions", "Functions", "Evaluation", "Plans",
            "Rows", "Aggregates", "Windows", "Joins", "Operators",
            "Scans", "Spans", "Catalog", "Optimizing",
            "Binding", TypeUse.Root,
        ],
        ["Tsdb.Embedded"] =
        [
            "JsonWriting", "Forwarding", "Scoping", "Configuration", TypeUse.Root, "DependencyInjection",
            "Charts/Macros", "Charts/Points", "Charts/Requests", "Charts/PromQl", "Charts/Statements", "Charts",
        ],
        ["Tsdb.Client"] = ["Configuration", "Errors", "Transport", "Reading", "Writing", TypeUse.Root, "DependencyInjection"],
        ["Tsdb.Rules"] = ["Yaml", "Templates", "Alerts", "Files", "Evaluation", "Scheduling", TypeUse.Root, "DependencyInjection"],
        ["Tsdb.Monitoring"] =
        [
            "Sources", "Relabeling", "Http", "Discovery/Docker", "Discovery/Kubernetes", "Discovery", "Silences", "Webhooks", "Notifying", "Ledger",
            "RemoteWrite", "Configuration", "Scraping",
        ],
        ["Tsdb.Cluster"] = ["Placement", "Consensus", "Discovery", "Security", "Transport", "Joining", "Nodes",
            "Forwarding", TypeUse.Root, "Repair", "Upgrade", "Following", "Groups", "Catalogs", "Routing", "Reading", "Moves", "Sharding", "Membership"],
        ["Tsdb.AspNetCore"] =
        [
            "Access", "Configuration", "Transport/Requests", "Transport", "Json", "Errors", "Tenants", "Hosting", "Queries", "Responses", "Access/Guarding",
            "Endpoints/Documentation", "Endpoints", "Endpoints/Read", "Endpoints/RemoteWrite", "Endpoints/Otlp", "Endpoints/Influx/Encoders",
            "Endpoints/Influx", "Endpoints/Influx3/Tables", "Endpoints/Influx3", "Endpoints/Charts",
            "Endpoints/Status", "Endpoints/Admin", "Endpoints/Operations", "Endpoints/Import", "Endpoints/Export",
            "Live", "Endpoints/Streaming", "Dashboards", "Endpoints/Dashboards",
            "Endpoints/Setup", "Application", "Metrics", TypeUse.Root,
        ],
        ["Tsdb.Server"] =
        [
            "Configuration", "Transport", "Access/Registering", "Tenants", "Reads",
            "Clustering/Forwarding", "Clustering", "Hosting", "Upgrade", "ContinuousQueries", "Push", "Ruler", "Monitoring", "Access/Guarding", "Reloading",
            "Mqtt",
            "Endpoints/Documentation", "Endpoints/Otlp", "Endpoints/Influx", "Endpoints/Influx3/Tables", "Endpoints/Influx3",
            "Endpoints/Status", "Endpoints/Admin", "Endpoints/Operations", "Endpoints/Import", "Endpoints/Monitoring",
            "Telemetry", TypeUse.Root,
        ],
    };

    private static IEnumerable<string> Projects => Layers.Keys;

    [TestCaseSource(nameof(Projects))]
    public void Directories_DependOnlyOnLowerLayers(string project)
    {
        string[] layers = Layers[project];
        ProjectSources sources = ProjectSources.Of(project);
        TypeUse[] violations = [.. sources.FindUses((from, to) => from != to && !IsBelow(to, from))];

        Assert.Multiple(() =>
        {
            Assert.That(layers, Is.EquivalentTo(sources.Directories), "The list must contain each directory exactly once.");
            Assert.That(violations, Has.Length.Zero, () => Describe([.. sources.FindUses((from, to) => from != to)], violations));
        });

        bool IsBelow(string directory, string other) => Array.IndexOf(layers, directory) is >= 0 and int layer && layer < Array.IndexOf(layers, other);
    }

    [TestCase("Tsdb.Codecs", "Gorilla", "Bits")]
    public void FindUses_KnownDependency_IsFound(string project, string user, string used) =>
        Assert.That(ProjectSources.Of(project).FindUses((from, to) => (from, to) == (user, used)), Is.Not.Empty);

    /// <summary>Lists the layering violations and each directory's dependencies.</summary>
    private static string Describe(TypeUse[] uses, TypeUse[] violations)
    {
        StringBuilder text = new("Layering violations:\n");
        foreach (IGrouping<(string File, string To), TypeUse> group in violations.GroupBy(use => (use.File, use.To)).OrderBy(group => group.Key))
        {
            text.Append($"  {group.Key.File} uses {string.Join(", ", group.Select(use => use.Type).Order(StringComparer.Ordinal))} of {group.Key.To}\n");
        }

        text.Append("Types that each directory uses from other directories:\n");
        foreach (IGrouping<string, TypeUse> directory in uses.GroupBy(use => use.From).OrderBy(directory => directory.Key, StringComparer.Ordinal))
        {
            IEnumerable<string> others =
                from other in directory.GroupBy(use => use.To)
                orderby other.Key
                select $"{other.Key} {other.Select(use => use.Type).Distinct().Count()}";
            text.Append($"  {directory.Key}: {string.Join(", ", others)}\n");
        }

        return text.ToString();
    }
}
