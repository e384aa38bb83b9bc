using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Aggregations;

/// <summary>An aggregation being planned. Exposes its parts as operators.</summary>
/// <param name="planner">Plans the parameter.</param>
/// <param name="aggregate">The aggregation.</param>
/// <param name="grid">The steps it is evaluated at.</param>
/// <param name="input">The series to aggregate.</param>
internal sealed class PlannedAggregate(IPlanner planner, Aggregate aggregate, StepGrid grid, VectorOperator input)
{
    public QueryContext Context => planner.Context;

    public int Steps => grid.Count;

    /// <summary>The series to aggregate.</summary>
    public VectorOperator Input => input;

    /// <summary>The input with histograms removed. Removing one adds an info annotation at the given position.</summary>
    public VectorOperator FloatsAt(string position) =>
        new FloatsOperator(Context, input, $"ignored histogram in {Symbols.Of(aggregate.Operator)} aggregation", position);

    /// <summary>The aggregation's position in the query, for messages.</summary>
    public string Position => Context.PositionOf(aggregate.Span);

    /// <summary>The input's position in the query, for messages.</summary>
    public string InputPosition => Context.PositionOf(aggregate.Inner.Span);

    /// <summary>The grouping labels.</summary>
    public LabelProjection Grouping { get; } = new(aggregate.Grouping, keepsListed: !aggregate.Without);

    /// <summary>The parameter's position in the query, for messages.</summary>
    public string ParameterPosition => Context.PositionOf(aggregate.Parameter!.Span);

    /// <summary>Plans a parameter that is a scalar.</summary>
    public ScalarValues Parameter() => new(Context, planner.Scalar(aggregate.Parameter!, grid));

    /// <summary>A parameter that names a label.</summary>
    /// <exception cref="QueryExecutionException">The label name is invalid.</exception>
    public string LabelName()
    {
        // The parser decodes invalid UTF-8 as U+FFFD, so the error quotes the source text.
        string name = Parentheses.TextOf(aggregate.Parameter!);
        TextSpan written = Parentheses.Unwrap(aggregate.Parameter!).Span;
        return name.Length > 0 && !name.Contains('\uFFFD')
            ? name
            : throw new QueryExecutionException($"invalid label name {Context.QueryText[written.Start..written.End]}");
    }
}
