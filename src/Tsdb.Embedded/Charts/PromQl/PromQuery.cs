using Tsdb.Embedded.Charts.Macros;
using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Embedded.Charts.PromQl;

/// <summary>A parsed expression, and what a chart must know about it.</summary>
/// <param name="template">The text with its macros, but without variables.</param>
/// <param name="period">The values of the macros.</param>
/// <param name="sampleIntervalMs">The time between samples, for <c>$__rate_interval</c>.</param>
/// <param name="parse">Parses and checks a text.</param>
internal sealed class PromQuery(string template, MacroValues period, long sampleIntervalMs, Func<string, Expression> parse)
{
    public string Text => field ??= TextAt(period.StepMs);

    /// <summary>The selector that the query consists of; null if there is more to it.</summary>
    public VectorSelector? Plain => Nodes is [VectorSelector { Offset: null, At: null, Edges: 0 } selector] ? selector : null;

    public IEnumerable<VectorSelector> Selectors => Nodes.OfType<VectorSelector>();

    /// <summary>The selectors that read the newest sample within the lookback. Empty if the query moves its time, or selects several metrics at once.</summary>
    public VectorSelector[] InstantSelectors => field ??=
        Nodes.Any(node => node is Subquery or VectorSelector { Offset: not null } or VectorSelector { At: not null })
        || Selectors.Except<VectorSelector>(Nodes.OfType<MatrixSelector>().Select(range => range.Selector), ReferenceEqualityComparer.Instance).ToArray()
            is var instant && !instant.All(HasName) ? [] : instant;

    /// <summary>True for a selector, also in arithmetic with constants: each result is one stored series, so an old sample affects no other.</summary>
    public bool IsPerSeries => InstantSelectors is [_] && Nodes.All(node => node is VectorSelector or NumberLiteral or Paren or Unary
        or Binary { Operator: >= BinaryOperator.Add and <= BinaryOperator.Power });

    /// <summary>True if it yields the newest sample again at each step, so that the sum of its steps means nothing.</summary>
    public bool RepeatsSamples => InstantSelectors is not [] && !Nodes.Any(node => node is MatrixSelector);

    /// <summary>True if the windows of neighboring steps must not overlap, or samples would count twice.</summary>
    public bool HasRate => Nodes.Any(node => node is Call { Function: "rate" or "increase" or "delta" });

    /// <summary>False if it refers to the ends or the step of its range, so that the range cannot be evaluated in parts.</summary>
    public bool CanBeSplit => !Nodes.Any(node => node is Call { Function: "start" or "end" or "range" or "step" }
        or VectorSelector { At: not null } or VectorSelector { Offset: not (null or DurationLiteral) } or MatrixSelector { Range: not DurationLiteral }
        or Subquery { At: not null } or Subquery { Range: not DurationLiteral });

    public bool UsesStep => TextAt(period.StepMs + 1) != Text;

    /// <summary>True for a sum or a count of the samples in a window.</summary>
    public bool AddsUp => IsSum(Nodes[0]);

    public bool IsFiltered => Nodes.Any(node => node is Binary { ReturnBool: false, Operator: >= BinaryOperator.And and <= BinaryOperator.GreaterOrEqual }
        or Aggregate { Operator: AggregateOperator.TopK or AggregateOperator.BottomK or AggregateOperator.LimitK or AggregateOperator.LimitRatio }
        or Call { Function: "absent" or "absent_over_time" });

    private Expression[] Nodes => field ??= [.. TreeWalk.SelfAndDescendants(parse(Text))];

    /// <summary>Returns the text with another value of <c>$__interval</c>.</summary>
    public string TextAt(long stepMs) => PromQlText.WithMacros(template, period with { StepMs = stepMs }, sampleIntervalMs);

    private static bool HasName(VectorSelector selector) =>
        selector.Matchers.Any(matcher => matcher is { Name: Tsdb.Model.Labels.LabelNames.MetricName, Type: Tsdb.Model.Matching.MatchType.Equal });

    private static bool IsSum(Expression node) => node switch
    {
        Call { Function: "increase" or "sum_over_time" or "count_over_time" } => true,
        Call { Function: "round" or "abs" or "label_replace" or "clamp_min", Arguments: [var inner, ..] } => IsSum(inner),
        Binary { Operator: BinaryOperator.Divide, Right: not NumberLiteral } => false,
        Binary or Aggregate or Paren or Unary => TreeWalk.Children(node).Any(IsSum),
        _ => false,
    };
}
