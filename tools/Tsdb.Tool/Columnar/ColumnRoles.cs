using Tsdb.Import.Columnar;
using Tsdb.Import.JsonLines;
using Tsdb.Model.Labels;

namespace Tsdb.Tool.Columnar;

/// <summary>What the columns of a Parquet file mean (docs/using/import.md). Not changed after <see cref="Of"/>.</summary>
internal sealed class ColumnRoles
{
    private const string Example = "such as --columns time:time,host:label,temperature:metric";

    private readonly List<ParquetColumn> _times = [];

    /// <summary>The column of the timestamps.</summary>
    public ParquetColumn Time => _times[0];

    /// <summary>The columns that are a label each, with its name.</summary>
    public List<(ParquetColumn Column, string Name)> Labels { get; } = [];

    /// <summary>The columns that are maps of labels.</summary>
    public List<ParquetColumn> Maps { get; } = [];

    /// <summary>The labels from the names of directories.</summary>
    public Dictionary<string, string> PathLabels { get; } = [];

    /// <summary>The columns of values, with the name of their metric; null if a label has the name.</summary>
    public List<(ParquetColumn Column, string? Name)> Metrics { get; } = [];

    /// <summary>The column of native histograms, if any.</summary>
    public ParquetColumn? Histogram { get; private set; }

    /// <summary>The column of strings and wide integers, if any.</summary>
    public ParquetColumn? Typed { get; private set; }

    /// <summary>True if the user has described the columns.</summary>
    public bool AreStated { get; private init; }

    /// <summary>True if the file itself says which series it has, by a column of metric names or a map of labels.</summary>
    public bool NamesSeries => Maps.Count > 0 || Metrics.TrueForAll(metric => metric.Name is null);

    /// <summary>Determines the roles.</summary>
    /// <param name="fields">The file's columns.</param>
    /// <param name="path">Its full path, whose Hive partitions (<c>host=a</c>) are further columns.</param>
    /// <param name="described">The user's description of the columns; null to infer their roles.</param>
    /// <exception cref="InvalidDataException">They are ambiguous, or do not fit the description.</exception>
    public static ColumnRoles Of(IReadOnlyList<ParquetColumn> fields, string path, string? described)
    {
        var roles = new ColumnRoles { AreStated = described is not null };
        roles.AddPartitions(fields, path);
        if (described is null)
        {
            roles.Infer(fields);
        }
        else
        {
            Array.ForEach(described.Split(',', StringSplitOptions.TrimEntries), column => roles.Assign(fields, column));
        }

        roles.Complete();
        return roles;
    }

    /// <summary>Returns the Hive partitions in a file's full path that are not among its columns.</summary>
    public static Dictionary<string, string> PartitionsOf(IReadOnlyList<ParquetColumn> fields, string path)
    {
        var roles = new ColumnRoles();
        roles.AddPartitions(fields, path);
        return roles.PathLabels;
    }

    private void AddPartitions(IReadOnlyList<ParquetColumn> fields, string path)
    {
        foreach (string directory in Path.GetDirectoryName(path)!.Split(Path.DirectorySeparatorChar))
        {
            if (directory.Split('=', 2).Select(Uri.UnescapeDataString).ToArray() is [{ Length: > 0 } name, var value]
                && fields.All(field => field.Name != name) && !PathLabels.TryAdd(name, value == "__HIVE_DEFAULT_PARTITION__" ? "" : value))
            {
                throw new InvalidDataException($"its path has two partitions named \"{name}\"");
            }
        }
    }

    private void Infer(IReadOnlyList<ParquetColumn> fields)
    {
        string[] names = [.. fields.Select(field => field.Name), .. PathLabels.Keys];
        bool isExport = names.Contains(ExportSchema.Metric) && (names.Contains(ExportSchema.Value) || names.Contains(ExportSchema.Histogram));
        if (isExport && PathLabels.Remove(ExportSchema.Metric, out string? metric))
        {
            PathLabels[LabelNames.MetricName] = metric;
        }

        foreach (ParquetColumn field in fields)
        {
            switch (field.Kind)
            {
                case ColumnKind.Time:
                    _times.Add(field);
                    break;
                case ColumnKind.Map:
                    Maps.Add(field);
                    break;
                case ColumnKind.Text when isExport && field.Name == ExportSchema.Histogram:
                    Histogram = field;
                    break;
                case ColumnKind.Text when isExport && field.Name == TypedLine.Column:
                    Typed = field;
                    break;
                case ColumnKind.Text:
                    Labels.Add((field, isExport && field.Name == ExportSchema.Metric ? LabelNames.MetricName : field.Name));
                    break;
                case ColumnKind.Real:
                case ColumnKind.Integer when field.Name == ExportSchema.Value:
                    Metrics.Add((field, field.Name));
                    break;
                case ColumnKind.Integer:
                    throw new InvalidDataException($"the column \"{field.Name}\" could be a label or a metric; describe the columns, {Example}");
                default:
                    throw new InvalidDataException($"the column \"{field.Name}\" has an unsupported type; to skip it, describe the others, {Example}");
            }
        }
    }

    private void Assign(IReadOnlyList<ParquetColumn> fields, string column)
    {
        string[] parts = column.Split(':', 3);
        (string source, string role) = (parts[0], parts.ElementAtOrDefault(1) ?? "");
        if (role is "label" or "ignore" && PathLabels.Remove(source, out string? value))
        {
            if (role == "label" && !PathLabels.TryAdd(parts.ElementAtOrDefault(2) ?? source, value))
            {
                throw new InvalidDataException($"--columns names the label \"{parts[2]}\" twice");
            }

            return;
        }

        ParquetColumn field = fields.FirstOrDefault(field => field.Name == source)
            ?? (int.TryParse(source, out int number) ? fields.ElementAtOrDefault(number - 1) : null)
            ?? throw new InvalidDataException($"it has no column \"{source}\", only {string.Join(", ", fields.Select(field => field.Name))}");
        string name = parts.ElementAtOrDefault(2) ?? field.Name;
        switch (role, field.Kind)
        {
            case ("time", ColumnKind.Time or ColumnKind.Integer) when parts.Length == 2:
                _times.Add(field);
                break;
            case ("label", ColumnKind.Map):
                Maps.Add(field);
                break;
            case ("label", ColumnKind.Text or ColumnKind.Integer):
                Labels.Add((field, name));
                break;
            case ("metric", ColumnKind.Real or ColumnKind.Integer):
                Metrics.Add((field, name));
                break;
            case ("ignore", _):
                break;
            default:
                throw new InvalidDataException(
                    $"\"{column}\" in --columns must be COLUMN:time for timestamps or integers, COLUMN:label[:NAME] for strings, integers or maps, "
                    + "COLUMN:metric[:NAME] for numbers, or COLUMN:ignore");
        }
    }

    private void Complete()
    {
        bool hasNames = PathLabels.ContainsKey(LabelNames.MetricName) || Labels.Any(label => label.Name == LabelNames.MetricName);
        string? problem = _times.Count != 1 ? $"it needs one time column, and has {_times.Count}"
            : Metrics.Count == 0 && Histogram is null ? "it has no column of values"
            : hasNames && Metrics.Count > 1 ? $"it has a column of metric names, and {Metrics.Count} columns of values instead of one"
            : Metrics.DistinctBy(metric => metric.Name).Count() < Metrics.Count ? "two columns have the same metric name"
            : null;
        if (problem is not null)
        {
            throw new InvalidDataException($"{problem}; describe the columns, {Example}");
        }

        if (hasNames && Metrics.Count == 1)
        {
            Metrics[0] = (Metrics[0].Column, null);
        }
    }
}
