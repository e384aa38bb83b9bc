using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Testing.Processes;

namespace Tsdb.Metamorphic.Tests.Calls;

/// <summary>Calls one node as one user, who repeats a request while the node is unavailable or says that it may be stale.</summary>
internal sealed partial record Caller(Uri Address)
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Eventually.MaxWait };

    /// <summary>The database behind the address, if it is the library's.</summary>
    public TimeSeriesDatabase? Library { get; init; }

    public string? Token { get; init; }

    public string? Tenant { get; init; }

    public string? BootstrapSecret { get; init; }

    public async Task<Reply> SendAsync(Request request)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            using var message = new HttpRequestMessage(request.Method, new Uri(Address, request.Path));
            message.Content = ContentOf(request);
            (string, string?)[] headers =
                [("Authorization", Token is null ? null : $"Bearer {Token}"), ("X-Tsdb-Tenant", Tenant), ("X-Tsdb-Bootstrap-Secret", BootstrapSecret)];
            foreach ((string name, string? value) in headers.Where(header => header.Item2 is not null))
            {
                message.Headers.Add(name, value);
            }

            using HttpResponseMessage response = await Http.SendAsync(message);
            var reply = new Reply((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync());
            bool mayBeStale = Stale().IsMatch($"{response.Headers.Warning}") || Stale().IsMatch(reply.Text);
            if ((reply.Status != 503 && !mayBeStale) || Stopwatch.GetElapsedTime(start) > Eventually.MaxWait)
            {
                return reply;
            }

            await Task.Delay(50);
        }
    }

    /// <summary>Sends a request that must succeed.</summary>
    public async Task<Reply> RequireAsync(Request request) =>
        await SendAsync(request) is var reply && reply.IsSuccess ? reply : throw new HttpRequestException($"{request}: {reply.Status} {reply.Text}");

    /// <summary>Sends a request that must succeed, and returns the member <c>data</c> of its response.</summary>
    public async Task<JsonElement> DataAsync(Request request) => JsonElement.Parse((await RequireAsync(request)).Text).GetProperty("data");

    /// <summary>Calls the library, or else a new client.</summary>
    public async Task UseAsync(Func<ITsdb, Task> use)
    {
        if (Library is not null)
        {
            await use(Library);
            return;
        }

        await using var client = new TsdbClient(new TsdbClientOptions { Endpoints = [Address], Token = Token, Tenant = Tenant });
        await use(client);
    }

    private static ByteArrayContent? ContentOf(Request request)
    {
        if (request.Body is null)
        {
            return null;
        }

        var content = new ByteArrayContent(request.Body) { Headers = { ContentType = request.ContentType is null ? null : new(request.ContentType) } };
        if (request.ContentType == Request.ProtobufType)
        {
            content.Headers.ContentEncoding.Add("snappy");
        }

        return content;
    }

    [GeneratedRegex("may lack acknowledged writes|may have been replaced|is joining its cluster|No quorum")]
    private static partial Regex Stale();
}
