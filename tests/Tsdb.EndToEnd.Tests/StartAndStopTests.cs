using System.Diagnostics;
using System.Net;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

public sealed class StartAndStopTests
{
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [TestCase("--query-timeout soon", "Query:Timeout")]
    [TestCase("--storage-shard-count 1000", "Storage:ShardCount")]
    [TestCase("--listen http://0.0.0.0:0", "--allow-anonymous")]
    [TestCase("--no-such-option", "--no-such-option")]
    public async Task Start_InvalidSetting_ExitsWithMessageNamingIt(string arguments, string named)
    {
        (int exitCode, string output) = await ServerProcess.RunAsync(["--data-dir", _directory["data"], .. arguments.Split(' ')]);
        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain(named));
        Assert.That(output.Split('\n'), Has.Length.EqualTo(1), "Expected a one-line message, not a stack trace.");
    }

    [TestCase("--query-log-file", "Query:LogFile")]
    [TestCase("--data-dir", "Cannot create the data directory")]
    public async Task Start_UnusablePath_ExitsWithMessageNamingOption(string option, string expected)
    {
        await File.WriteAllTextAsync(_directory["file"], "");
        string path = Path.Combine(_directory["file"], "below");
        string[] others = option == "--data-dir" ? [] : ["--data-dir", _directory["data"]];
        (int exitCode, string output) = await ServerProcess.RunAsync([option, path, "--listen", "http://127.0.0.1:0", .. others]);
        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain(expected).And.Contain(path).And.Contain(option).And.Not.Contain("   at "));
    }

    [Test]
    public async Task Start_NonLocalAddress_ExitsWithMessage()
    {
        // 192.0.2.0/24 is reserved for documentation (RFC 5737), so no machine has this address.
        (int exitCode, string output) = await ServerProcess.RunAsync("--data-dir", _directory["data"], "--listen", "http://192.0.2.1:0", "--allow-anonymous");
        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain("cannot listen on http://192.0.2.1:0").And.Not.Contain("   at "));
    }

    [Test]
    public async Task Start_UnknownLogLevel_ExitsWithMessage()
    {
        await File.WriteAllTextAsync(_directory["settings.json"], """{ "Logging": { "LogLevel": { "Default": "verbose" } } }""");
        (int exitCode, string output) = await ServerProcess.RunAsync("--data-dir", _directory["data"], "--config", _directory["settings.json"]);
        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain("Logging:LogLevel:Default").And.Contain("verbose").And.Contain("Debug").And.Not.Contain("   at "));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "Windows has no SIGHUP.")]
    public async Task HangUp_WithoutPrometheusConfiguration_KeepsServing()
    {
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"]);

        using var kill = Process.Start("kill", ["-HUP", $"{server.Id}"]);
        await kill.WaitForExitAsync();

        Assert.That(await server.WriteAsync("m value=1"), Is.EqualTo(204));
        await server.TerminateAsync();
        Assert.That(await server.WaitForExitAsync(), Is.Zero);
    }

    [Test]
    public async Task Start_JsonFormatter_LogsJson()
    {
        await File.WriteAllTextAsync(_directory["settings.json"], """{ "Logging": { "Console": { "FormatterName": "json" } } }""");
        await using var server = ServerProcess.Launch(_directory["data"], "--config", _directory["settings.json"]);

        await server.WaitForLogAsync("Ready: ");

        Assert.That(server.Output, Does.Contain("\"Message\":\"Ready: "));
    }

    [Test]
    public async Task Start_DirectoryInUse_ExitsWithMessage()
    {
        await using ServerProcess first = await ServerProcess.StartAsync(_directory["data"]);
        (int exitCode, string output) = await ServerProcess.RunAsync("--data-dir", _directory["data"], "--listen", "http://127.0.0.1:0");
        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain(_directory["data"]));
        Assert.That(output, Does.Not.Contain("   at "), "Expected a message, not a stack trace.");
        Assert.That(await first.WriteAsync("still value=1 1000000000"), Is.EqualTo(204));
    }

    [Test]
    public async Task Start_PortInUse_ExitsWithMessage()
    {
        await using ServerProcess first = await ServerProcess.StartAsync(_directory["one"]);
        string url = first.Client.BaseAddress!.ToString().TrimEnd('/');
        (int exitCode, string output) = await ServerProcess.RunAsync("--data-dir", _directory["two"], "--listen", url);
        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain(url.Split(':')[^1]).And.Not.Contain("   at "));
    }

    [Test]
    public async Task Help_Option_ListsEverySettingWithDefaultAndRange()
    {
        (int exitCode, string output) = await ServerProcess.RunAsync("--help");
        Assert.That(exitCode, Is.Zero);
        Assert.That(output, Does.Contain("--query-max-samples").And.Contain("default 50000000").And.Contain("1 to"));
    }

    [Test]
    public async Task Terminate_RequestInFlight_CompletesItAndExitsWithZero()
    {
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"]);

        // With Expect: 100-continue, the body is sent only once the server reads it, which proves that the request is in flight.
        using var handler = new SocketsHttpHandler { Expect100ContinueTimeout = Eventually.MaxWait };
        using var client = new HttpClient(handler) { BaseAddress = server.Client.BaseAddress };
        client.DefaultRequestHeaders.ExpectContinue = true;
        using var body = new HeldBody("inflight value=1 1000000000\n", "inflight value=2 2000000000\n");
        Task<HttpResponseMessage> request = client.PostAsync("/write?precision=ns", body);
        await body.FirstPartSent;
        await server.TerminateAsync();
        body.Release();
        using HttpResponseMessage response = await request;
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.NoContent));
        Assert.That(await server.WaitForExitAsync(), Is.Zero);

        await using ServerProcess again = await ServerProcess.StartAsync(_directory["data"]);
        Assert.That(await again.QueryNumberAsync("count_over_time(inflight[1m])", 10), Is.EqualTo(2));
    }

    /// <summary>A request body whose second part is held back until the test releases it.</summary>
    private sealed class HeldBody(string first, string second) : HttpContent
    {
        private readonly TaskCompletionSource _firstPartSent = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task FirstPartSent => _firstPartSent.Task;

        public void Release() => _release.SetResult();

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.WriteAsync(System.Text.Encoding.UTF8.GetBytes(first));
            await stream.FlushAsync();
            _firstPartSent.SetResult();
            await _release.Task;
            await stream.WriteAsync(System.Text.Encoding.UTF8.GetBytes(second));
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
