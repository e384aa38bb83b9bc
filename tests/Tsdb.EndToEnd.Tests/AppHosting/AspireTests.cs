using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tsdb.Client;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.AppHosting;

/// <summary>The Aspire resource without a container engine: its model, and a server process that is started as its container would be.</summary>
public sealed partial class AspireTests
{
    private const string Metrics = "OTEL_EXPORTER_OTLP_METRICS_";
    private const string Otlp = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string Secret = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFG"; // in place of the one that a deployment generates

    private static string Shop => Path.Combine(RepositoryPaths.Root, "tools", "AspireSample", "Shop", "Shop.csproj");

    private static string Containerfile => File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tools", "packaging", "Containerfile"));

    [Test]
    public async Task AddTsdb_Model_FitsTheImage()
    {
        IDistributedApplicationBuilder builder = CreateBuilder();
        TsdbResource server = builder.AddTsdb("metrics", port: 1234).Resource;

        ContainerMountAnnotation volume = server.Annotations.OfType<ContainerMountAnnotation>().Single();
        EndpointAnnotation endpoint = server.Annotations.OfType<EndpointAnnotation>().Single();
        Assert.That((volume.Type, volume.IsReadOnly, endpoint.Port, endpoint.IsExternal), Is.EqualTo((ContainerMountType.Volume, false, (int?)1234, false)));
        Assert.That(volume.Source, Does.EndWith("-metrics-data"));
        Assert.That(Containerfile, Does.Contain($"TSDB__DataDirectory={volume.Target} ").And.Contain($"TSDB__Listen=http://[::]:{endpoint.TargetPort} "));
        Assert.That(ImageOf(server), Is.EqualTo(("tsdb:latest", ImagePullPolicy.Never)));
        TsdbResource pulled = builder.AddTsdb("pulled").WithRegistryImage("example.org/tsdb:0.3.0").Resource;
        Assert.That(ImageOf(pulled), Is.EqualTo(("example.org/tsdb:0.3.0", ImagePullPolicy.Default)));

        var link = new ResourceUrlAnnotation { Url = "http://localhost:1234", Endpoint = server.PrimaryEndpoint };
        await server.Annotations.OfType<ResourceUrlsCallbackAnnotation>().Single().Callback(new(builder.ExecutionContext, server, [link]));
        Assert.That(link.DisplayText, Is.EqualTo("Web UI"));

        static (string?, ImagePullPolicy) ImageOf(TsdbResource resource) => (
            resource.TryGetContainerImageName(out string? image) ? image : null,
            resource.Annotations.OfType<ContainerImagePullPolicyAnnotation>().Last().ImagePullPolicy);
    }

    [Test]
    public void WithData_AfterAnotherMount_ReplacesIt()
    {
        IResourceBuilder<TsdbResource> server = CreateBuilder().AddTsdb("metrics").WithVolume("rules", "/rules");
        Assert.That(server.Resource.TokenParameter, Is.Null, "a secret is generated only for publishing");
        Assert.That(Mounts(server.WithDataBindMount(RepositoryPaths.Root)), Is.EqualTo(["Volume rules /rules", $"BindMount {RepositoryPaths.Root} /data"]));
        Assert.That(Mounts(server.WithDataVolume("history")), Is.EqualTo(["Volume rules /rules", "Volume history /data"]));

        static string[] Mounts(IResourceBuilder<TsdbResource> server) =>
            [.. server.Resource.Annotations.OfType<ContainerMountAnnotation>().Select(mount => $"{mount.Type} {mount.Source} {mount.Target}")];
    }

    [Test]
    public async Task AddTsdb_ProjectWithAnOtlpEndpoint_KeepsIt()
    {
        IDistributedApplicationBuilder builder = CreateBuilder();
        TsdbResource server = builder.AddTsdb("metrics").Resource;
        IResource shop = builder.AddDotnetProject("shop", Shop).WithEnvironment(Otlp, "http://dashboard").Resource;
        MetricsRouting.Apply(new DistributedApplicationModel(builder.Resources), server);
        Assert.That((await MetricsVariablesAsync(shop, Otlp))[Otlp], Is.EqualTo("http://dashboard"));
    }

