using Tsdb.Conformance.Tests.Reading;
using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Conformance.Tests;

/// <summary>Checks that this repository's scripts cover all of PromQL, so that coverage does not depend on Prometheus' scripts being present.</summary>
public sealed class OwnScriptCoverageTests
{
    private static readonly Expression[] Expressions =
    [
        .. OwnScriptTests.Cases()
            .Select(test => PromQlParser.Parse(((ScriptCase)test.Arguments[0]!).Eval.Query))
            .SelectMany(TreeWalk.SelfAndDescendants),
    ];

    private static IEnumerable<VectorSelector> Selectors =>
        Expressions.OfType<VectorSelector>().Concat(Expressions.OfType<MatrixSelector>().Select(range => range.Selector));

    [Test]
    public void Scripts_CallEveryFunction() => Assert.That(
        FunctionTable.All.Select(function => function.Name).Except(Expressions.OfType<Call>().Select(call => call.Function)), Is.Empty);

    [Test]
    public void Scripts_UseEveryAggregation() => Assert.That(
        Enum.GetValues<AggregateOperator>().Except(Expressions.OfType<Aggregate>().Select(aggregate => aggregate.Operator)), Is.Empty);

    [Test]
    public void Scripts_UseEveryBinaryOperator() => Assert.That(
        Enum.GetValues<BinaryOperator>().Except(Expressions.OfType<Binary>().Select(binary => binary.Operator)), Is.Empty);

    [Test]
    public void Scripts_UseEveryMatcher() => Assert.That(
        Enum.GetValues<MatchType>().Except(Selectors.SelectMany(selector => selector.Matchers).Select(matcher => matcher.Type)), Is.Empty);

    [Test]
    public void Scripts_UseEveryModifier()
    {
        Binary[] binaries = [.. Expressions.OfType<Binary>()];
        VectorMatching[] matchings = [.. binaries.Select(binary => binary.Matching)];
        (string Name, bool IsUsed)[] modifiers =
        [
            ("offset", Selectors.Any(selector => selector.Offset is not null)),
            ("@", Selectors.Any(selector => selector.At is not null)),
            ("subquery", Expressions.OfType<Subquery>().Any()),
            ("subquery without step", Expressions.OfType<Subquery>().Any(subquery => subquery.Step is null)),
            ("by", Expressions.OfType<Aggregate>().Any(aggregate => !aggregate.Without && aggregate.Grouping.Length > 0)),
            ("without", Expressions.OfType<Aggregate>().Any(aggregate => aggregate.Without)),
            ("bool", binaries.Any(binary => binary.ReturnBool)),
            ("on", matchings.Any(matching => matching.On)),
            ("ignoring", matchings.Any(matching => !matching.On && matching.Labels.Length > 0)),
            ("group_left", matchings.Any(matching => matching.Cardinality == MatchCardinality.ManyToOne)),
            ("group_right", matchings.Any(matching => matching.Cardinality == MatchCardinality.OneToMany)),
            ("fill", matchings.Any(matching => matching.FillLeft is not null || matching.FillRight is not null)),
            ("unary", Expressions.OfType<Unary>().Any()),
            .. Enum.GetValues<RangeEdges>().Select(edges => ($"{edges}", Selectors.Any(selector => selector.Edges == edges))),
        ];

        Assert.That(modifiers.Where(modifier => !modifier.IsUsed).Select(modifier => modifier.Name), Is.Empty);
    }
}
