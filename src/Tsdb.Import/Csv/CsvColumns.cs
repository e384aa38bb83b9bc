using System.Globalization;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Labels;

namespace Tsdb.Import.Csv;

/// <summary>
/// Describes the columns by number, as in VictoriaMetrics (<c>1:time:unix_s,2:label:host,3:metric:temperature</c>), or by their names in the header
/// (<c>at:time,host:label,temperature:metric</c>). Immutable.
/// </summary>
/// <remarks>Without a description the header names the labels, <see cref="ValueName"/> and <see cref="TimestampName"/>, as in this server's exports.</remarks>
internal sealed class CsvColumns
{
    /// <summary>The value column, used when another column holds the metric name.</summary>
    public const string ValueName = "__value__";

    /// <summary>The column of times.</summary>
    public const string TimestampName = "__timestamp__";

    /// <summary>The maximum number of columns.</summary>
    public const int MaxColumns = 10_000;

    private static readonly HashSet<string> TimeNames = new(StringComparer.OrdinalIgnoreCase) { "timestamp", "time", "date", "datetime", "ts" };

    private readonly (string Key, CsvColumn Column)[] _entries;

    private CsvColumns((string Key, CsvColumn Column)[] entries)
    {
        _entries = entries;
        AreNamed = entries.Length == 0 || !entries.All(entry => int.TryParse(entry.Key, NumberStyles.None, CultureInfo.InvariantCulture, out _));
        RequiredNames = entries.Length == 0 ? [ValueName] : [.. entries.Select(entry => entry.Key)];
    }

    /// <summary>Whether the columns are identified by their names in a header.</summary>
    public bool AreNamed { get; }

    /// <summary>The names that the header must have.</summary>
    public IReadOnlyList<string> RequiredNames { get; }

    /// <summary>The name by which a later header is recognized, preferably that of the time; empty for numbered columns.</summary>
    public string KeyName => !AreNamed ? "" : Array.Find(_entries, entry => entry.Column.Kind == CsvColumnKind.Time).Key ?? RequiredNames[0];

    /// <summary>Reads the description; null or empty for none.</summary>
    /// <exception cref="MalformedMessageException">The description is invalid.</exception>
    public static CsvColumns Parse(string? text)
    {
        (string Key, CsvColumn Column)[] entries = string.IsNullOrEmpty(text) ? [] : [.. text.Split(',').Select(ParseEntry)];
        string[] metrics = [.. entries.Where(entry => entry.Column.Kind == CsvColumnKind.Metric).Select(entry => entry.Column.Name)];
        if (entries.Length > 0 && metrics.Length == 0)
        {
            throw new MalformedMessageException($"The columns \"{text}\" include no metric; at least one must be COLUMN:metric:NAME.");
        }

        return metrics.CountBy(name => name).FirstOrDefault(name => name.Value > 1).Key is { } repeated
            ? throw new MalformedMessageException($"Multiple columns map to the metric \"{repeated}\" and would overwrite each other; use distinct names.")
            : new CsvColumns(entries);
    }

    /// <summary>The columns that are imported, with their positions, in the order of the description.</summary>
    /// <param name="header">The names of all columns, which include <see cref="RequiredNames"/>; ignored unless <see cref="AreNamed"/>.</param>
    /// <exception cref="MalformedMessageException">A number is out of range, or a name is not unique.</exception>
    public CsvColumn[] Resolve(string[] header)
    {
        if (_entries.Length > 0)
        {
            return [.. _entries.Select(entry => entry.Column with { Index = AreNamed ? IndexOf(entry.Key, header) : IndexOf(entry.Key) })];
        }

        header = WithExportNames(header);

        // As a label, this column would create one series per row, all at the import time.
        if (!header.Contains(TimestampName) && Array.Find(header, name => TimeNames.Contains(name.Split(':')[0].Trim('_'))) is { } misnamed)
        {
            throw new MalformedMessageException(
                $"The column \"{misnamed}\" looks like a time column; name it {TimestampName}, or define the columns with format=COLUMNS.");
        }

        return header.Where(name => name.Length > 0).CountBy(name => name).FirstOrDefault(name => name.Value > 1).Key is { } repeated
            ? throw Repeated(repeated)
            : [.. header.Index().Where(name => name.Item.Length > 0).Select(name => ByName(name.Item) with { Index = name.Index })];
    }

    /// <summary>The required names that a row lacks. Letter case matters only without a description, where the names become labels.</summary>
    public string[] MissingFrom(string[] row) =>
        [.. _entries.Length == 0 ? RequiredNames.Except(WithExportNames(row)) : RequiredNames.Except(row, StringComparer.OrdinalIgnoreCase)];

    // The web UI's export of one query.
    private static string[] WithExportNames(string[] header) =>
        header is [not "query", .., "time", "value"] && header.Contains(LabelNames.MetricName) && !header.Contains(ValueName)
            ? [.. header[..^2], TimestampName, ValueName]
            : header;

    private static int IndexOf(string number) => int.Parse(number, CultureInfo.InvariantCulture) is >= 1 and <= MaxColumns and int position
        ? position - 1
        : throw new MalformedMessageException($"Invalid column number {number}: columns are numbered from 1 to {MaxColumns}.");

    private static int IndexOf(string name, string[] header)
    {
        StringComparison comparison = header.Contains(name) ? StringComparison.Ordinal : StringComparison.OrdinalIgnoreCase;
        int index = Array.FindIndex(header, cell => cell.Equals(name, comparison));
        return index == Array.FindLastIndex(header, cell => cell.Equals(name, comparison)) ? index : throw Repeated(name);
    }

    private static MalformedMessageException Repeated(string name) =>
        new($"The header has multiple columns named \"{name}\"; rename them, or describe the columns by number.");

    private static CsvColumn ByName(string name) => name switch
    {
        ValueName => new CsvColumn(CsvColumnKind.Metric, ""),
        TimestampName => new CsvColumn(CsvColumnKind.Time, ""),
        _ => new CsvColumn(CsvColumnKind.Label, name),
    };

    private static (string Key, CsvColumn Column) ParseEntry(string text)
    {
        string[] parts = text.Split(':', 3);
        string key = parts[0].Trim();
        string extension = parts.Length > 2 ? parts[2] : "";
        CsvColumn? column = parts.Length < 2 || key.Length == 0 ? null : parts[1] switch
        {
            "time" => new CsvColumn(CsvColumnKind.Time, extension),
            "label" => new CsvColumn(CsvColumnKind.Label, extension.Length > 0 ? extension : key),
            "metric" => new CsvColumn(CsvColumnKind.Metric, extension.Length > 0 ? extension : key),
            _ => null,
        };
        return column is not null ? (key, column) : throw new MalformedMessageException(
            $"Invalid column definition \"{text}\". Use COLUMN:label:NAME, COLUMN:metric:NAME or COLUMN:time:FORMAT, where COLUMN is a number from 1 " +
            "or a name in the header.");
    }
}
