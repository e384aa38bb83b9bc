using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Time;

namespace Tsdb.InfluxQL.Analysis;

/// <summary>A validated <c>SELECT</c> without wildcards, whose variables have a role and a type.</summary>
internal sealed record SelectPlan
{
    public required IReadOnlyList<Measurement> Measurements { get; init; }

    public IReadOnlyList<SelectPlan> Subqueries { get; init; } = [];

    public string TimeColumn { get; init; } = "time";

    public required IReadOnlyList<Column> Columns { get; init; }

    /// <summary>The distinct calls in the columns, other than those of mathematical functions.</summary>
    public IReadOnlyList<(FunctionCall Call, CallPlan Plan)> Calls { get; init; } = [];

    /// <summary>The distinct variables in the columns, outside of <see cref="Calls"/>: the <see cref="Fields"/>, and then the tags.</summary>
    public required IReadOnlyList<Variable> Variables { get; init; }

    /// <summary>The condition without its comparisons of time.</summary>
    public Expression? Condition { get; init; }

    public TimeRange Range { get; init; } = TimeRange.All;

    /// <summary>The tags of <c>GROUP BY</c>, sorted.</summary>
    public required IReadOnlyList<string> GroupTags { get; init; }

    public Windowing? Windows { get; init; }

    public Fill Fill { get; init; }

    /// <summary>True if time descends.</summary>
    public bool IsDescending { get; init; }

    /// <summary>The column that orders the rows instead of time.</summary>
    public (int Index, bool IsDescending)? SortColumn { get; init; }

    public Page Rows { get; init; }

    public Page Series { get; init; }

    /// <summary>The number of leading rows that are needed, in time order.</summary>
    public int NeededRows => SortColumn is null ? Rows.End : int.MaxValue;

    public Variable[] Fields => [.. Variables.Where(variable => variable.Role == VariableRole.Field)];

    public string[] Tags => [.. Variables.Where(variable => variable.Role != VariableRole.Field).Select(tag => tag.Name)];

    /// <summary>True if each row of the result follows from one input row alone.</summary>
    public bool IsRowByRow => this is { Calls.Count: 0, SortColumn: null, Rows: (0, 0), Series: (0, 0), Fill.Kind: not FillKind.Previous };

    /// <summary>Returns the range that each call reads.</summary>
    public TimeRange[] RangesOfCalls(TimeRange range) => [.. Calls.Select(call => call.Plan.Extend(range, Windows, IsDescending))];
}

internal enum ColumnKind
{
    Field,
    Tag,

    /// <summary>A tag argument of <c>top</c> or <c>bottom</c>.</summary>
    RankingTag,
}

internal sealed record Column(string Name, Expression Value, FieldType Type, ColumnKind Kind);
