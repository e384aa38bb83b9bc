using Microsoft.AspNetCore.Http;
using Tsdb.Cluster.Forwarding;
using Tsdb.Model.Errors;
using Tsdb.Server.Clustering.Forwarding;

namespace Tsdb.Server.Tests.Clustering;

public sealed class ClientResponseTests
{
    [TestCase(503, true, true, ExpectedResult = true)]
    [TestCase(503, false, true, ExpectedResult = false)]
    [TestCase(503, true, false, ExpectedResult = false)]
    [TestCase(429, true, true, ExpectedResult = false)]
    public bool Start_ErrorResponse_IsRetriedOnlyOnFailover(int status, bool isFailover, bool canRetry)
    {
        try
        {
            new ClientResponse(new DefaultHttpContext().Response, () => canRetry).Start(new ForwardedResponse(status, [], isFailover));
            return false;
        }
        catch (UnavailableException retry)
        {
            return retry.IsFailover;
        }
    }
}
