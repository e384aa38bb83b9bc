using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Query.Errors;

namespace Tsdb.Cluster.Tests.Groups;

public sealed class ShardFailuresTests
{
    private static readonly LimitExceededException Exceeded = new("The query selects 9 samples", 5, "MaxSamplesPerQuery");

    [Test]
    public void ToException_ExceededLimit_KeepsLimitAndSetting()
    {
        var error = (LimitExceededException)ShardFailures.Of(Exceeded).ToException(context: null!, "b");

        Assert.That((error.Message, error.Limit, error.Setting), Is.EqualTo((Exceeded.Message, Exceeded.Limit, Exceeded.Setting)));
    }

    [Test]
    public void ToException_PeerDoesNotKnowTheLimitField_KeepsMessage()
    {
        ShardFailure failure = ShardFailures.Of(Exceeded);
        failure.Limit = null;

        Assert.That(failure.ToException(context: null!, "b"), Is.TypeOf<QueryExecutionException>().And.Message.EqualTo(Exceeded.Message));
    }
}
