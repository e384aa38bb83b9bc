using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Otlp;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests;

/// <summary>The whole server in the test's process, on a free port, with a data folder of its own.</summary>
internal sealed class RunningServer : IAsyncDisposable
{
    private readonly TemporaryDirectory _folder;
    private readonly WebApplication _application;

    private RunningServer(TemporaryDirectory folder, string dataDirectory, WebApplication application)
    {
        _folder = folder;
        DataDirectory = dataDirectory;
        _application = application;
        Client = new HttpClient { BaseAddress = new Uri(application.Urls.First()) };
    }

    /// <summary>The server's data folder.</summary>
    public string DataDirectory { get; }

    /// <summary>A client of the server.</summary>
    public HttpClient Client { get; }

    /// <summary>Where it takes OpenTelemetry's metrics over gRPC; null for nowhere.</summary>
    public string? GrpcAddress => _application.Services.GetRequiredService<OtlpListener>().GrpcAddress;

    /// <summary>Where it takes nothing but OpenTelemetry's metrics over HTTP; null for nowhere.</summary>
    public string? OtlpHttpAddress => _application.Services.GetRequiredService<OtlpListener>().HttpAddress;

    /// <summary>Its parts.</summary>
    public IServiceProvider Services => _application.Services;

    /// <summary>Its endpoints.</summary>
    public IEnumerable<RouteEndpoint> Endpoints => _application.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();

    /// <summary>Starts a server and waits until its database is open.</summary>
    public static Task<RunningServer> StartAsync(params (string Key, string Value)[] settings) => StartOnAsync(PhysicalFileSystem.Instance, settings);

    /// <summary>Starts a server on a disk of the test's and waits until its database is open.</summary>
    public static async Task<RunningServer> StartOnAsync(IFileSystem files, params (string Key, string Value)[] settings)
    {
        RunningServer server = await StartAsync(services => services.AddSingleton(files), settings);
        await server._application.Services.GetRequiredService<DatabaseHost>().WhenReady;
        return server;
    }

    /// <summary>Starts a server whose log the test reads, and waits until its database is open.</summary>
    public static async Task<RunningServer> StartLoggedAsync(ILoggerFactory logging, params (string Key, string Value)[] settings)
    {
        RunningServer server = await StartAsync(services => services.AddSingleton(logging), settings);
        await server._application.Services.GetRequiredService<DatabaseHost>().WhenReady;
        return server;
    }

    /// <summary>Starts a server that never opens its database.</summary>
    public static Task<RunningServer> StartUnopenedAsync() => StartAsync(services =>
    {
        ServiceDescriptor opener = services.Single(service =>
            service.ServiceType == typeof(Microsoft.Extensions.Hosting.IHostedService)
            && service.ImplementationFactory?.Method.ReturnType == typeof(DatabaseHost));
        services.Remove(opener);
    });

    /// <summary>Posts line protocol.</summary>
    public async Task<Answer> WriteAsync(string path, string lines, string? encoding = null) =>
        await WriteAsync(path, System.Text.Encoding.UTF8.GetBytes(lines), encoding);

    /// <summary>Posts a body that may be encoded.</summary>
    public async Task<Answer> WriteAsync(string path, byte[] body, string? encoding)
    {
        using var content = new ByteArrayContent(body);
        content.Headers.ContentType = MediaTypeHeaderValue.Parse("text/plain; charset=utf-8");
        if (encoding is not null)
        {
            content.Headers.ContentEncoding.Add(encoding);
        }

        return await Answer.OfAsync(await Client.PostAsync(path, content));
    }

    /// <summary>Gets a path.</summary>
    public async Task<Answer> GetAsync(string path) => await Answer.OfAsync(await Client.GetAsync(path));

    /// <summary>Posts a form.</summary>
    public async Task<Answer> PostFormAsync(string path, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value)));
        return await Answer.OfAsync(await Client.PostAsync(path, form));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _application.StopAsync();
        await _application.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Starts a server with other services.</summary>
    public static Task<RunningServer> StartAsync(Action<IServiceCollection> adjust, params (string Key, string Value)[] settings) =>
        StartAsync(adjust, _ => Task.CompletedTask, settings);

    /// <summary>Starts a server with other services, after <paramref name="prepare"/> has used them.</summary>
    public static async Task<RunningServer> StartAsync(
        Action<IServiceCollection> adjust, Func<IServiceProvider, Task> prepare, params (string Key, string Value)[] settings)
    {
        var folder = new TemporaryDirectory();

        // Tests like short timestamps, a few seconds after 1970, which would be taken for dates of today.
        (string Key, string Value)[] defaults =
            [("DataDirectory", folder["data"]), ("Listen", "http://127.0.0.1:0"), ("Storage:MemtableBytes", "4MiB"), ("Write:DetectPrecision", "false"),
            ("Otlp:Listen", "none"), ("Query:WarmUp", "false")];
        ServerOptions options = SettingTests.Read([.. defaults.ExceptBy(settings.Select(setting => setting.Key), setting => setting.Key), .. settings]);
        WebApplication application = ServerApplication.Create(options, adjust: services =>
        {
            services.AddLogging(logging => logging.ClearProviders());
            adjust(services);
        });
        await prepare(application.Services);
        ServerApplication.UsePipeline(application);
        await application.StartAsync();
        return new RunningServer(folder, options.DataDirectory, application);
    }
}

/// <summary>A response, read whole.</summary>
internal sealed record Answer(int Status, string Text, HttpResponseHeaders Headers, HttpContentHeaders ContentHeaders)
{
    /// <summary>The body as JSON.</summary>
    public JsonElement Json => JsonDocument.Parse(Text).RootElement;

    /// <summary>The member "data" of the body.</summary>
    public JsonElement Data => Json.GetProperty("data");

    /// <summary>The body as JSON without the spaces between.</summary>
    public string Result => Data.GetProperty("result").GetRawText();

    public static async Task<Answer> OfAsync(HttpResponseMessage response)
    {
        using (response)
        {
            return new Answer((int)response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers, response.Content.Headers);
        }
    }

    public string? Header(string name) => Headers.TryGetValues(name, out IEnumerable<string>? values) ? string.Join(',', values) : null;
}