    [Test]
    public async Task AddTsdb_SeveralServers_NeedAChoicePerProject()
    {
        IDistributedApplicationBuilder builder = CreateBuilder();
        builder.AddTsdb("first");
        IResourceBuilder<TsdbResource> second = builder.AddTsdb("second");
        IResource chosen = builder.AddDotnetProject("chosen", Shop).WithTsdbMetrics(second).Resource;
        IResource excluded = builder.AddDotnetProject("excluded", Shop).WithoutTsdbMetrics().Resource;
        IResource container = builder.AddContainer("cache", "redis").Resource;
        var model = new DistributedApplicationModel(builder.Resources);
        Array.ForEach([.. model.Resources.OfType<TsdbResource>()], server => MetricsRouting.Apply(model, server));

        var address = (IManifestExpressionProvider)(await MetricsVariablesAsync(chosen))[$"{Metrics}ENDPOINT"];
        Assert.That(address.ValueExpression, Is.EqualTo("{second.bindings.http.url}/v1/metrics"));
        Assert.That(await MetricsVariablesAsync(excluded), Is.Empty);
        Assert.That(await MetricsVariablesAsync(container), Is.Empty);
        builder.AddDotnetProject("undecided", Shop);
        Assert.That(() => MetricsRouting.Apply(model, second.Resource), Throws.TypeOf<DistributedApplicationException>().With.Message.Contains("'undecided'"));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Manifest_RunAsProcesses_ServesHealthConnectionStringAndMetrics(bool hasToken)
    {
        if (hasToken)
        {
            LongForm.Require();
        }

        using var directory = new TemporaryDirectory();
        IDistributedApplicationBuilder publisher = CreateBuilder("--operation", "publish", "--publisher", "manifest", "--output-path", directory["app.json"]);
        IResourceBuilder<TsdbResource> metrics = publisher.AddTsdb("metrics");
        publisher.AddDotnetProject("shop", Shop).WithReference(hasToken ? metrics.WithToken(publisher.AddParameter("token", secret: true)) : metrics);
        await using (DistributedApplication application = publisher.Build())
        {
            await application.RunAsync();
        }

        JsonNode resources = JsonNode.Parse(await File.ReadAllTextAsync(directory["app.json"]))!["resources"]!;
        int port = PeerProcess.FreePort();
        await using ServerProcess server = StartAsContainer(resources["metrics"]!, directory["volume"], port);
        await WaitForHealthAsync(port, server);
        string address = $"http://127.0.0.1:{port}";
        string tool = RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll");
        string token = hasToken
            ? (await DotnetCommand.RunAsync(directory.Path, tool, "token", "create", "app", "--allow", "read,write,admin", "--server", address)).Trim()
            : Secret;
        Assert.That((bool?)resources["metrics-secret"]?["inputs"]!["value"]!["secret"], hasToken ? Is.Null : Is.True);
        Assert.That((int?)resources["metrics-secret"]?["inputs"]!["value"]!["default"]!["generate"]!["minLength"], hasToken ? Is.Null : Is.EqualTo(43));
        Dictionary<string, string> variables = resources["shop"]!["env"]!.AsObject().ToDictionary(pair => pair.Key, pair => ((string)pair.Value!)
            .Replace("{metrics.connectionString}", (string)resources["metrics"]!["connectionString"]!, StringComparison.Ordinal)
            .Replace("{metrics.bindings.http.url}", address, StringComparison.Ordinal)
            .Replace(hasToken ? "{token.value}" : "{metrics-secret.value}", token, StringComparison.Ordinal));
        Assert.That(variables["ConnectionStrings__metrics"], Is.EqualTo($"Endpoint={address};Token={token}"));
        Assert.That((variables["METRICS_URI"], variables["METRICS_TOKEN"], variables[Otlp]), Is.EqualTo((address, token, address)));
        Assert.That(variables, Does.ContainKey("METRICS_HOST").And.ContainKey("METRICS_PORT"));
        variables.Remove(Otlp); // as a deployment with a dashboard replaces it

        using var stranger = new HttpClient();
        using HttpResponseMessage anonymous = await stranger.GetAsync($"{address}/api/v1/labels");
        Assert.That(anonymous.StatusCode, Is.EqualTo(HttpStatusCode.Unauthorized));
        await using var intruder = new TsdbClient(address); // the server's own 401 is final, unlike that of a proxy
        intruder.Write("denied", 1);
        intruder.WriteRecord(new Clients.Api.ClientTests.Note("denied", ""));
        await Assert.ThatAsync(async () => await intruder.SyncAsync(), Throws.TypeOf<PartialWriteException>().With.Property("RejectedSamples").EqualTo(2));
        await Assert.ThatAsync(() => intruder.QueryInfluxQLAsync("SHOW DATABASES"), Throws.TypeOf<TsdbRequestException>());
        using var client = new TsdbClient(variables["ConnectionStrings__metrics"]);
        await RunShopAsync(variables, client);
    }

    [Test]
    public async Task Sample_BuiltAsAnAppHost_PublishesItsManifest()
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();

        // The build gets the Aspire CLI with dnx, which some installations of the SDK do not link into the PATH.
        string sdk = Path.GetFullPath("../../..", System.Runtime.InteropServices.RuntimeEnvironment.GetRuntimeDirectory());
        Dictionary<string, string> environment = new()
        {
            ["PATH"] = $"{Environment.GetEnvironmentVariable("PATH")}{Path.PathSeparator}{sdk}",
            ["ASPIRE_CLI_TELEMETRY_OPTOUT"] = "true",
        };
        await DotnetCommand.RunAsync(RepositoryPaths.Root, environment, "build", "tools/AspireSample/AppHost", "-c", "Release");
        await DotnetCommand.RunAsync(
            RepositoryPaths.Root, "tools/AspireSample/AppHost/bin/Release/net11.0/AppHost.dll",
            "--operation", "publish", "--publisher", "manifest", "--output-path", directory["app.json"]);

        JsonNode variables = JsonNode.Parse(await File.ReadAllTextAsync(directory["app.json"]))!["resources"]!["shop"]!["env"]!;
        Assert.That((string?)variables[$"{Metrics}ENDPOINT"], Is.EqualTo("{metrics.bindings.http.url}/v1/metrics"));
    }

