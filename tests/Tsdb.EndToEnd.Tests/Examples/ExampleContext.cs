using Aspire.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Exporter;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>The base class of a compiled example. Supplies what a fragment takes for granted, and starts the hosts that it has configured.</summary>
public abstract class ExampleContext : IDisposable
{
    private readonly TemporaryDirectory _root = new();
    private WebApplicationBuilder? _builder;
    private WebApplication? _app;
    private ApplicationFactory? _factory;

    protected ITsdb Database { get; private set; } = null!;

    protected string? ServerUrl { get; private set; }

    protected string DataDirectory => _root["example"];

    protected ExampleConsole Console { get; } = new();

    protected WebApplicationBuilder Builder => _builder ??= WebApplication.CreateBuilder(Arguments());

    protected WebApplication App
    {
        get => _app ??= Build();
        set => _app = value;
    }

    protected WebApplicationFactory<ExampleContext> Factory => _factory ??= new ApplicationFactory(_root.Path);

    /// <summary>Only its model is built, because starting it needs a container engine.</summary>
    protected IDistributedApplicationBuilder AppHost => field ??= AppHosting.AspireTests.CreateBuilder();

    public void Dispose()
    {
        ((IDisposable?)_app)?.Dispose();
        _factory?.Dispose();
        Console.Dispose();
        _root.Dispose();
        GC.SuppressFinalize(this);
    }

    internal async Task RunAsync(Example example, ITsdb database, string? serverUrl)
    {
        Database = database;
        ServerUrl = serverUrl;
        try
        {
            await ExecuteAsync();
        }
        catch (OperationCanceledException) when (Console.HasOutput.IsCancellationRequested)
        {
            // This is how a live query ends.
        }

        await database.SyncAsync(); // the client reports rejections here
        await StartHostsAsync(example.Routes);
        Assert.That(Console.Error.ToString(), Is.Empty, example.Code);
        foreach (string expected in example.ExpectedOutput)
        {
            Assert.That(Console.Out.ToString(), Does.Contain(expected), example.Code);
        }
    }

    protected abstract Task ExecuteAsync();

    protected string[] Arguments() =>
        ["--urls=http://127.0.0.1:0", $"--contentRoot={_root.Path}", $"--ConnectionStrings:metrics={ServerUrl}", "--Logging:LogLevel:Default=Warning"];

    protected void ExportToServer(OtlpExporterOptions options)
    {
        options.Protocol = OtlpExportProtocol.HttpProtobuf;
        options.Endpoint = new Uri($"{ServerUrl}/v1/metrics");
    }

    private WebApplication Build()
    {
        if (Builder.Services.All(service => service.ServiceType != typeof(ITsdb)))
        {
            Builder.Services.AddTimeSeriesDatabase();
        }

        return Builder.Build();
    }

    private async Task StartHostsAsync(IEnumerable<string> routes)
    {
        foreach (WebApplicationFactory<ExampleContext> configured in _factory?.Factories ?? [])
        {
            await configured.Services.GetRequiredService<ITsdb>().SyncAsync();
        }

        if (_builder is not null || _app is not null)
        {
            await App.StartAsync();
            using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            await Task.WhenAll(routes.Select(route => client.GetStringAsync(new Uri(App.Urls.Single() + route))));
            await App.StopAsync();
        }
    }

    private sealed class ApplicationFactory(string root) : WebApplicationFactory<ExampleContext>
    {
        protected override IHostBuilder CreateHostBuilder() => new HostBuilder().ConfigureServices(services => services.AddTimeSeriesDatabase());

        protected override void ConfigureWebHost(IWebHostBuilder builder) => builder.UseContentRoot(root).Configure(_ => { });
    }
}
