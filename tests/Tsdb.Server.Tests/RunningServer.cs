using System.Collections;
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
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests;

/// <summary>A complete in-process server on a free port, with its own data directory.</summary>
internal sealed class RunningServer : ITestServer
{
    private readonly TemporaryDirectory? _directory; // null if the test owns the data directory
    private readonly WebApplication _application;

    private RunningServer(TemporaryDirectory? directory, string dataDirectory, WebApplication application)
    {
        _directory = directory;
        DataDirectory = dataDirectory;
        _application = application;
        Client = new HttpClient { BaseAddress = new Uri(application.Urls.First()) };
    }

    public string DataDirectory { get; }

    public HttpClient Client { get; }

    /// <summary>The log of a server that was started with a <see cref="ListLoggerFactory"/>.</summary>
    public string Output =>
        string.Join('\n', ((ListLoggerFactory)Services.GetRequiredService<ILoggerFactory>()).Logger.Messages.Select(entry => entry.Message));

    /// <summary>The OTLP/gRPC address, or null if there is no such listener.</summary>
    public string? GrpcAddress => _application.Services.GetRequiredService<OtlpListener>().GrpcAddress;

    /// <summary>The address of the dedicated OTLP/HTTP listener, or null if there is none.</summary>
    public string? OtlpHttpAddress => _application.Services.GetRequiredService<OtlpListener>().HttpAddress;

    public IServiceProvider Services => _application.Services;

    public IEnumerable<RouteEndpoint> Endpoints => _application.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();

    /// <summary>Starts a server and waits until its database is open.</summary>
    public static Task<RunningServer> StartAsync(params (string Key, string Value)[] settings) => StartOnAsync(PhysicalFileSystem.Instance, settings);

    /// <summary>Starts a server on the given file system and waits until its database is open.</summary>
    public static async Task<RunningServer> StartOnAsync(IFileSystem files, params (string Key, string Value)[] settings)
    {
        RunningServer server = await StartAsync(services => services.AddSingleton(files), settings);
        await server._application.Services.GetRequiredService<DatabaseHost>().WhenReady;
        return server;
    }

    /// <summary>Starts a server with the given logger factory and waits until its database is open.</summary>
    public static async Task<RunningServer> StartLoggedAsync(ILoggerFactory logging, params (string Key, string Value)[] settings)
    {
        RunningServer server = await StartAsync(services => services.AddSingleton(logging), settings);
        await server._application.Services.GetRequiredService<DatabaseHost>().WhenReady;
        return server;
    }

    /// <summary>Starts a server on a directory that outlasts it, with the flags of a command line, and waits until its database is open.</summary>
    public static async Task<RunningServer> StartInAsync(string dataDirectory, params string[] flags)
    {
        (ServerOptions? options, string errors) =
            await ReadAsync(["--data-dir", dataDirectory, "--listen", "http://127.0.0.1:0", "--otlp-listen", "none", .. flags]);
        ServerOptions valid = options ?? throw new ArgumentException(errors);
        RunningServer server = await StartAsync(null, valid, services => services.AddSingleton<ILoggerFactory, ListLoggerFactory>(), _ => Task.CompletedTask);
        await server.Services.GetRequiredService<DatabaseHost>().WhenReady;
        return server;
    }

    /// <summary>Returns what the server prints for a command line that it rejects.</summary>
    public static async Task<string> RefusalOfAsync(params string[] arguments) =>
        await ReadAsync(arguments) is (null, var errors) ? errors : throw new AssertionException("The command line is accepted.");

    /// <summary>Starts a server that never opens its database.</summary>
    public static Task<RunningServer> StartUnopenedAsync(params (string Key, string Value)[] settings) => StartAsync(services =>
    {
        ServiceDescriptor opener = services.Single(service =>
            service.ServiceType == typeof(Microsoft.Extensions.Hosting.IHostedService)
            && service.ImplementationFactory?.Method.ReturnType == typeof(DatabaseHost));
        services.Remove(opener);
    }, settings);

    /// <summary>Lets <see cref="Client"/> create the first access token.</summary>
    public void AllowFirstToken() => FirstToken.Allow(Client, DataDirectory);