    internal static IDistributedApplicationBuilder CreateBuilder(params string[] arguments) =>
        DistributedApplication.CreateBuilder(new DistributedApplicationOptions
        {
            Args = arguments,
            DisableDashboard = true,
            ProjectDirectory = Path.Combine(RepositoryPaths.Root, "tools", "AspireSample", "AppHost"),
        });

    private static async Task<Dictionary<string, object>> MetricsVariablesAsync(IResource resource, string prefix = Metrics)
    {
        var context = new EnvironmentCallbackContext(new DistributedApplicationExecutionContext(DistributedApplicationOperation.Publish), resource);
        foreach (EnvironmentCallbackAnnotation annotation in resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(context);
        }

        return context.EnvironmentVariables.Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal)).ToDictionary();
    }

    // The image's environment and the resource's arguments. The volume is mapped, and the ports are bound to loopback, as Aspire does.
    private static ServerProcess StartAsContainer(JsonNode container, string volume, int port)
    {
        IEnumerable<string> own = (container["env"]?.AsObject() ?? [])
            .Select(pair => $"{pair.Key}={pair.Value}".Replace("{metrics-secret.value}", Secret, StringComparison.Ordinal));
        IEnumerable<string> variables = ImageVariable().Matches(Containerfile).Select(match => match.Value
            .Replace($"={container["volumes"]![0]!["target"]}", $"={volume}", StringComparison.Ordinal)
            .Replace($":{container["bindings"]!["http"]!["targetPort"]}", $":{port}", StringComparison.Ordinal)
            .Replace(":4317", $":{PeerProcess.FreePortPair()}", StringComparison.Ordinal)
            .Replace("[::]", "127.0.0.1", StringComparison.Ordinal));
        return ServerProcess.LaunchUnder(["env", .. variables, .. own], container["args"]!.AsArray().Select(argument => (string)argument!));
    }

    // Raises the events with which Aspire's orchestrator tells the health check the server's address.
    private static async Task WaitForHealthAsync(int port, ServerProcess server)
    {
        IDistributedApplicationBuilder builder = CreateBuilder();
        TsdbResource resource = builder.AddTsdb("metrics").Resource;
        EndpointAnnotation endpoint = resource.Annotations.OfType<EndpointAnnotation>().Single();
        endpoint.AllocatedEndpoint = new AllocatedEndpoint(endpoint, "127.0.0.1", port);
        await using DistributedApplication application = builder.Build();
        await builder.Eventing.PublishAsync(new ResourceEndpointsAllocatedEvent(resource, application.Services));
        await builder.Eventing.PublishAsync(new BeforeResourceStartedEvent(resource, application.Services));
        string key = resource.Annotations.OfType<HealthCheckAnnotation>().Single().Key;
        HealthCheckService health = application.Services.GetRequiredService<HealthCheckService>();
        await server.ListeningAsync();
        await Eventually.HoldsAsync(
            async () => (await health.CheckHealthAsync(check => check.Name == key)).Entries[key].Status == HealthStatus.Healthy,
            Eventually.MaxWait,
            () => server.Output);
    }

    // A listener stands in for the Aspire dashboard, which must still get the logs and traces.
    private static async Task RunShopAsync(Dictionary<string, string> variables, TsdbClient server)
    {
        (string dashboardAddress, string shopAddress) = ($"http://127.0.0.1:{PeerProcess.FreePort()}/", $"http://127.0.0.1:{PeerProcess.FreePort()}/");
        using var dashboard = new HttpListener { Prefixes = { dashboardAddress } };
        dashboard.Start();
        var start = new ProcessStartInfo("dotnet", [RepositoryPaths.ProgramOf("tools/AspireSample/Shop", "Shop.dll"), "--urls", shopAddress])
        {
            WorkingDirectory = Path.GetDirectoryName(Shop), // the tests' directory has the server's appsettings.json
            RedirectStandardOutput = true,
            Environment =
            {
                ["OTEL_SERVICE_NAME"] = "shop",
                ["OTEL_EXPORTER_OTLP_ENDPOINT"] = dashboardAddress,
                ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
                ["OTEL_METRIC_EXPORT_INTERVAL"] = "300",
                ["OTEL_BSP_SCHEDULE_DELAY"] = "100",
                ["OTEL_BLRP_SCHEDULE_DELAY"] = "100",
            },
        };
        variables.ToList().ForEach(variable => start.Environment[variable.Key] = variable.Value);
        using Process shop = Process.Start(start)!;
        try
        {
            while (await shop.StandardOutput.ReadLineAsync().WaitAsync(Eventually.MaxWait) is { } line
                && !line.Contains("Application started", StringComparison.Ordinal))
            {
                TestContext.Out.WriteLine(line);
            }

            using var visitor = new HttpClient();
            await visitor.GetStringAsync(shopAddress);
            var paths = new HashSet<string>();
            while (paths.Count < 2)
            {
                HttpListenerContext export = await dashboard.GetContextAsync().WaitAsync(Eventually.MaxWait);
                paths.Add(export.Request.Url!.AbsolutePath);
                export.Response.Close();
            }

            Assert.That(paths, Is.EquivalentTo(new[] { "/v1/logs", "/v1/traces" }));
            await Eventually.HoldsAsync(
                async () => (await server.LabelValuesAsync("job", "http_server_request_duration_seconds_count")).Contains("shop"),
                Eventually.MaxWait,
                () => "The metrics did not arrive.");
        }
        finally
        {
            shop.Kill();
            await shop.WaitForExitAsync();
        }
    }

    [GeneratedRegex(@"TSDB__\w+=\S+")]
    private static partial Regex ImageVariable();
}
