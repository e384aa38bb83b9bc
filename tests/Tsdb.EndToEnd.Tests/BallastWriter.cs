using System.Globalization;
using System.Net;
using System.Text;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>
/// Writes numbered requests to a server with a faulty disk, and tracks which were acknowledged. Each request has one tracked sample and 100 KB of ballast
/// samples.
/// </summary>
internal sealed class BallastWriter
{
    private const long FirstSecond = 1_700_000_000;
    private const int BallastPerRequest = 2000;

    /// <summary>Requests acknowledged so far.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>Writes requests that must all be accepted, retrying while the server sends Retry-After.</summary>
    public async Task WriteAsync(ServerProcess server, int requests)
    {
        for (int i = 0; i < requests; i++)
        {
            Assert.That(await server.WriteAsync(Body(Acknowledged)), Is.EqualTo(204));
            Acknowledged++;
        }
    }

    /// <summary>Writes until the server responds with a 503 that contains <paramref name="reason"/> and has a Retry-After header.</summary>
    public async Task WriteUntilRejectedAsync(ServerProcess server, string reason)
    {
        for (int i = 0; i < 1000; i++)
        {
            using HttpResponseMessage response = await PostAsync(server);
            if (response.StatusCode == HttpStatusCode.NoContent)
            {
                Acknowledged++;
                continue;
            }

            string text = await response.Content.ReadAsStringAsync();
            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable), text);
            Assert.That(text, Does.Contain(reason));
            Assert.That(response.Headers.RetryAfter?.Delta, Is.GreaterThanOrEqualTo(TimeSpan.FromSeconds(1)));
            return;
        }

        throw new InvalidOperationException("The server accepted every write.");
    }

    /// <summary>Writes one request that may get no response, because the server is about to be killed.</summary>
    public async Task TryWriteAsync(ServerProcess server)
    {
        try
        {
            using HttpResponseMessage response = await PostAsync(server);
            Acknowledged += response.StatusCode == HttpStatusCode.NoContent ? 1 : 0;
        }
        catch (HttpRequestException)
        {
            // Expected: the test killed the server during the write.
        }
    }

    /// <summary>Asserts that every acknowledged sample exists. A rejected request may have been applied fully, partly or not at all.</summary>
    public async Task CheckAsync(ServerProcess server)
    {
        const double time = FirstSecond + 1_000_000;
        Assert.That(await server.QueryNumberAsync("count_over_time(full[30d])", time), Is.EqualTo(Acknowledged).Or.EqualTo(Acknowledged + 1));
        Assert.That(
            await server.QueryNumberAsync("sum(count_over_time(ballast[30d]))", time),
            Is.GreaterThanOrEqualTo(Acknowledged * (double)BallastPerRequest).And.LessThanOrEqualTo((Acknowledged + 1) * (double)BallastPerRequest));
    }

    private async Task<HttpResponseMessage> PostAsync(ServerProcess server)
    {
        using var body = new StringContent(Body(Acknowledged));
        return await server.Client.PostAsync("/write", body);
    }

    private static string Body(int request)
    {
        var lines = new StringBuilder();
        lines.Append(CultureInfo.InvariantCulture, $"full value={request} {FirstSecond + request}000000000\n");
        for (int i = 0; i < BallastPerRequest; i++)
        {
            lines.Append(CultureInfo.InvariantCulture, $"ballast,i={i} value={(request * 31) + (i * 0.37)} {FirstSecond + request}000000000\n");
        }

        return lines.ToString();
    }
}
