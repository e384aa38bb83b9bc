using Microsoft.Extensions.DependencyInjection;
using Tsdb.Server.Hosting;
using Tsdb.Server.Push;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Push;

/// <summary>A restartable server whose wall clock advances only when the test advances it. Timers use real time.</summary>
internal sealed class PushHarness((string Key, string Value)[] settings) : TimeProvider, IAsyncDisposable
{
    public const long StartSeconds = 1_700_000_000;

    private readonly TemporaryDirectory _directory = new();
    private long _nowMs = StartSeconds * 1000;

    public RunningServer Server { get; private set; } = null!;

    public string DataDirectory => _directory["data"];

    /// <summary>The tenant for requests, or null for the default tenant.</summary>
    public string? Tenant { get; set; }

    public static async Task<PushHarness> StartAsync(params (string Key, string Value)[] settings)
    {
        var harness = new PushHarness(settings);
        await harness.OpenAsync(harness.DataDirectory);
        return harness;
    }

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(Volatile.Read(ref _nowMs));

    public void Advance(TimeSpan span) => Interlocked.Add(ref _nowMs, (long)span.TotalMilliseconds);

    public async Task RestartAsync(string? dataDirectory = null)
    {
        await Server.DisposeAsync();
        await OpenAsync(dataDirectory ?? DataDirectory);
    }

    /// <summary>Advances past the lookback window and re-appends the groups, so that queries see only the new samples.</summary>
    public Task RepeatLaterAsync()
    {
        Advance(TimeSpan.FromMinutes(11));
        return Server.Services.GetRequiredService<PushGateway>().RepeatAsync(CancellationToken.None);
    }

    /// <summary>Sends a request given as "METHOD target".</summary>
    public async Task<Response> SendAsync(string request, string? body = null)
    {
        string[] parts = request.Split(' ', 2);
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]) { Content = body is null ? null : new StringContent(body) };
        message.Headers.Add("X-Scope-OrgID", Tenant is null ? [] : [Tenant]);
        return await Response.OfAsync(await Server.Client.SendAsync(message));
    }

    /// <summary>Advances the clock by 1 s, sends a request, and asserts that it succeeds.</summary>
    public async Task<Response> SucceedAsync(string request, string? body = null)
    {
        Advance(TimeSpan.FromSeconds(1));
        Response response = await SendAsync(request, body);
        Assert.That(response.Status, Is.InRange(200, 204), response.Text);
        return response;
    }

    /// <summary>Returns the sorted values of a query. The default query selects all series except the push timestamps.</summary>
    public async Task<string> ValuesAsync(string query = "{__name__=~'.+',__name__!~'push_.+'}")
    {
        Response response = await SendAsync($"GET /api/v1/query?query={Uri.EscapeDataString(query)}");
        return string.Join(' ', response.Data.GetProperty("result").EnumerateArray().Select(series => series.GetProperty("value")[1].GetString()).Order());
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        _directory.Dispose();
    }

    private async Task OpenAsync(string dataDirectory)
    {
        Server = await RunningServer.StartAsync(services => services.AddSingleton<TimeProvider>(this), [("DataDirectory", dataDirectory), .. settings]);
        await Server.Services.GetRequiredService<DatabaseHost>().WhenReady;
    }
}
