using Tsdb.Conformance.Tests.Running;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Testing.Reading;

namespace Tsdb.Conformance.Tests;

/// <summary>Checks the limits that scripts cannot set, over three shard groups.</summary>
public sealed class ShardedLimitsTests
{
    [Test]
    public void Instant_PartExceedsMemoryOfTenant_NamesThatLimit()
    {
        var options = new QueryEngineOptions();
        var source = new ShardedSource(new InMemorySeriesSource().Add(LabelSet.OfMetric("up"), stepMs: 1000, 1));
        var engine = new QueryEngine(source, options, TimeProvider.System);
        var parameters = new QueryParameters { Memory = options.Memory.Share(1 << 20, "query_bytes") };

        Assert.That(
            () => engine.Instant("sum(max_over_time(up[1h:10ms]))", 0, parameters),
            Throws.TypeOf<LimitExceededException>().With.Message.Contains("query_bytes"));
    }

    [Test]
    public void Instant_EarlyPartExceedsItsMemory_RunsItAgainInItsTurn()
    {
        const string Large = "max(max_over_time(up[1h:10ms]))";
        const string Query = $"min(up) + {Large} + max(up)";
        var options = new QueryEngineOptions();
        List<string> calls = [];
        var source = new ShardedSource(new InMemorySeriesSource().Add(LabelSet.OfMetric("up"), stepMs: 1000, 7))
        {
            OnCall = parts => calls.Add(string.Join(' ', parts.Select(part => Query[part.Span.Start..part.Span.End]))),
        };
        var parameters = new QueryParameters { Memory = options.Memory.Share(64 << 20, "query_bytes") };

        using QueryResult result = new QueryEngine(source, options, TimeProvider.System).Instant(Query, 0, parameters);

        Assert.That(result.Series.Single().Column.ValueAt(0), Is.EqualTo(21));
        Assert.That(calls, Is.EqualTo([$"max(up) min(up) {Large}", Large]));
    }
}
