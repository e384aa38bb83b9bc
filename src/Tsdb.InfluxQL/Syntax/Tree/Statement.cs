namespace Tsdb.InfluxQL.Syntax.Tree;

internal abstract record Statement;

/// <summary>A valid statement of InfluxDB that has no equivalent here.</summary>
internal sealed record UnsupportedStatement(string Message) : Statement;

internal enum ShowSubject
{
    Databases,
    Policies,
    ContinuousQueries,
    Queries,
    Measurements,
    TagKeys,
    TagValues,
    FieldKeys,
    Series,
}

internal enum Counting
{
    None,
    Estimated,
    Exact,
}

internal sealed record ShowStatement(ShowSubject Subject, Counting Counting = Counting.None) : Statement
{
    public string? Database { get; init; }

    public IReadOnlyList<MeasurementSource> Sources { get; init; } = [];

    public KeyChoice Keys { get; init; } = new(_ => true);

    public Expression? Condition { get; init; }

    public Page Rows { get; init; }

    public Page Series { get; init; }
}

/// <summary>The tag keys of <c>WITH KEY</c>.</summary>
/// <param name="Contains">Tests a key.</param>
/// <param name="Names">All keys that pass; null unless the statement names them.</param>
internal sealed record KeyChoice(Func<string, bool> Contains, IReadOnlyCollection<string>? Names = null)
{
    public static KeyChoice Of(IEnumerable<string> names)
    {
        HashSet<string> distinct = [.. names];
        return new KeyChoice(distinct.Contains, distinct);
    }
}

internal sealed record KillStatement(long QueryId) : Statement;

/// <summary><c>DELETE</c>, or <c>DROP SERIES</c>, which takes no time range.</summary>
internal sealed record DeleteStatement(IReadOnlyList<MeasurementSource> Sources, Expression? Condition, bool AllowsTime) : Statement
{
    /// <summary>True for <c>DELETE ONLY</c>, which deletes from the retention policy that a <c>SELECT</c> of the same request reads.</summary>
    public bool IsOfOnePolicy { get; init; }

    /// <summary>The only field to delete; null for all.</summary>
    public string? Field { get; init; }
}

/// <summary><c>DROP MEASUREMENT</c>, or <c>DROP FIELD</c> if a field is named.</summary>
internal sealed record DropMeasurementStatement(string Measurement, string? Field) : Statement;

internal sealed record DropDatabaseStatement(string Name) : Statement;

internal sealed record DropPolicyStatement(string Name, string Database) : Statement;

internal sealed record DropContinuousQueryStatement(string Name, string Database) : Statement;

/// <summary>The options that a statement gives for a retention policy.</summary>
internal sealed record PolicyOptions(
    string? Name = null, long? DurationNs = null, long? ShardDurationNs = null, int? Replication = null, bool IsDefault = false, bool Adopts = false);

internal sealed record CreateDatabaseStatement(string Name, PolicyOptions? Policy) : Statement;

/// <summary><c>CREATE</c> or <c>ALTER RETENTION POLICY</c>.</summary>
internal sealed record DefinePolicyStatement(string Database, PolicyOptions Policy, bool IsAlter) : Statement;

internal sealed record CreateContinuousQueryStatement(string Name, string Database, long? EveryNs, long? ForNs, SelectStatement Query, string Text) : Statement;
