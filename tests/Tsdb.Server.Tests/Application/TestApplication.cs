using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tsdb.Embedded;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Application;

/// <summary>An ASP.NET Core application with a database, on a free loopback port.</summary>
internal sealed class TestApplication : IAsyncDisposable, ILoggerProvider, ILogger
{
    private readonly TemporaryDirectory _directory = new();

    public WebApplication Host { get; private set; } = null!;

    public HttpClient Client { get; } = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false });

    /// <summary>The warnings and errors.</summary>
    public ConcurrentQueue<string> Messages { get; } = [];

    public string DataDirectory => _directory.Path;

    public TimeSeriesDatabase Database => Host.Services.GetRequiredService<TimeSeriesDatabase>();

    public static async Task<TestApplication> StartAsync(Action<WebApplicationBuilder> configure, Action<WebApplication> map, string environment = "Production")
    {
        var application = new TestApplication();
        try
        {
            WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = environment, ApplicationName = "shop" });
            builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
            builder.Logging.AddProvider(application);
            builder.Services.AddRouting().AddTimeSeriesDatabase(options => options.DataDirectory = application.DataDirectory);
            configure(builder);
            application.Host = builder.Build();
            map(application.Host);
            await application.Host.StartAsync();
            application.Client.BaseAddress = new Uri(application.Host.Urls.Single());
            return application;
        }
        catch
        {
            await application.Host.DisposeAsync();
            application._directory.Dispose();
            throw;
        }
    }

    /// <summary>Sends a request such as <c>GET /path</c>, with headers such as <c>Name: value</c>. Returns the status, then the location or the body.</summary>
    public async Task<string> SendAsync(string line, string? body = null, params string[] headers)
    {
        using var request = new HttpRequestMessage(new HttpMethod(line.Split(' ')[0]), line.Split(' ', 2)[1]);
        request.Content = body is null ? null : new StringContent(body, null, "application/x-www-form-urlencoded");
        Array.ForEach(headers, header => request.Headers.Add(header.Split(": ")[0], header.Split(": ")[1]));
        using HttpResponseMessage response = await Client.SendAsync(request);
        return $"{(int)response.StatusCode} {response.Headers.Location?.OriginalString ?? await response.Content.ReadAsStringAsync()}";
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Host.StopAsync();
        await Host.DisposeAsync();
        _directory.Dispose();
    }

    void IDisposable.Dispose()
    {
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (logLevel >= LogLevel.Warning)
        {
            Messages.Enqueue($"{formatter(state, exception)} {exception?.Message}");
        }
    }
}
