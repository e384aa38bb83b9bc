using Microsoft.AspNetCore.Http;
using Tsdb.Cluster.Forwarding;
using Tsdb.Model.Errors;
using Tsdb.Server.Clustering.Forwarding;

namespace Tsdb.Server.Tests.Clustering;

/// <summary>A 0.2.0 primary does not flag a 503 as caused by a failover.</summary>
public sealed class ClientResponseTests
{
    [TestCase(503, null, true, true, ExpectedResult = true)]
    [TestCase(503, null, false, true, ExpectedResult = false)]
    [TestCase(503, true, false, true, ExpectedResult = true)]
    [TestCase(503, false, true, true, ExpectedResult = false)]
    [TestCase(503, true, true, false, ExpectedResult = false)]
    [TestCase(429, null, true, true, ExpectedResult = false)]
    public bool Start_ErrorResponse_IsRetriedOnlyOnFailover(int status, bool? isFailover, bool isWrite, bool canRetry)
    {
        try
        {
            new ClientResponse(new DefaultHttpContext().Response, isWrite, () => canRetry).Start(new ForwardedResponse(status, [], isFailover));
            return false;
        }
        catch (UnavailableException retry)
        {
            return retry.IsFailover;
        }
    }
}
