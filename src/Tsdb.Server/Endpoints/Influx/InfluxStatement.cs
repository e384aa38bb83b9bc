using System.Globalization;
using System.Text.RegularExpressions;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>A supported InfluxQL statement. Immutable.</summary>
/// <param name="Kind">The statement type.</param>
internal sealed partial record InfluxStatement(InfluxStatementKind Kind)
{
    private const string Name = """("(?:[^"\\]|\\.)+"|[\w.\-]+)""";

    private static readonly (Regex Begin, InfluxStatementKind Kind)[] Shown =
    [
        (ShowMeasurements(), InfluxStatementKind.ShowMeasurements), (ShowTagKeys(), InfluxStatementKind.ShowTagKeys),
        (ShowTagValues(), InfluxStatementKind.ShowTagValues), (ShowFieldKeys(), InfluxStatementKind.ShowFieldKeys),
        (ShowSeries(), InfluxStatementKind.ShowSeries),
    ];

    /// <summary>The database to create or query; null for none.</summary>
    public string? Database { get; init; }

    /// <summary>The measurement of the FROM clause; null for all.</summary>
    public string? Measurement { get; init; }

    /// <summary>The tag keys of the WITH KEY clause; empty for all.</summary>
    public IReadOnlyList<string> TagKeys { get; init; } = [];

    /// <summary>The maximum number of rows.</summary>
    public int Limit { get; init; } = int.MaxValue;

    /// <summary>Parses a statement; null if it is not supported.</summary>
    public static InfluxStatement? TryParse(string text)
    {
        if (CreateDatabase().Match(text) is { Success: true } create)
        {
            return new InfluxStatement(InfluxStatementKind.CreateDatabase) { Database = Unquote(create.Groups["name"].Value) };
        }

        return ShowDatabases().IsMatch(text) ? new InfluxStatement(InfluxStatementKind.ShowDatabases)
            : ShowRetentionPolicies().IsMatch(text) ? new InfluxStatement(InfluxStatementKind.ShowRetentionPolicies)
            : DefineRetentionPolicy().IsMatch(text) ? new InfluxStatement(InfluxStatementKind.DefineRetentionPolicy)
            : Select().IsMatch(text) ? new InfluxStatement(InfluxStatementKind.Select)
            : TryParseShow(text);
    }

    /// <summary>Splits statements at semicolons outside quoted names.</summary>
    public static IReadOnlyList<string> Split(string text)
    {
        var statements = new List<string>();
        bool isQuoted = false;
        int start = 0;
        for (int at = 0; at <= text.Length; at++)
        {
            if (at == text.Length || (text[at] == ';' && !isQuoted))
            {
                if (text[start..at].Trim() is { Length: > 0 } statement)
                {
                    statements.Add(statement);
                }

                start = at + 1;
            }
            else if (text[at] == '"')
            {
                isQuoted = !isQuoted;
            }
            else if (text[at] == '\\' && isQuoted && at + 1 < text.Length)
            {
                at++;
            }
        }

        return statements;
    }

    private static InfluxStatement? TryParseShow(string text)
    {
        foreach ((Regex begin, InfluxStatementKind kind) in Shown)
        {
            if (begin.Match(text) is { Success: true } found && Clauses().Match(text[found.Length..]) is { Success: true } clauses)
            {
                return new InfluxStatement(kind)
                {
                    Database = clauses.Groups["on"] is { Success: true } on ? Unquote(on.Value) : null,
                    Measurement = clauses.Groups["from"] is { Success: true } from ? Unquote(from.Value) : null,
                    TagKeys = [.. clauses.Groups["key"].Captures.Select(key => Unquote(key.Value))],
                    Limit = clauses.Groups["limit"] is { Success: true } limit ? int.Parse(limit.Value, CultureInfo.InvariantCulture) : int.MaxValue,
                };
            }
        }

        return null;
    }

    private static string Unquote(string name) =>
        name.StartsWith('"') ? EscapedCharacter().Replace(name[1..^1], "$1") : EscapedCharacter().Replace(name, "$1");

    [GeneratedRegex("""^CREATE\s+DATABASE\s+("(?<name>([^"\\]|\\.)+)"|(?<name>\w+))(\s+WITH\s.*)?$""", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex CreateDatabase();

    [GeneratedRegex("""^SHOW\s+DATABASES$""", RegexOptions.IgnoreCase)]
    private static partial Regex ShowDatabases();

    [GeneratedRegex("""^SHOW\s+RETENTION\s+POLIC(Y|IES)(\s+ON\s.+)?$""", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex ShowRetentionPolicies();

    [GeneratedRegex("""^(CREATE|ALTER)\s+RETENTION\s+POLICY\s.+\sON\s.+$""", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex DefineRetentionPolicy();

    [GeneratedRegex("""^SHOW\s+MEASUREMENTS\b""", RegexOptions.IgnoreCase)]
    private static partial Regex ShowMeasurements();

    [GeneratedRegex("""^SHOW\s+TAG\s+KEYS\b""", RegexOptions.IgnoreCase)]
    private static partial Regex ShowTagKeys();

    [GeneratedRegex("""^SHOW\s+TAG\s+VALUES\b""", RegexOptions.IgnoreCase)]
    private static partial Regex ShowTagValues();

    [GeneratedRegex("""^SHOW\s+FIELD\s+KEYS\b""", RegexOptions.IgnoreCase)]
    private static partial Regex ShowFieldKeys();

    [GeneratedRegex("""^SHOW\s+SERIES\b""", RegexOptions.IgnoreCase)]
    private static partial Regex ShowSeries();

    [GeneratedRegex("""^SELECT\s""", RegexOptions.IgnoreCase)]
    private static partial Regex Select();

    // The clauses of SHOW MEASUREMENTS and similar statements.
    [GeneratedRegex(
        $"""^(\s+ON\s+(?<on>{Name}))?(\s+FROM\s+(?<from>{Name}))?""" +
        $"""(\s+WITH\s+KEY\s*(=\s*(?<key>{Name})|IN\s*\(\s*(?<key>{Name})(\s*,\s*(?<key>{Name}))*\s*\)))?(\s+LIMIT\s+(?<limit>\d""" + """{1,9}))?$""",
        RegexOptions.IgnoreCase)]
    private static partial Regex Clauses();

    [GeneratedRegex("""\\(.)""", RegexOptions.Singleline)]
    private static partial Regex EscapedCharacter();
}

/// <summary>The type of an <see cref="InfluxStatement"/>.</summary>
internal enum InfluxStatementKind
{
    /// <summary><c>CREATE DATABASE name</c>.</summary>
    CreateDatabase,

    /// <summary><c>SHOW DATABASES</c>.</summary>
    ShowDatabases,

    /// <summary><c>SHOW RETENTION POLICIES</c>.</summary>
    ShowRetentionPolicies,

    /// <summary><c>CREATE</c> or <c>ALTER RETENTION POLICY</c>.</summary>
    DefineRetentionPolicy,

    /// <summary><c>SHOW MEASUREMENTS</c>.</summary>
    ShowMeasurements,

    /// <summary><c>SHOW TAG KEYS</c>.</summary>
    ShowTagKeys,

    /// <summary><c>SHOW TAG VALUES</c>.</summary>
    ShowTagValues,

    /// <summary><c>SHOW FIELD KEYS</c>.</summary>
    ShowFieldKeys,

    /// <summary><c>SHOW SERIES</c>.</summary>
    ShowSeries,

    /// <summary><c>SELECT</c>: recognized only to point the client to PromQL.</summary>
    Select,
}
