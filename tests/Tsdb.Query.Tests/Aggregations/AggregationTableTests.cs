using Tsdb.Query.Aggregations;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Tests.Aggregations;

internal sealed class AggregationTableTests
{
    [Test]
    public void Of_EachOperator_MatchesParser([Values] AggregateOperator op)
    {
        Aggregation aggregation = AggregationTable.Of(op);
        string parameter = aggregation.Parameter switch { null => "", ValueKind.String => "\"a\", ", _ => "1, " };

        Assert.That(aggregation.Operator, Is.EqualTo(op));
        Assert.That(PromQlParser.Parse($"{Symbols.Of(op)}({parameter}a)"), Is.TypeOf<Aggregate>().With.Property(nameof(Aggregate.Operator)).EqualTo(op));
    }
}