    /// <summary>Posts line protocol.</summary>
    public async Task<Response> WriteAsync(string path, string lines, string? encoding = null) =>
        await WriteAsync(path, System.Text.Encoding.UTF8.GetBytes(lines), encoding);

    /// <summary>Posts a body with an optional Content-Encoding.</summary>
    public async Task<Response> WriteAsync(string path, byte[] body, string? encoding)
    {
        using var content = new ByteArrayContent(body);
        content.Headers.ContentType = MediaTypeHeaderValue.Parse("text/plain; charset=utf-8");
        if (encoding is not null)
        {
            content.Headers.ContentEncoding.Add(encoding);
        }

        return await Response.OfAsync(await Client.PostAsync(path, content));
    }

    public async Task<Response> GetAsync(string path) => await Response.OfAsync(await Client.GetAsync(path));

    public async Task<Response> PostFormAsync(string path, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value)));
        return await Response.OfAsync(await Client.PostAsync(path, form));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _application.StopAsync();
        await _application.DisposeAsync();
        _directory?.Dispose();
    }

    /// <summary>Starts a server with modified service registrations.</summary>
    public static Task<RunningServer> StartAsync(Action<IServiceCollection> adjust, params (string Key, string Value)[] settings) =>
        StartAsync(adjust, _ => Task.CompletedTask, settings);

    /// <summary>Starts a server with modified service registrations, calling <paramref name="prepare"/> before it starts.</summary>
    public static Task<RunningServer> StartAsync(
        Action<IServiceCollection> adjust, Func<IServiceProvider, Task> prepare, params (string Key, string Value)[] settings)
    {
        var directory = new TemporaryDirectory();

        // Tests use small timestamps, a few seconds after the epoch, which precision detection would read as recent dates.
        (string Key, string Value)[] defaults =
            [("DataDirectory", directory["data"]), ("Listen", "http://127.0.0.1:0"), ("Storage:MemtableBytes", "4MiB"), ("Write:DetectPrecision", "false"),
            ("Otlp:Listen", "none")];
        ServerOptions options = SettingTests.Read([.. defaults.ExceptBy(settings.Select(setting => setting.Key), setting => setting.Key), .. settings]);
        return StartAsync(directory, options, adjust, prepare);
    }

    private static async Task<(ServerOptions? Options, string Errors)> ReadAsync(string[] arguments)
    {
        using var errors = new StringWriter();
        ServerOptions? read = null;
        await new CommandLine(new Hashtable()).RunAsync(
            arguments,
            (options, _) =>
            {
                read = options;
                return Task.FromResult(0);
            },
            errors);
        return (read, errors.ToString());
    }

    private static async Task<RunningServer> StartAsync(
        TemporaryDirectory? directory, ServerOptions options, Action<IServiceCollection> adjust, Func<IServiceProvider, Task> prepare)
    {
        WebApplication application = ServerApplication.Create(options, adjust: services =>
        {
            services.AddLogging(logging => logging.ClearProviders());
            adjust(services);
        });
        await prepare(application.Services);
        ServerApplication.UsePipeline(application);
        await application.StartAsync();
        return new RunningServer(directory, options.DataDirectory, application);
    }
}

/// <summary>A fully buffered HTTP response.</summary>
internal sealed record Response(int Status, string Text, HttpResponseHeaders Headers, HttpContentHeaders ContentHeaders)
{
    /// <summary>The body as JSON.</summary>
    public JsonElement Json => JsonElement.Parse(Text);

    /// <summary>The "data" property of the body.</summary>
    public JsonElement Data => Json.GetProperty("data");

    /// <summary>The raw JSON of "data.result".</summary>
    public string Result => Data.GetProperty("result").GetRawText();

    public static async Task<Response> OfAsync(HttpResponseMessage response)
    {
        using (response)
        {
            return new Response((int)response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers, response.Content.Headers);
        }
    }

    public string? Header(string name) => Headers.TryGetValues(name, out IEnumerable<string>? values) ? string.Join(',', values) : null;
}
